#include "tools/quorate/verbs/container/container_verbs.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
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
#include "coord/runtime/tls/files.h"
#include "tools/cluster/find_program.h"
#include "tools/common/failure.h"
#include "tools/image/configure.h"
#include "tools/image/setup.h"

namespace quorate::tools {
namespace {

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

struct PodArguments {
  std::string address;
  std::string snapshot;
};

absl::Status ExecutePodProgram(const Context& context,
                               const std::string& command,
                               const PodArguments& given) {
  if (context.in_shell())
    return UsageError("this command cannot run in quorate's shell");
  const absl::StatusOr<std::string> program =
      FindProgram(context.options().program, "quorate-pod", "");
  if (!program.ok()) {
    return LocalError(
        "there is no executable quorate-pod beside quorate; use the chart "
        "with an image from tools/package");
  }
  const TlsFiles& tls = context.destination().tls;
  const std::pair<const char*, std::string> options[] = {
      {"--run", command},
      {"--address", given.address},
      {"--from-snapshot", given.snapshot},
      {"--timeout",
       absl::StrCat(
           absl::ToInt64Milliseconds(context.timeout(absl::Minutes(5))), "ms")},
      {"--tls-cert", tls.cert},
      {"--tls-key", tls.key},
      {"--tls-ca", tls.ca},
      {"--tls-roles", tls.roles}};
  std::vector<std::string> words = {*program};
  for (const auto& [name, value] : options) {
    if (!value.empty()) words.push_back(absl::StrCat(name, "=", value));
  }
  if (context.console().json) words.emplace_back("--json");
  std::vector<char*> argv(words.size() + 1);
  std::ranges::transform(words, argv.begin(),
                         [](std::string& word) { return word.data(); });
  execv(argv[0], argv.data());
  return SystemError("cannot run " + *program, errno);
}

// Adds a command that runs in a pod of the chart.
Verb AddPodVerb(Verb& group, const Context& context, const std::string& name,
                const std::string& help,
                const std::shared_ptr<PodArguments>& given) {
  Verb verb = group.AddVerb(name, help);
  verb.Positional("ADDRESS", &given->address,
                  "the address of this pod's member")
      .Example(absl::StrCat("quorate container ", name,
                            " zk-0.zk-members.default.svc:7400"))
      .Does([&context, name, given] {
        return ExecutePodProgram(context, name, *given);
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

  const auto given = std::make_shared<PodArguments>();
  AddPodVerb(group, context, "prepare",
             "wait until the pod's member may start, and first create or "
             "rescue the ensemble if necessary",
             given)
      .Option("--from-snapshot", &given->snapshot, "FILE",
              "wait until this saved snapshot exists, and create the ensemble "
              "from it");
  AddPodVerb(group, context, "agent",
             "keep the ensemble at the size of the pod's StatefulSet", given);
  AddPodVerb(group, context, "leave",
             "wait until the pod's member can stop safely (at most "
             "5m, or --timeout)",
             given);
}

}  // namespace quorate::tools
