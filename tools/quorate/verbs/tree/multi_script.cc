#include "tools/quorate/verbs/tree/multi_script.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/common/words.h"
#include "tools/quorate/verbs/tree/create_request.h"
#include "tools/quorate/verbs/tree/znode_version.h"

namespace quorate::tools {
namespace {

constexpr size_t kMaxOps = 4096;

// What a line has set.
struct Line {
  CreateRequest create;
  std::string path;
  std::optional<std::string> data;
  std::optional<int64_t> version;
  std::optional<std::string> czxid;  // of a check
  absl::StatusOr<client::MultiOp> op = UsageError("no op");
};

void DeclareCreate(CommandLine& grammar, Line& line) {
  Verb verb = grammar.AddVerb("create", "create a znode");
  verb.Positional("PATH", &line.create.path, "")
      .OptionalPositional("DATA", &line.data, "");
  AddCreateOptions(verb, line.create);
  verb.Does([&line] {
    line.create.data = line.data.value_or("");
    ASSIGN_OR_RETURN(client::Create create, ToCreate(line.create));
    line.op = client::MultiOp(std::move(create));
    return absl::OkStatus();
  });
}

// An op on a znode that is there; `make` gets path, data and version.
template <typename Make>
Verb Declare(CommandLine& grammar, Line& line, const char* name, bool has_data,
             Make make) {
  Verb verb = grammar.AddVerb(name, "");
  verb.Positional("PATH", &line.path, "");
  if (has_data) verb.Positional("DATA", &line.data, "");
  verb.Option("--version", ZnodeVersion(&line.version), "N", "")
      .Does([&line, make] {
        RETURN_IF_ERROR(CheckPath(line.path));
        ASSIGN_OR_RETURN(const int32_t version,
                         ExpectedZnodeVersion(line.version));
        line.op =
            client::MultiOp(make(line.path, line.data.value_or(""), version));
        return absl::OkStatus();
      });
  return verb;
}

absl::StatusOr<client::MultiOp> ParseOp(const std::vector<std::string>& words,
                                        std::vector<std::string>& notes) {
  Line line;
  CommandLine grammar("multi", "");
  DeclareCreate(grammar, line);
  Declare(grammar, line, "set", true,
          [](std::string path, std::string data, int32_t version) {
            return client::SetData{std::move(path), std::move(data), version};
          });
  Declare(grammar, line, "delete", false,
          [](std::string path, std::string, int32_t version) {
            return client::Delete{std::move(path), version};
          });
  Declare(grammar, line, "check", false,
          [](std::string path, std::string, int32_t version) {
            return client::Check{std::move(path), version};
          })
      .Option("--czxid", &line.czxid, "ZXID", "");
  ASSIGN_OR_RETURN(const Action action, grammar.Parse(words));
  if (!action) return UsageError("expected create, set, delete or check");
  RETURN_IF_ERROR(action());
  notes.insert(notes.end(), grammar.notes().begin(), grammar.notes().end());
  if (line.czxid) {
    const client::Zxid czxid = ParseZxid(*line.czxid).value_or(0);
    if (czxid == 0) {
      return UsageError(
          absl::StrCat("--czxid: expected EPOCH:COUNTER, such as 3:17; found '",
                       *line.czxid, "'"));
    }
    std::get<client::Check>(*line.op).czxid = czxid;
  }
  return std::move(line.op);
}

}  // namespace

absl::StatusOr<std::vector<client::MultiOp>> ParseMulti(
    absl::string_view text, std::vector<std::string>* warnings) {
  std::vector<client::MultiOp> ops;
  int number = 0;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    ++number;
    const auto refuse = [number](const absl::Status& status) {
      return UsageError(absl::StrCat("line ", number, ": ", status.message()));
    };
    std::vector<std::string> notes;
    const absl::Cleanup report = [&] {
      if (warnings == nullptr) return;
      for (const std::string& note : notes) {
        warnings->push_back(absl::StrCat("line ", number, ": ", note));
      }
    };
    const absl::StatusOr<std::vector<std::string>> words =
        SplitWords(line, &notes);
    if (!words.ok()) return refuse(words.status());
    if (words->empty()) continue;
    if (ops.size() == kMaxOps) {
      return UsageError(absl::StrCat("line ", number, ": a multi has at most ",
                                     kMaxOps, " operations"));
    }
    absl::StatusOr<client::MultiOp> op = ParseOp(*words, notes);
    if (!op.ok()) return refuse(op.status());
    ops.push_back(*std::move(op));
  }
  if (ops.empty()) {
    return UsageError(
        "no operations given; write one per line, such as: create /a data");
  }
  return ops;
}

}  // namespace quorate::tools
