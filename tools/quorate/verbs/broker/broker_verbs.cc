// broker list, controller show

#include <cstddef>
#include <map>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/client_options.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"
#include "coord/client/ensemble_census.h"
#include "coord/client/error.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/parallel.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/health/statuses.h"
#include "tools/quorate/context.h"
#include "tools/quorate/pin_file.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

// Most brokers that are asked at a time.
constexpr size_t kMaxAsked = 100;

constexpr char kUnpinned[] =
    "UNSAFE: some brokers accept any ensemble (--unsafe-no-ensemble-pin), for "
    "demonstrating an outage";

struct Share {
  int leads = 0;
  int replicas = 0;
  int in_sync = 0;
};

std::map<broker::BrokerId, Share> SharesOf(const broker::ClusterImage& image) {
  std::map<broker::BrokerId, Share> shares;
  for (const auto& [name, topic] : image.topics) {
    for (const broker::PartitionState& partition : topic.partitions) {
      for (const broker::BrokerId id : partition.replicas) {
        ++shares[id].replicas;
        // The ISR keeps its last member. If that broker has returned and does
        // not lead, it has not shown that it still has the log.
        const bool is_doubtful =
            partition.leader == broker::kNoBroker && image.brokers.contains(id);
        shares[id].in_sync += partition.IsInSync(id) && !is_doubtful ? 1 : 0;
      }
      if (partition.leader != broker::kNoBroker) {
        ++shares[partition.leader].leads;
      }
    }
  }
  return shares;
}

absl::Status RunList(Context& context) {
  ASSIGN_OR_RETURN(const broker::MetadataView view, NewestView(context));
  const broker::ClusterImage& image = view.image;
  std::map<broker::BrokerId, Share> shares = SharesOf(image);
  // Those that have replicas, and are not there, are told, too.
  std::set<broker::BrokerId> ids;
  for (const auto& [id, share] : shares) ids.insert(id);
  for (const auto& [id, info] : image.brokers) ids.insert(id);
  const Console& console = context.console();
  Table table({"BROKER", "ADDRESS", "SINCE", "LEADS", "REPLICAS", "IN SYNC",
               "CONTROLLER"});
  for (const broker::BrokerId id : ids) {
    const auto found = image.brokers.find(id);
    const bool is_there = found != image.brokers.end();
    const bool is_controller = image.controller.broker_id == id;
    const Share& share = shares[id];
    Json json = {{"broker", id}, {"registered", is_there}};
    if (is_there) {
      json["address"] = found->second.address;
      json["broker_epoch"] = FormatZxid(found->second.broker_epoch);
    }
    json["leads"] = share.leads;
    json["replicas"] = share.replicas;
    json["in_sync"] = share.in_sync;
    json["controller"] = is_controller;

    table.Add(
        {absl::StrCat(id), is_there ? found->second.address : "not registered",
         is_there ? FormatZxid(found->second.broker_epoch) : "",
         absl::StrCat(share.leads), absl::StrCat(share.replicas),
         absl::StrCat(share.in_sync), is_controller ? "yes" : ""},
        json);
    if (!is_there) {
      table.PaintLast(Colour::kRed);
    } else if (is_controller) {
      table.PaintLast(Colour::kGreen);
    }
  }
  table.Print(console);
  if (view.unsafe && !console.json) {
    console.out << "\n" << console.Paint(Colour::kRed, kUnpinned) << std::endl;
  }
  return absl::OkStatus();
}

using Views = std::map<std::string, absl::StatusOr<broker::MetadataView>>;

// Asks each of `addresses` that was not asked before.
void Ask(broker::Admin& admin, const std::set<std::string>& addresses,
         Views& views) {
  std::vector<std::string> fresh;
  for (const std::string& address : addresses) {
    if (!views.contains(address) && views.size() + fresh.size() < kMaxAsked) {
      fresh.push_back(address);
    }
  }
  auto answers = AskInParallel(fresh, [&](const std::string& address) {
    return admin.MetadataOf(address);
  });
  for (size_t i = 0; i < fresh.size(); ++i) {
    views.emplace(fresh[i], std::move(answers[i]));
  }
}

// Whether the controller that `view` names holds that office. It does not if it
// has lost the ensemble or has a successor. If it is silent, that is unknown.
std::optional<bool> IsInOffice(const broker::MetadataView& view,
                               const Views& views) {
  const broker::ControllerToken& named = view.image.controller;
  std::optional<bool> in_office;
  for (const auto& [address, other] : views) {
    if (!other.ok() || other->ensemble_id != view.ensemble_id) continue;
    const broker::ControllerToken& token = other->image.controller;
    if (token.controller_epoch > named.controller_epoch) return false;
    if (other->broker_id == named.broker_id && token == named)
      in_office = !other->lost_ensemble;
  }
  return in_office;
}

// Only the controller's own row says "yes", or there would seem to be several.
std::string InOfficeCell(const broker::MetadataView& view,
                         std::optional<bool> in_office) {
  if (!in_office) return "unknown";
  if (!*in_office) return "no";
  return view.broker_id == view.image.controller.broker_id ? "yes" : "";
}

// Returns "" if all brokers belong to one ensemble.
std::string DescribeStrays(const Context& context, const Views& views) {
  client::Ensembles ensembles;
  for (const auto& [address, view] : views) {
    if (view.ok()) ensembles[view->ensemble_id].insert(address);
    if (KindOf(view.status()) != "WrongEnsemble") continue;
    return absl::StrCat("different ensembles: ", address, ": ",
                        context.NamePinFile(view.status()).message());
  }
  return ensembles.size() > 1 ? client::DescribeEnsembles(ensembles) : "";
}

// `answers` are those to requests with the pin, if any. `views` also has what
// the brokers that refuse the pin say without it.
void PrintViews(const Context& context, const Views& answers,
                const Views& views) {
  const Console& console = context.console();
  Table table({"ASKED", "BROKER", "CONTROLLER", "EPOCH", "IMAGE", "ENSEMBLE",
               "IN OFFICE"});
  const std::string split = DescribeStrays(context, answers);
  std::set<std::string> opinions;
  bool unsafe = false;
  bool is_current = false;
  for (const auto& [address, view] : views) {
    const absl::Status& answer = answers.at(address).status();
    const auto error = client::ErrorInfoOf(answer);
    Json json = {{"asked", address}, {"answers", answer.ok()}};
    if (!split.empty()) json["different_ensembles"] = true;
    if (error) json["refusal"] = error->kind;
    if (!view.ok()) {
      table.Add({address, error ? "answers " + error->kind : "does not answer",
                 "", "", "", "", ""},
                json);
      table.PaintLast(Colour::kYellow);
      continue;
    }
    const broker::ControllerToken& token = view->image.controller;
    const std::string ensemble = FormatId(view->ensemble_id);
    opinions.insert(absl::StrCat(token.broker_id, " ", token.controller_epoch));
    unsafe = unsafe || view->unsafe;
    const std::optional<bool> in_office = IsInOffice(*view, views);
    is_current = is_current || in_office == true;
    json["broker"] = view->broker_id;
    json["controller"] = token.broker_id;
    json["controller_epoch"] = token.controller_epoch;
    json["czxid"] = FormatZxid(token.token.czxid);
    json["image_version"] = view->image.version;
    json["ensemble_id"] = ensemble;
    json["unsafe"] = view->unsafe;
    json["in_office"] = in_office ? Json(*in_office) : Json();
    table.Add(
        {address, absl::StrCat(view->broker_id), absl::StrCat(token.broker_id),
         absl::StrCat(token.controller_epoch),
         absl::StrCat(view->image.version), ensemble,
         InOfficeCell(*view, in_office)},
        json);
    if (token.broker_id == view->broker_id && in_office == true)
      table.PaintLast(Colour::kGreen);
  }
  table.Print(console);
  if (!is_current) {
    console.Warn(
        "no controller with a connection to the ensemble has answered, so "
        "these answers may be stale; check quorate status");
  }
  if (!split.empty()) {
    console.Warn("the brokers belong to " + split +
                 ". No election ends this; " + kSeeSecondEnsemble);
  }
  if (console.json) return;
  if (split.empty() && opinions.size() > 1) {
    console.out << "\n"
                << console.Paint(Colour::kYellow,
                                 "the brokers do not agree: one was recently "
                                 "cut off, or an election is in progress")
                << "\n";
  }
  if (unsafe) {
    console.out << "\n" << console.Paint(Colour::kRed, kUnpinned) << "\n";
  }
}

// Writes a missing --pin-file, if all brokers that answer name one ensemble.
void PinIfUnanimous(const Context& context, const Views& views) {
  std::set<std::string> ids;
  for (const auto& [address, view] : views) {
    if (view.ok()) ids.insert(view->ensemble_id);
    // A broker that refuses may belong to another ensemble.
    if (client::ErrorInfoOf(view.status())) return;
  }
  if (ids.size() == 1 && !context.options().pin_file.empty())
    SaveFirstPin(context.console(), context.options().pin_file, *ids.begin());
}

// Returns the first error if no broker has answered.
absl::Status CheckAnyAnswered(const Views& views) {
  absl::Status failure;
  for (const auto& [address, view] : views) {
    if (view.ok()) return absl::OkStatus();
    failure.Update(view.status());
  }
  return failure;
}

absl::Status RunShow(Context& context) {
  ASSIGN_OR_RETURN(
      broker::ClientOptions options,
      BrokerClientOptions(context, context.options().brokers, IfNoBroker::kFail,
                          Accept::kEveryEnsemble));
  // It is to show what each of them says, also one that has strayed.
  options.unsafe_no_ensemble_pin = options.ensemble_id.empty();
  const std::set<std::string> given(options.bootstrap.begin(),
                                    options.bootstrap.end());
  ASSIGN_OR_RETURN(const auto admin,
                   broker::Admin::Create(options, context.timeout_ms()));
  options.ensemble_id.clear();
  options.unsafe_no_ensemble_pin = true;
  ASSIGN_OR_RETURN(const auto unpinned,
                   broker::Admin::Create(options, context.timeout_ms()));
  Views answers;
  Views views;
  const auto ask = [&](const std::set<std::string>& addresses) {
    Ask(*admin, addresses, answers);
    std::set<std::string> strays;
    for (const auto& [address, answer] : answers) {
      if (client::IsError(answer.status(), "WrongEnsemble")) {
        strays.insert(address);
      } else {
        views.emplace(address, answer);
      }
    }
    Ask(*unpinned, strays, views);
  };
  {
    const Progress progress(context.console(), "waiting for the brokers");
    ask(given);
    std::set<std::string> named;
    for (const auto& [address, view] : views) {
      if (!view.ok()) continue;
      for (const auto& [id, info] : view->image.brokers) {
        named.insert(info.address);
      }
    }
    ask(named);
  }
  if (CheckAnyAnswered(views).ok()) {
    PinIfUnanimous(context, answers);
    PrintViews(context, answers, views);
    context.console().out << std::flush;
    // Only strays have answered. The members may say why.
    if (!CheckAnyAnswered(answers).ok()) {
      RETURN_IF_ERROR(BrokerEndpoints(context, context.options().brokers,
                                      IfNoBroker::kFail, Accept::kAnyEnsemble)
                          .status());
    }
  }
  return CheckAnyAnswered(answers);
}

}  // namespace

void AddBrokerVerbs(CommandLine& line, Context& context) {
  Verb broker = line.AddVerb(
      "broker", "list the brokers, adopt a new ensemble, or salvage records");
  AddBrokerCommand(broker, context, "list",
                   "list the brokers and their partition counts")
      .Example("quorate broker list")
      .Does([&context] { return RunList(context); });
  AddAdoptVerb(broker, context);
  AddSalvageVerb(broker, context);
  Verb controller = line.AddVerb(
      "controller",
      "inspect the controller, the broker that assigns partitions");
  AddBrokerCommand(controller, context, "show",
                   "ask each broker which one is the controller")
      .Example("quorate controller show")
      .Does([&context] { return RunShow(context); });
}

}  // namespace quorate::tools
