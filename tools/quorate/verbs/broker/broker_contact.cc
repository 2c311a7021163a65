#include "tools/quorate/verbs/broker/broker_contact.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/ensemble_census.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/runtime/command_line.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/local_cluster.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/ensemble_evidence.h"
#include "tools/quorate/one_ensemble.h"
#include "tools/quorate/pin_file.h"

namespace quorate::tools {
namespace {

// For each request of a search for brokers that is repeated if it fails.
constexpr absl::Duration kSearchTimeout = absl::Seconds(2);

constexpr auto kLocal = client::Consistency::kLocal;

// Asks `members` first, because a member of another ensemble would end the
// read. Otherwise the endpoints keep their order.
absl::StatusOr<std::vector<std::string>> ReadRegistrations(
    client::AdminOptions options, const std::set<std::string>& members) {
  for (const std::string& member : members) {
    if (std::ranges::count(options.endpoints, member) == 0)
      options.endpoints.push_back(member);
  }
  std::stable_partition(
      options.endpoints.begin(), options.endpoints.end(),
      [&](const std::string& at) { return members.contains(at); });
  ASSIGN_OR_RETURN(const auto admin, client::AdminClient::Create(options));
  ASSIGN_OR_RETURN(
      const client::ReadResult ids,
      admin->Read(client::GetChildren{broker::kBrokersPath}, kLocal));
  std::vector<std::string> addresses;
  for (const std::string& id : std::get<client::Children>(ids).names) {
    const std::string path = absl::StrCat(broker::kBrokersPath, "/", id);
    const auto data = admin->Read(client::GetData{path}, kLocal);
    if (client::IsError(data.status(), "NoNode")) continue;
    RETURN_IF_ERROR(data.status());
    const auto found =
        broker::ParseRegistration(path, std::get<client::Data>(*data).data);
    if (found.ok()) addresses.push_back(found->address);
  }
  return addresses;
}

// Returns the ensembles of the members. A pinned one is always among them, and
// is the only one unless `accept` asks for every ensemble.
absl::StatusOr<client::Ensembles> FindEnsembles(
    const client::AdminOptions& options, Accept accept = Accept::kOneEnsemble) {
  const bool wants_all = accept == Accept::kEveryEnsemble;
  client::AdminOptions census = options;
  if (wants_all) census.pin = {};
  census.timeout_ms = std::min(client::kCensusWaitMs, options.timeout_ms / 2);
  auto found = client::AskForEnsembles(census);
  const std::string& pinned = options.pin.ensemble_id;
  if (!pinned.empty()) {
    if (!wants_all) return client::Ensembles{{pinned, found[pinned]}};
    found.try_emplace(pinned);
  }
  if (!found.empty()) return found;
  // A read waits for slow or starting members, or reports why none answers.
  ASSIGN_OR_RETURN(const auto admin, client::AdminClient::Create(options));
  RETURN_IF_ERROR(
      admin->Read(client::Exists{broker::kBrokersPath}, kLocal).status());
  found = client::AskForEnsembles(census);
  found.try_emplace(admin->pin().ensemble_id);
  return found;
}

// It uses a context of its own, and so may run on any thread.
absl::StatusOr<std::vector<std::string>> RegisteredBrokers(
    const Context& context, absl::Duration timeout, Accept accept) {
  Context own(context.console(), /*shell=*/false);
  own.options() = context.options();
  ASSIGN_OR_RETURN(client::AdminOptions options, own.NewAdminOptions(timeout));
  broker::SharedPin& pin = *context.options().broker_pin;
  pin.Offer(options.pin.ensemble_id);
  options.pin.ensemble_id = pin.Get().value_or("");
  ASSIGN_OR_RETURN(const client::Ensembles ensembles,
                   FindEnsembles(options, accept));
  if (ensembles.size() > 1 && accept == Accept::kOneEnsemble) {
    const absl::Status split = broker::BrokerError(
        broker::ErrorKind::kWrongEnsemble,
        "the members belong to " + client::DescribeEnsembles(ensembles) +
            broker::kHowToPin);
    pin.Offer(split);
    return split;
  }
  std::vector<std::string> brokers;
  absl::Status failure;
  const client::Pin pinned = options.pin;
  for (const auto& [id, members] : ensembles) {
    const bool is_pinned = id == pinned.ensemble_id;
    options.pin = is_pinned ? pinned : client::Pin{.ensemble_id = id};
    const auto found = ReadRegistrations(options, members);
    if (is_pinned || pinned.ensemble_id.empty()) failure.Update(found.status());
    if (!found.ok() || found->empty()) continue;
    brokers.insert(brokers.end(), found->begin(), found->end());
    if (accept == Accept::kOneEnsemble) pin.Offer(id);
  }
  if (brokers.empty()) RETURN_IF_ERROR(failure);
  return brokers;
}

// Fails if these are the brokers of a stopped local cluster.
absl::Status CheckLocalBrokers(const Context& context,
                               const std::vector<std::string>& brokers) {
  const absl::StatusOr<std::string> local = context.Directory();
  if (!local.ok() ||
      LoadCluster(*local).value_or(ClusterFile()).BrokerAddresses() != brokers)
    return absl::OkStatus();
  return CheckClusterRuns(*local, /*or_brokers=*/true);
}

// Repeats the lookup for a running client, on any thread.
std::vector<std::string> SearchBrokers(const Context& context, Accept accept) {
  auto brokers = ResolveDestination(context.options()).broker_addresses;
  if (brokers.ok() && brokers->empty()) {
    brokers = RegisteredBrokers(context, kSearchTimeout, accept);
  }
  return brokers.value_or(std::vector<std::string>());
}

// Clients retry a WrongEnsemble error, and record it in their dead letters.
absl::Status AsWrongEnsemble(const absl::Status& refusal) {
  return WithHint(
      broker::BrokerError(broker::ErrorKind::kWrongEnsemble, refusal.message()),
      "");
}

void WarnOfUnconfirmedBrokers(const Console& console, const Destination& to,
                              const ServerAnswers& members,
                              absl::Duration waited) {
  const bool has_timed_out =
      members.has_silent &&
      waited > 0.9 * absl::Milliseconds(client::kCensusWaitMs);
  // Members that are down are only an outage, which a list of brokers outlasts.
  if (members.ensemble_at.empty() && !has_timed_out && to.brokers.IsSet())
    return;
  std::string warning = absl::StrCat(
      "this command uses the brokers of ",
      (to.brokers.IsSet() ? to.brokers : to.directory).name,
      ", but no member in ", to.members.name, " has confirmed their ensemble");
  // In an outage, the setting must stay.
  if (has_timed_out) {
    absl::StrAppend(&warning,
                    ". It has waited a second for them; if this machine is not "
                    "meant to reach the members, ",
                    to.members.Removal());
  }
  console.Warn(warning);
}

// Returns the function that accepts or refuses the ensemble of the brokers.
// Members that are named beside them are first asked now, because silent ones
// must not use up the timeout of a request.
absl::StatusOr<broker::SharedPin::Store> NewPinStore(const Context& context) {
  const Destination& to = context.destination();
  client::AdminOptions members = {
      .endpoints = {}, .timeout_ms = client::kCensusWaitMs, .tls = to.tls};
  ServerAnswers answers;
  const absl::Time start = absl::Now();
  if (to.broker_addresses.ok() && !to.broker_addresses->empty() &&
      to.members.IsSet() && !to.members.is_local) {
    ASSIGN_OR_RETURN(members.endpoints, to.member_addresses);
    answers = AskMembersForEnsemble(members, [](const auto& member) {
      return !member.ensemble_id().empty();
    });
  }
  const absl::Duration waited = absl::Now() - start;
  return [&console = context.console(), to, members, answers, waited](
             const std::string& id) mutable -> absl::StatusOr<std::string> {
    const auto is_confirmed = [&] {
      return answers.Ensembles(/*needs_all=*/false).contains(id);
    };
    if (!answers.ensemble_at.empty() && !is_confirmed()) {
      answers = AskMembersForEnsemble(members, [&](const auto& member) {
        return member.ensemble_id() == id;
      });
      const auto found = FindOneEnsemble(to, ServerKind::kBrokers,
                                         {.members = answers, .brokers = {id}});
      if (!found.ok()) return AsWrongEnsemble(found.status());
    }
    if (!members.endpoints.empty() && !is_confirmed())
      WarnOfUnconfirmedBrokers(console, to, answers, waited);
    // It is written at once, because a consumer may run until it is killed.
    return to.pin_file.empty() ? id : SaveFirstPin(console, to.pin_file, id);
  };
}

// Pins the ensemble that a file names, or else the first that the command's
// clients find. Fails with WrongEnsemble if the command's names disagree.
absl::Status PreparePin(const Context& context, broker::ClientOptions probe) {
  const Destination& to = context.destination();
  ASSIGN_OR_RETURN(std::string named_id, to.directory_ensemble);
  if (named_id.empty()) named_id = to.parent_ensemble;
  EnsembleEvidence evidence;
  // The pin would refuse them too, but could not say what to unset.
  if (!named_id.empty() && to.brokers.IsSet() && !to.brokers.is_local) {
    ASSIGN_OR_RETURN(probe.bootstrap, to.broker_addresses);
    probe.ensemble_id.clear();
    probe.call_timeout_ms = client::kCensusWaitMs;
    evidence.brokers = AskBrokersForEnsemble(std::move(probe), named_id)
                           .Ensembles(/*needs_all=*/true);
  }
  broker::SharedPin& pin = *context.options().broker_pin;
  const auto id = FindOneEnsemble(to, ServerKind::kBrokers, evidence);
  if (id.ok()) {
    ASSIGN_OR_RETURN(auto store, NewPinStore(context));
    pin.SetStore(std::move(store));
    pin.Offer(*id);
  } else {
    pin.Offer(AsWrongEnsemble(id.status()));
  }
  return pin.Get().status();
}

}  // namespace

Verb AddBrokerCommand(Verb& group, Context& context, const std::string& name,
                      const std::string& help) {
  return group.AddVerb(name, help)
      .Option("--brokers", &context.options().brokers, "HOST:PORT,...",
              "brokers to connect to (default: QUORATE_BROKERS, those of the "
              "local cluster, or those registered with the ensemble)");
}

void AddNamedBrokerCommand(Verb& group, Context& context,
                           const std::string& noun, const std::string& name,
                           const std::string& help,
                           absl::Status (*run)(Context&, const std::string&)) {
  auto argument = std::make_shared<std::string>();
  AddBrokerCommand(group, context, name, help)
      .Positional("NAME", argument.get(), "the " + noun)
      .Example(absl::StrCat("quorate ", noun, " ", name,
                            noun == "topic" ? " orders" : " billing"))
      .Does([argument, run, &context] { return run(context, *argument); });
}

absl::StatusOr<std::vector<std::string>> BrokerEndpoints(
    const Context& context, const std::vector<std::string>& lists,
    IfNoBroker if_none, Accept accept) {
  const bool keeps_searching = if_none == IfNoBroker::kKeepSearching;
  auto brokers = lists.empty()
                     ? context.destination().broker_addresses
                     : ResolveDestination({.brokers = lists}).broker_addresses;
  if (brokers.ok() && lists.empty())
    RETURN_IF_ERROR(CheckLocalBrokers(context, *brokers));
  if (!brokers.ok() || !brokers->empty()) return brokers;
  // This also records that the command depends on these members.
  brokers = context.Endpoints();
  if (brokers.ok()) {
    brokers =
        WithProgress(context.console(), "asking the ensemble for brokers", [&] {
          return RegisteredBrokers(
              context, keeps_searching ? kSearchTimeout : context.timeout(),
              accept);
        });
  }
  if (brokers.ok() && !brokers->empty()) return brokers;
  const bool has_none = brokers.ok() || KindOf(brokers.status()) == "NoNode";
  if (has_none && keeps_searching) {
    return absl::UnavailableError("none is registered with the ensemble");
  }
  if (!has_none && (keeps_searching || !context.destination().uses_default)) {
    return brokers;
  }
  return UsageError(
      absl::StrCat("no brokers given, and ",
                   has_none ? "none is registered with the ensemble"
                            : absl::StrCat("the default ensemble named none (",
                                           brokers.status().message(), ")"),
                   "; pass --brokers HOST:PORT,..., --endpoints HOST:PORT,... "
                   "or --dir DIR"));
}

absl::StatusOr<std::vector<std::string>> BrokersOfPinnedEnsemble(
    const client::AdminOptions& options) {
  ASSIGN_OR_RETURN(client::Ensembles ensembles, FindEnsembles(options));
  return ReadRegistrations(options, ensembles[options.pin.ensemble_id]);
}

absl::StatusOr<broker::ClientOptions> BrokerClientOptions(
    const Context& context, const std::vector<std::string>& lists,
    IfNoBroker if_none, Accept accept) {
  KeepGrpcRunning();
  const Destination& to = context.destination();
  broker::ClientOptions options;
  options.client_id = "quorate";
  options.tls = to.tls;
  options.stop = CancellationToken();
  options.call_timeout_ms =
      std::min(options.call_timeout_ms, context.timeout_ms());
  RETURN_IF_ERROR(to.pin.status());
  options.ensemble_id = to.pin->ensemble_id;
  if (accept == Accept::kOneEnsemble) {
    if (!std::exchange(context.options().is_broker_pin_prepared, true)) {
      const absl::Status prepared = PreparePin(context, options);
      // A producer with a queue goes on, so that it keeps its lines.
      if (if_none == IfNoBroker::kFail ||
          !broker::Is(prepared, broker::ErrorKind::kWrongEnsemble)) {
        RETURN_IF_ERROR(prepared);
      }
    }
    options.shared_pin = context.options().broker_pin;
    options.ensemble_id = options.shared_pin->Get().value_or("");
  } else if (accept == Accept::kEveryEnsemble && to.directory.IsSet() &&
             (to.members.IsSet() || to.brokers.IsSet())) {
    const absl::Status prepared = PreparePin(context, options);
    if (!prepared.ok()) context.console().Warn(prepared.message());
  }
  if (lists.empty()) {
    options.find_brokers = [&context, accept] {
      return SearchBrokers(context, accept);
    };
  }
  auto found = BrokerEndpoints(context, lists, if_none, accept);
  if (found.ok()) {
    options.bootstrap = *std::move(found);
  } else if (if_none == IfNoBroker::kFail ||
             ExitCodeOf(found.status()) == ExitCode::kUsage) {
    return found.status();
  } else if (!broker::Is(found.status(), broker::ErrorKind::kWrongEnsemble)) {
    context.console().Warn(absl::StrCat("no broker was found (",
                                        found.status().message(),
                                        "); the search goes on, and messages "
                                        "that time out become dead letters"));
  }
  return options;
}

absl::StatusOr<LetterQueue> ParseLetterQueue(const Context& context,
                                             const std::string& text) {
  const size_t at = text.find('@');
  const std::string topic = text.substr(0, at);
  const absl::Status named = broker::CheckTopicName(topic);
  if (!named.ok()) {
    return UsageError(absl::StrCat("expected TOPIC or TOPIC@HOST:PORT,...: ",
                                   named.message()));
  }
  std::vector<std::string> brokers = context.options().brokers;
  if (at != std::string::npos) brokers = {text.substr(at + 1)};
  ASSIGN_OR_RETURN(
      broker::ClientOptions client,
      BrokerClientOptions(context, brokers, IfNoBroker::kFail,
                          at == std::string::npos ? Accept::kOneEnsemble
                                                  : Accept::kAnyEnsemble));
  // The command's names are about the other cluster.
  if (at != std::string::npos) {
    client.ensemble_id.clear();
    client.shared_pin = std::make_shared<broker::SharedPin>();
  }
  return LetterQueue{topic, std::move(client)};
}

absl::StatusOr<std::unique_ptr<broker::Admin>> BrokerAdmin(
    const Context& context) {
  ASSIGN_OR_RETURN(broker::ClientOptions options,
                   BrokerClientOptions(context, context.options().brokers));
  return broker::Admin::Create(
      std::move(options),
      absl::ToInt64Milliseconds(context.timeout(kControllerTimeout)));
}

absl::StatusOr<broker::MetadataView> NewestView(Context& context) {
  ASSIGN_OR_RETURN(broker::ClientOptions options,
                   BrokerClientOptions(context, context.options().brokers));
  ASSIGN_OR_RETURN(
      const auto admin,
      broker::Admin::Create(std::move(options), context.timeout_ms()));
  return WithProgress(context.console(), "waiting for a broker",
                      [&] { return NewestView(context.console(), *admin); });
}

absl::StatusOr<broker::MetadataView> NewestView(const Console& console,
                                                broker::Admin& admin) {
  absl::StatusOr<broker::MetadataView> view = admin.Metadata();
  if (!view.ok() || view->is_confirmed) return view;
  console.Warn(
      view->lost_ensemble
          ? "the broker that answered has lost its connection to the "
            "ensemble, so its metadata may be stale; check quorate status"
          : "the controller has not answered, so the metadata may be "
            "stale; check quorate controller show");
  return view;
}

absl::StatusOr<broker::TopicState> FindTopic(const broker::MetadataView& view,
                                             const std::string& name) {
  const auto found = view.image.topics.find(name);
  if (found != view.image.topics.end()) return found->second;
  return broker::BrokerError(broker::ErrorKind::kNoTopic,
                             absl::StrCat("there is no topic \"", name, "\""));
}

absl::StatusOr<std::vector<broker::TopicPartition>> SelectPartitions(
    const std::string& name, const broker::TopicState& topic,
    std::optional<int64_t> only) {
  const auto count = static_cast<int32_t>(topic.partitions.size());
  if (only.value_or(0) >= count) {
    return UsageError(
        absl::StrCat("topic ", name, " has ", count,
                     " partitions, numbered from 0; there is no partition ",
                     only.value_or(0)));
  }
  std::vector<broker::TopicPartition> partitions;
  for (int32_t p = 0; p < count; ++p) {
    if (only.value_or(p) == p) partitions.push_back({name, p});
  }
  return partitions;
}

broker::ProducerOptions NewProducerOptions(broker::ClientOptions client,
                                           absl::Duration delivery_timeout) {
  broker::ProducerOptions producer = {.client = std::move(client)};
  auto& limits = producer.limits;
  limits.delivery_timeout_ms = absl::ToInt64Milliseconds(delivery_timeout);
  limits.request_timeout_ms =
      std::min(limits.request_timeout_ms, limits.delivery_timeout_ms);
  return producer;
}

absl::StatusOr<std::vector<broker::BrokerId>> ParseBrokerIds(
    const std::string& flag, const std::string& text) {
  std::vector<broker::BrokerId> ids;
  for (const absl::string_view word : absl::StrSplit(text, ',')) {
    if (!absl::SimpleAtoi(word, &ids.emplace_back()) || ids.back() <= 0) {
      return UsageError(absl::StrCat(
          flag, ": expected broker ids, such as 1,2,4; found '", text, "'"));
    }
  }
  return ids;
}

absl::Status PartitionError(const absl::Status& status,
                            const std::string& topic) {
  if (ExitCodeOf(status) != ExitCode::kUnreachable) return status;
  return WithHint(
      status,
      absl::StrCat(
          "the partition's leader must be running: quorate topic describe ",
          topic,
          " shows the leader, and quorate broker list the registered brokers"));
}

}  // namespace quorate::tools
