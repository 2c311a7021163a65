#include "tools/quorate/verbs/broker/broker_contact.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "coord/client/session.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/console.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/pin_file.h"

namespace quorate::tools {
namespace {

// By default a dead controller is missed after 10 s (--session-timeout-ms of
// brokerd), and only then is there another.
constexpr absl::Duration kControllerPatience = absl::Seconds(30);

absl::StatusOr<std::vector<std::string>> BrokersOf(
    const std::string& directory) {
  const absl::StatusOr<ClusterFile> cluster = LoadCluster(directory);
  if (!cluster.ok()) return cluster.status();
  std::vector<std::string> endpoints;
  for (const ClusterBroker& broker : cluster->brokers) {
    endpoints.push_back(broker.address);
  }
  if (endpoints.empty()) {
    return LocalError(absl::StrCat(
        directory, " has no brokers; to start some: quorate cluster up --dir ",
        directory, " --brokers 3"));
  }
  return endpoints;
}

absl::StatusOr<broker::MetadataView> AskForNewest(broker::Admin& admin) {
  absl::StatusOr<broker::MetadataView> view = admin.Metadata();
  if (!view.ok()) return view;
  const broker::BrokerId controller = view->image.controller.broker_id;
  const auto found = view->image.brokers.find(controller);
  if (controller == view->broker_id || found == view->image.brokers.end()) {
    return view;
  }
  absl::StatusOr<broker::MetadataView> newer =
      admin.MetadataOf(found->second.address);
  return newer.ok() ? newer : view;
}

// Brokers that have lost the ensemble go on telling what they knew.
void SayOld(const Console& console) {
  constexpr char kOld[] =
      "the broker that was asked has lost the ensemble, so what it says may be "
      "old";
  if (console.json) {
    console.err << Dump({{"warning", kOld}}) << std::endl;
  } else {
    console.Remark(absl::StrCat("warning: ", kOld, "; look at quorate status"));
  }
}

}  // namespace

BrokerLists AddBrokersOption(Verb& verb) {
  auto lists = std::make_shared<std::vector<std::string>>();
  verb.Option("--brokers", lists.get(), "HOST:PORT,...",
              "brokers to ask; else those of --dir, or QUORATE_BROKERS");
  return lists;
}

absl::StatusOr<std::vector<std::string>> BrokerEndpoints(
    const Context& context, const std::vector<std::string>& lists) {
  if (!lists.empty()) return SplitEndpoints(lists);
  if (!context.options().directory.empty()) {
    return BrokersOf(context.options().directory);
  }
  const std::string variable = Environment("QUORATE_BROKERS");
  if (!variable.empty()) return SplitEndpoints({variable});
  const std::string directory = Environment("QUORATE_DIR");
  if (!directory.empty()) return BrokersOf(directory);
  return UsageError(
      "which brokers? Give --brokers HOST:PORT,... or --dir DIR of a local "
      "cluster, or set QUORATE_BROKERS or QUORATE_DIR");
}

absl::StatusOr<broker::ClientOptions> BrokerClientOptions(
    const Context& context, const std::vector<std::string>& lists) {
  absl::StatusOr<std::vector<std::string>> endpoints =
      BrokerEndpoints(context, lists);
  if (!endpoints.ok()) return endpoints.status();
  broker::ClientOptions options;
  options.bootstrap = *std::move(endpoints);
  options.client_id = "quorate";
  options.call_timeout_ms =
      std::min(options.call_timeout_ms, context.timeout_ms());
  if (!context.options().pin_file.empty()) {
    absl::StatusOr<client::Pin> pin = LoadPin(context.options().pin_file);
    if (!pin.ok()) return pin.status();
    options.ensemble_id = std::move(pin->ensemble_id);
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
  std::vector<std::string> brokers;
  if (at != std::string::npos) brokers.push_back(text.substr(at + 1));
  absl::StatusOr<broker::ClientOptions> client =
      BrokerClientOptions(context, brokers);
  if (!client.ok()) return client.status();
  // The pin file is about the other cluster.
  if (!brokers.empty()) client->ensemble_id.clear();
  return LetterQueue{topic, *std::move(client)};
}

absl::StatusOr<std::unique_ptr<broker::Admin>> BrokerAdmin(
    const Context& context, const std::vector<std::string>& lists) {
  absl::StatusOr<broker::ClientOptions> options =
      BrokerClientOptions(context, lists);
  if (!options.ok()) return options.status();
  return broker::Admin::Create(
      *std::move(options),
      absl::ToInt64Milliseconds(context.timeout(kControllerPatience)));
}

absl::StatusOr<broker::MetadataView> NewestView(
    Context& context, const std::vector<std::string>& lists) {
  absl::StatusOr<broker::ClientOptions> options =
      BrokerClientOptions(context, lists);
  if (!options.ok()) return options.status();
  const absl::StatusOr<std::unique_ptr<broker::Admin>> admin =
      broker::Admin::Create(*std::move(options), context.timeout_ms());
  if (!admin.ok()) return admin.status();
  absl::StatusOr<broker::MetadataView> view = [&] {
    const Progress progress(context.console(), "waiting for a broker");
    return AskForNewest(**admin);
  }();
  if (view.ok() && view->lost_ensemble) SayOld(context.console());
  return view;
}

absl::Status PartitionError(const absl::Status& status,
                            const std::string& topic) {
  if (ExitCodeOf(status) != ExitCode::kUnreachable) return status;
  return WithHint(
      status,
      absl::StrCat("its leader must run: quorate topic describe ", topic,
                   " names it, quorate broker list shows "
                   "which brokers are there"));
}

}  // namespace quorate::tools
