#include "coord/runtime/json.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <ostream>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "nlohmann/json.hpp"

namespace quorate {

using Library = nlohmann::ordered_json;

// Builds a value from the parser's events, and prints one. The library's own
// builders take quadratic time for long objects, and with a callback also for
// long lists.
struct Json::Converter final : public Library::json_sax_t {
  static absl::StatusOr<Json> Parse(absl::string_view text,
                                    DuplicateKeys duplicates) {
    Converter converter(duplicates);
    if (!Library::sax_parse(text.begin(), text.end(), &converter)) {
      return absl::InvalidArgumentError(converter.error_);
    }
    return std::move(converter.root_);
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

  bool null() override { return Add(nullptr); }
  bool boolean(bool value) override { return Add(value); }
  bool number_integer(int64_t value) override { return Add(value); }
  bool number_unsigned(uint64_t value) override { return Add(value); }
  bool number_float(double value, const std::string& /*text*/) override {
    return Add(value);
  }
  bool string(std::string& value) override { return Add(std::move(value)); }
  bool binary(binary_t& /*value*/) override { return false; }  // not in JSON
  bool start_object(size_t /*size*/) override { return Open(object()); }
  bool start_array(size_t /*size*/) override { return Open(array()); }
  bool end_object() override { return end_array(); }
  bool end_array() override {
    open_.pop_back();
    return true;
  }

  bool key(std::string& name) override {
    Items& items = open_.back().value->items_;
    const auto [known, is_new] = open_.back().keys.emplace(name, items.size());
    if (is_new) {
      items.emplace_back(name, nullptr);
    } else if (duplicates_ == DuplicateKeys::kReject) {
      return Fail(absl::StrCat("the key \"",
                               absl::Utf8SafeCHexEscape(name.substr(0, 80)),
                               "\" appears twice in one object"));
    }
    next_ = &items[known->second].second;
    return true;
  }

  bool parse_error(size_t /*position*/, const std::string& /*token*/,
                   const Library::exception& error) override {
    // Drop the library's prefix, such as "[json.exception.parse_error.101] ".
    absl::string_view what = error.what();
    const size_t bracket = what.find("] ");
    if (bracket != absl::string_view::npos) what.remove_prefix(bracket + 2);
    return Fail(absl::StrCat("invalid JSON: ", what));
  }

 private:
  struct Container {
    Json* value;
    std::map<std::string, size_t> keys;  // to their index in value->items_
  };

  explicit Converter(DuplicateKeys duplicates) : duplicates_(duplicates) {}

  bool Add(Json value) {
    if (!open_.empty() && open_.back().value->is_array()) {
      next_ = &open_.back().value->elements_.emplace_back();
    }
    *next_ = std::move(value);
    return true;
  }
  bool Open(Json container) {
    if (open_.size() == kMaxDepth) {
      return Fail("lists and objects are nested too deeply");
    }
    Add(std::move(container));
    open_.push_back({next_, {}});
    return true;
  }
  bool Fail(std::string error) {
    error_ = std::move(error);
    return false;
  }

  const DuplicateKeys duplicates_;
  Json root_;
  Json* next_ = &root_;  // where the next value goes
  std::vector<Container> open_;
  std::string error_;
};

absl::StatusOr<Json> Json::Parse(absl::string_view text,
                                 DuplicateKeys duplicates) {
  return Converter::Parse(text, duplicates);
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
