#include "coord/runtime/json.h"

#include <algorithm>
#include <cmath>
#include <ostream>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "nlohmann/json.hpp"

namespace quorate {
namespace {

using Library = nlohmann::ordered_json;

// The parser's callback. Throws Json::Error to end the parse.
class ParseGuard {
 public:
  explicit ParseGuard(Json::DuplicateKeys duplicates)
      : reject_duplicates_(duplicates == Json::DuplicateKeys::kReject) {}

  bool operator()(int depth, Library::parse_event_t event, Library& parsed) {
    using enum Library::parse_event_t;
    if ((event == object_start || event == array_start) &&
        static_cast<size_t>(depth) >= Json::kMaxDepth) {
      throw Json::Error("lists and objects are nested too deeply");
    }
    if (!reject_duplicates_) return true;
    if (event == object_start) keys_.emplace_back();
    if (event == object_end) keys_.pop_back();
    if (event == key &&
        !keys_.back().insert(parsed.get<std::string>()).second) {
      throw Json::Error(absl::StrCat(
          "the key \"",
          absl::Utf8SafeCHexEscape(parsed.get<std::string>().substr(0, 80)),
          "\" appears twice in one object"));
    }
    return true;
  }

 private:
  bool reject_duplicates_;
  std::vector<std::set<std::string>> keys_;  // one set for each open object
};

}  // namespace

struct Json::Converter {
  static Json FromLibrary(const Library& value) {
    if (value.is_boolean()) return value.get<bool>();
    if (value.is_number_unsigned()) return value.get<uint64_t>();
    if (value.is_number_integer()) return value.get<int64_t>();
    if (value.is_number_float()) return value.get<double>();
    if (value.is_string()) return value.get<std::string>();
    if (value.is_null()) return nullptr;
    Json json = value.is_array() ? array() : object();
    for (auto it = value.begin(); it != value.end(); ++it) {
      if (value.is_array()) {
        json.elements_.push_back(FromLibrary(*it));
      } else {
        json.items_.emplace_back(it.key(), FromLibrary(*it));
      }
    }
    return json;
  }

  static Library ToLibrary(const Json& json) {
    if (json.is_boolean()) return json.bits_ != 0;
    if (json.is_number_unsigned()) return json.bits_;
    if (json.is_number_integer()) return static_cast<int64_t>(json.bits_);
    if (json.is_number()) return json.float_;
    if (json.is_string()) return json.text_;
    if (json.is_null()) return nullptr;
    Library value = json.is_array() ? Library::array() : Library::object();
    for (const Json& element : json.elements_) {
      value.push_back(ToLibrary(element));
    }
    for (const auto& [key, item] : json.items_) value[key] = ToLibrary(item);
    return value;
  }
};

absl::StatusOr<Json> Json::Parse(absl::string_view text,
                                 DuplicateKeys duplicates) {
  try {
    return Converter::FromLibrary(
        Library::parse(text.begin(), text.end(), ParseGuard(duplicates)));
  } catch (const Error& error) {
    return absl::InvalidArgumentError(error.what());
  } catch (const Library::exception& error) {
    // Drop the library's prefix, such as "[json.exception.parse_error.101] ".
    absl::string_view what = error.what();
    const size_t bracket = what.find("] ");
    if (bracket != absl::string_view::npos) what.remove_prefix(bracket + 2);
    return absl::InvalidArgumentError(absl::StrCat("invalid JSON: ", what));
  }
}

Json Json::array(std::initializer_list<Json> elements) {
  Json json;
  json.type_ = Type::kArray;
  json.elements_ = elements;
  return json;
}

Json Json::object() {
  Json json;
  json.type_ = Type::kObject;
  return json;
}

Json::Json() = default;
Json::Json(std::nullptr_t) {}
Json::Json(const char* text) : Json(std::string(text)) {}
Json::Json(absl::string_view text) : Json(std::string(text)) {}
Json::Json(std::string text) : type_(Type::kString), text_(std::move(text)) {}
Json::Json(const Json& other) = default;
Json::Json(Json&& other) noexcept = default;
Json::~Json() = default;

Json::Json(std::initializer_list<Json> elements) : type_(Type::kObject) {
  if (std::all_of(elements.begin(), elements.end(), [](const Json& element) {
        return element.elements_.size() == 2 && element[0].is_string();
      })) {
    for (const Json& pair : elements) {
      if (!contains(pair[0].text_)) items_.emplace_back(pair[0].text_, pair[1]);
    }
  } else {
    type_ = Type::kArray;
    elements_ = elements;
  }
}

// `other` is a copy, so a value can be assigned one of its own parts.
Json& Json::operator=(Json other) noexcept {
  Set(other.type_, other.bits_);
  float_ = other.float_;
  text_.swap(other.text_);
  elements_.swap(other.elements_);
  items_.swap(other.items_);
  return *this;
}

const Json& Json::Expect(Type type) const {
  if (type_ == type) return *this;
  constexpr const char* kNames[] = {"null",       "a boolean", "an integer",
                                    "an integer", "a number",  "a string",
                                    "a list",     "an object"};
  throw Error(absl::StrCat("expected ", kNames[static_cast<size_t>(type)],
                           ", found ", kNames[static_cast<size_t>(type_)]));
}

uint64_t Json::IntegerBits() const {
  if (type_ == Type::kFloat && std::abs(float_) < 0x1p63) {
    return static_cast<uint64_t>(static_cast<int64_t>(float_));
  }
  return is_number_unsigned() ? bits_ : Expect(Type::kSigned).bits_;
}

double Json::AsDouble() const {
  if (is_number_unsigned()) return static_cast<double>(bits_);
  if (is_number_integer()) return static_cast<double>(get<int64_t>());
  return Expect(Type::kFloat).float_;
}

Json& Json::operator[](absl::string_view key) {
  if (is_null()) type_ = Type::kObject;
  Expect(Type::kObject);
  for (auto& [name, item] : items_) {
    if (name == key) return item;
  }
  return items_.emplace_back(key, nullptr).second;
}

const Json& Json::at(absl::string_view key) const {
  const Json* found = Expect(Type::kObject).find(key);
  if (found != nullptr) return *found;
  throw Error(absl::StrCat("the key \"", key, "\" is missing"));
}

const Json* Json::find(absl::string_view key) const {
  for (const auto& [name, item] : items_) {
    if (name == key) return &item;
  }
  return nullptr;
}

const Json::Items& Json::items() const {
  return is_null() ? items_ : Expect(Type::kObject).items_;
}

void Json::push_back(Json element) {
  if (is_null()) type_ = Type::kArray;
  Expect(Type::kArray);
  elements_.push_back(std::move(element));
}

Json& Json::operator[](size_t index) {
  return const_cast<Json&>(std::as_const(*this)[index]);
}

const Json& Json::operator[](size_t index) const {
  if (index < Expect(Type::kArray).size()) return elements_[index];
  throw Error(absl::StrCat("the list has no element ", index));
}

const Json* Json::begin() const {
  return (is_null() ? *this : Expect(Type::kArray)).elements_.data();
}

std::string Json::dump(int indent) const {
  return Converter::ToLibrary(*this).dump(indent, ' ', /*ensure_ascii=*/false,
                                          Library::error_handler_t::replace);
}

bool operator==(const Json& left, const Json& right) {
  if (left.is_number() && right.is_number()) {
    // Doubles cannot tell large integers apart; bits cannot tell the sign.
    return left.AsDouble() == right.AsDouble() &&
           (left.bits_ == right.bits_ || !left.is_number_integer() ||
            !right.is_number_integer());
  }
  return left.type_ == right.type_ && left.bits_ == right.bits_ &&
         left.text_ == right.text_ && left.elements_ == right.elements_ &&
         left.items_ == right.items_;
}

std::ostream& operator<<(std::ostream& out, const Json& json) {
  return out << json.dump();
}

}  // namespace quorate
