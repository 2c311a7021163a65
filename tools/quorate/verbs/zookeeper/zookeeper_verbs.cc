#include "tools/quorate/verbs/zookeeper/zookeeper_verbs.h"

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/base/zxid.h"
#include "coord/offline/saved_state.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/json.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/cluster/find_program.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/zookeeper/convert.h"
#include "tools/zookeeper/export.h"
#include "tools/zookeeper/go_back.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/rehearsal.h"
#include "tools/zookeeper/trial.h"

namespace quorate::tools {
namespace {

struct ConvertArguments {
  zk::ConvertOptions options = {.directory = "", .out = ""};
  std::string coordd;
  bool force = false;
};

struct RehearseArguments {
  ConvertArguments convert;
  zk::RehearsalOptions rehearsal;
};

struct GoBackArguments {
  zk::GoBackOptions options;
  std::string others;
  bool no_wait = false;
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
  if (total == 0) return std::string(activity);
  return absl::StrCat(activity, ": ", 10 * (10 * done / total), "%");
}

// Shows progress while `work` runs, and cancels it at a signal.
template <typename Work>
auto Interruptibly(const Console& console, const Work& work) {
  Progress progress(console, "reading");
  const Interrupt interrupt;
  return work([&](absl::string_view activity, uint64_t done, uint64_t all) {
    progress.Update(InTenths(activity, done, all));
    return interrupt.HasCome() ? absl::CancelledError("interrupted")
                               : absl::OkStatus();
  });
}

std::string DataDirectory(Context& context, const std::string& given) {
  if (!given.empty()) return given;
  // Before the command, --dir is parsed as the global option.
  if (!context.in_shell() && !context.options().directory.empty())
    return context.options().directory;
  return zk::kPackagedDirectory;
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

absl::StatusOr<zk::Plan> MakePlan(Context& context,
                                  ConvertArguments arguments) {
  zk::ConvertOptions& options = arguments.options;
  if (options.out.empty()) options.out = zk::kPackagedConfig;
  options.directory = DataDirectory(context, options.directory);
  Progress progress(context.console(), "reading");
  ASSIGN_OR_RETURN(
      zk::Plan plan,
      zk::PlanConversion(options, [&](absl::string_view activity, uint64_t done,
                                      uint64_t all) {
        progress.Update(InTenths(activity, done, all));
        return absl::OkStatus();
      }));
  const absl::StatusOr<std::string> coordd =
      FindProgram(context.options().program, "coordd", arguments.coordd);
  if (!coordd.ok()) {
    plan.Add(zk::Verdict::kWarning, "coordd --check",
             absl::StrCat("it was not run: ", coordd.status().message()));
  } else if (plan.Count(zk::Verdict::kBreaks) == 0) {
    RETURN_IF_ERROR(zk::CheckWithCoordd(*coordd, plan));
  }
  return plan;
}

absl::Status RunRehearse(Context& context, RehearseArguments arguments) {
  const Console& console = context.console();
  zk::RehearsalOptions& options = arguments.rehearsal;
  options.timeout = context.timeout(options.timeout);
  ASSIGN_OR_RETURN(options.coordd,
                   FindProgram(context.options().program, "coordd",
                               arguments.convert.coordd));
  ASSIGN_OR_RETURN(zk::Plan plan, MakePlan(context, arguments.convert));
  if (plan.Count(zk::Verdict::kBreaks) == 0) {
    RETURN_IF_ERROR(AsLocal(Interruptibly(console, [&](const auto& progress) {
      return zk::Rehearse(options, progress, plan);
    })));
  }
  PrintPlan(console, plan, {});
  if (plan.Count(zk::Verdict::kBreaks) > 0)
    return LocalError(
        "not ready; correct what would break, and rehearse again");
  console.Remark(
      "ready; if every machine says so, run `quorate zookeeper convert` with "
      "--out and the same options");
  return absl::OkStatus();
}

absl::Status RunConvert(Context& context, const ConvertArguments& arguments) {
  RETURN_IF_ERROR(CheckNotDash("--out", arguments.options.out));
  const Console& console = context.console();
  const bool writes = !arguments.options.out.empty();
  ASSIGN_OR_RETURN(const zk::Plan plan, MakePlan(context, arguments));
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

Json ToJson(const zk::ExportReport& report) {
  Json expiring = Json::array();
  for (const auto& [id, ephemerals] : report.expiring) {
    expiring.push_back(
        {{"session", FormatSession(id.value)}, {"ephemerals", ephemerals}});
  }
  return {{"zookeeper_snapshot", report.snapshot},
          {"zookeeper_zxid", ToString(report.zxid)},
          {"znodes", report.znodes},
          {"sessions", report.sessions},
          {"expiring_sessions", expiring},
          {"warnings", report.warnings}};
}

void PrintExport(const Console& console, const zk::ExportReport& report) {
  PrintPairs(console,
             {{"ZooKeeper's snapshot",
               report.snapshot.empty() ? "not written" : report.snapshot},
              {"znodes", absl::StrCat(report.znodes)},
              {"sessions",
               absl::StrCat(report.sessions, " (ZooKeeper can resume ",
                            report.sessions - report.expiring.size(), ")")}});
  Table table({"SESSION THAT WILL EXPIRE", "EPHEMERALS"});
  for (const auto& [id, ephemerals] : report.expiring)
    table.Add({FormatSession(id.value), absl::StrCat(ephemerals)});
  if (!report.expiring.empty()) table.Print(console);
  for (const std::string& warning : report.warnings) console.Warn(warning);
}

void PrintWayBack(const Console& console, const zk::GoBackReport& report) {
  if (console.json) {
    Json json = ToJson(report.exported);
    json["already_done"] = report.was_done;
    json["lacks_data"] = report.lacks_data;
    json["keeps_files"] = report.keeps_files;
    json["set_aside"] = report.set_aside;
    console.Print(json);
  } else if (report.was_done) {
    console.out << "this machine has already gone back; nothing was changed\n";
  } else if (!report.lacks_data.empty()) {
    console.out << "ZooKeeper will copy its data from the other servers: "
                << report.lacks_data << "\n";
  } else if (report.keeps_files) {
    console.out << "ZooKeeper keeps its files, because the member has stored "
                   "no write since the switch\n";
  } else if (report.exported.znodes > 0) {
    PrintExport(console, report.exported);
  }
  for (const std::string& path : report.set_aside)
    console.Remark("ZooKeeper's old files are in " + path);
}

absl::Status RunGoBack(Context& context, GoBackArguments arguments) {
  const Console& console = context.console();
  zk::GoBackOptions& options = arguments.options;
  options.directory =
      zk::AbsolutePath(DataDirectory(context, options.directory));
  options.timeout = context.timeout(options.timeout);
  options.waits = !arguments.no_wait;
  for (const std::string& each : server::SplitList(arguments.others)) {
    const absl::StatusOr<server::HostPort> other = server::ParseHostPort(each);
    if (!other.ok())
      return UsageError(absl::StrCat("--others: ", other.status().message()));
    options.others.push_back(*other);
  }
  const absl::StatusOr<zk::GoBackReport> report = Interruptibly(
      console,
      [&](const auto& progress) { return zk::GoBack(options, progress); });
  if (!report.ok()) return AsLocal(report.status());
  PrintWayBack(console, *report);
  console.Remark(options.only_reports
                     ? "nothing was changed, because of --dry-run"
                     : "next: start ZooKeeper on this machine");
  return absl::OkStatus();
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

Verb& AddConvertOptions(Verb& verb, ConvertArguments& arguments) {
  zk::ConvertOptions& options = arguments.options;
  return verb.Positional("ZOO_CFG", &options.zoo_cfg, "the server's zoo.cfg")
      .Option("--dir", &options.directory, "DATA_DIR",
              absl::StrCat("coordd's data directory, which must be empty "
                           "(default: ",
                           zk::kPackagedDirectory, ")"))
      .Option("--jvm-flags", &options.jvm_flags, "FLAGS",
              "the server's command line, or its -D flags (default: those of "
              "the running server)")
      .Option("--jaas", &options.jaas, "FILE",
              "the server's JAAS file (default: the file named in --jvm-flags)")
      .Option("--host", &options.host, "NAME",
              "the name by which other machines reach this one. Use it if this "
              "server's own server.ID line has 0.0.0.0, or to make a "
              "standalone server's member reachable from other machines")
      .Flag("--ip-addresses", &options.lists_ip_addresses,
            "list the members by IP address, if the server.ID lines use "
            "different host names on different machines")
      .Option("--certificates", &options.certificates, "DIR",
              "use TLS between the members, with the files that `quorate cert` "
              "wrote to DIR: ca.pem, member-ID.pem and member-ID.key")
      .Option("--coordd", &arguments.coordd, "PATH",
              "the coordd program (default: the one beside quorate)");
}

void AddConvertVerb(Verb& group, Context& context) {
  auto arguments = std::make_shared<ConvertArguments>();
  Verb verb = group.AddVerb(
      "convert",
      "make this machine's coordd.conf from a ZooKeeper server's files, and "
      "report what would break; ZooKeeper may keep running");
  AddConvertOptions(verb, *arguments)
      .Option("--out", &arguments->options.out, "FILE",
              "write the configuration to FILE, keeping a copy of the old one, "
              "and prepare DATA_DIR (default: only report)")
      .Flag("--force", &arguments->force,
            "write even if something would break; the exit code is still 5")
      .Needs("--force", "--out")
      .Example("quorate zookeeper convert /etc/zookeeper/conf/zoo.cfg")
      .Example(
          "quorate zookeeper convert zoo.cfg --out /etc/quorate/coordd.conf "
          "--jvm-flags=-Djute.maxbuffer=4194304")
      .Does([arguments, &context] { return RunConvert(context, *arguments); });
}

void AddRehearseVerb(Verb& group, Context& context) {
  auto arguments = std::make_shared<RehearseArguments>();
  Verb verb = group.AddVerb(
      "rehearse",
      "test the migration on spare ports and in a scratch directory while "
      "ZooKeeper keeps serving; run it on all machines at once");
  AddConvertOptions(verb, arguments->convert)
      .Option("--port-offset",
              Number{&arguments->rehearsal.port_offset, 1, 32'000}, "N",
              "rehearse on each server's quorum port plus N and plus twice N "
              "(default: 10000)")
      .Example("quorate zookeeper rehearse /etc/zookeeper/conf/zoo.cfg")
      .Does([arguments, &context] { return RunRehearse(context, *arguments); });
}

void AddGoBackVerb(Verb& group, Context& context) {
  auto arguments = std::make_shared<GoBackArguments>();
  zk::GoBackOptions& options = arguments->options;
  group
      .AddVerb("go-back",
               "return to ZooKeeper: convert the stopped member's data for "
               "this machine's ZooKeeper server, and retire the member; run it "
               "on every machine")
      .Positional("ZOO_CFG", &options.zoo_cfg, "the server's zoo.cfg")
      .Option("--dir", &options.directory, "DATA_DIR",
              absl::StrCat("coordd's data directory (default: ",
                           zk::kPackagedDirectory, ")"))
      .Flag("--dry-run", &options.only_reports,
            "only list the sessions that would be lost, and anything that "
            "would prevent the return; "
            "the member may be running")
      .Option("--snapshot", &options.snapshot, "FILE",
              "use this saved snapshot instead of the member's log; pass the "
              "same one on every machine")
      .Option(
          "--others", &arguments->others, "HOST:PORT,...",
          "the client ports of ZooKeeper's other servers (default: the ports "
          "in their server.ID lines, or else the same port as this server's)")
      .Flag("--no-wait", &arguments->no_wait,
            "do not wait for the other ZooKeeper servers; use it only if you "
            "have checked that they are serving")
      .Flag("--force", &options.overwrites,
            "continue even if ZooKeeper has accepted writes since the "
            "migration, or the new data is not known to continue its files; "
            "ZooKeeper's writes will be lost")
      .Example(
          "quorate zookeeper go-back /etc/zookeeper/conf/zoo.cfg --dry-run")
      .Example("quorate zookeeper go-back /etc/zookeeper/conf/zoo.cfg")
      .Does([arguments, &context] { return RunGoBack(context, *arguments); });
}

void AddBlockVerb(Verb& group, Context& context) {
  auto zoo_cfg = std::make_shared<std::string>();
  auto directory = std::make_shared<std::string>();
  group
      .AddVerb(
          "block",
          "keep this machine's ZooKeeper server from starting on its outdated "
          "files, until go-back; coordd does this itself if it may write there")
      .Positional("ZOO_CFG", zoo_cfg.get(), "the server's zoo.cfg")
      .Option("--dir", directory.get(), "DATA_DIR",
              absl::StrCat("coordd's data directory (default: ",
                           zk::kPackagedDirectory, ")"))
      .Example("quorate zookeeper block /etc/zookeeper/conf/zoo.cfg")
      .Does([zoo_cfg, directory, &context] {
        RETURN_IF_ERROR(AsLocal(zk::BlockUntilWayBack(
            *zoo_cfg, DataDirectory(context, *directory))));
        context.console().Print({{"blocked", true}},
                                "ZooKeeper cannot start on its outdated files");
        return absl::OkStatus();
      });
}

}  // namespace

void AddZooKeeperVerbs(CommandLine& line, Context& context) {
  Verb group = line.AddVerb(
      "zookeeper",
      "replace a ZooKeeper ensemble with Quorate on the same machines");
  AddRehearseVerb(group, context);
  AddConvertVerb(group, context);
  AddBlockVerb(group, context);
  AddGoBackVerb(group, context);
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
                  "ZooKeeper's dataDir; its subdirectory version-2 must be "
                  "empty or missing")
      .Example("quorate snapshot to-zookeeper back.snap /var/lib/zookeeper")
      .Does([file, directory, &context]() -> absl::Status {
        RETURN_IF_ERROR(CheckNotDash("DIR", *directory));
        const auto report =
            ExportWithProgress(context.console(), *file, *directory);
        if (!report.ok()) return AsLocal(report.status());
        const Console& console = context.console();
        if (console.json) {
          console.Print(ToJson(*report));
        } else {
          PrintExport(console, *report);
        }
        console.Remark(
            "next: do this with the same file on every server, and start "
            "ZooKeeper");
        return absl::OkStatus();
      });
}

}  // namespace quorate::tools
