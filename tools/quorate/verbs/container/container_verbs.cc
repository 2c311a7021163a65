#include "tools/quorate/verbs/container/container_verbs.h"

#include <unistd.h>

#include <array>
#include <climits>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/image/configure.h"
#include "tools/image/setup.h"
#include "tools/kubernetes/agent.h"
#include "tools/kubernetes/api.h"
#include "tools/kubernetes/leave.h"
#include "tools/kubernetes/pod.h"
#include "tools/kubernetes/release.h"
#include "tools/kubernetes/reporter.h"
#include "tools/kubernetes/volume.h"
#include "tools/provision/contact.h"

namespace quorate::tools {
namespace {

using kubernetes::Release;

image::Container ThisContainer() {
  image::Container container;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::pair<std::string, std::string> variable =
        absl::StrSplit(*entry, absl::MaxSplits('=', 1));
    container.environment.insert(variable);
  }
  std::array<char, HOST_NAME_MAX + 1> name = {};
  gethostname(name.data(), HOST_NAME_MAX);
  container.hostname = name.data();
  return container;
}

absl::Status RunConfigure(const Console& console) {
  ASSIGN_OR_RETURN(const std::optional<zk::Plan> plan,
                   image::Configure(ThisContainer()));
  if (!plan) {
    console.Print({{"config", zk::kPackagedConfig}}, zk::kPackagedConfig);
    return absl::OkStatus();
  }
  std::string breaks;
  for (const auto& [verdict, subject, text] : plan->findings) {
    const std::string line = absl::StrCat(subject, ": ", text);
    switch (verdict) {
      case zk::Verdict::kCarried:
        console.Remark("carried over: " + line);
        break;
      case zk::Verdict::kIgnored:
        console.Remark("ignored: " + line);
        break;
      case zk::Verdict::kWarning:
        console.Warn(line);
        break;
      case zk::Verdict::kBreaks:
        absl::StrAppend(&breaks, "\n  ", line);
        break;
    }
  }
  if (!breaks.empty())
    return LocalError("not starting, because this would break:" + breaks);
  console.Print({{"config", plan->options.out}}, plan->options.out);
  return absl::OkStatus();
}

EnsembleContact ContactFromPod(const Context& context, const Release& release) {
  return EnsembleContact({.endpoints = {kubernetes::kLocalMember},
                          .others = {release.pod().AddressOf(0)},
                          .tls = context.destination().tls});
}

absl::Status RunPrepare(const Context& context, Release& release,
                        kubernetes::Volume::Options options) {
  EnsembleContact contact = ContactFromPod(context, release);
  options.require_tls = !context.destination().tls.empty();
  options.ask = [&](const std::vector<std::string>& addresses) {
    return contact.AskAll(addresses);
  };
  kubernetes::Volume volume(context.console(), release, std::move(options));
  kubernetes::Reporter reporter(context.console());
  const Interrupt interrupt;
  while (true) {
    absl::Status status = volume.Prepare();
    if (status.ok()) return status;
    reporter.Report(std::string(status.message()));
    if (interrupt.Wait(absl::Seconds(1))) return status;
  }
}

// Adds a command that runs in a pod of the chart.
Verb AddPodVerb(Verb& group, const std::string& name, const std::string& help,
                std::function<absl::Status(Release&)> run) {
  auto address = std::make_shared<std::string>();
  Verb verb = group.AddVerb(name, help);
  verb.Positional("ADDRESS", address.get(), "the address of this pod's member")
      .Example(absl::StrCat("quorate container ", name,
                            " zk-0.zk-members.default.svc:7400"))
      .Does([address, run = std::move(run)]() -> absl::Status {
        ASSIGN_OR_RETURN(kubernetes::Pod pod,
                         kubernetes::Pod::FromAddress(*address));
        ASSIGN_OR_RETURN(const auto api, kubernetes::ConnectFromPod());
        Release release(*api, std::move(pod));
        return run(release);
      });
  return verb;
}

}  // namespace

void AddContainerVerbs(CommandLine& line, Context& context) {
  Verb group = line.AddVerb(
      "container",
      "internal commands of the container image and the Helm chart");
  group
      .AddVerb(
          "configure",
          "convert the variables and files of a ZooKeeper image, and print "
          "the path of coordd's configuration")
      .Example("quorate container configure")
      .Does([&context] { return RunConfigure(context.console()); });
  group
      .AddVerb("zoo-cfg",
               "print the directories, ports and servers of the ZooKeeper "
               "server that this container replaces")
      .Example("quorate container zoo-cfg")
      .Does([&context]() -> absl::Status {
        ASSIGN_OR_RETURN(const image::Setup setup,
                         image::ReadSetup(ThisContainer()));
        const std::string text = setup.ToZooCfg();
        context.console().Print({{"zoo_cfg", text}}, text);
        return absl::OkStatus();
      });

  auto volume = std::make_shared<kubernetes::Volume::Options>();
  volume->directory = kubernetes::kDataDirectory;
  AddPodVerb(group, "prepare",
             "wait until the pod's member may start, and first create or "
             "rescue the ensemble if necessary",
             [volume, &context](Release& release) {
               return RunPrepare(context, release, *volume);
             })
      .Option("--from-snapshot", &volume->snapshot, "FILE",
              "wait until this saved snapshot exists, and create the ensemble "
              "from it");

  AddPodVerb(group, "agent",
             "keep the ensemble at the size of the pod's StatefulSet",
             [&context](Release& release) -> absl::Status {
               constexpr int kProbePort = 7402;
               ASSIGN_OR_RETURN(const auto admin,
                                client::AdminClient::Create(
                                    {.endpoints = {kubernetes::kLocalMember},
                                     .timeout_ms = 2'000,
                                     .tls = context.destination().tls}));
               return kubernetes::RunAgent(context.console(), release, *admin,
                                           kProbePort);
             });

  AddPodVerb(group, "leave",
             "wait until the pod's member can stop safely (at most "
             "5m, or --timeout)",
             [&context](Release& release) {
               EnsembleContact contact = ContactFromPod(context, release);
               return kubernetes::AwaitLeave(release, contact,
                                             context.timeout(absl::Minutes(5)));
             });
}

}  // namespace quorate::tools
