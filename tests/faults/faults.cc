// faults: real members and brokers under real faults, with workloads whose
// histories are judged. See README.md.

#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/open_files.h"
#include "coord/runtime/tls/flags.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/report/html.h"
#include "tests/faults/report/summary.h"
#include "tests/faults/run/breakages.h"
#include "tests/faults/run/open_files_guard.h"
#include "tests/faults/run/options.h"
#include "tests/faults/run/run.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/client_breakage.h"
#include "tests/faults/workloads/holder.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/error_stream_lock.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/drill/workplace.h"

namespace quorate::faults {
namespace {

using tools::Console;

constexpr char kDescription[] =
    "Members and brokers as processes of this machine, clients that use them,\n"
    "and faults of every kind. Each round is healed, and every history that "
    "the\n"
    "clients have recorded is judged. One seed decides all that is chosen; "
    "the\n"
    "machine's own timing is not repeated.\n"
    "\n"
    "Exit codes: 0 nothing was violated; 6 something was; 7 the machine was "
    "too\n"
    "busy to judge the timing; 130 the run was interrupted; others as "
    "quorate's.";

constexpr int kTooBusyExitCode = 7;
constexpr int kInterruptedExitCode = 130;

struct Flags {
  RunOptions run = {};
  int64_t minutes = 10;
  int64_t seed = 1;
  int64_t members = 3;
  int64_t brokers = 3;
  std::string workloads = {};
  std::string faults = {};
  std::string directory = {};
  std::string programs = {};
  std::string html = {};
  std::string broken = {};
  bool json = false;
  bool list = false;
};

void Declare(CommandLine& line, Flags& flags) {
  line.global()
      .Option("--minutes", Number{&flags.minutes, 1, 60 * 24 * 30}, "N",
              "how long, about [10]")
      .Option("--seed", Number{&flags.seed, 0}, "N", "decides all choices [1]")
      .Option("--workloads", &flags.workloads, "A,B,...", "only these [all]")
      .Option("--faults", &flags.faults, "X,Y,...",
              "only these: first in this order, then at random; the run fails "
              "unless each strikes [all]")
      .Option("--round", &flags.run.round, "TIME",
              "faults between one healing and the next; longer if --faults "
              "needs it [60s]")
      .Option("--rounds", Number{&flags.run.rounds, 0}, "N",
              "end after so many rounds, even if there is time [0: no end]")
      .Option("--members", Number{&flags.members, 1, 9}, "N", "voters [3]")
      .Option("--brokers", Number{&flags.brokers, 0, 9}, "N", "[3]")
      .Flag("--namespaces", &flags.run.namespaces,
            "let the kernel cut the links, in network namespaces, instead of a "
            "proxy: as root, or where everybody may have them")
      .Flag("--tls", &flags.run.tls,
            "require TLS; leaves out ZooKeeper's C client, which Debian builds "
            "without it")
      .Flag("--soak", &flags.run.soak,
            "look for leaks: one member and one broker live through it all")
      .Option("--broken", &flags.broken, "NAME",
              "run what is broken on purpose; exit code 0 only if that is "
              "found out")
      .Option(
          "--programs", &flags.programs, "DIR",
          "test the coordd, brokerd and quorate in DIR [beside this program]")
      .Option("--dir", &flags.directory, "DIR",
              "for data, logs and histories; empty or new [a temporary one]")
      .Flag("--keep", &flags.run.keep, "keep it even if nothing was violated")
      .Option("--html", &flags.html, "FILE", "write a report with charts")
      .Flag("--json", &flags.json, "print the summary as JSON")
      .Flag("--list", &flags.list,
            "print all workloads, faults and planted bugs, and end")
      .Example("faults --minutes 30 --seed 7 --html report.html")
      .Example("faults --round 30s --broken stale-reads")
      .Example(
          "faults --rounds 1 --seed 12 --workloads registers --faults kill");
}

// The process that the workload "ephemerals" kills; not for people.
void DeclareHolder(CommandLine& line) {
  const auto endpoints = std::make_shared<std::string>();
  const auto path = std::make_shared<std::string>();
  const auto tls = std::make_shared<TlsFiles>();
  Verb verb = line.AddVerb(kHoldVerb,
                           "hold an ephemeral znode (a workload starts this)");
  AddTlsFlags(verb, *tls);
  verb.Option("--endpoints", endpoints.get(), "HOST:PORT,...", "members")
      .Option("--path", path.get(), "PATH", "the znode")
      .Example("faults hold --endpoints 127.0.0.1:7400 --path /here")
      .Does([endpoints, path, tls] {
        return Hold({.endpoints = absl::StrSplit(*endpoints, ','),
                     .path = *path,
                     .tls = *tls});
      });
}

void List(const Console& console) {
  tools::Table workloads({"workload", "what it is about"});
  for (const WorkloadKind& kind : AllWorkloads()) {
    workloads.Add({kind.name, kind.what});
  }
  workloads.Print(console);
  console.out << "\n";
  tools::Table faults({"fault", "what happens"});
  for (const Fault& fault : AllFaults()) {
    faults.Add({fault.kind.name, fault.what});
  }
  faults.Print(console);
  console.out << "\n";
  tools::Table bugs({"planted bug", "what is broken"});
  for (const Breakage& breakage : AllBreakages()) {
    bugs.Add({breakage.name, breakage.what});
  }
  bugs.Print(console);
  console.out << "\n";
  tools::Table broken({"broken", "seen by", "brought out by"});
  for (const Breakage& breakage : AllBreakages()) {
    broken.Add({breakage.name, absl::StrJoin(breakage.workloads, ", "),
                absl::StrJoin(breakage.faults, ", ")});
  }
  broken.Print(console);
}

std::vector<std::string> Names(const std::string& text) {
  if (text.empty()) return {};
  return absl::StrSplit(text, ',');
}

// The command that plays the round of `facts` that went wrong, or all of them:
// a leak needs many.
std::string CommandOf(const Flags& flags, const RunFacts& facts) {
  std::string command = "tools/faults";
  const bool one = !facts.rounds.empty() && facts.rounds.back().IsViolated();
  absl::StrAppend(
      &command, " --seed ", one ? facts.rounds.back().seed : facts.seed,
      one ? " --rounds 1" : absl::StrCat(" --minutes ", flags.minutes),
      " --round ", absl::FormatDuration(flags.run.round), " --members ",
      flags.members, " --brokers ", flags.brokers);
  if (!one && flags.run.rounds > 0) {
    absl::StrAppend(&command, " --rounds ", flags.run.rounds);
  }
  if (flags.run.namespaces) absl::StrAppend(&command, " --namespaces");
  if (flags.run.tls) absl::StrAppend(&command, " --tls");
  if (flags.run.soak) absl::StrAppend(&command, " --soak");
  if (!flags.workloads.empty()) {
    absl::StrAppend(&command, " --workloads ", flags.workloads);
  }
  if (!flags.faults.empty()) {
    absl::StrAppend(&command, " --faults ", flags.faults);
  }
  if (!flags.programs.empty()) {
    absl::StrAppend(&command, " --programs ", flags.programs);
  }
  if (!flags.broken.empty()) {
    absl::StrAppend(&command, " --broken ", flags.broken);
  }
  return command;
}

// Has the site run a broken program, or broken clients, with what shows that
// they are.
absl::Status Break(const std::string& name, RunOptions& run) {
  const Breakage* const breakage = FindBreakage(name);
  if (breakage == nullptr) {
    return tools::UsageError(
        absl::StrCat("there is no broken program \"", name, "\"; see --list"));
  }
  run.broken = breakage->clients;
  if (run.broken == ClientBreakage::kNone) {
    // All processes of the site inherit it; the others do not know it.
    setenv("QUORATE_BROKEN", breakage->variable.c_str(), 1);
    (breakage->is_brokerd ? run.brokerd : run.coordd) =
        breakage->is_brokerd ? "brokerd_broken" : "coordd_broken";
  }
  if (run.workloads.empty()) run.workloads = breakage->workloads;
  if (run.faults.empty()) run.faults = breakage->faults;
  return absl::OkStatus();
}

// They are beside this program, unless `directory` names another place.
absl::Status FindPrograms(const std::string& directory, RunOptions& run) {
  std::error_code error;
  const std::filesystem::path here =
      std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
  const std::filesystem::path place =
      directory.empty() ? here : std::filesystem::absolute(directory, error);
  run.quorate = place / run.quorate;  // Only one workload needs it.
  for (std::string* program : {&run.coordd, &run.brokerd, &run.libfaulty}) {
    *program = (program == &run.libfaulty ? here : place) / *program;
    if (!tools::FileExists(*program)) {
      return tools::LocalError(absl::StrCat("there is no ", *program,
                                            "; run tools/faults, which "
                                            "builds all that is needed"));
    }
  }
  return absl::OkStatus();
}

// A path that cannot be written must not cost a whole run.
absl::Status PreparePage(const std::string& path) {
  if (path.empty()) return absl::OkStatus();
  const absl::Status made = tools::MakeDirectories(tools::DirectoryOf(path));
  return made.ok() ? tools::CheckCanWrite(path) : made;
}

absl::Status Report(const Flags& flags, const RunFacts& facts,
                    const Console& console) {
  if (flags.json) {
    console.out << tools::Dump(SummaryJson(facts)) << "\n";
  } else {
    PrintSummary(facts, console);
  }
  if (!flags.html.empty()) {
    const absl::Status written =
        tools::WriteFileAtomically(flags.html, HtmlReport(facts));
    if (!written.ok()) return written;
  }
  if (flags.broken.empty() && facts.IsViolated()) {
    return tools::AlreadyTold(tools::NotObservedError("violated"));
  }
  if (facts.was_interrupted) return tools::CommandExit(kInterruptedExitCode);
  if (facts.IsTooBusy()) return tools::CommandExit(kTooBusyExitCode);
  if (flags.broken.empty() || !RejectingWorkloads(facts).empty()) {
    return absl::OkStatus();
  }
  const absl::Status missed = tools::NotObservedError(SearchResultOf(facts));
  return flags.json ? missed : tools::AlreadyTold(missed);
}

absl::Status Run(Flags& flags, const Console& console) {
  flags.run.seed = static_cast<uint64_t>(flags.seed);
  flags.run.length = absl::Minutes(flags.minutes);
  flags.run.members = static_cast<int>(flags.members);
  flags.run.brokers = static_cast<int>(flags.brokers);
  flags.run.workloads = Names(flags.workloads);
  flags.run.faults = Names(flags.faults);
  absl::Status status =
      flags.broken.empty() ? absl::OkStatus() : Break(flags.broken, flags.run);
  if (status.ok()) status = FindPrograms(flags.programs, flags.run);
  if (status.ok()) status = tools::CheckNotDash("--html", flags.html);
  if (status.ok()) status = PreparePage(flags.html);
  if (!status.ok()) return status;
  server::AllowMostOpenFiles();
  // The servers end with this process.
  const OpenFilesGuard guard([&](const absl::Status& error) {
    tools::PrintFailure(console, error);
    console.out.flush();
    _exit(static_cast<int>(tools::ExitCodeOf(error)));
  });
  tools::Workplace place;
  status = place.Make(flags.directory, flags.run.keep);
  if (!status.ok()) return status;
  const absl::StatusOr<std::string> room = place.Room("site");
  if (!room.ok()) return room.status();
  flags.run.directory = *room;

  const tools::Interrupt interrupt;
  const absl::Time began = absl::Now();
  const auto tell = [&](const std::string& text) {
    console.err << text << std::endl;
  };
  tell(absl::StrCat("seed ", flags.seed, ", in ", place.path()));
  absl::StatusOr<RunFacts> facts =
      PlayRun(flags.run, tell, [&] { return interrupt.HasCome(); });
  if (!facts.ok()) {
    place.Keep();
    return facts.status();
  }
  facts->when = tools::FormatTime(absl::ToUnixMillis(began));
  facts->command = CommandOf(flags, *facts);
  if (const Breakage* breakage = FindBreakage(flags.broken)) {
    facts->planted_bug = breakage->name;
    facts->what_is_broken = breakage->what;
  }
  if (facts->IsViolated() || facts->IsTooBusy() || flags.run.keep) {
    place.Keep();
    facts->kept = place.path();
  }
  return Report(flags, *facts, console);
}

int Main(int argc, char** argv) {
  // Debian's Abseil tracks the order of all locks, which slows gRPC down.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  const tools::ErrorStreamLock err_lock(std::cerr);
  Console console{.out = std::cout,
                  .err = std::cerr,
                  .out_is_terminal = isatty(STDOUT_FILENO) != 0,
                  .err_is_terminal = isatty(STDERR_FILENO) != 0};
  Flags flags;
  CommandLine line("faults", kDescription);
  Declare(line, flags);
  DeclareHolder(line);
  const absl::StatusOr<Action> action = line.Parse({argv + 1, argv + argc});
  absl::Status status = action.status();
  console.json = flags.json;
  if (status.ok()) {
    if (!line.help().empty()) {
      console.out << line.help();
    } else if (*action) {
      status = (*action)();
    } else if (flags.list) {
      List(console);
    } else {
      status = Run(flags, console);
    }
  }
  std::cout.flush();
  tools::PrintFailure(console, status);
  return static_cast<int>(tools::ExitCodeOf(status));
}

}  // namespace
}  // namespace quorate::faults

int main(int argc, char** argv) { return quorate::faults::Main(argc, argv); }
