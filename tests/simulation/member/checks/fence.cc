// Abandoned writes do not interfere with newer connections; see checks.h.

#include <cstddef>
#include <map>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/base/zxid.h"
#include "coord/replica/client_message.h"
#include "coord/tree/session_id.h"
#include "coord/tree/txn/txn.h"
#include "tests/simulation/member/checks/checks.h"

namespace quorate::simulation {
namespace {

using consensus::Zxid;

// Returns how a newer connection of the same session was overtaken by `write`,
// which was sent on the connection with index `own`, or "" if none was.
std::string FindOvertaken(const History& history, size_t own,
                          const ReplayedTxn& write) {
  std::string found;
  for (size_t i = own + 1; i < history.connections.size(); ++i) {
    const ConnectionRecord& newer = history.connections[i];
    const Zxid welcomed = newer.WelcomedAt();
    if (newer.session != history.connections[own].session ||
        welcomed.IsNone() || welcomed >= write.zxid) {
      continue;
    }
    found = absl::StrCat("after a newer connection's Welcome at ",
                         ToString(welcomed));
    for (const int index : newer.submissions) {
      const SubmissionRecord& submission =
          history.submissions[static_cast<size_t>(index)];
      const OpRecord& op = history.ops[static_cast<size_t>(submission.op)];
      const replica::Reply* reply = history.ReplyOf(submission);
      if (op.write() != nullptr && reply != nullptr &&
          reply->zxid == write.zxid) {
        return absl::StrCat(found, ", and answers its ", Describe(op.request));
      }
    }
  }
  return found;
}

}  // namespace

void CheckFence(const History& history, const Replay& replay,
                EnsembleViolations& violations) {
  std::map<tree::SessionId, Zxid> last_fence;
  for (const ReplayedTxn& replayed : replay.txns) {
    const tree::Txn& txn = replayed.txn;
    if (std::holds_alternative<tree::MoveSessionTxn>(txn.body)) {
      last_fence[txn.session] = replayed.zxid;
    }
    if (replayed.op < 0) continue;
    const size_t own = history.FirstConnectionOf(replayed.op);
    const ConnectionRecord& connection = history.connections[own];
    if (!connection.at_most_once) continue;
    std::string fault = FindOvertaken(history, own, replayed);
    const Zxid fence = last_fence[txn.session];
    if (fault.empty() && fence > connection.WelcomedAt()) {
      fault = absl::StrCat("after the fence at ", ToString(fence));
    }
    if (fault.empty()) continue;
    const OpRecord& op = history.ops[static_cast<size_t>(replayed.op)];
    violations.push_back(
        {"fence",
         absl::StrCat(Describe(op.request), " of client ", op.client,
                      " is logged at ", ToString(replayed.zxid), ", ", fault)});
  }
}

}  // namespace quorate::simulation
