#include "tools/zookeeper/live_tree.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::tools::zk {
namespace {

using consensus::Zxid;
using zookeeper::JuteReader;
using zookeeper::Opcode;

// They bound the load on the server.
constexpr size_t kMaxZnodes = 100'000;
constexpr size_t kBatchZnodes = 50;

struct LiveZnode {
  absl::string_view data;
  Zxid czxid;
  Zxid mzxid;
  int32_t version = 0;
  int32_t children = 0;
  Zxid pzxid;
};

// Takes the reply to getData.
LiveZnode DecodeZnode(absl::string_view body) {
  JuteReader in(body);
  LiveZnode znode;
  znode.data = in.String();
  znode.czxid = Zxid::FromValue(in.Long());
  znode.mzxid = Zxid::FromValue(in.Long());
  in.Long();  // ctime
  in.Long();  // mtime
  znode.version = in.Int();
  in.Int();   // cversion
  in.Int();   // aversion
  in.Long();  // ephemeralOwner
  in.Int();   // dataLength
  znode.children = in.Int();
  znode.pzxid = Zxid::FromValue(in.Long());
  return znode;
}

void Compare(const std::string& path, const Probe::Reply& reply, Zxid before,
             const tree::Tree& imported, TreeComparison& result) {
  const LiveZnode live = DecodeZnode(reply.body);
  if (reply.error != 0 || live.mzxid > before) {
    ++result.skipped;
    return;
  }
  const tree::Znode* own = imported.Find(path);
  if (own != nullptr && own->data() == live.data &&
      own->czxid() == live.czxid && own->mzxid() == live.mzxid &&
      own->version() == live.version &&
      (live.pzxid > before ||
       static_cast<int64_t>(own->num_children()) == live.children)) {
    ++result.equal;
  } else if (result.different++ == 0) {
    result.first_different = path;
  }
}

void AddChildren(const std::string& parent, const Probe::Reply& reply,
                 std::vector<std::string>& paths) {
  JuteReader in(reply.body);
  for (size_t left = in.Count(4); left > 0 && paths.size() < kMaxZnodes;
       --left) {
    std::string path =
        absl::StrCat(parent == "/" ? "" : parent, "/", in.String());
    // Each system keeps its own members and quota counters there.
    if (path != "/zookeeper") paths.push_back(std::move(path));
  }
}

}  // namespace

absl::StatusOr<TreeComparison> CompareWithLiveTree(
    Probe& live, Zxid before, const tree::Tree& imported,
    const zookeeper::importer::ProgressCallback& progress) {
  TreeComparison result;
  std::vector<std::string> paths = {"/"};
  for (size_t done = 0; done < paths.size();) {
    RETURN_IF_ERROR(progress("comparing the trees", done, paths.size()));
    std::vector<std::string> batch;
    while (done < paths.size() && batch.size() < kBatchZnodes)
      batch.push_back(paths[done++]);
    ASSIGN_OR_RETURN(const auto znodes, live.Read(Opcode::kGetData, batch));
    ASSIGN_OR_RETURN(const auto lists, live.Read(Opcode::kGetChildren, batch));
    for (size_t i = 0; i < batch.size(); ++i) {
      Compare(batch[i], znodes[i], before, imported, result);
      AddChildren(batch[i], lists[i], paths);
    }
  }
  return result;
}

std::optional<TreeSummary> ParseSummary(absl::string_view answer) {
  std::optional<Zxid> zxid;
  uint64_t nodes = 0;
  for (absl::string_view line : absl::StrSplit(answer, '\n')) {
    uint64_t number = 0;
    if (absl::ConsumePrefix(&line, "Zxid: 0x") &&
        absl::SimpleHexAtoi(line, &number)) {
      zxid = Zxid::FromValue(number);
    } else if (absl::ConsumePrefix(&line, "Node count: ") &&
               absl::SimpleAtoi(line, &number)) {
      nodes = number;
    }
  }
  if (!zxid || nodes == 0) return std::nullopt;
  // ZooKeeper counts its root twice.
  return TreeSummary{*zxid, nodes - 1};
}

Finding CompareSummaries(const TreeSummary& before, const TreeSummary& copy,
                         const TreeSummary& after) {
  // The copy has a log's uncommitted end too, and moves epoch 0 to epoch 1.
  const bool is_current =
      copy.zxid >= before.zxid &&
      copy.zxid.epoch() <= std::max<consensus::Epoch>(after.zxid.epoch(), 1);
  const bool was_idle =
      before.zxid == after.zxid && before.znodes == after.znodes;
  const std::string seen = absl::StrFormat(
      "ZooKeeper demands a login, so only totals were compared: the member has "
      "%d znodes at zxid 0x%x, and the live server had %d at 0x%x",
      copy.znodes, copy.zxid.value(), before.znodes, before.zxid.value());
  if (!is_current || (was_idle && copy.znodes != before.znodes)) {
    return {Verdict::kBreaks, kTreeSubject,
            seen + "; check dataDir and dataLogDir"};
  }
  return {Verdict::kCarried, kTreeSubject, seen};
}

}  // namespace quorate::tools::zk
