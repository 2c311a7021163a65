#include "tests/simulation/member/checks/replay.h"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/bytes.h"
#include "coord/consensus/log/record.h"
#include "coord/replica/client_message.h"
#include "coord/replica/sessions/password.h"
#include "coord/tree/error.h"
#include "coord/tree/event.h"
#include "coord/tree/format.h"
#include "coord/tree/path.h"
#include "coord/tree/txn/request.h"
#include "coord/tree/txn/txn_codec.h"
#include "tests/simulation/member/history.h"

namespace quorate::simulation {

using consensus::Zxid;
using tree::ErrorCode;
using tree::Txn;

namespace {

// What tells a write without a session from all others.
absl::string_view DataOf(const tree::RequestBody& body) {
  if (const auto* create = std::get_if<tree::CreateRequest>(&body)) {
    return create->data;
  }
  const auto* set = std::get_if<tree::SetDataRequest>(&body);
  return set == nullptr ? absl::string_view() : set->data;
}
absl::string_view DataOf(const tree::TxnBody& body) {
  if (const auto* create = std::get_if<tree::CreateTxn>(&body)) {
    return create->data;
  }
  const auto* set = std::get_if<tree::SetDataTxn>(&body);
  return set == nullptr ? absl::string_view() : set->data;
}

// Summarises a request or a txn so that the two can be compared: by its data,
// which is unique, or else by its path.
template <typename Variant>
std::string SummaryOf(const Variant& body) {
  return std::visit(
      [](const auto& each) {
        std::string summary;
        if constexpr (requires { each.data; }) {
          summary = std::string(each.data);
        } else if constexpr (requires { each.path; }) {
          summary = each.path;
        } else if constexpr (requires { each.ops; }) {
          for (const auto& op : each.ops) summary += SummaryOf(op) + ",";
        }
        return summary;
      },
      body);
}

// The request that stands for a txn of the leader's own.
tree::RequestBody OwnRequest(const Txn& txn) {
  if (const auto* open = std::get_if<tree::CreateSessionTxn>(&txn.body)) {
    return tree::CreateSessionRequest{open->timeout_ms, open->password};
  }
  if (const auto* del = std::get_if<tree::DeleteContainerTxn>(&txn.body)) {
    return tree::DeleteContainerRequest{del->path};
  }
  return tree::CloseSessionRequest();
}

class Replayer {
 public:
  Replayer(const History& history, ReplayObserver* observer)
      : history_(history), observer_(observer) {}

  Replay Run() {
    Decode();
    FindOps();
    Zxid from;
    for (ReplayedTxn& txn : replay_.txns) {
      Show(from, txn.zxid);
      if (!Carry(txn)) return std::move(replay_);
      from = txn.zxid;
    }
    Show(from, Zxid::FromValue(std::numeric_limits<uint64_t>::max()));
    return std::move(replay_);
  }

 private:
  void Show(Zxid from, Zxid to) {
    if (observer_ != nullptr) observer_->OnState(replay_.model, from, to);
  }

  void Violation(Zxid zxid, const std::string& text) {
    replay_.violations.push_back(
        {"log_follows_requests", absl::StrCat(ToString(zxid), ": ", text)});
  }

  void Decode() {
    for (const CommittedRecord& record : history_.log) {
      if (record.kind != consensus::RecordKind::kTxn) continue;
      absl::StatusOr<Txn> txn = tree::DecodeTxn(
          record.payload != nullptr ? *record.payload : absl::string_view());
      if (!txn.ok()) {
        Violation(record.zxid, txn.status().ToString());
        continue;
      }
      replay_.txns.push_back(
          {.zxid = record.zxid, .at = record.at, .txn = *std::move(txn)});
    }
  }

  // Which record is which session's, and whose writes there are.
  void FindOps() {
    std::map<std::string, int> passwords;
    for (size_t i = 0; i < history_.sessions.size(); ++i) {
      passwords[replica::HashPassword(history_.sessions[i].password)] =
          static_cast<int>(i);
    }
    for (const ReplayedTxn& txn : replay_.txns) {
      const auto* open = std::get_if<tree::CreateSessionTxn>(&txn.txn.body);
      if (open == nullptr) continue;
      const auto found = passwords.find(replica::HashOfStored(open->password));
      if (found == passwords.end()) {
        Violation(txn.zxid, "opens a session that nobody asked for");
        continue;
      }
      record_of_[txn.txn.session] = found->second;
    }
    for (size_t i = 0; i < history_.ops.size(); ++i) {
      const replica::WriteRequest* write = history_.ops[i].write();
      if (write == nullptr) continue;
      const int session = history_.ops[i].session;
      if (session < 0) {
        lone_[std::string(DataOf(write->body))] = static_cast<int>(i);
      } else {
        writes_[{session, write->request_id}].push_back(static_cast<int>(i));
      }
    }
  }

  int OpOf(const Txn& txn, Zxid zxid) const {
    if (txn.session.IsNone()) {
      const auto found = lone_.find(std::string(DataOf(txn.body)));
      return found == lone_.end() ? -1 : found->second;
    }
    const auto record = record_of_.find(txn.session);
    if (record == record_of_.end()) return -1;
    const auto found = writes_.find({record->second, txn.request_id});
    return found == writes_.end() ? -1 : Choose(found->second, txn, zxid);
  }

  // At-most-once connections reuse the numbers of abandoned writes. The txn
  // should belong to the newest connection welcomed before it. If its content
  // shows otherwise, the older write is returned, and CheckFence objects.
  int Choose(const std::vector<int>& ops, const Txn& txn, Zxid zxid) const {
    if (ops.size() == 1) return ops.front();
    int newest = -1;
    for (auto op = ops.rbegin(); op != ops.rend(); ++op) {
      const size_t connection = history_.FirstConnectionOf(*op);
      if (history_.connections[connection].WelcomedAt() >= zxid) continue;
      if (newest < 0) newest = *op;
      const OpRecord& record = history_.ops[static_cast<size_t>(*op)];
      if (Explains(record.write()->body, txn, zxid)) return *op;
    }
    return newest;
  }

  // Returns true if `body` can have resulted in `txn` in the present state.
  bool Explains(const tree::RequestBody& body, const Txn& txn,
                Zxid zxid) const {
    const auto* error = std::get_if<tree::ErrorTxn>(&txn.body);
    if (error == nullptr) return SummaryOf(body) == SummaryOf(txn.body);
    tree::Request request;
    request.session = txn.session;
    request.body = body;
    return tree::PlainModel(replay_.model).Ask(request, zxid).error ==
           error->code;
  }

  // Returns true if the txn is one that the leader logs for ZooKeeper's
  // clients. The model has no request for these.
  bool ApplyZooKeeperTxn(ReplayedTxn& replayed) {
    const Txn& txn = replayed.txn;
    tree::PlainModel::Node& config = replay_.config;
    if (std::holds_alternative<tree::MoveSessionTxn>(txn.body)) {
      if (format_ < tree::kZooKeeperFormat) {
        Violation(replayed.zxid, "a fence before the data format allows it");
      }
      if (!replay_.model.sessions().contains(txn.session.value)) {
        Violation(replayed.zxid, "a fence for a session that is not open");
      }
      return true;
    }
    if (const auto* raise = std::get_if<tree::RaiseFormatTxn>(&txn.body)) {
      if (config.data.empty() || raise->format <= format_) {
        Violation(replayed.zxid, "the data format is raised needlessly");
      }
      format_ = raise->format;
      return true;
    }
    const auto* set = std::get_if<tree::SetDataTxn>(&txn.body);
    if (set == nullptr || set->path != tree::kConfigPath ||
        !txn.session.IsNone() || txn.request_id != 0) {
      return false;
    }
    config.data = std::string(set->data);
    config.stat.data_length = static_cast<int32_t>(config.data.size());
    ++config.stat.version;
    config.stat.mzxid = replayed.zxid;
    config.stat.mtime_ms = txn.time_ms;
    replayed.outcome.events.emplace_back(
        static_cast<int>(tree::EventType::kDataChanged), tree::kConfigPath);
    return true;
  }

  // False: the model and the log have parted.
  bool Carry(ReplayedTxn& replayed) {
    if (ApplyZooKeeperTxn(replayed)) return true;
    const Txn& txn = replayed.txn;
    const bool own =
        std::holds_alternative<tree::CreateSessionTxn>(txn.body) ||
        std::holds_alternative<tree::DeleteContainerTxn>(txn.body) ||
        (std::holds_alternative<tree::CloseSessionTxn>(txn.body) &&
         txn.request_id == 0);
    const auto* error = std::get_if<tree::ErrorTxn>(&txn.body);
    // Of a failed write without a session nothing tells whose it was.
    if (txn.session.IsNone() && error != nullptr) return true;

    tree::Request request;
    request.session = txn.session;
    request.request_id = own ? 0 : txn.request_id;
    request.time_ms = txn.time_ms;
    if (own) {
      request.body = OwnRequest(txn);
    } else {
      replayed.op = OpOf(txn, replayed.zxid);
      if (replayed.op < 0) {
        Violation(replayed.zxid, "a txn that no client asked for");
        return false;
      }
      const auto index = static_cast<size_t>(replayed.op);
      request.body = history_.ops[index].write()->body;
      replay_.of_op[replayed.op].push_back(
          static_cast<int>(&replayed - replay_.txns.data()));
    }
    replayed.outcome = replay_.model.Ask(request, replayed.zxid);
    NoteSession(replayed);
    return Compare(replayed, error == nullptr ? ErrorCode::kOk : error->code);
  }

  bool Compare(const ReplayedTxn& replayed, ErrorCode logged) {
    if (replayed.outcome.error != logged) {
      Violation(replayed.zxid,
                absl::StrCat("expected ",
                             std::string(ErrorName(replayed.outcome.error)),
                             ", logged ", std::string(ErrorName(logged))));
      return false;
    }
    const auto* create = std::get_if<tree::CreateTxn>(&replayed.txn.body);
    if (create != nullptr && logged == ErrorCode::kOk &&
        replayed.outcome.results.front().first != create->path) {
      Violation(replayed.zxid,
                absl::StrCat("expected ", replayed.outcome.results[0].first,
                             ", created ", create->path));
      return false;
    }
    return true;
  }

  void NoteSession(const ReplayedTxn& replayed) {
    const Txn& txn = replayed.txn;
    if (const auto* open = std::get_if<tree::CreateSessionTxn>(&txn.body)) {
      SessionLife life;
      const auto record = record_of_.find(txn.session);
      life.record = record == record_of_.end() ? -1 : record->second;
      life.opened = replayed.zxid;
      life.timeout_ms = open->timeout_ms;
      replay_.sessions[txn.session] = life;
    } else if (std::holds_alternative<tree::CloseSessionTxn>(txn.body)) {
      SessionLife& life = replay_.sessions[txn.session];
      life.closed = replayed.zxid;
      life.closed_at = replayed.at;
      life.expired = txn.request_id == 0;
    }
  }

  const History& history_;
  ReplayObserver* const observer_;
  std::map<tree::SessionId, int> record_of_;
  // Ops by session and number, oldest first.
  std::map<std::pair<int, int64_t>, std::vector<int>> writes_;
  std::map<std::string, int> lone_;  // ops by data
  uint32_t format_ = tree::kFirstFormat;
  Replay replay_;
};

}  // namespace

Replay ReplayHistory(const History& history, ReplayObserver* observer) {
  return Replayer(history, observer).Run();
}

}  // namespace quorate::simulation
