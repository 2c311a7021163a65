#include "coord/tree/reads.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/base/server_guard.h"
#include "coord/tree/error.h"
#include "coord/tree/tree.h"
#include "coord/tree/znode.h"

namespace quorate::tree {
namespace {

// What a failed op of a multi-read counts for.
constexpr size_t kErrorBytes = 64;

DataAnswer DataOf(const Znode& node) {
  return {std::string(node.data()), node.ToStat(), node.null_data()};
}

ChildrenAnswer ChildrenOf(const Znode& node) {
  return {Tree::ChildrenOf(node), node.ToStat()};
}

// Of the answer to an op about `node`, without making it.
size_t AnswerBytes(ReadOp::Kind kind, const Znode& node) {
  if (kind == ReadOp::Kind::kGetData) {
    return sizeof(DataAnswer) + node.data().size();
  }
  return sizeof(ChildrenAnswer) + node.num_children() * sizeof(std::string) +
         node.child_name_bytes();
}

ReadAnswer Answer(ReadOp::Kind kind, const absl::StatusOr<const Znode*>& node) {
  if (!node.ok()) return node.status();
  if (kind == ReadOp::Kind::kGetData) return DataOf(**node);
  return ChildrenOf(**node);
}

Stat CurrentStat(const Znode& node) {
  Stat stat = node.ToStat();
  if (!On(ServerGuard::kShowCurrentStat)) {
    stat.version = 0;
    stat.mzxid = stat.czxid;
  }
  return stat;
}

}  // namespace

absl::StatusOr<const Znode*> Reads::FindFor(uint32_t permissions,
                                            absl::string_view path) const {
  const Znode* node = state_.tree().Find(path);
  if (node == nullptr) return Error(ErrorCode::kNoNode, path);
  if (!Permits(*state_.tree().AclOf(*node), permissions, identities_)) {
    return Error(ErrorCode::kNoAuth, path);
  }
  return node;
}

absl::StatusOr<DataAnswer> Reads::GetData(absl::string_view path) const {
  const auto node = FindFor(kRead, path);
  if (!node.ok()) return node.status();
  return DataOf(**node);
}

absl::StatusOr<Stat> Reads::Exists(absl::string_view path,
                                   bool check_acl) const {
  if (path.find('\0') != absl::string_view::npos) {
    return Error(ErrorCode::kBadArguments, "", "a path has no null character");
  }
  if (const Znode* node = check_acl ? nullptr : state_.tree().Find(path)) {
    return CurrentStat(*node);
  }
  const auto node = FindFor(kRead, path);
  if (!node.ok()) return node.status();
  return CurrentStat(**node);
}

absl::StatusOr<ChildrenAnswer> Reads::GetChildren(
    absl::string_view path) const {
  const auto node = FindFor(kRead, path);
  if (!node.ok()) return node.status();
  return ChildrenOf(**node);
}

absl::StatusOr<AclAnswer> Reads::GetAcl(absl::string_view path) const {
  const auto node = FindFor(kRead | kAdmin, path);
  if (!node.ok()) return node.status();
  const Acl& acl = *state_.tree().AclOf(**node);
  const bool may_see_all = Permits(acl, kAdmin, identities_);
  return AclAnswer{may_see_all ? acl : MaskDigests(acl), (*node)->ToStat()};
}

absl::StatusOr<uint32_t> Reads::GetAllChildrenNumber(
    absl::string_view path) const {
  const auto node = FindFor(kRead, path);
  if (!node.ok()) return node.status();
  return (*node)->descendants();
}

std::vector<std::string> Reads::GetEphemerals(SessionId session,
                                              absl::string_view prefix) const {
  std::vector<std::string> paths;
  const Tree::PathSet* all = state_.tree().EphemeralsOf(session);
  if (all == nullptr) return paths;
  if (prefix.empty() || prefix == "/") return {all->begin(), all->end()};
  for (auto path = all->lower_bound(prefix);
       path != all->end() && absl::StartsWith(*path, prefix); ++path) {
    paths.push_back(*path);
  }
  return paths;
}

absl::StatusOr<std::vector<ReadAnswer>> MultiRead(
    const Reads& reads, absl::Span<const ReadOp> ops) {
  // All are found before any is copied: what is refused must cost little, as
  // many can be asked for at once.
  std::vector<absl::StatusOr<const Znode*>> nodes;
  nodes.reserve(ops.size());
  size_t bytes = 0;
  for (const ReadOp& op : ops) {
    nodes.push_back(reads.FindFor(kRead, op.path));
    bytes +=
        nodes.back().ok() ? AnswerBytes(op.kind, **nodes.back()) : kErrorBytes;
    if (bytes > kMaxMultiReadBytes) {
      return OverLimit(
          "multi_read",
          Error(ErrorCode::kBadArguments, "",
                absl::StrCat("the answers of a multi-read have at most ",
                             kMaxMultiReadBytes,
                             " bytes together; ask for less at once")));
    }
  }
  std::vector<ReadAnswer> answers;
  answers.reserve(ops.size());
  for (size_t i = 0; i < ops.size(); ++i) {
    answers.push_back(Answer(ops[i].kind, nodes[i]));
  }
  return answers;
}

}  // namespace quorate::tree
