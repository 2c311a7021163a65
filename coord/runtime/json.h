// Json: a JSON value whose objects keep their keys in insertion order.
//
//   Json json = {{"id", 3}, {"voters", std::vector<int>{1, 2}}};
//   json["learners"].push_back(4);
//   std::cout << json.dump();
//
// The methods are named after those of nlohmann::ordered_json. That library
// parses and prints the values, but its header takes seconds to compile, so
// only json.cc includes it.
//
// Methods throw Json::Error if the value has the wrong type or lacks a key.

#ifndef QUORATE_COORD_RUNTIME_JSON_H_
#define QUORATE_COORD_RUNTIME_JSON_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iosfwd>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace quorate {

class Json {
 public:
  class Error : public std::runtime_error {
    using std::runtime_error::runtime_error;
  };
  using Items = std::vector<std::pair<std::string, Json>>;

  // Values are copied and printed recursively, so unbounded nesting would
  // overflow the stack.
  static constexpr size_t kMaxDepth = 64;
  enum class DuplicateKeys { kKeepLast, kReject };

  // Returns InvalidArgument, with a message for the user, if `text` is not
  // JSON or is nested more than kMaxDepth levels deep.
  static absl::StatusOr<Json> Parse(
      absl::string_view text,
      DuplicateKeys duplicates = DuplicateKeys::kKeepLast);

  static Json array(std::initializer_list<Json> elements = {});
  static Json object();

  Json();  // null
  Json(std::nullptr_t);
  Json(const char* text);
  Json(absl::string_view text);
  Json(std::string text);
  template <typename T>
    requires std::is_arithmetic_v<T>
  Json(T number) : Json() {
    if constexpr (std::same_as<T, bool>) {
      Set(Type::kBoolean, number);
    } else if constexpr (std::is_integral_v<T>) {
      Set(std::is_signed_v<T> ? Type::kSigned : Type::kUnsigned,
          static_cast<uint64_t>(number));
    } else {
      type_ = Type::kFloat;
      float_ = number;
    }
  }
  template <typename T>
  Json(const std::vector<T>& elements) : Json(array()) {
    for (const T& element : elements) push_back(element);
  }
  // An object if every element is a {"key", value} pair, otherwise an array.
  Json(std::initializer_list<Json> elements);

  Json(const Json& other);
  Json(Json&& other) noexcept;
  Json& operator=(Json other) noexcept;
  ~Json();

  bool is_null() const { return type_ == Type::kNull; }
  bool is_boolean() const { return type_ == Type::kBoolean; }
  // Parse() makes every integer without a minus sign unsigned.
  bool is_number_unsigned() const { return type_ == Type::kUnsigned; }
  bool is_number_integer() const {
    return type_ == Type::kSigned || is_number_unsigned();
  }
  bool is_number() const {
    return type_ == Type::kFloat || is_number_integer();
  }
  bool is_string() const { return type_ == Type::kString; }
  bool is_array() const { return type_ == Type::kArray; }
  bool is_object() const { return type_ == Type::kObject; }

  // T is bool, a number, std::string or a vector of these. Integers are
  // converted as by static_cast.
  template <typename T>
  T get() const {
    if constexpr (std::same_as<T, bool>) {
      return Expect(Type::kBoolean).bits_ != 0;
    } else if constexpr (std::is_integral_v<T>) {
      return static_cast<T>(IntegerBits());
    } else if constexpr (std::is_floating_point_v<T>) {
      return static_cast<T>(AsDouble());
    } else if constexpr (std::same_as<T, std::string>) {
      return Expect(Type::kString).text_;
    } else {
      T result;
      for (const Json& element : Expect(Type::kArray)) {
        result.push_back(element.get<typename T::value_type>());
      }
      return result;
    }
  }

  // The number of elements or keys; 0 for other types.
  size_t size() const { return elements_.size() + items_.size(); }
  bool empty() const { return size() == 0; }

  // Objects. A null value counts as an empty object.
  Json& operator[](absl::string_view key);  // adds the key if it is missing
  const Json& operator[](absl::string_view key) const { return at(key); }
  const Json& at(absl::string_view key) const;
  const Json* find(absl::string_view key) const;  // nullptr if it is missing
  bool contains(absl::string_view key) const { return find(key) != nullptr; }
  const Items& items() const;

  // Arrays. A null value counts as an empty array.
  void push_back(Json element);
  Json& operator[](size_t index);
  const Json& operator[](size_t index) const;
  const Json* begin() const;
  const Json* end() const { return begin() + elements_.size(); }

  // One line by default. Bytes that are not valid UTF-8 become U+FFFD.
  std::string dump(int indent = -1) const;

  // Numbers are compared by value. The order of keys matters.
  friend bool operator==(const Json& left, const Json& right);
  friend std::ostream& operator<<(std::ostream& out, const Json& json);

 private:
  enum class Type : uint8_t {
    kNull,
    kBoolean,
    kSigned,
    kUnsigned,
    kFloat,
    kString,
    kArray,
    kObject,
  };
  struct Converter;

  void Set(Type type, uint64_t bits) {
    type_ = type;
    bits_ = bits;
  }
  const Json& Expect(Type type) const;
  uint64_t IntegerBits() const;
  double AsDouble() const;

  Type type_ = Type::kNull;
  uint64_t bits_ = 0;  // a boolean or an integer
  double float_ = 0;
  std::string text_;
  std::vector<Json> elements_;
  Items items_;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_JSON_H_
