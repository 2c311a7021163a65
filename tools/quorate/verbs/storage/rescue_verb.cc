// rescue

#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/life_cycle/rescue.h"
#include "coord/offline/rescue.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/json.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/write_ahead_log.h"
#include "tools/cluster/await_serving.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/cluster/replace_check.h"
#include "tools/cluster/restore_file.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/storage/rescue_text.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {
namespace {

// So much of the id must be typed.
constexpr size_t kIdCharacters = 8;
// Of a segment that the one record may need.
constexpr uint64_t kSegmentBytes = 4 << 20;

struct RescueOptions {
  std::string directory;
  std::optional<int64_t> member;
  std::string confirm;
  bool dry_run = false;
  bool drill = false;
  std::string address;
};

// Where the member's data is.
struct Place {
  std::string directory;
  std::optional<LocalCluster> cluster;  // nothing: not of a local cluster
};

// Others that run may be a quorum.
absl::Status CheckNobodyRuns(const LocalCluster& cluster) {
  for (const ClusterMember* member : cluster.file().Present()) {
    if (StateOf(member->process) == ProcessState::kGone) continue;
    return LocalError(
        absl::StrCat("member ", member->id, " of ", cluster.directory(),
                     " is running. Rescue only an ensemble whose quorum is "
                     "permanently lost; in that case, stop its remaining "
                     "members first: quorate cluster down --dir ",
                     cluster.directory()));
  }
  return absl::OkStatus();
}

absl::StatusOr<Place> FindPlace(Context& context,
                                const RescueOptions& options) {
  if (!options.directory.empty()) {
    if (options.member) {
      return UsageError(
          "pass DATA_DIR, or --member ID with --dir CLUSTER, not both");
    }
    return Place{options.directory, std::nullopt};
  }
  const absl::StatusOr<std::string> directory = context.Directory();
  if (KindOf(directory.status()) == "Pinned") return directory.status();
  if (!directory.ok()) {
    return UsageError(
        "no member given; pass its DATA_DIR, or --member ID and --dir CLUSTER");
  }
  // --dir may as well name the data directory.
  if (!options.member && !FileExists(ClusterFilePath(*directory))) {
    return Place{*directory, std::nullopt};
  }
  ASSIGN_OR_RETURN(LocalCluster cluster,
                   OpenCluster(context.console(), *directory,
                               storage::Copies::kTakenForRescue));
  if (!options.member) {
    return UsageError(absl::StrCat(
        *directory,
        " holds a local cluster; choose a member with --member ID"));
  }
  const auto id = static_cast<uint64_t>(*options.member);
  RETURN_IF_ERROR(cluster.StateOfMember(id).status());
  RETURN_IF_ERROR(CheckNobodyRuns(cluster));
  std::string data = MemberDataDirectory(cluster.directory(), id);
  return Place{std::move(data), std::move(cluster)};
}

absl::Status OpenError(const std::string& directory,
                       const absl::Status& status) {
  switch (storage::StorageErrorOf(status).kind) {
    case storage::StorageErrorKind::kUnused:
      return LocalError(
          absl::StrCat(directory,
                       " was never used by a member: there is nothing to "
                       "rescue. Expected a member's data directory; in a local "
                       "cluster it is DIR/member-N/data"));
    case storage::StorageErrorKind::kLocked:
      return LocalError(
          absl::StrCat(status.message(),
                       ": the member is running. Make sure that the quorum is "
                       "permanently lost, then stop it"));
    case storage::StorageErrorKind::kDamaged:
      return LocalError(absl::StrCat(
          status.message(),
          "; nothing was changed. `quorate snapshot from-log` may still read "
          "this member's writes. Before you rescue another member or restore a "
          "backup, see 'Too many members are damaged' in docs/recovery.md"));
    default:
      return AsLocal(status);
  }
}

absl::Status CheckQuorumIsLost(const Context& context,
                               const replica::RescueFindings& findings) {
  return CheckMayReplace(
      *findings.configuration,
      AskOverNetwork(context.console(), context.timeout_ms(),
                     context.destination().tls),
      {.outcome = "not rescued",
       .instead = findings.copied
                      ? "This is a copy: use the original, or pass --drill to "
                        "practise on the copy"
                      : "Start this member instead; it will catch up"});
}

absl::Status CheckTyped(const std::string& typed, EnsembleId ensemble) {
  if (typed.size() >= kIdCharacters &&
      absl::StartsWith(ToString(ensemble), typed)) {
    return absl::OkStatus();
  }
  return UsageError(
      absl::StrCat("not rescued: expected at least the first ", kIdCharacters,
                   " characters of the old ensemble's id, ", ToString(ensemble),
                   "; found \"", Printable(typed, 100), "\""));
}

absl::Status Confirm(Context& context, const RescueOptions& options,
                     const replica::RescueFindings& findings) {
  if (!options.confirm.empty()) {
    return CheckTyped(options.confirm, findings.ensemble);
  }
  const Console& console = context.console();
  if (console.json || isatty(STDIN_FILENO) == 0) {
    return UsageError(absl::StrCat(
        "not rescued: there is no terminal to ask for confirmation. To "
        "continue, pass the old ensemble's id: --confirm ",
        ToString(findings.ensemble)));
  }
  console.out << "\nTo continue, type the first " << kIdCharacters
              << " characters of the old ensemble's id: " << std::flush;
  std::string typed;
  if (std::getline(std::cin, typed).bad())
    return SystemError("not rescued: cannot read standard input", errno);
  return CheckTyped(std::string(absl::StripAsciiWhitespace(typed)),
                    findings.ensemble);
}

void PrintFindings(const Console& console, const std::string& directory,
                   const replica::RescueFindings& findings) {
  PrintPairs(console, DescribeFindings(directory, findings));
  for (const std::string& warning : RescueWarnings(findings)) {
    console.out << console.Paint(Colour::kYellow,
                                 absl::StrCat("warning: ", warning, ".\n"));
  }
  console.out << std::flush;
}

absl::Status DoRescue(Context& context, const Place& place,
                      const RescueOptions& options,
                      replica::StoppedMember& member) {
  const EnsembleId fresh = DrawEnsembleId();
  const replica::RescueFindings findings = member.findings();
  std::optional<consensus::Drill> drill;
  if (options.drill) drill = {.address = options.address};
  RETURN_IF_ERROR(AsLocal(member.Rescue(fresh, drill)));
  const std::string& address =
      options.address.empty() ? findings.Self()->address : options.address;
  const Console& console = context.console();
  WarnIfMinVotersLowered(console, findings.configuration->limits().min_voters);
  if (console.json) {
    Json json = FindingsJson(place.directory, findings);
    json["rescued"] = true;
    json["address"] = address;
    json["ensemble_id"] = ToString(fresh);
    json["parent_ensemble_id"] = ToString(findings.ensemble);
    json["replaces_parent"] = !options.drill;
    console.Print(json);
    return absl::OkStatus();
  }
  console.out << "\n"
              << (options.drill
                      ? DrillNextSteps(place.directory, address, fresh)
                      : RescueNextSteps(
                            place.directory,
                            place.cluster ? &*place.cluster : nullptr, findings,
                            fresh))
              << std::flush;
  return absl::OkStatus();
}

absl::Status Run(Context& context, const RescueOptions& options) {
  if (!options.address.empty()) {
    if (!options.drill) {
      return UsageError(
          "--address needs --drill; after a real rescue, change the address "
          "with quorate member update");
    }
    RETURN_IF_ERROR(CheckEndpoint(options.address));
  }
  ASSIGN_OR_RETURN(Place place, FindPlace(context, options));
  const std::unique_ptr<storage::FileSystem> files =
      storage::MakePosixFileSystem();
  const absl::StatusOr<std::unique_ptr<replica::StoppedMember>> member = [&] {
    Progress progress(context.console(),
                      absl::StrCat("reading ", place.directory));
    return replica::StoppedMember::Open(
        *files, place.directory, {.segment_bytes = kSegmentBytes},
        [&](uint64_t done, uint64_t all) {
          progress.Update(
              absl::StrCat("loading the snapshot: ", FormatBytes(done), " of ",
                           FormatBytes(all)));
        });
  }();
  if (!member.ok()) return OpenError(place.directory, member.status());
  const replica::RescueFindings& findings = (*member)->findings();
  const Console& console = context.console();
  if (!console.json) PrintFindings(console, place.directory, findings);
  const absl::Status possible = (*member)->Check(DrawEnsembleId());
  if (!possible.ok()) return ReplacementRefused(possible.message());
  if (options.dry_run) {
    if (console.json) {
      Json json = FindingsJson(place.directory, findings);
      json["rescued"] = false;
      console.Print(json);
    }
    return absl::OkStatus();
  }
  if (!options.drill) RETURN_IF_ERROR(CheckQuorumIsLost(context, findings));
  if (!console.json) {
    console.out << "\n"
                << (options.drill ? DrillConsequences(findings)
                                  : RescueConsequences(findings))
                << std::flush;
  }
  RETURN_IF_ERROR(Confirm(context, options, findings));
  return DoRescue(context, place, options, **member);
}

}  // namespace

void AddRescueVerb(CommandLine& line, Context& context) {
  auto options = std::make_shared<RescueOptions>();
  line.AddVerb("rescue",
               "last resort when the quorum is permanently lost: start a new "
               "ensemble from the data of one stopped member. Writes that this "
               "member lacks are lost. Never start the other members' old data "
               "directories again")
      .OptionalPositional("DATA_DIR", &options->directory,
                          "the stopped member's data directory")
      .Option("--member", Number{&options->member, 1}, "ID",
              "rescue this member of the stopped local cluster in --dir")
      .Flag("--dry-run", &options->dry_run,
            "only describe the member's data. If several old members survive, "
            "rescue the one with the highest last zxid")
      .Flag("--drill", &options->drill,
            "practise on a copy of a directory: make an unrelated ensemble "
            "that never stops the original, which may go on serving")
      .Option("--address", &options->address, "HOST:PORT",
              "with --drill: the address of the copy (default: the member's "
              "old address)")
      .Option("--confirm", &options->confirm, "ENSEMBLE_ID",
              "confirm without a prompt: at least the first 8 characters of "
              "the old ensemble's id")
      .Example("quorate rescue /var/lib/quorate/coordd --dry-run")
      .Example("quorate rescue /var/lib/quorate/coordd")
      .Example("quorate rescue --dir demo --member 3")
      .Example("quorate rescue copy --drill --address 127.0.0.1:7001")
      .Does([options, &context] { return Run(context, *options); });
}

}  // namespace quorate::tools
