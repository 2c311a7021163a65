// Whom the verbs of the broker ask.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_BROKER_CONTACT_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_BROKER_CONTACT_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/client/producer.h"
#include "coord/runtime/command_line.h"
#include "tools/common/console.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// By default a dead controller is missed after 10 s (--session-timeout-ms of
// brokerd), and only then is there another.
inline constexpr absl::Duration kControllerTimeout = absl::Seconds(30);

// Adds a command that takes --brokers, stored in context.options().
Verb AddBrokerCommand(Verb& group, Context& context, const std::string& name,
                      const std::string& help);

// Adds such a command to `group`. Its only argument is a `noun`'s name.
void AddNamedBrokerCommand(Verb& group, Context& context,
                           const std::string& noun, const std::string& name,
                           const std::string& help,
                           absl::Status (*run)(Context&, const std::string&));

enum class IfNoBroker {
  kFail,
  kKeepSearching,  // Only a usage error ends the command; others are warnings.
};

// Which ensembles' brokers a client looks for.
enum class Accept {
  kOneEnsemble,
  kAnyEnsemble,    // unless --pin-file names one
  kEveryEnsemble,  // even then; its requests still carry the pin
};

// `lists`, or else the destination's brokers, or those that the ensemble knows,
// which is then pinned. WrongEnsemble: the members belong to different
// ensembles.
absl::StatusOr<std::vector<std::string>> BrokerEndpoints(
    const Context& context, const std::vector<std::string>& lists,
    IfNoBroker if_none = IfNoBroker::kFail,
    Accept accept = Accept::kOneEnsemble);

// Returns the addresses of the brokers that are registered with the ensemble
// that `options` pin. NoNode: it has never had brokers.
absl::StatusOr<std::vector<std::string>> BrokersOfPinnedEnsemble(
    const client::AdminOptions& options);

// With these endpoints, the pin that all clients of the command share, and
// --timeout for each call. Errors as above, and Local. The client repeats the
// lookup whenever no broker answers, so `context` must outlive it. A missing
// --pin-file is written as soon as the ensemble is known. `lists` are those of
// --brokers, unless `accept` allows any ensemble.
absl::StatusOr<broker::ClientOptions> BrokerClientOptions(
    const Context& context, const std::vector<std::string>& lists,
    IfNoBroker if_none = IfNoBroker::kFail,
    Accept accept = Accept::kOneEnsemble);

// A queue of dead letters that is a topic: "TOPIC@HOST:PORT,...", or "TOPIC" of
// the cluster that the other verbs ask.
struct LetterQueue {
  std::string topic;
  broker::ClientOptions client;
};
// Errors as above; Usage: it reads otherwise.
absl::StatusOr<LetterQueue> ParseLetterQueue(const Context& context,
                                             const std::string& text);

// For requests to the controller, which may have to be elected first.
absl::StatusOr<std::unique_ptr<broker::Admin>> BrokerAdmin(
    const Context& context);

// The newest metadata that any broker has. Warns if it may be stale.
absl::StatusOr<broker::MetadataView> NewestView(Context& context);
absl::StatusOr<broker::MetadataView> NewestView(const Console& console,
                                                broker::Admin& admin);

// Returns a NoTopic error if `view` has no such topic.
absl::StatusOr<broker::TopicState> FindTopic(const broker::MetadataView& view,
                                             const std::string& name);

// All partitions of a topic, or `only` that one. Returns a Usage error if it
// does not exist.
absl::StatusOr<std::vector<broker::TopicPartition>> SelectPartitions(
    const std::string& name, const broker::TopicState& topic,
    std::optional<int64_t> only);

// Parses the value of `flag`, such as "1,2,4". Returns a Usage error otherwise.
absl::StatusOr<std::vector<broker::BrokerId>> ParseBrokerIds(
    const std::string& flag, const std::string& text);

// Options for a producer that tries each message for `delivery_timeout`.
broker::ProducerOptions NewProducerOptions(broker::ClientOptions client,
                                           absl::Duration delivery_timeout);

// An error of who leads a partition. The ensemble calls some of its own the
// same, but it is the brokers that must be looked at.
absl::Status PartitionError(const absl::Status& status,
                            const std::string& topic);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_BROKER_CONTACT_H_
