// The verbs of `quorate`, by group; each function declares those of one file.
//
// `context` must outlive the command line.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_VERBS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_VERBS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "coord/runtime/command_line.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

void AddTreeVerbs(CommandLine& line, Context& context);
void AddListVerb(CommandLine& line, Context& context);
void AddDuVerb(CommandLine& line, Context& context);
void AddMultiVerb(CommandLine& line, Context& context);
void AddWatchVerb(CommandLine& line, Context& context);
void AddExportVerb(CommandLine& line, Context& context);
void AddImportVerb(CommandLine& line, Context& context);
void AddUndoVerb(CommandLine& line, Context& context);
void AddLockVerbs(CommandLine& line, Context& context);
void AddAclVerbs(CommandLine& line, Context& context);
void AddQuotaVerbs(CommandLine& line, Context& context);
void AddSessionVerbs(CommandLine& line, Context& context);
void AddInitVerb(CommandLine& line, Context& context);
void AddStatusVerb(CommandLine& line, Context& context);
void AddHealthVerb(CommandLine& line, Context& context);
void AddRetireVerb(CommandLine& line, Context& context);
void AddMemberVerbs(CommandLine& line, Context& context);
void AddSnapshotVerbs(CommandLine& line, Context& context);
void AddRescueVerb(CommandLine& line, Context& context);
void AddDataVerbs(CommandLine& line, Context& context);
void AddWalVerbs(CommandLine& line, Context& context);
void AddClusterVerbs(CommandLine& line, Context& context);
void AddCertVerbs(CommandLine& line, Context& context);
void AddTopicVerbs(CommandLine& line, Context& context);
void AddProduceVerb(CommandLine& line, Context& context);
void AddConsumeVerb(CommandLine& line, Context& context);
void AddProcessVerb(CommandLine& line, Context& context);
void AddDlqVerbs(CommandLine& line, Context& context);
void AddGroupVerbs(CommandLine& line, Context& context);
void AddBrokerVerbs(CommandLine& line, Context& context);
void AddAdoptVerb(Verb& group, Context& context);
void AddSalvageVerb(Verb& group, Context& context);
void AddReassignVerb(Verb& group, Context& context);
void AddBenchVerb(CommandLine& line, Context& context);
void AddDrillVerb(CommandLine& line, Context& context);
void AddHelpVerbs(CommandLine& line, Context& context);

// Parts of AddMemberVerbs().
void AddMemberListVerb(Verb& group, Context& context);
void AddMemberHistoryVerb(Verb& group, Context& context);
void AddMemberReplaceVerb(Verb& group, Context& context);
void AddMemberResumeVerb(Verb& group, Context& context);
void AddMemberLimitsVerb(Verb& group, Context& context);

// Part of AddSnapshotVerbs().
void AddFromLogVerb(Verb& group, Context& context);

// A word that can follow `quorate`.
struct Command {
  // How the first screen of help shows it. No help lists a hidden one, which is
  // an alias, or is run only by the image and the chart.
  enum class Listing { kDescribed, kNamed, kHidden };

  const char* name;
  const char* group;
  Listing listing;
  void (*add)(CommandLine& line, Context& context);
};

// In the order of the help.
absl::Span<const Command> AllCommands();

void AddAllVerbs(CommandLine& line, Context& context);

// Adds only the verbs that the parsing of `arguments` needs, because adding all
// takes longer than a request. Call AddGlobalOptions() first.
void AddVerbsFor(const std::vector<std::string>& arguments, CommandLine& line,
                 Context& context);

// Options that may stand before or behind any verb, stored in
// context.options(). In a shell only those that can differ from line to line.
void AddGlobalOptions(CommandLine& line, Context& context);

// Adds the credential of --auth-file to those of --auth.
absl::Status ReadAuthOptions(Context& context);

inline constexpr char kLocalHelp[] =
    "read from one member without asking the leader: faster, but may be stale";

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_VERBS_H_
