#include "coord/tree/state_machine.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"

namespace quorate::tree {
namespace {

// More than the events of any txn that Outstanding lets pass.
constexpr size_t kMaxEventPathBytes = 128 << 20;

absl::Status Diverged(absl::string_view what, absl::string_view path) {
  return absl::DataLossError(
      absl::StrCat("a committed txn does not fit the state: ", what, " ", path,
                   "; this member has diverged and must stop"));
}

// Whether the txn has a number among the writes of its session.
bool IsCounted(const Txn& txn) {
  return !txn.session.IsNone() && txn.request_id > 0 &&
         !std::holds_alternative<CreateSessionTxn>(txn.body) &&
         !std::holds_alternative<DrainSessionTxn>(txn.body);
}

}  // namespace

// Applies the body of one txn: one method a kind.
class StateMachine::Applier {
 public:
  Applier(StateMachine& state, Zxid zxid, const Txn& txn, TxnResult& result,
          Applied& applied)
      : state_(state),
        tree_(*state.tree_),
        zxid_(zxid),
        txn_(txn),
        result_(&result),
        applied_(applied) {}

  absl::Status operator()(const CreateTxn& txn) {
    if (KindOf(txn.ephemeral_owner) == NodeKind::kEphemeral &&
        !state_.sessions_.Has(SessionId{txn.ephemeral_owner})) {
      return Diverged("create for a closed session", txn.path);
    }
    const Znode* node =
        tree_.Create(txn.path, txn.data, txn.acl, txn.ephemeral_owner, zxid_,
                     txn_.time_ms, txn.null_data);
    if (node == nullptr) return Diverged("create", txn.path);
    if (txn.restored) {
      RaiseFormat(kFourthFormat);
      tree_.SetCounters(txn.path, *txn.restored);
      if (txn.counted_by_parent) TakeBackCreation(*node->parent());
    }
    if (IsLarge(txn.path, txn.data)) RaiseFormat(kLargeZnodesFormat);
    AddEvent(EventType::kCreated, txn.path, *node);
    AddEvent(EventType::kChildrenChanged, ParentPath(txn.path),
             *node->parent());
    return AnswerStat(txn.path, *node);
  }

  absl::Status operator()(const DeleteTxn& txn) {
    if (!Delete(txn.path)) return Diverged("delete", txn.path);
    return AnswerPath(txn.path);
  }

  absl::Status operator()(const DeleteContainerTxn& txn) {
    if (!Delete(txn.path)) return Diverged("delete container", txn.path);
    return AnswerPath(txn.path);
  }

  absl::Status operator()(const DeleteRecursiveTxn& txn) {
    // Always deletes the last znode of the subtree, which has no children.
    for (std::string path = txn.path; path.size() >= txn.path.size();
         path.resize(path.rfind('/'))) {
      const Znode* node = tree_.Find(path);
      while (node != nullptr && node->num_children() > 0) {
        node = *node->children()->rbegin();
        absl::StrAppend(&path, "/", node->name());
      }
      if (!Delete(path)) return Diverged("delete recursive", path);
    }
    return AnswerPath(txn.path);
  }

  absl::Status operator()(const SetDataTxn& txn) {
    const Znode* node = tree_.SetData(txn.path, txn.data, txn.version, zxid_,
                                      txn_.time_ms, txn.null_data);
    if (node == nullptr) return Diverged("set data", txn.path);
    if (txn.restored) {
      RaiseFormat(kFourthFormat);
      tree_.SetCounters(txn.path, *txn.restored);
    }
    if (IsLarge(txn.path, txn.data)) RaiseFormat(kLargeZnodesFormat);
    AddEvent(EventType::kDataChanged, txn.path, *node);
    return AnswerStat(txn.path, *node);
  }

  absl::Status operator()(const SetAclTxn& txn) {
    const Znode* node = tree_.SetAcl(txn.path, txn.acl, txn.version);
    if (node == nullptr) return Diverged("set ACL", txn.path);
    return AnswerStat(txn.path, *node);
  }

  absl::Status operator()(const CheckTxn& txn) {
    if (tree_.Find(txn.path) == nullptr) return Diverged("check", txn.path);
    return AnswerPath(txn.path);
  }

  absl::Status operator()(const MultiTxn& txn) {
    TxnResult& all = *result_;
    all.multi.reserve(txn.ops.size());
    applied_.events.reserve(2 * txn.ops.size());
    for (const MultiOpTxn& op : txn.ops) {
      result_ = &all.multi.emplace_back();
      if (absl::Status status = std::visit(*this, op); !status.ok()) {
        return status;
      }
    }
    return absl::OkStatus();
  }

  absl::Status operator()(const CreateSessionTxn& txn) {
    if (!IsValidSessionId(txn_.session) ||
        !state_.sessions_.Open(txn_.session, txn.timeout_ms, txn.password)) {
      return Diverged("create session", absl::StrCat(txn_.session.value));
    }
    return absl::OkStatus();
  }

  absl::Status operator()(const CloseSessionTxn&) {
    if (!state_.sessions_.Close(txn_.session)) {
      return Diverged("close session", absl::StrCat(txn_.session.value));
    }
    while (const Tree::PathSet* paths = tree_.EphemeralsOf(txn_.session)) {
      const std::string path = *paths->begin();
      if (!Delete(path)) return Diverged("close session: delete", path);
    }
    return absl::OkStatus();
  }

  absl::Status operator()(const DrainSessionTxn& txn) {
    const Session* session = state_.sessions_.Find(txn_.session);
    if (session == nullptr || !session->MayCloseWith(txn_.request_id)) {
      return Diverged("drain session", absl::StrCat(txn_.session.value));
    }
    state_.sessions_.BeginClose(txn_.session, txn_.request_id);
    RaiseFormat(kFourthFormat);
    for (const std::string& path : txn.paths) {
      if (!Delete(path)) return Diverged("drain session: delete", path);
    }
    return absl::OkStatus();
  }

  absl::Status operator()(const MoveSessionTxn&) {
    if (state_.sessions_.Has(txn_.session)) return absl::OkStatus();
    return Diverged("move session", absl::StrCat(txn_.session.value));
  }

  absl::Status operator()(const RaiseFormatTxn& txn) {
    if (txn.format > kNewestFormat) {
      return absl::UnimplementedError(
          absl::StrCat("the ensemble uses data format ", txn.format,
                       "; this release knows ", kNewestFormat));
    }
    RaiseFormat(txn.format);
    return absl::OkStatus();
  }

  absl::Status operator()(const ErrorTxn& txn) {
    result_->error = txn.code;
    result_->path = txn.path;
    result_->message = txn.message;
    for (const ErrorCode op : txn.op_errors) {
      result_->multi.emplace_back().error = op;
    }
    return absl::OkStatus();
  }

 private:
  void RaiseFormat(uint32_t format) {
    state_.format_ = std::max(state_.format_, format);
  }

  void TakeBackCreation(const Znode& parent) {
    const auto creations = static_cast<uint32_t>(parent.creations()) - 1;
    tree_.SetCounters(parent.Path(), {parent.version(), parent.aversion(),
                                      static_cast<int32_t>(creations)});
  }

  bool Delete(absl::string_view path) {
    const Znode* node = tree_.Find(path);
    if (node == nullptr || node->parent() == nullptr) return false;
    AclPtr acl = tree_.AclOf(*node);
    AclPtr parent_acl = tree_.AclOf(*node->parent());
    if (!tree_.Delete(path, zxid_)) return false;
    AddEvent(EventType::kDeleted, path, std::move(acl));
    AddEvent(EventType::kChildrenChanged, ParentPath(path),
             std::move(parent_acl));
    return true;
  }

  void AddEvent(EventType type, absl::string_view path, const Znode& node) {
    AddEvent(type, path, tree_.AclOf(node));
  }

  void AddEvent(EventType type, absl::string_view path, AclPtr acl) {
    event_path_bytes_ += path.size();
    if (event_path_bytes_ > kMaxEventPathBytes) {
      applied_.events.clear();
      applied_.has_lost_events = true;
      return;
    }
    applied_.events.push_back({type, std::string(path), zxid_, std::move(acl)});
  }

  absl::Status AnswerPath(absl::string_view path) {
    result_->path = std::string(path);
    return absl::OkStatus();
  }

  absl::Status AnswerStat(absl::string_view path, const Znode& node) {
    result_->stat = node.ToStat();
    return AnswerPath(path);
  }

  StateMachine& state_;
  Tree& tree_;
  Zxid zxid_;
  const Txn& txn_;
  TxnResult* result_;  // of the txn, or of the op of a multi at hand
  Applied& applied_;
  size_t event_path_bytes_ = 0;
};

StateMachine::StateMachine() : tree_(std::make_unique<Tree>()) {}

StateMachine::StateMachine(Zxid applied, std::unique_ptr<Tree> tree,
                           SessionTable sessions, uint32_t format)
    : applied_(applied),
      tree_(std::move(tree)),
      sessions_(std::move(sessions)),
      format_(format) {}

absl::StatusOr<Applied> StateMachine::Apply(Zxid zxid, const Txn& txn) {
  if (absl::Status status = Skip(zxid); !status.ok()) return status;
  const Session* session =
      IsCounted(txn) ? sessions_.Find(txn.session) : nullptr;
  if (session != nullptr && txn.request_id != session->last_request_id + 1) {
    return Diverged("request", absl::StrCat(txn.request_id, " behind request ",
                                            session->last_request_id,
                                            " of session ", txn.session.value));
  }
  // An error may be just that: the session is not open.
  if (IsCounted(txn) && session == nullptr &&
      !std::holds_alternative<ErrorTxn>(txn.body)) {
    return Diverged("request of the closed session",
                    absl::StrCat(txn.session.value));
  }
  if (session != nullptr && session->is_closing &&
      !std::holds_alternative<CloseSessionTxn>(txn.body)) {
    return Diverged("request of the closing session",
                    absl::StrCat(txn.session.value));
  }
  Applied applied;
  RememberedResult remembered;
  remembered.zxid = zxid;
  const absl::Status status = std::visit(
      Applier(*this, zxid, txn, remembered.result, applied), txn.body);
  if (!status.ok()) return status;
  if (session != nullptr) {
    // False if the txn has closed the session.
    sessions_.Remember(txn.session, txn.request_id, txn.acked_through,
                       remembered);
  }
  applied.result = std::move(remembered.result);
  return applied;
}

absl::Status StateMachine::Skip(Zxid zxid) {
  if (zxid <= applied_) {
    return absl::InvalidArgumentError(
        absl::StrCat("record ", ToString(zxid), " is not after ",
                     ToString(applied_), ", the last that was applied"));
  }
  applied_ = zxid;
  return absl::OkStatus();
}

}  // namespace quorate::tree
