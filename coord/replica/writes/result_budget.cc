#include "coord/replica/writes/result_budget.h"

#include <algorithm>
#include <cstdint>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/replica/error.h"
#include "coord/tree/error.h"

namespace quorate::replica {
namespace {

constexpr uint64_t kLargeResultBytes = 16 << 10;
constexpr uint64_t kLeastResultBudgetBytes = 16 << 20;
// The result of one operation with a Stat, without its path.
constexpr uint64_t kOpResultBytes = 96;

bool HoldsLargeResults(const tree::SessionTable& sessions, tree::SessionId id) {
  const tree::Session* session = sessions.Find(id);
  return session != nullptr &&
         session->results.size_bytes() >= kLargeResultBytes;
}

bool MayHaveLargeResult(const tree::RequestBody& body) {
  const auto* multi = std::get_if<tree::MultiRequest>(&body);
  if (multi == nullptr) return false;
  uint64_t bytes = 0;
  for (const tree::MultiOpRequest& op : multi->ops) {
    bytes += kOpResultBytes +
             std::visit([](const auto& each) { return each.path.size(); }, op);
  }
  return bytes >= kLargeResultBytes;
}

}  // namespace

void ResultBudget::Update(tree::SessionId session) {
  if (const auto counted = bytes_by_session_.extract(session.value)) {
    total_bytes_ -= counted.mapped();
  }
  if (!HoldsLargeResults(sessions_, session)) return;
  const uint64_t bytes = sessions_.Find(session)->results.size_bytes();
  bytes_by_session_[session.value] = bytes;
  total_bytes_ += bytes;
}

absl::Status ResultBudget::Check(const tree::Request& request,
                                 uint64_t max_tree_bytes) const {
  const uint64_t budget = std::max(kLeastResultBudgetBytes, max_tree_bytes / 4);
  // A session that holds large results must be able to acknowledge them.
  if (max_tree_bytes == 0 || total_bytes_ < budget ||
      HoldsLargeResults(sessions_, request.session) ||
      !MayHaveLargeResult(request.body)) {
    return absl::OkStatus();
  }
  return tree::OverLimit(
      "remembered_results",
      Error(ErrorKind::kOverloaded,
            absl::StrCat("sessions remember ", total_bytes_,
                         " bytes of large results, and the limit is ", budget,
                         "; retry later, send smaller multis, or close idle "
                         "sessions whose last write was a large multi")));
}

// The threshold is the same on every member, and below every leader's budget.
bool ShouldFreeResults(const tree::SessionTable& sessions,
                       tree::SessionId session) {
  return sessions.result_bytes() > kLeastResultBudgetBytes / 2 &&
         HoldsLargeResults(sessions, session);
}

}  // namespace quorate::replica
