// WireWriter, WireFiller and WireReader: the bytes of txns, snapshots and
// digests.
//
// Numbers are little-endian and of fixed width; a string is its length in four
// bytes, then its bytes. So every value has exactly one encoding.
//
// A reader never reads beyond its input: what is missing makes it fail, and a
// reader that has failed yields zeros and empty strings. Check ok() or AtEnd()
// before use. The strings that it yields point into the input.

#ifndef QUORATE_COORD_TREE_WIRE_H_
#define QUORATE_COORD_TREE_WIRE_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/base/little_endian.h"

namespace quorate::tree {

inline constexpr uint32_t kNullLength = 0xffff'ffff;

class WireWriter {
 public:
  // Appends to `out`, which must outlive the writer.
  explicit WireWriter(std::string& out) : out_(out) {}

  void U8(uint8_t value) { out_.push_back(static_cast<char>(value)); }
  void U32(uint32_t value) { Fixed(value); }
  void U64(uint64_t value) { Fixed(value); }
  void I32(int32_t value) { U32(static_cast<uint32_t>(value)); }
  void I64(int64_t value) { U64(static_cast<uint64_t>(value)); }
  // REQUIRES: less than 4 GiB.
  void String(absl::string_view value) {
    U32(static_cast<uint32_t>(value.size()));
    out_.append(value.data(), value.size());
  }
  // A znode's data, which may be null instead of empty.
  void Data(absl::string_view value, bool is_null) {
    // Otherwise the next field would make the string grow, and copy the data.
    if (value.size() > out_.capacity()) {
      out_.reserve(out_.size() + value.size() + kSpareBytes);
    }
    is_null ? U32(kNullLength) : String(value);
  }

 private:
  static constexpr size_t kSpareBytes = 256;

  template <typename Number>
  void Fixed(Number value) {
    char bytes[sizeof(value)];
    StoreNumber(bytes, value);
    out_.append(bytes, sizeof(bytes));
  }

  std::string& out_;
};

// Writes as WireWriter does, into memory that has room for all of it: what each
// write hashes is made so.
class WireFiller {
 public:
  explicit WireFiller(char* out) : at_(out) {}

  void U8(uint8_t value) { *at_++ = static_cast<char>(value); }
  void U32(uint32_t value) { Fixed(value); }
  void U64(uint64_t value) { Fixed(value); }
  void I32(int32_t value) { Fixed(static_cast<uint32_t>(value)); }
  void I64(int64_t value) { Fixed(static_cast<uint64_t>(value)); }
  void String(absl::string_view value) {
    U32(static_cast<uint32_t>(value.size()));
    if (!value.empty()) std::memcpy(at_, value.data(), value.size());
    at_ += value.size();
  }

  // Behind what was written.
  const char* end() const { return at_; }

 private:
  template <typename Number>
  void Fixed(Number value) {
    StoreNumber(at_, value);
    at_ += sizeof(value);
  }

  char* at_;
};

class WireReader {
 public:
  explicit WireReader(absl::string_view input) : rest_(input) {}

  uint8_t U8() { return Fixed<uint8_t>(); }
  uint32_t U32() { return Fixed<uint32_t>(); }
  uint64_t U64() { return Fixed<uint64_t>(); }
  int32_t I32() { return static_cast<int32_t>(U32()); }
  int64_t I64() { return static_cast<int64_t>(U64()); }

  absl::string_view String() { return Take(U32()); }
  absl::string_view Data(bool& is_null) {
    const uint32_t size = U32();
    is_null = size == kNullLength;
    return Take(is_null ? 0 : size);
  }

  // The number of elements that follow, each of at least `min_bytes` bytes; it
  // fails if so many cannot follow. So a count cannot make anyone allocate more
  // than a multiple of the input. REQUIRES: min_bytes > 0.
  uint32_t Count(size_t min_bytes) {
    const uint32_t count = U32();
    if (count > rest_.size() / min_bytes) return Fail(), 0;
    return count;
  }

  void Fail() {
    ok_ = false;
    rest_ = absl::string_view();
  }

  bool ok() const { return ok_; }
  // All was read, and nothing was missing.
  bool AtEnd() const { return ok_ && rest_.empty(); }

 private:
  bool Has(size_t size) const { return ok_ && size <= rest_.size(); }

  absl::string_view Take(uint32_t size) {
    if (!Has(size)) return Fail(), absl::string_view();
    const absl::string_view value = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return value;
  }

  template <typename Number>
  Number Fixed() {
    if (!Has(sizeof(Number))) return Fail(), Number{0};
    const Number value = LoadNumber<Number>(rest_.data());
    rest_.remove_prefix(sizeof(Number));
    return value;
  }

  absl::string_view rest_;
  bool ok_ = true;
};

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_WIRE_H_
