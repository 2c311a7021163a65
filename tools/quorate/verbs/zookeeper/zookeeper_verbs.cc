#include "tools/quorate/verbs/zookeeper/zookeeper_verbs.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/base/zxid.h"
#include "coord/offline/saved_state.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/zookeeper/convert.h"
#include "tools/zookeeper/export.h"
#include "tools/zookeeper/plan.h"

namespace quorate::tools {
namespace {

struct ConvertArguments {
  zk::ConvertOptions options = {.directory = "", .out = ""};
  bool force = false;
};

struct ReportSection {
  zk::Verdict verdict;
  const char* key;
  const char* heading;
  Colour colour;
};

constexpr std::array<ReportSection, 4> kReportSections = {{
    {zk::Verdict::kCarried, "carried", "Carried over", Colour::kGreen},
    {zk::Verdict::kIgnored, "ignored", "Ignored", Colour::kBold},
    {zk::Verdict::kWarning, "warnings", "To check", Colour::kYellow},
    {zk::Verdict::kBreaks, "breaks", "Would break", Colour::kRed},
}};

std::string InTenths(absl::string_view activity, uint64_t done,
                     uint64_t total) {
  return absl::StrCat(activity, ": ",
                      10 * (10 * done / std::max<uint64_t>(total, 1)), "%");
}

void PrintPlan(const Console& console, const zk::Plan& plan,
               const std::vector<zk::WrittenFile>& written) {
  const std::string config = plan.Config(/*shows_secrets=*/false);
  Json json = {{"voter", plan.is_voter}, {"address", plan.address.ToString()}};
  std::string text = written.empty() ? config + "\n" : "";
  for (const ReportSection& section : kReportSections) {
    json[section.key] = Json::array();
    if (plan.Count(section.verdict) == 0) continue;
    absl::StrAppend(&text, console.Paint(section.colour, section.heading),
                    ":\n");
    for (const zk::Finding& finding : plan.findings) {
      if (finding.verdict != section.verdict) continue;
      json[section.key].push_back(
          {{"subject", finding.subject}, {"text", finding.text}});
      absl::StrAppend(&text, "  ", finding.subject, ": ", finding.text, "\n");
    }
  }
  json["config"] = config;
  json["written"] = Json::array();
  if (!written.empty()) text += console.Paint(Colour::kBold, "Written") + ":\n";
  for (const auto& [path, old] : written) {
    json["written"].push_back(
        {{"file", path}, {"old", old.empty() ? Json() : Json(old)}});
    absl::StrAppend(&text, "  ", path, old.empty() ? "" : "; the old one is ",
                    old, "\n");
  }
  text.pop_back();
  console.Print(json, text);
}

absl::Status RunConvert(Context& context, ConvertArguments arguments) {
  const Console& console = context.console();
  zk::ConvertOptions& options = arguments.options;
  const bool writes = !options.out.empty();
  if (!writes) options.out = zk::kPackagedConfig;
  // Before the command, --dir is parsed as the global option.
  if (options.directory.empty() && !context.in_shell())
    options.directory = context.options().directory;
  if (options.directory.empty()) options.directory = zk::kPackagedDirectory;
  const auto make_plan = [&] {
    Progress progress(console, "reading");
    return zk::PlanConversion(
        options, [&](absl::string_view activity, uint64_t done, uint64_t all) {
          progress.Update(InTenths(activity, done, all));
          return absl::OkStatus();
        });
  };
  ASSIGN_OR_RETURN(const zk::Plan plan, make_plan());
  const int64_t breaks = plan.Count(zk::Verdict::kBreaks);
  std::vector<zk::WrittenFile> written;
  if (writes && (breaks == 0 || arguments.force)) {
    ASSIGN_OR_RETURN(written, zk::WriteConversion(plan));
  }
  PrintPlan(console, plan, written);
  if (breaks > 0) {
    return LocalError(absl::StrCat(
        breaks, breaks == 1 ? " thing" : " things", " would break",
        written.empty() ? ", and nothing was written; correct that, or accept "
                          "it with --out FILE --force"
                        : "; the files were written because of --force"));
  }
  console.Remark(
      writes ? "next: convert the other servers, stop ZooKeeper on all "
               "machines, and start coordd on all"
             : absl::StrCat("nothing was written; to do that, add --out ",
                            zk::kPackagedConfig));
  return absl::OkStatus();
}

void PrintExport(const Console& console, const zk::ExportReport& report) {
  Json expiring = Json::array();
  Table table({"SESSION THAT WILL EXPIRE", "EPHEMERALS"});
  for (const auto& [id, ephemerals] : report.expiring) {
    const std::string session = FormatSession(id.value);
    expiring.push_back({{"session", session}, {"ephemerals", ephemerals}});
    table.Add({session, absl::StrCat(ephemerals)});
  }
  if (console.json) {
    return console.Print({{"zookeeper_snapshot", report.snapshot},
                          {"zookeeper_zxid", ToString(report.zxid)},
                          {"znodes", report.znodes},
                          {"sessions", report.sessions},
                          {"expiring_sessions", expiring},
                          {"warnings", report.warnings}});
  }
  PrintPairs(console, {{"ZooKeeper's snapshot", report.snapshot},
                       {"znodes", absl::StrCat(report.znodes)},
                       {"sessions",
                        absl::StrCat(report.sessions, " (ZooKeeper can resume ",
                                     report.sessions - expiring.size(), ")")}});
  if (!expiring.empty()) table.Print(console);
  for (const std::string& warning : report.warnings) console.Warn(warning);
  console.Remark(
      "next: do this with the same file on every server, and start ZooKeeper");
}

absl::StatusOr<zk::ExportReport> ExportWithProgress(
    const Console& console, const std::string& file,
    const std::string& directory) {
  Progress progress(console, "loading " + file);
  ASSIGN_OR_RETURN(
      const auto state,
      replica::LoadSavedSnapshot(*storage::MakePosixFileSystem(), file));
  const Interrupt interrupt;
  return zk::ExportToZooKeeper(
      *state, directory,
      [&](absl::string_view activity, uint64_t done, uint64_t all) {
        progress.Update(InTenths(activity, done, all));
        return interrupt.HasCome()
                   ? absl::CancelledError("interrupted; nothing was written")
                   : absl::OkStatus();
      });
}

}  // namespace

void AddZooKeeperVerbs(CommandLine& line, Context& context) {
  auto arguments = std::make_shared<ConvertArguments>();
  zk::ConvertOptions& options = arguments->options;
  line.AddVerb("zookeeper", "replace a ZooKeeper ensemble where it stands")
      .AddVerb("convert",
               "make this machine's coordd.conf from a ZooKeeper server's "
               "files, and report what would break; ZooKeeper may keep running")
      .Positional("ZOO_CFG", &options.zoo_cfg, "the server's zoo.cfg")
      .Option("--out", &options.out, "FILE",
              "write the configuration to FILE, keeping a copy of the old one, "
              "and prepare DATA_DIR (default: only report)")
      .Option("--dir", &options.directory, "DATA_DIR",
              absl::StrCat("coordd's data directory, which must be empty "
                           "(default: ",
                           zk::kPackagedDirectory, ")"))
      .Option("--jvm-flags", &options.jvm_flags, "FLAGS",
              "the server's command line, or its -D flags")
      .Option("--jaas", &options.jaas, "FILE",
              "the server's JAAS file (default: the one that FLAGS name)")
      .Option("--host", &options.host, "NAME",
              "this machine's name as the other servers list it, if its own "
              "line has 0.0.0.0")
      .Flag("--force", &arguments->force,
            "write even if something would break; the exit code is still 5")
      .Needs("--force", "--out")
      .Example("quorate zookeeper convert /etc/zookeeper/conf/zoo.cfg")
      .Example(
          "quorate zookeeper convert zoo.cfg --out /etc/quorate/coordd.conf "
          "--jvm-flags=-Djute.maxbuffer=4194304")
      .Does([arguments, &context] { return RunConvert(context, *arguments); });
}

void AddToZooKeeperVerb(Verb& group, Context& context) {
  auto file = std::make_shared<std::string>();
  auto directory = std::make_shared<std::string>();
  group
      .AddVerb("to-zookeeper",
               "convert a saved snapshot into the data of a ZooKeeper server, "
               "with ACLs, Stats, quotas and sessions")
      .Positional("FILE", file.get(), "the saved snapshot")
      .Positional("DIR", directory.get(),
                  "ZooKeeper's dataDir; its version-2 must have no files")
      .Example("quorate snapshot to-zookeeper back.snap /var/lib/zookeeper")
      .Does([file, directory, &context] {
        const auto report =
            ExportWithProgress(context.console(), *file, *directory);
        if (report.ok()) PrintExport(context.console(), *report);
        return AsLocal(report.status());
      });
}

}  // namespace quorate::tools
