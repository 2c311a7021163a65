#include "coord/replica/reads/queries.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/replica/client_message.h"
#include "coord/replica/error.h"
#include "coord/tree/acl.h"
#include "coord/tree/error.h"
#include "coord/tree/reads.h"
#include "coord/tree/session_id.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/watches.h"

namespace quorate::replica {
namespace {

using Kind = tree::ReadOp::Kind;

// What one entry of a list is expected to take, where that is not known.
constexpr size_t kEntryBytes = 128;

// A name counts once more for each so many bytes.
constexpr size_t kBytesPerListedName = 128;
// The path of an ephemeral is copied more often than the name of a child.
constexpr size_t kNamesPerEphemeral = 3;
constexpr size_t kListedNamesPerMs = 5'000;

size_t CostOfEphemeral(size_t path_bytes) {
  return kNamesPerEphemeral * (1 + path_bytes / kBytesPerListedName);
}

class Answerer {
 public:
  Answerer(const tree::StateMachine& state,
           absl::Span<const tree::Identity> identities, tree::SessionId session,
           size_t max_names, AnswerCache& cache)
      : tree_(state.tree()),
        reads_(state, identities),
        session_(session),
        max_names_(max_names),
        cache_(cache) {}

  Answer operator()(const GetData& get) const {
    Answer answer = FromNode(Kind::kGetData, get.path);
    if (get.watch && answer.status.ok()) {
      answer.watch = {get.path, tree::WatchKind::kData};
    }
    return answer;
  }
  Answer operator()(const Exists& exists) const {
    // A watch on an unreadable znode would never fire.
    Answer answer =
        From(reads_.Exists(exists.path, exists.check_acl || exists.watch));
    const bool left = answer.status.ok() || tree::ErrorCodeOf(answer.status) ==
                                                tree::ErrorCode::kNoNode;
    // No znode can have a longer path, so such a watch would never fire.
    if (exists.watch && left && exists.path.size() <= tree::kMaxPathBytes) {
      answer.watch = {exists.path, tree::WatchKind::kData};
    }
    return answer;
  }
  Answer operator()(const GetChildren& get) const {
    Answer answer = FromNode(Kind::kGetChildren, get.path);
    if (get.watch && answer.status.ok()) {
      answer.watch = {get.path, tree::WatchKind::kChild};
    }
    return answer;
  }
  Answer operator()(const GetAcl& get) const {
    return From(reads_.GetAcl(get.path));
  }
  Answer operator()(const CountDescendants& count) const {
    return From(reads_.GetAllChildrenNumber(count.path));
  }
  Answer operator()(const GetEphemerals& get) const {
    if (!CanListEphemerals(get.prefix)) return TooLong("name a longer prefix");
    return {absl::OkStatus(), reads_.GetEphemerals(session_, get.prefix), {}};
  }
  Answer operator()(const MultiRead& multi) const {
    return From(tree::MultiRead(reads_, multi.ops));
  }
  Answer operator()(const Sync&) const { return {}; }

 private:
  template <typename T>
  static Answer From(absl::StatusOr<T> found) {
    if (!found.ok()) return {found.status(), {}, {}};
    return {absl::OkStatus(), *std::move(found), {}};
  }

  Answer FromNode(Kind kind, const std::string& path) const {
    const auto node = reads_.FindFor(tree::kRead, path);
    if (!node.ok()) return {node.status(), {}, {}};
    if (kind == Kind::kGetChildren) {
      const size_t names = (*node)->num_children() +
                           (*node)->child_name_bytes() / kBytesPerListedName;
      if (names > max_names_) {
        return TooLong(absl::StrCat("ask a member with --election-ms ",
                                    names / kListedNamesPerMs + 1, " or more"));
      }
    }
    if (auto shared = cache_.Get(kind, path, **node))
      return {absl::OkStatus(), {}, {}, std::move(shared)};
    return kind == Kind::kGetData ? From(reads_.GetData(path))
                                  : From(reads_.GetChildren(path));
  }

  // Stops counting above the limit.
  bool CanListEphemerals(const std::string& prefix) const {
    const tree::Tree::PathSet* paths = tree_.EphemeralsOf(session_);
    // Most sessions have too few for the lengths of their paths to matter.
    if (paths == nullptr ||
        paths->size() * CostOfEphemeral(tree::kMaxPathBytes) <= max_names_) {
      return true;
    }
    size_t names = 0;
    for (auto path = paths->lower_bound(prefix);
         path != paths->end() && names <= max_names_ &&
         path->starts_with(prefix);
         ++path) {
      names += CostOfEphemeral(path->size());
    }
    return names <= max_names_;
  }

  Answer TooLong(absl::string_view advice) const {
    return {tree::OverLimit(
                "listing",
                Error(ErrorKind::kBadRequest,
                      absl::StrCat("a list may take as long as ", max_names_,
                                   " short names; this one would take longer; ",
                                   advice))),
            {},
            {}};
  }

  const tree::Tree& tree_;
  const tree::Reads reads_;
  const tree::SessionId session_;
  const size_t max_names_;
  AnswerCache& cache_;
};

}  // namespace

size_t MaxListedNames(int64_t election_ms, bool is_sole_voter) {
  // The lower one covers any list of 16 MiB, the largest max_znode_bytes.
  const size_t at_least = is_sole_voter ? 10'000'000 : 2'500'000;
  return std::max(at_least,
                  kListedNamesPerMs * static_cast<size_t>(election_ms));
}

Answer AnswerQuery(const tree::StateMachine& state,
                   absl::Span<const tree::Identity> identities,
                   tree::SessionId session, const Query& query,
                   size_t max_names, AnswerCache& cache) {
  return std::visit(Answerer(state, identities, session, max_names, cache),
                    query);
}

size_t ExpectedAnswerBytes(const tree::StateMachine& state,
                           tree::SessionId session, const Query& query) {
  const tree::Tree& tree = state.tree();
  const auto bytes_of = [&tree](Kind kind, const std::string& path) {
    const tree::Znode* node = tree.Find(path);
    return node != nullptr ? SharedAnswer::SizeFor(kind, *node) : 0;
  };
  if (const auto* get = std::get_if<GetData>(&query))
    return bytes_of(Kind::kGetData, get->path);
  if (const auto* get = std::get_if<GetChildren>(&query))
    return bytes_of(Kind::kGetChildren, get->path);
  if (const auto* get = std::get_if<GetAcl>(&query)) {
    const tree::Znode* node = tree.Find(get->path);
    return node != nullptr ? tree.AclOf(*node)->size() * kEntryBytes : 0;
  }
  if (std::holds_alternative<GetEphemerals>(query)) {
    const tree::Tree::PathSet* paths = tree.EphemeralsOf(session);
    return paths != nullptr ? paths->size() * kEntryBytes : 0;
  }
  size_t bytes = 0;
  if (const auto* multi = std::get_if<MultiRead>(&query)) {
    for (const tree::ReadOp& op : multi->ops)
      bytes += kEntryBytes + bytes_of(op.kind, op.path);
  }
  return std::min(bytes, tree::kMaxMultiReadBytes);
}

bool IsLinearizable(const ReadRequest& read) {
  return !read.local || std::holds_alternative<Sync>(read.query);
}

bool WantsWatch(const Query& query) {
  if (const auto* get = std::get_if<GetData>(&query)) return get->watch;
  if (const auto* exists = std::get_if<Exists>(&query)) return exists->watch;
  if (const auto* get = std::get_if<GetChildren>(&query)) return get->watch;
  return false;
}

bool NeedsSession(const Query& query) {
  return WantsWatch(query) || std::holds_alternative<GetEphemerals>(query);
}

}  // namespace quorate::replica
