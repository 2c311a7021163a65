// The letters of a topic.

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "broker/client/client_options.h"
#include "broker/client/producer.h"
#include "broker/dlq/letter_topic.h"
#include "broker/dlq/replay.h"
#include "broker/dlq/topic_dlq.h"
#include "coord/base/status_macros.h"
#include "tools/common/failure.h"
#include "tools/quorate/verbs/broker/letter_store.h"
#include "tools/quorate/verbs/broker/reading.h"

namespace quorate::tools {
namespace {

struct Place {
  int32_t partition = 0;
  int64_t offset = 0;
};

absl::StatusOr<Place> ParseId(const std::string& id) {
  const std::vector<std::string> parts = absl::StrSplit(id, '/');
  Place place;
  if (parts.size() == 2 && absl::SimpleAtoi(parts[0], &place.partition) &&
      absl::SimpleAtoi(parts[1], &place.offset) && place.partition >= 0 &&
      place.offset >= 0) {
    return place;
  }
  return UsageError(absl::StrCat(
      "ID: expected PARTITION/OFFSET, as dlq list shows it; found ", id));
}

StoredLetter Stored(broker::TopicLetter letter) {
  return {.id = absl::StrCat(letter.partition, "/", letter.offset),
          .letter = std::move(letter.letter),
          .done = letter.done};
}

void SayExpiredLetters(const Console& console,
                       const broker::PositionReset& gap) {
  if (console.json) return SayReset(console, gap);
  const int64_t count = gap.next - gap.missing;
  console.Warn(absl::StrCat(
      "retention deleted ", count,
      count == 1 ? " waiting dead letter" : " waiting dead letters", " of ",
      ToString(gap.partition), ", from offset ", gap.missing, " to ",
      gap.next - 1));
}

class TopicStore final : public LetterStore {
 public:
  TopicStore(const Console& console, const broker::ClientOptions& client,
             const std::string& topic)
      : client_(client), topic_(topic), letters_(client, topic) {
    letters_.OnExpired([this, &console](const broker::PositionReset& gap) {
      if (reported_.emplace(gap.partition.partition, gap.next).second)
        SayExpiredLetters(console, gap);
    });
  }

  absl::Status List(
      const LetterFilter& filter,
      const std::function<void(const StoredLetter&)>& each) override {
    int64_t left = filter.limit;
    return letters_.Read(filter.done, [&](const broker::TopicLetter& letter) {
      if ((filter.topic.empty() || filter.topic == letter.letter.topic) &&
          (filter.group.empty() || filter.group == letter.letter.group)) {
        each(Stored(letter));
        --left;
      }
      return left > 0;
    });
  }
  absl::StatusOr<StoredLetter> Get(const std::string& id) override {
    ASSIGN_OR_RETURN(const Place place, ParseId(id));
    ASSIGN_OR_RETURN(broker::TopicLetter letter,
                     letters_.Get(place.partition, place.offset));
    return Stored(std::move(letter));
  }
  absl::StatusOr<broker::ReplayResult> Replay(
      broker::Producer& producer, const LetterFilter& filter,
      broker::ReplayOptions options) override {
    if (absl::Status s = CheckWhole(filter); !s.ok()) return s;
    ASSIGN_OR_RETURN(const auto queue,
                     broker::TopicDlq::Create({.client = client_}, topic_));
    options.filter.limit = filter.limit;
    return letters_.Replay(producer, *queue, options);
  }
  absl::Status DropOne(const std::string& id) override {
    const absl::StatusOr<Place> place = ParseId(id);
    return place.ok() ? letters_.Drop(place->partition, place->offset)
                      : place.status();
  }
  absl::StatusOr<int64_t> Drop(const LetterFilter& filter,
                               bool waiting) override {
    if (absl::Status s = CheckWhole(filter); !s.ok()) return s;
    if (waiting) return letters_.DropAll();
    return UsageError(
        "replayed dead letters in a topic are deleted only by the topic's "
        "retention; --all marks the waiting ones as done");
  }
  absl::StatusOr<LetterCounts> Count() override {
    ASSIGN_OR_RETURN(const auto counts, letters_.Count());
    return LetterCounts{counts.waiting, counts.done};
  }

 private:
  static absl::Status CheckWhole(const LetterFilter& filter) {
    if (filter.topic.empty() && filter.group.empty()) return absl::OkStatus();
    return UsageError(
        "dead letters in a topic are processed in order: omit --topic and "
        "--group");
  }

  const broker::ClientOptions client_;
  const std::string topic_;
  broker::LetterTopic letters_;
  std::set<std::pair<int32_t, int64_t>> reported_;  // the ends of gaps
};

}  // namespace

std::unique_ptr<LetterStore> MakeTopicStore(const Console& console,
                                            const broker::ClientOptions& client,
                                            const std::string& topic) {
  return std::make_unique<TopicStore>(console, client, topic);
}

}  // namespace quorate::tools
