// create, get, set, put, delete, deleteall, stat, sync

#include <cstdint>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "coord/runtime/json.h"
#include "coord/tree/txn/txn.h"
#include "tools/common/atomic_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/table.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/create_request.h"
#include "tools/quorate/verbs/tree/ensure_znode.h"
#include "tools/quorate/verbs/tree/znode_version.h"
#include "tools/quorate/verbs/verbs.h"
#include "tools/subtree/delete_tree.h"
#include "tools/subtree/topic_guard.h"

namespace quorate::tools {
namespace {

// Where data comes from: an argument, standard input ("-"), or a file.
struct DataSource {
  std::optional<std::string> argument;
  std::string file;

  void Declare(Verb& verb) {
    verb.OptionalPositional("DATA", &argument,
                            "the data; - reads standard input");
    verb.Option("--file", &file, "FILE", "read the data from a file");
  }
};

absl::StatusOr<std::string> ReadData(const Context& context,
                                     const DataSource& source, bool required) {
  if (source.argument && !source.file.empty()) {
    return UsageError("give DATA or --file, not both");
  }
  if (source.file.empty() && source.argument != "-") {
    if (required && !source.argument) {
      return UsageError(
          "the data is missing: pass it after the path (\"\" for none), pass - "
          "for standard input, or use --file FILE");
    }
    return source.argument.value_or("");
  }
  const std::string path = source.file.empty() ? std::string("-") : source.file;
  if (path == "-" && context.in_shell()) {
    return UsageError("the shell is reading standard input; use --file FILE");
  }
  return ReadFile(path, tree::kMaxDataBytes);
}

void PrintWritten(Context& context, const std::string& path,
                  const client::WriteResult& result) {
  const Console& console = context.console();
  if (console.json) {
    Json json = {{"path", path}, {"zxid", FormatZxid(result.zxid)}};
    if (result.stat) json["stat"] = StatJson(*result.stat);
    console.Print(json);
  } else if (result.stat) {
    console.out << path << "  version " << result.stat->version << std::endl;
  }
}

// Keeps the session, and with it its ephemerals, until Ctrl-C or another such
// signal, or the end of the session. Standard input says nothing about that: in
// the background it is at its end from the beginning.
absl::Status HoldSession(Context& context, client::Session& session,
                         const Interrupt& interrupt) {
  context.console().Remark(absl::StrCat("session ", FormatSession(session.id()),
                                        " keeps the znode until Ctrl-C"));
  while (session.state() != client::SessionState::kExpired) {
    if (interrupt.Wait(absl::Milliseconds(200))) return absl::OkStatus();
  }
  return absl::AbortedError(
      "the session has expired, and the ensemble will delete any ephemeral "
      "znodes that it still has");
}

struct CreateOptions {
  CreateRequest request;
  DataSource data;
  bool parents = false;
};

absl::Status RunCreate(Context& context, CreateOptions& options) {
  ASSIGN_OR_RETURN(std::string data, ReadData(context, options.data, false));
  options.request.data = std::move(data);
  ASSIGN_OR_RETURN(client::Create create, ToCreate(options.request));
  if (options.parents) {
    const absl::Status made = EnsureParents(context, create.path);
    if (KindOf(made) == "NoAuth" && !create.acl.empty()) {
      return WithHint(made,
                      "--acl applies only to the last znode; create each "
                      "parent first, with --acl, or log in with --auth "
                      "digest:USER:PASSWORD");
    }
    RETURN_IF_ERROR(made);
  }
  const bool hold = options.request.ephemeral && !context.in_shell();
  std::optional<Interrupt> interrupt;
  client::Session* session = nullptr;
  if (hold) {
    interrupt.emplace();
    ASSIGN_OR_RETURN(client::Session * opened, context.Session());
    session = opened;
  }
  const auto written =
      hold ? session->Write(std::move(create)) : context.Write(create);
  if (KindOf(written.status()) == "NoNode")
    return WithHint(written.status(),
                    "create the parent first, or pass --parents");
  ASSIGN_OR_RETURN(const client::WriteResult result, written);
  const Console& console = context.console();
  if (console.json) {
    PrintWritten(context, result.path, result);
  } else {
    console.out << result.path << std::endl;
  }
  return hold ? HoldSession(context, *session, *interrupt) : absl::OkStatus();
}

void AddCreate(CommandLine& line, Context& context) {
  auto options = std::make_shared<CreateOptions>();
  Verb verb = line.AddVerb("create", "create a znode and print its path");
  verb.Positional("PATH", &options->request.path, "the znode, such as /jobs/a");
  options->data.Declare(verb);
  AddCreateOptions(verb, options->request);
  verb.Flag("-p,--parents", &options->parents, "create missing parent znodes")
      .Example("quorate create /config '{\"rate\": 5}'")
      .Example("quorate create /jobs/job- --sequential --file job.json")
      .Example("quorate create /workers/w1 --ephemeral   # until Ctrl-C")
      .Does([options, &context] { return RunCreate(context, *options); });
}

struct GetOptions {
  std::string path;
  bool stat = false;
  bool local = false;
  bool raw = false;
};

void PrintStat(const Console& console, const client::Stat& stat) {
  PrintPairs(
      console,
      {{"kind", FormatOwner(stat.ephemeral_owner)},
       {"created", absl::StrCat(FormatTime(stat.ctime_ms), "  zxid ",
                                FormatZxid(stat.czxid))},
       {"modified", absl::StrCat(FormatTime(stat.mtime_ms), "  zxid ",
                                 FormatZxid(stat.mzxid))},
       {"children changed", absl::StrCat("zxid ", FormatZxid(stat.pzxid))},
       {"version", absl::StrCat(stat.version)},
       {"children version", absl::StrCat(stat.cversion)},
       {"ACL version", absl::StrCat(stat.aversion)},
       {"data", FormatBytes(stat.data_length)},
       {"children", absl::StrCat(stat.num_children)}});
}

client::Consistency ConsistencyOf(bool local) {
  return local ? client::Consistency::kLocal
               : client::Consistency::kLinearizable;
}

absl::Status RunGet(Context& context, const GetOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  ASSIGN_OR_RETURN(const client::Data data,
                   context.ReadAs<client::Data>(client::GetData{options.path},
                                                ConsistencyOf(options.local)));
  const Console& console = context.console();
  if (console.json) {
    Json json = {{"path", options.path}};
    SetDataJson(data.data, json);
    json["stat"] = StatJson(data.stat);
    console.Print(json);
    return absl::OkStatus();
  }
  console.out << data.data;
  if (!options.raw) console.out << "\n";
  if (options.stat) PrintStat(console, data.stat);
  console.out << std::flush;
  return absl::OkStatus();
}

void AddGet(CommandLine& line, Context& context) {
  auto options = std::make_shared<GetOptions>();
  line.AddVerb("get", "print the data of a znode")
      .Positional("PATH", &options->path, "the znode")
      .Flag("-s,--stat", &options->stat, "also print the znode's Stat")
      .Flag("--raw", &options->raw,
            "print only the data, without a trailing newline")
      .Flag("--local", &options->local, kLocalHelp)
      .Example("quorate get /config")
      .Example("quorate get /config --stat --json")
      .Does([options, &context] { return RunGet(context, *options); });
}

void AddStat(CommandLine& line, Context& context) {
  auto options = std::make_shared<GetOptions>();
  line.AddVerb("stat", "print a znode's versions, times and kind")
      .Positional("PATH", &options->path, "the znode")
      .Flag("--local", &options->local, kLocalHelp)
      .Example("quorate stat /config")
      .Does([options, &context] {
        RETURN_IF_ERROR(CheckPath(options->path));
        ASSIGN_OR_RETURN(
            const client::Stat stat,
            context.ReadAs<client::Stat>(client::Exists{options->path},
                                         ConsistencyOf(options->local)));
        const Console& console = context.console();
        if (console.json) {
          console.Print({{"path", options->path}, {"stat", StatJson(stat)}});
        } else {
          PrintStat(console, stat);
        }
        return absl::OkStatus();
      });
}

struct SetOptions {
  std::string path;
  DataSource data;
  std::optional<int64_t> version;
};

void AddSet(CommandLine& line, Context& context) {
  auto options = std::make_shared<SetOptions>();
  Verb verb = line.AddVerb("set", "replace the data of a znode");
  verb.Positional("PATH", &options->path, "the znode");
  options->data.Declare(verb);
  verb.Option("-v,--version", ZnodeVersion(&options->version), "N",
              "fail unless the data has this version")
      .Example("quorate set /config '{\"rate\": 6}' --version 3")
      .Example("quorate set /config - < config.json")
      .Does([options, &context] {
        RETURN_IF_ERROR(CheckPath(options->path));
        ASSIGN_OR_RETURN(const int32_t version,
                         ExpectedZnodeVersion(options->version));
        ASSIGN_OR_RETURN(std::string data,
                         ReadData(context, options->data, true));
        ASSIGN_OR_RETURN(const client::WriteResult result,
                         context.Write(client::SetData{.path = options->path,
                                                       .data = std::move(data),
                                                       .version = version}));
        PrintWritten(context, options->path, result);
        return absl::OkStatus();
      });
}

absl::Status RunPut(Context& context, const SetOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  ASSIGN_OR_RETURN(const std::string data,
                   ReadData(context, options.data, true));
  absl::StatusOr<client::WriteResult> result;
  do {
    result = context.Write(client::SetData{options.path, data});
    if (!client::IsError(result.status(), "NoNode")) break;
    RETURN_IF_ERROR(EnsureParents(context, options.path));
    result = context.Write(client::Create{options.path, data});
  } while (client::IsError(result.status(), "NodeExists"));
  if (result.ok()) PrintWritten(context, options.path, *result);
  return result.status();
}

void AddPut(CommandLine& line, Context& context) {
  auto options = std::make_shared<SetOptions>();
  Verb verb = line.AddVerb(
      "put", "set the data of a znode, creating it and its parents if needed");
  verb.Positional("PATH", &options->path, "the znode");
  options->data.Declare(verb);
  verb.Example("quorate put /app/config '{\"rate\": 6}'")
      .Does([options, &context] { return RunPut(context, *options); });
}

struct DeleteOptions {
  std::string path;
  std::optional<int64_t> version;
  bool recursive = false;
  bool force = false;
};

absl::Status RunDelete(Context& context, const DeleteOptions& options) {
  RETURN_IF_ERROR(CheckPath(options.path));
  if (options.recursive && options.version) {
    return UsageError("--version cannot be combined with --recursive");
  }
  ASSIGN_OR_RETURN(const int32_t version,
                   ExpectedZnodeVersion(options.version));
  const auto get_data = [&](const std::string& path) {
    return context.ReadAs<client::Data>(client::GetData{path});
  };
  if (!options.force)
    RETURN_IF_ERROR(CheckBrokersCanSpare(options.path, get_data));
  client::Write write = client::DeleteRecursive{options.path};
  if (!options.recursive) {
    write = client::Delete{.path = options.path, .version = version};
  }
  absl::StatusOr<client::WriteResult> result = context.Write(write);
  if (options.recursive && client::IsError(result.status(), "NotEmpty")) {
    ASSIGN_OR_RETURN(client::Session * session, context.Session());
    Progress progress(context.console(), "deleting in steps");
    result = DeleteTree(*session, options.path, context.timeout(), progress);
    if (!result.ok()) {
      return WithHint(result.status(),
                      "a part of the subtree may be deleted; remove the cause, "
                      "and run the command again");
    }
  }
  // The usual hint advises --recursive, which excludes --version.
  if (options.version && client::IsError(result.status(), "NotEmpty"))
    return WithHint(result.status(), "delete its children first");
  if (client::IsError(result.status(), "NoNode")) {
    return WithHint(result.status(),
                    "there is nothing to delete; quorate ls lists the existing "
                    "znodes");
  }
  RETURN_IF_ERROR(result.status());
  if (context.console().json) PrintWritten(context, options.path, *result);
  return absl::OkStatus();
}

void AddDelete(CommandLine& line, Context& context) {
  constexpr char kForceHelp[] = "also delete a znode that brokers depend on";
  auto options = std::make_shared<DeleteOptions>();
  line.AddVerb("delete", "delete a znode")
      .Positional("PATH", &options->path, "the znode")
      .Option("-v,--version", ZnodeVersion(&options->version), "N",
              "fail unless the data has this version")
      .Flag("-r,--recursive", &options->recursive,
            "also delete all descendants: atomically up to 100,000 znodes, and "
            "in steps above that")
      .Flag("--force", &options->force, kForceHelp)
      .Alias("del")
      .Alias("rm")
      .Example("quorate delete /jobs/job-0000000007")
      .Example("quorate delete --recursive /jobs")
      .Does([options, &context] { return RunDelete(context, *options); });
  auto all = std::make_shared<DeleteOptions>();
  all->recursive = true;
  line.AddVerb("deleteall", "the same as delete --recursive")
      .Positional("PATH", &all->path, "the root of the subtree")
      .Flag("--force", &all->force, kForceHelp)
      .Example("quorate deleteall /jobs")
      .Does([all, &context] { return RunDelete(context, *all); });
}

void AddSync(CommandLine& line, Context& context) {
  line.AddVerb(
          "sync",
          "wait until the connected member has applied all committed writes")
      .Example("quorate sync && quorate get --local /config")
      .Does([&context] {
        ASSIGN_OR_RETURN(
            const client::ReadResult result,
            context.Read(client::Sync{}, client::Consistency::kLinearizable));
        if (context.console().json) {
          context.console().Print({{"synced", true}});
        }
        return absl::OkStatus();
      });
}

}  // namespace

void AddTreeVerbs(CommandLine& line, Context& context) {
  AddCreate(line, context);
  AddGet(line, context);
  AddSet(line, context);
  AddPut(line, context);
  AddDelete(line, context);
  AddStat(line, context);
  AddSync(line, context);
}

}  // namespace quorate::tools
