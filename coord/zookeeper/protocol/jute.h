// Jute, the encoding of ZooKeeper's messages and files.
//
// Numbers are big-endian. A string, buffer or vector starts with its length as
// an int32, where -1 means null.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_JUTE_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_JUTE_H_

#include <endian.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "absl/strings/string_view.h"

namespace quorate::zookeeper {

// Never reads beyond its input. After a failure it returns zeros and empty
// strings, so callers check ok() once at the end. Strings point into the input.
class JuteReader {
 public:
  explicit JuteReader(absl::string_view input) : rest_(input) {}

  bool Bool() { return Number(1) != 0; }
  int32_t Int() { return static_cast<int32_t>(Number(4)); }
  int64_t Long() { return static_cast<int64_t>(Number(8)); }

  // Returns nullopt for null.
  std::optional<absl::string_view> Buffer() {
    const int32_t size = Int();
    if (size == -1) return std::nullopt;
    return Take(static_cast<uint32_t>(size));
  }
  // Reads null as "".
  absl::string_view String() { return Buffer().value_or(""); }

  // Returns the length of a vector, or 0 for null. Fails if the input is too
  // short for that many elements of at least `min_bytes` each.
  size_t Count(size_t min_bytes) {
    const int32_t count = Int();
    if (count == -1) return 0;
    if (static_cast<uint32_t>(count) > rest_.size() / min_bytes) Fail();
    return ok_ ? static_cast<size_t>(count) : 0;
  }

  void Fail() {
    ok_ = false;
    rest_ = {};
  }
  bool ok() const { return ok_; }
  size_t remaining() const { return rest_.size(); }

 private:
  absl::string_view Take(size_t size) {
    if (size > rest_.size()) Fail();
    const absl::string_view bytes = rest_.substr(0, size);
    rest_.remove_prefix(bytes.size());
    return bytes;
  }
  uint64_t Number(size_t size) {
    uint64_t value = 0;
    for (const char byte : Take(size)) {
      value = value << 8 | static_cast<uint8_t>(byte);
    }
    return value;
  }

  absl::string_view rest_;
  bool ok_ = true;
};

class JuteWriter {
 public:
  // Appends to `out`, which must outlive the writer.
  explicit JuteWriter(std::string& out) : out_(out) {}

  void Bool(bool value) { out_.push_back(value ? 1 : 0); }
  void Int(int32_t value) { Numbers(value); }
  void Long(int64_t value) { Numbers(value); }
  // Writes an int for each int32_t and a long for each int64_t, in one append.
  void Numbers(auto... values) {
    std::array<char, (sizeof(values) + ...)> bytes;
    char* at = bytes.data();
    ((at = Store(values, at)), ...);
    out_.append(bytes.data(), bytes.size());
  }
  void Count(size_t count) { Int(static_cast<int32_t>(count)); }
  void Null() { Int(-1); }
  void String(absl::string_view value) {
    Count(value.size());
    Raw(value);
  }
  void Strings(const std::vector<std::string>& values) {
    Count(values.size());
    size_t size = 0;
    for (const std::string& value : values)
      size += sizeof(int32_t) + value.size();
    out_.resize(out_.size() + size);
    char* at = out_.data() + out_.size() - size;
    for (const std::string& value : values) {
      at = Store(static_cast<int32_t>(value.size()), at);
      at = std::copy_n(value.data(), value.size(), at);
    }
  }
  void Raw(absl::string_view bytes) { out_.append(bytes.data(), bytes.size()); }

 private:
  template <typename Number>
  static char* Store(Number value, char* at) {
    static_assert(std::is_same_v<Number, int32_t> ||
                  std::is_same_v<Number, int64_t>);
    const uint64_t bytes =
        htobe64(static_cast<uint64_t>(value) << (64 - 8 * sizeof(value)));
    return std::copy_n(reinterpret_cast<const char*>(&bytes), sizeof(value),
                       at);
  }

  std::string& out_;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_JUTE_H_
