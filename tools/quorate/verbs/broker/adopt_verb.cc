// broker adopt

#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/adopt/adoption.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/broker/broker_contact.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

struct AdoptOptions {
  std::vector<std::string> directories;
  std::string ids;
};

absl::Status Run(Context& context, const AdoptOptions& options) {
  if (options.ids.empty()) {
    return UsageError(
        "--ids is required: list all brokers that still exist, on any machine, "
        "as in --ids 1,2,3");
  }
  ASSIGN_OR_RETURN(const auto ids, ParseBrokerIds("--ids", options.ids));
  broker::AdoptionRequest request = {.directories = options.directories,
                                     .brokers = {ids.begin(), ids.end()}};
  ASSIGN_OR_RETURN(client::Session* const session, context.Session());
  ASSIGN_OR_RETURN(client::AdminClient* const admin, context.Admin());
  ASSIGN_OR_RETURN(const auto member, admin->Status(session->endpoint()));
  request.parent_ensemble_id = member.parent_ensemble_id();
  request.requires_tls = member.tls() == "required";
  const Console& console = context.console();
  const absl::StatusOr<broker::AdoptionResult> result =
      WithProgress(console, "reading the logs", [&] {
        return broker::Adopt(*storage::MakePosixFileSystem(), *session,
                             request);
      });
  if (!result.ok()) {
    return client::ErrorInfoOf(result.status()) ||
                   absl::IsDeadlineExceeded(result.status())
               ? result.status()
               : LocalError(result.status().message());
  }
  for (const std::string& warning : result->warnings) {
    console.Remark(absl::StrCat("warning: ", warning));
  }
  if (!result->awaited.empty()) {
    return WithHint(
        KindError(absl::StatusCode::kAborted, "NotEnoughBrokers",
                  absl::StrCat("the logs were recorded, but those of broker ",
                               absl::StrJoin(result->awaited, ", "),
                               " are still missing")),
        "run this command for those brokers, and then here again; if one is "
        "lost for good, leave it out of --ids");
  }
  console.Print({{"adopted", result->adopted}, {"warnings", result->warnings}},
                absl::StrCat("broker ", absl::StrJoin(result->adopted, ", "),
                             " can now be started with this ensemble"));
  return absl::OkStatus();
}

}  // namespace

void AddAdoptVerb(Verb& group, Context& context) {
  auto options = std::make_shared<AdoptOptions>();
  group
      .AddVerb("adopt",
               "attach stopped brokers to the new ensemble after a rescue or "
               "restore; they keep their records")
      .Positional("DATA_DIR", &options->directories,
                  "the data directories of the brokers on this machine")
      .Option("--ids", &options->ids, "ID,...",
              "all brokers that still exist, on any machine (required). One "
              "that is left out cannot start with its records")
      .Example(
          "quorate broker adopt /var/lib/brokerd --ids 1,2,3 --endpoints "
          "10.0.0.1:7400")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
