#include "tools/zookeeper/running_server.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/posix_file_system.h"
#include "tools/common/atomic_file.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

std::optional<Words> ReadWords(const fs::path& path) {
  const absl::StatusOr<std::string> text =
      ReadFile(path.string(), kMaxSettingsBytes);
  if (!text.ok()) return std::nullopt;
  Words words = absl::StrSplit(*text, '\0', absl::SkipEmpty());
  return words;
}

// The process may have another root or working directory than this one.
fs::path AsSeenBy(const fs::path& process, const std::string& path) {
  return absl::StartsWith(path, "/") ? process / ("root" + path)
                                     : process / "cwd" / path;
}

bool IsMainClass(const std::string& word) {
  return absl::StartsWith(word, "org.apache.zookeeper.server.") &&
         absl::EndsWith(word, "Main");
}

bool AddLine(absl::string_view line, Properties& flags) {
  absl::StatusOr<Properties> later = ParseJvmFlags(line);
  if (!later.ok()) return false;
  later->merge(flags);
  flags = *std::move(later);
  return true;
}

bool AddVariable(const Words& environment, const char* name,
                 Properties& flags) {
  for (absl::string_view entry : environment) {
    if (absl::ConsumePrefix(&entry, absl::StrCat(name, "=")))
      return AddLine(entry, flags);
  }
  return true;
}

bool AddArgument(const fs::path& process, absl::string_view word,
                 Properties& flags) {
  if (absl::ConsumePrefix(&word, "@")) {
    const absl::StatusOr<std::string> text = ReadText(
        AsSeenBy(process, std::string(word)).string(), kMaxSettingsBytes);
    return text.ok() && AddLine(*text, flags);
  }
  if (absl::ConsumePrefix(&word, "-D")) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(word, absl::MaxSplits('=', 1));
    flags[parts.first] = parts.second;
  }
  return true;
}

// The sources are in the order in which the JVM lets them override each other.
std::optional<Properties> FlagsOf(const fs::path& process,
                                  const Words& arguments) {
  const std::optional<Words> environment = ReadWords(process / "environ");
  Properties flags;
  bool is_read = environment &&
                 AddVariable(*environment, "JAVA_TOOL_OPTIONS", flags) &&
                 AddVariable(*environment, "JDK_JAVA_OPTIONS", flags);
  for (const std::string& word : arguments)
    is_read = is_read && AddArgument(process, word, flags);
  if (!is_read || !AddVariable(*environment, "_JAVA_OPTIONS", flags))
    return std::nullopt;
  return flags;
}

// Returns a file of ZooKeeper's start scripts that sets flags, or "".
std::string ScriptWithFlags(const std::string& zoo_cfg) {
  for (const char* name : {"java.env", "zookeeper-env.sh", "environment"}) {
    std::string path = absl::StrCat(DirectoryOf(zoo_cfg), "/", name);
    const std::string text = ReadFile(path, kMaxSettingsBytes).value_or("");
    for (const char* flag : {"-Dzookeeper.", "-Djava.security.", "-Djute."}) {
      if (absl::StrContains(text, flag)) return path;
    }
  }
  return "";
}

std::set<uid_t> TrustedUsers(absl::string_view data_directory) {
  std::set<uid_t> users = {0};
  const std::string data(absl::StripAsciiWhitespace(data_directory));
  // The server creates version-2 itself, also in a directory of root.
  for (const std::string& path : {data, data + "/version-2"}) {
    if (struct stat found = {}; stat(path.c_str(), &found) == 0)
      users.insert(found.st_uid);
  }
  return users;
}

// Takes the real user id. Anybody can start a setuid program with any
// arguments, and the files of such a process belong to root.
bool RunsAsOneOf(const fs::path& process, const std::set<uid_t>& users) {
  const std::string status =
      ReadFile((process / "status").string(), kMaxSettingsBytes).value_or("");
  return std::ranges::any_of(users, [&](uid_t user) {
    return absl::StrContains(status, absl::StrCat("\nUid:\t", user, "\t"));
  });
}

}  // namespace

std::optional<Properties> FindJvmFlags(const std::string& data_directory,
                                       Plan& plan, const std::string& proc) {
  const std::string& zoo_cfg = plan.options.zoo_cfg;
  const std::set<uid_t> users = TrustedUsers(data_directory);
  std::set<std::string> pids;
  std::optional<Properties> flags;
  std::error_code error;
  for (const fs::path& process : storage::EntriesOf(proc)) {
    const Words words = ReadWords(process / "cmdline").value_or(Words());
    const auto main_class = std::ranges::find_if(words, IsMainClass);
    // A shell or sudo may have the same words, but not as its own arguments.
    if (words.end() - main_class < 2 ||
        !absl::StrContains(words.front(), "java") ||
        !fs::equivalent(AsSeenBy(process, main_class[1]), zoo_cfg, error)) {
      continue;
    }
    const std::string pid = process.filename().string();
    if (RunsAsOneOf(process, users)) {
      pids.insert(pid);
      flags = FlagsOf(process, {words.begin(), main_class});
    } else {
      plan.Add(Verdict::kWarning, "process " + pid,
               "it looks like this server, but belongs neither to root nor to "
               "the owner of dataDir, so its flags were not read");
    }
  }
  if (pids.size() > 1) {
    plan.Add(Verdict::kBreaks, "--jvm-flags",
             absl::StrCat(
                 "expected one server with this zoo.cfg; found the processes ",
                 absl::StrJoin(pids, " and "),
                 ". Pass the right one's command line"));
    return Properties();
  }
  if (flags)
    plan.Add(Verdict::kCarried, "the JVM's flags",
             "read from process " + *pids.begin());
  return flags;
}

void ReportUnknownJvmFlags(Plan& plan) {
  constexpr char kRisk[] =
      ", and its flags may demand logins or TLS; pass its command line with "
      "--jvm-flags";
  if (!Listener::Open(plan.client_address).ok()) {
    plan.Add(Verdict::kBreaks, "--jvm-flags",
             absl::StrCat("a server uses ", plan.client_address.ToString(),
                          ", but its process cannot be read", kRisk,
                          ", or run this command as root"));
  } else if (const std::string script = ScriptWithFlags(plan.options.zoo_cfg);
             !script.empty()) {
    plan.Add(Verdict::kBreaks, "--jvm-flags",
             absl::StrCat("ZooKeeper is not running, but is started with ",
                          Printable(script), kRisk));
  } else {
    plan.Add(Verdict::kWarning, "--jvm-flags",
             absl::StrCat("ZooKeeper is not running", kRisk));
  }
}

}  // namespace quorate::tools::zk
