#include "coord/base/bytes.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <memory>
#include <new>
#include <string>
#include <utility>

#include "absl/strings/string_view.h"

namespace quorate {
namespace {

struct OwnedText {
  explicit OwnedText(std::string owned) : text(std::move(owned)), view(text) {}

  const std::string text;
  const absl::string_view view;
};

}  // namespace

Bytes MakeBytes(std::string text) {
  const auto owner = std::make_shared<const OwnedText>(std::move(text));
  return {owner, &owner->view};
}

size_t BytesPacker::RoomFor(size_t size) {
  const size_t words = (size + sizeof(Word) - 1) / sizeof(Word);
  return sizeof(absl::string_view) + words * sizeof(Word);
}

bool BytesPacker::IsTakenOver(const std::string& text) {
  constexpr size_t kLongBytes = 8 << 10;
  // The limits on memory count sizes, so spare capacity must be small.
  return text.capacity() >= kLongBytes &&
         text.capacity() - text.size() <= text.size() / 8;
}

Bytes BytesPacker::Take(std::string text) {
  return IsTakenOver(text) ? MakeBytes(std::move(text)) : Pack(text);
}

Bytes BytesPacker::Pack(absl::string_view text) {
  static_assert(alignof(absl::string_view) <= alignof(Word));
  const size_t room = RoomFor(text.size());
  if (room > left_) {
    const size_t words = std::max(room, buffer_bytes_) / sizeof(Word);
    buffer_ = std::make_shared_for_overwrite<Word[]>(words);
    next_ = reinterpret_cast<char*>(buffer_.get());
    left_ = words * sizeof(Word);
  }
  char* const copy = next_ + sizeof(absl::string_view);
  if (!text.empty()) std::memcpy(copy, text.data(), text.size());
  const auto* view = new (next_) absl::string_view(copy, text.size());
  next_ += room;
  left_ -= room;
  return {buffer_, view};
}

}  // namespace quorate
