// Mailroom: the clients of the brokers in one scene: producers with a dead
// letter queue, and a consumer that processes what they write, idempotently,
// into a database of its own.
//
// Errors are Local, or the brokers'. Thread-safe, except for Open() and the
// destructor.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_MAILROOM_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_MAILROOM_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/notification.h"
#include "broker/client/client_options.h"
#include "broker/client/producer.h"
#include "broker/dlq/spool.h"
#include "broker/processor/processor.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/feeder.h"

namespace quorate::tools {

struct MailroomOptions {
  std::vector<std::string> brokers = {};  // "host:port"
  std::string directory = {};             // is there; files are made in it
  std::string topic = {};
  // Believe whichever broker answers.
  bool unsafe = false;
  // Asked now and then while the queue is drained; true: stop.
  std::function<bool()> should_stop = {};
};

class Mailroom {
 public:
  explicit Mailroom(MailroomOptions options) : options_(std::move(options)) {}
  Mailroom(const Mailroom&) = delete;
  Mailroom& operator=(const Mailroom&) = delete;
  ~Mailroom();

  // Makes the topic, and starts producers and the consumer.
  absl::Status Open();

  // For a Feeder.
  std::vector<FeedOptions::Sender> Senders();

  // Sends the Feeder's next messages, one to each partition, through a producer
  // that soon gives up.
  absl::Status DivertToImpatientProducer();
  // Whether all of those have been acknowledged or dead-lettered.
  bool HaveDivertedEnded() const { return diverted_open_ == 0; }
  // Records that the consumer has skipped, because it had processed them.
  int64_t Duplicates() const { return duplicates_; }

  // How many letters wait in the queue.
  absl::StatusOr<int64_t> Waiting();
  // Sends them all once more, as `quorate dlq replay` does.
  absl::StatusOr<QueueFacts> Replay();

  // The consumer's own database.
  std::string database() const { return options_.directory + "/processed.db"; }
  // What has thrown the consumer back last; OK: nothing has.
  absl::Status ConsumerTrouble() const;

 private:
  // A client that asks another broker first than the one before it.
  broker::ClientOptions ClientOf(const std::string& name, size_t first) const;
  absl::Status MakeTopic();
  absl::Status MakeProducers();
  absl::Status Send(broker::Producer& producer, broker::Message message,
                    FeedOptions::Told told);
  // Runs the consumer, and restarts it after every error.
  void Consume();

  const MailroomOptions options_;
  std::shared_ptr<broker::SpoolDlq> spool_;
  std::vector<std::unique_ptr<broker::Producer>> producers_;
  std::atomic<int32_t> to_divert_ = 0;
  std::atomic<int32_t> diverted_open_ = 0;
  std::unique_ptr<broker::Producer> impatient_;
  std::atomic<int64_t> duplicates_ = 0;
  std::unique_ptr<broker::IdempotentProcessor> processor_;
  absl::Notification stop_;
  mutable std::mutex mutex_;
  absl::Status consumer_error_;
  std::thread consumer_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_MAILROOM_H_
