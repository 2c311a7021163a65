// What the commands that read a topic say about their progress.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_READING_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_READING_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "broker/client/consumer.h"
#include "broker/client/fetch_core.h"
#include "tools/common/console.h"

namespace quorate::tools {

// Names the records that a reader skips.
void SayReset(const Console& console, const broker::PositionReset& reset);

// The error of a reader with --until-end that a signal has stopped.
absl::Status InterruptedBeforeEnd(const std::string& topic);

// The error of a reader with --until-end whose topic has been deleted.
absl::Status DeletedBeforeEnd(const std::string& topic);

// Says what a consumer is waiting for, and limits that wait.
class ObstacleWatch {
 public:
  // `console` must outlive it.
  ObstacleWatch(const Console& console, absl::Duration limit, std::string topic,
                std::string group)
      : console_(console),
        limit_(limit),
        topic_(std::move(topic)),
        group_(std::move(group)) {}

  // Call it after each poll. It fails once the consumer has been unable to read
  // for longer than the limit.
  absl::Status Check(const broker::Consumer& consumer, bool has_records);

 private:
  const Console& console_;
  const absl::Duration limit_;
  const std::string topic_;
  const std::string group_;
  absl::Time since_;
  std::unique_ptr<Progress> progress_;  // null while there is no obstacle
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_READING_H_
