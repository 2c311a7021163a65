// LetterTopic: the letters that a TopicDlq has put into a topic: reads them,
// sends them again, passes over them.
//
// A log gives nothing out of its middle. So letters are dealt with in the order
// of each partition, and how far that has come are the offsets which one group,
// "quorate-dlq-" and the topic's name, has committed. What is done stays to be
// looked at until the topic's retention removes it.
//
// Blocks, with a time-out of its own for each call. Errors are those of the
// brokers, and as told. Every call fails with OffsetOutOfRange if a log has
// lost records below the group's offset, because new letters would be skipped.
// Not thread-safe.

#ifndef QUORATE_BROKER_DLQ_LETTER_TOPIC_H_
#define QUORATE_BROKER_DLQ_LETTER_TOPIC_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/client_options.h"
#include "broker/client/consumer.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/producer.h"
#include "broker/client/topic_partition.h"
#include "broker/dlq/replay.h"

namespace quorate::broker {

struct TopicLetter {
  int32_t partition = 0;
  int64_t offset = 0;
  bool done = false;  // sent again, or dropped
  DeadLetter letter = {};
};

class LetterTopic {
 public:
  LetterTopic(ClientOptions client, std::string topic)
      : client_(std::move(client)), topic_(std::move(topic)) {
    if (!client_.shared_pin) client_.shared_pin = std::make_shared<SharedPin>();
  }

  // Every call reports to `report` the waiting dead letters that retention has
  // deleted, possibly twice, until a replay or a drop has passed over them.
  void OnExpired(std::function<void(const PositionReset&)> report) {
    on_expired_ = std::move(report);
  }

  // Tells the letters that are there now and wait, or also those that are done,
  // in the order of each partition, until `each` says false. DataLoss: a record
  // that waits is no letter. NoTopic: there is none, or it is made again
  // meanwhile.
  absl::Status Read(bool with_done,
                    const std::function<bool(const TopicLetter&)>& each);
  struct Counts {
    int64_t waiting = 0;
    int64_t done = 0;  // and still there
  };
  absl::StatusOr<Counts> Count();
  // NotFound, kind "NoLetter". NoTopic as above.
  absl::StatusOr<TopicLetter> Get(int32_t partition, int64_t offset);

  // Sends the letters that wait now, as Replay() of a spool does. Of `options`,
  // the filter's limit alone counts. Several at once share the partitions. What
  // fails again is put behind the others, through `queue`, which is this topic.
  // An error of the queue ends it: what it did not take is still to be dealt
  // with, and what was sent from behind that is sent again the next time.
  // But if nothing of a page can be delivered for now, it stays where it is,
  // and the replay ends; a letter that is refused for good, such as one whose
  // topic there is not, holds up no others. Who dies before the commit has sent
  // messages that are sent again the next time, under the same message ids. It
  // ends, too, if the topic is deleted meanwhile: those letters are gone, and
  // none is sent of a topic that was made again.
  absl::StatusOr<ReplayResult> Replay(Producer& producer,
                                      DeadLetterQueue& queue,
                                      const ReplayOptions& options);

  // Passes over all that waits now: how many they were. GroupNotEmpty: a replay
  // is running. NoTopic as above: nothing of the new one is passed over.
  absl::StatusOr<int64_t> DropAll();
  // Passes over one. FailedPrecondition, kind "NotFirst": others wait before it
  // in its partition. NoLetter, GroupNotEmpty, NoTopic.
  absl::Status Drop(int32_t partition, int64_t offset);

 private:
  // Of one partition.
  struct Span {
    int64_t start = 0;  // of the log
    int64_t first = 0;  // that waits
    int64_t end = 0;
  };
  using Spans = std::map<TopicPartition, Span>;
  struct Extent {
    // Known first: if it is made again meanwhile, that shows.
    uint64_t topic_id = 0;
    Spans spans;
    // The starts of the logs that have lost waiting dead letters.
    std::map<TopicPartition, int64_t> expired;
  };

  std::string Group() const;
  // One that commits only when it is told. As a member it is given partitions.
  absl::StatusOr<std::unique_ptr<Consumer>> NewConsumer(bool is_member,
                                                        int64_t max_records);
  absl::StatusOr<Extent> FindExtent(Consumer& consumer);
  absl::StatusOr<Extent> FindExtent();
  // OffsetOutOfRange: a log has lost dead letters that were already handled.
  absl::Status CheckNoLoss(Consumer& consumer, const Extent& extent) const;
  // NoLetter: there is none.
  absl::StatusOr<Span> SpanOf(const Spans& spans, int32_t partition,
                              int64_t offset) const;
  absl::Status Pass(uint64_t topic_id,
                    const std::map<TopicPartition, int64_t>& offsets);

  ClientOptions client_;
  const std::string topic_;
  std::function<void(const PositionReset&)> on_expired_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_DLQ_LETTER_TOPIC_H_
