#include "broker/dlq/cut_letter.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/message_id.h"
#include "broker/error/broker_error.h"
#include "broker/record/record_batch.h"
#include "xxhash.h"

namespace quorate::broker {
namespace {

// Of the error that the letter tells.
constexpr size_t kMinMessageBytes = 100;
// A producer's own ids are shorter; its user may have given any.
constexpr size_t kMaxIdBytes = 64;

void Shorten(std::string& text, size_t max_bytes) {
  if (text.size() > max_bytes) text.resize(max_bytes);
}

// Still the same for the same message, and another one for others.
std::string ShortId(std::string id) {
  if (id.size() <= kMaxIdBytes) return id;
  const uint64_t hash = XXH3_64bits(id.data(), id.size());
  Shorten(id, 40);
  return absl::StrCat(id, "...", absl::Hex(hash, absl::kZeroPad16));
}

// `place`: where all of the record stands.
absl::Status Check(const Record& record, absl::string_view place) {
  for (const RecordHeader& header : record.headers) {
    if (header.name != kCutHeader) continue;
    return BrokerError(
        ErrorKind::kTooLarge,
        absl::StrCat("the record of ", header.value,
                     " bytes was too large for the dead-letter queue, which "
                     "holds only its beginning; the whole record is stored ",
                     place,
                     " until retention removes it: read it from there, and "
                     "drop the dead letter"));
  }
  return absl::OkStatus();
}

}  // namespace

DeadLetter CutLetter(DeadLetter letter, size_t kept_bytes) {
  Record& record = letter.record;
  const size_t whole = EncodedSize(record);
  if (record.key) Shorten(*record.key, kept_bytes);
  Shorten(record.value, kept_bytes);
  Shorten(letter.message, std::max(kept_bytes, kMinMessageBytes));
  letter.message_id = ShortId(std::move(letter.message_id));
  record.headers = {
      {.name = kMessageIdHeader, .value = letter.message_id},
      {.name = kCutHeader, .value = absl::StrCat(whole)},
  };
  return letter;
}

absl::Status CheckWhole(const DeadLetter& letter) {
  return Check(letter.record,
               absl::StrCat("at offset ", letter.offset, " of ", letter.topic,
                            "/", letter.partition));
}

absl::Status CheckWhole(const Record& record) {
  return Check(record, "at the position in the dead letter's headers");
}

}  // namespace quorate::broker
