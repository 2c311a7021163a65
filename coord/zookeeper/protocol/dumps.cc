#include "coord/zookeeper/protocol/dumps.h"

#include <cstddef>
#include <cstdint>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/tree/path.h"

namespace quorate::zookeeper {
namespace {

constexpr size_t kMaxDumpBytes = size_t{1} << 20;
constexpr char kLeftOut[] = "The rest is left out; use `quorate dump`.\n";

// A watch may be on any text, and its znode need not exist.
bool IsListedForAll(const tree::Tree& tree, absl::string_view path) {
  if (path == "/") return true;
  if (!tree::ValidatePath(path).ok()) return false;
  const tree::Znode* parent = tree.Find(tree::ParentPath(path));
  return parent != nullptr &&
         tree::Permits(*tree.AclOf(*parent), tree::kRead, {});
}

std::string DumpSessions(const tree::StateMachine& state) {
  const tree::Tree& tree = state.tree();
  std::string sessions;
  std::string ephemerals;
  size_t owners = 0;
  size_t path_bytes = 0;
  const auto is_full = [&] {
    return sessions.size() + path_bytes > kMaxDumpBytes;
  };
  for (const auto& [id, session] : state.sessions().sessions()) {
    if (is_full()) break;
    absl::StrAppendFormat(&sessions, "0x%x\t%dms\n", id.value,
                          session->timeout_ms);
    const tree::Tree::PathSet* paths = tree.EphemeralsOf(id);
    if (paths == nullptr) continue;
    ++owners;
    absl::StrAppendFormat(&ephemerals, "0x%x:\n", id.value);
    for (const std::string& path : *paths) {
      if (is_full()) break;
      path_bytes += path.size();
      if (IsListedForAll(tree, path))
        absl::StrAppend(&ephemerals, "\t", path, "\n");
    }
  }
  return absl::StrCat("SessionTracker dump:\nGlobal Sessions(",
                      state.sessions().sessions().size(), "):\n", sessions,
                      "ephemeral nodes dump:\nSessions with Ephemerals (",
                      owners, "):\n", ephemerals, is_full() ? kLeftOut : "");
}

std::string DumpWatches(const replica::Replica& replica, bool by_path) {
  std::map<std::string, std::string> groups;
  size_t bytes = 0;
  replica.ForEachWatch(
      [&](absl::string_view path, tree::SessionId id, uint8_t) {
        const std::string session = absl::StrFormat("0x%x", id.value);
        bytes += path.size() + session.size();
        if (IsListedForAll(replica.state().tree(), path)) {
          const std::string name(path);
          absl::StrAppend(&groups[by_path ? name : session], "\t",
                          by_path ? session : name, "\n");
        }
        return bytes <= kMaxDumpBytes;
      });
  std::string text;
  for (const auto& [heading, lines] : groups)
    absl::StrAppend(&text, heading, "\n", lines);
  return text + (bytes > kMaxDumpBytes ? kLeftOut : "\n");
}

}  // namespace

bool NamesZnodes(absl::string_view word) {
  return word == "dump" || word == "wchc" || word == "wchp";
}

std::string DumpFor(absl::string_view word, const replica::Replica& replica) {
  if (word == "dump") return DumpSessions(replica.state());
  return DumpWatches(replica, /*by_path=*/word == "wchp");
}

}  // namespace quorate::zookeeper
