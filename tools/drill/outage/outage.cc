#include "tools/drill/outage/outage.h"

#include <sys/stat.h>

#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <ostream>
#include <random>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tools/cluster/find_program.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/text.h"
#include "tools/drill/outage/acts.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/html_report.h"
#include "tools/drill/outage/input.h"
#include "tools/drill/outage/report.h"
#include "tools/drill/outage/scene.h"
#include "tools/drill/patience.h"
#include "tools/drill/rules_operator.h"
#include "tools/drill/timeline.h"
#include "tools/drill/workplace.h"

namespace quorate::tools {
namespace {

// Every Debian system has this file. For others, the portable archive brings
// it.
std::string DefaultInput() {
  constexpr const char* kFile = "share/common-licenses/GPL-3";
  std::error_code error;
  const std::filesystem::path self =
      std::filesystem::read_symlink("/proc/self/exe", error);
  const std::string bundled = self.parent_path().parent_path() / kFile;
  return !error && FileExists(bundled) ? bundled : absl::StrCat("/usr/", kFile);
}

// Reports are meant to be shared, for example through a web server.
absl::Status WriteWorldReadable(const std::string& path,
                                const std::string& content) {
  RETURN_IF_ERROR(WriteFileAtomically(path, content));
  if (chmod(path.c_str(), 0644) == 0) return absl::OkStatus();
  return SystemError(absl::StrCat("cannot change the mode of ", path), errno);
}

// Made before anything runs, so that a report that cannot be written costs
// nobody three minutes.
absl::Status MakeOut(const std::string& out) {
  if (out.empty()) return absl::OkStatus();
  RETURN_IF_ERROR(CheckNotDash("--out", out));
  RETURN_IF_ERROR(MakeDirectories(out));
  return WriteWorldReadable(absl::StrCat(out, "/outage.json"), "{}\n");
}

absl::Status WriteReport(const Console& console, const std::string& out,
                         const OutageFacts& facts) {
  if (out.empty()) return absl::OkStatus();
  const std::string html = absl::StrCat(out, "/outage.html");
  const std::string json = absl::StrCat(out, "/outage.json");
  absl::Status status = WriteWorldReadable(html, HtmlReport(facts));
  status.Update(
      WriteWorldReadable(json, absl::StrCat(Dump(FactsJson(facts)), "\n")));
  if (status.ok() && !console.json) {
    console.out << "\nreport: " << html << "\ndata:   " << json
                << "\nnext:   break a cluster yourself in the ten-minute tour, "
                   "docs/tour.md"
                << std::endl;
  }
  return status;
}

absl::Status PlayAll(const Production& production, Workplace& workplace,
                     std::vector<ActFacts>& acts) {
  absl::StatusOr<std::string> room = workplace.Room("unsafe");
  if (!room.ok()) return room.status();
  absl::Status status = PlayUnsafeActs(production, *room, acts);
  if (!status.ok()) return status;
  room = workplace.Room("safe");
  if (!room.ok()) return room.status();
  return PlaySafeAct(production, *room, acts);
}

// What went wrong, and where to look.
absl::Status Explain(const absl::Status& played, const OutageFacts& facts,
                     const std::string& directory) {
  const std::string logs =
      absl::StrCat("; the processes' logs are kept in ", directory);
  if (absl::IsCancelled(played)) {
    return LocalError("interrupted; every process of the demo was stopped");
  }
  if (!played.ok()) {
    return absl::Status(played.code(), absl::StrCat(played.message(), logs));
  }
  const std::vector<std::string> unmet = Unmet(facts);
  if (unmet.empty()) return absl::OkStatus();
  return NotObservedError(
      absl::StrCat(unmet.size(), " of the claims were not observed with seed ",
                   facts.seed, ": ", absl::StrJoin(unmet, "; "), logs));
}

}  // namespace

absl::Status RunOutageDrill(const Console& console, const std::string& program,
                            const DrillOptions& options) {
  const absl::StatusOr<Input> input =
      ReadInput(options.input.empty() ? DefaultInput() : options.input);
  if (!input.ok()) return input.status();
  ASSIGN_OR_RETURN(const std::string coordd,
                   FindProgram(program, "coordd", options.coordd));
  ASSIGN_OR_RETURN(const std::string brokerd,
                   FindProgram(program, "brokerd", options.brokerd));
  absl::Status status = MakeOut(options.out);
  if (!status.ok()) return status;

  const Interrupt interrupt;
  const Patience patience(interrupt);
  Workplace workplace;
  status = workplace.Make(options.directory, options.keep);
  if (!status.ok()) return status;
  Timeline timeline(console, options.verbose);
  OutageFacts facts{.seed = options.seed ? static_cast<uint64_t>(*options.seed)
                                         : std::random_device()(),
                    .input_path = input->path,
                    .input_lines = static_cast<int64_t>(input->lines.size()),
                    .input_bytes = static_cast<int64_t>(input->bytes),
                    .input_digest = input->digest,
                    .when = FormatTime(absl::ToUnixMillis(absl::Now()))};
  timeline.Introduce(
      "GitHub's outage of October 2020, reconstructed on real processes",
      absl::StrCat(
          "Three members elect a leader, and three brokers elect a "
          "controller through them. In each of three acts, producers send the ",
          input->lines.size(), " lines of ", input->path,
          ", one message for each line. They start over if the act outlasts "
          "them. A consumer must process each message exactly once. ",
          kShortenedWaits));
  if (options.verbose && !console.json) {
    console.out << "input: " << input->path << ", " << input->lines.size()
                << " lines; seed " << facts.seed << "; directories in "
                << workplace.path() << std::endl;
  }
  const Production production{.patience = patience,
                              .timeline = timeline,
                              .input = *input,
                              .coordd = coordd,
                              .brokerd = brokerd,
                              .seed = facts.seed};
  const absl::Status played = PlayAll(production, workplace, facts.acts);
  facts.duration_ms = timeline.NowMs();
  if (!played.ok()) facts.stopped = std::string(played.message());
  if (console.json) {
    console.out << Dump(FactsJson(facts)) << std::endl;
  } else {
    if (options.verbose) PrintSummary(console, facts);
    PrintConclusion(console, facts);
  }
  status = WriteReport(console, options.out, facts);
  if (!AllSeen(facts) && !absl::IsCancelled(played)) workplace.Keep();
  const absl::Status explained = Explain(played, facts, workplace.path());
  return explained.ok() ? status : explained;
}

}  // namespace quorate::tools
