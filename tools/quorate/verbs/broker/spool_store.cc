// The letters of a spool.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "broker/client/producer.h"
#include "broker/dlq/replay.h"
#include "broker/dlq/spool.h"
#include "coord/base/status_macros.h"
#include "tools/common/failure.h"
#include "tools/quorate/verbs/broker/letter_store.h"

namespace quorate::tools {
namespace {

// Letters that are read at once.
constexpr int64_t kPage = 500;

StoredLetter Stored(broker::SpooledLetter spooled) {
  StoredLetter stored = {.id = absl::StrCat(spooled.id),
                         .letter = std::move(spooled.letter),
                         .done = spooled.done_ms != 0};
  spooled.letter = {};
  stored.spooled = std::move(spooled);
  return stored;
}

broker::SpoolFilter FilterOf(const LetterFilter& filter) {
  return {.after_id = filter.spool_id.value_or(1) - 1,
          .last_id = filter.spool_id.value_or(broker::SpoolFilter().last_id),
          .limit = filter.limit,
          .done = filter.done,
          .topic = filter.topic,
          .group = filter.group};
}

absl::StatusOr<int64_t> ParseId(const std::string& id) {
  int64_t number = 0;
  if (absl::SimpleAtoi(id, &number) && number > 0) return number;
  return UsageError(absl::StrCat(
      "ID: expected a number above 0, as dlq list shows it; found ", id));
}

class SpoolStore final : public LetterStore {
 public:
  explicit SpoolStore(std::unique_ptr<broker::SpoolDlq> spool)
      : spool_(std::move(spool)) {}

  absl::Status List(
      const LetterFilter& filter,
      const std::function<void(const StoredLetter&)>& each) override {
    broker::SpoolFilter next = FilterOf(filter);
    for (int64_t left = filter.limit; left > 0;) {
      next.limit = std::min(kPage, left);
      ASSIGN_OR_RETURN(auto letters, spool_->List(next));
      if (letters.empty()) break;
      next.after_id = letters.back().id;
      left -= static_cast<int64_t>(letters.size());
      for (broker::SpooledLetter& letter : letters) {
        each(Stored(std::move(letter)));
      }
    }
    return absl::OkStatus();
  }
  absl::StatusOr<StoredLetter> Get(const std::string& id) override {
    ASSIGN_OR_RETURN(const int64_t number, ParseId(id));
    ASSIGN_OR_RETURN(auto letter, spool_->Get(number));
    return Stored(std::move(letter));
  }
  absl::StatusOr<broker::ReplayResult> Replay(
      broker::Producer& producer, const LetterFilter& filter,
      broker::ReplayOptions options) override {
    options.filter = FilterOf(filter);
    return broker::Replay(*spool_, producer, options);
  }
  absl::Status DropOne(const std::string& id) override {
    const absl::StatusOr<int64_t> number = ParseId(id);
    return number.ok() ? spool_->DropOne(*number) : number.status();
  }
  absl::StatusOr<int64_t> Drop(const LetterFilter& filter,
                               bool waiting) override {
    broker::SpoolFilter which = FilterOf(filter);
    which.limit = std::numeric_limits<int64_t>::max();
    which.done = true;
    which.waiting = waiting;
    return spool_->Drop(which);
  }
  absl::StatusOr<LetterCounts> Count() override {
    ASSIGN_OR_RETURN(const broker::SpoolStats stats, spool_->Stats());
    return LetterCounts{stats.waiting, stats.done, stats.bytes};
  }

 private:
  const std::unique_ptr<broker::SpoolDlq> spool_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<LetterStore>> OpenSpoolStore(
    const std::string& path) {
  ASSIGN_OR_RETURN(auto spool, broker::SpoolDlq::Open(path, {.create = false}));
  return std::make_unique<SpoolStore>(std::move(spool));
}

}  // namespace quorate::tools
