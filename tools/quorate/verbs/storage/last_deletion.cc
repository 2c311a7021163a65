#include "tools/quorate/verbs/storage/last_deletion.h"

#include <algorithm>
#include <variant>

#include "coord/offline/past_state.h"
#include "coord/tree/path.h"
#include "coord/tree/txn/txn.h"

namespace quorate::tools {
namespace {

struct DeletesZnode {
  bool operator()(const tree::DeleteTxn& txn) const { return txn.path == path; }
  bool operator()(const tree::DeleteContainerTxn& txn) const {
    return txn.path == path;
  }
  bool operator()(const tree::DeleteRecursiveTxn& txn) const {
    return tree::IsAtOrBelow(path, txn.path);
  }
  bool operator()(const tree::MultiTxn& txn) const {
    return std::ranges::any_of(txn.ops, [this](const tree::MultiOpTxn& op) {
      return std::visit(*this, op);
    });
  }
  template <typename Other>
  bool operator()(const Other&) const {
    return false;
  }

  absl::string_view path;
};

bool OnlyDeletes(const tree::TxnBody& body) {
  if (const auto* multi = std::get_if<tree::MultiTxn>(&body)) {
    return std::ranges::all_of(multi->ops, [](const tree::MultiOpTxn& op) {
      return std::holds_alternative<tree::DeleteTxn>(op);
    });
  }
  return std::holds_alternative<tree::DeleteTxn>(body) ||
         std::holds_alternative<tree::DeleteRecursiveTxn>(body);
}

// Moves the beginning of `deletion` back over the last of `earlier`.
void ExtendDeletion(absl::Span<const storage::LogRecord> earlier,
                    Deletion& deletion) {
  size_t others = 0;
  for (auto record = earlier.rbegin(); record != earlier.rend(); ++record) {
    const tree::Txn txn = replica::TxnOf(*record).value();
    if (deletion.time_ms - txn.time_ms > Deletion::kMaxPauseMs) return;
    if (txn.session.value != deletion.session) {
      ++others;
      continue;
    }
    if (!OnlyDeletes(txn.body)) return;
    deletion.first = record->zxid;
    deletion.time_ms = txn.time_ms;
    ++deletion.txns;
    deletion.other_txns = others;
  }
}

std::set<std::string> RestoredPaths(
    absl::Span<const storage::LogRecord> records) {
  std::set<std::string> paths;
  for (const storage::LogRecord& record : records) {
    const tree::Txn txn = replica::TxnOf(record).value();
    const auto* create = std::get_if<tree::CreateTxn>(&txn.body);
    if (create != nullptr && create->restored) paths.insert(create->path);
    // A restored container can be swept away before its children are back.
    const auto* swept = std::get_if<tree::DeleteContainerTxn>(&txn.body);
    if (swept != nullptr) paths.erase(swept->path);
  }
  return paths;
}

}  // namespace

std::optional<Deletion> FindLastDeletion(
    absl::Span<const storage::LogRecord> records, absl::string_view path) {
  for (size_t i = records.size(); i-- > 0;) {
    const tree::Txn txn = replica::TxnOf(records[i]).value();
    if (!std::visit(DeletesZnode{path}, txn.body)) continue;
    Deletion deletion{.first = records[i].zxid,
                      .time_ms = txn.time_ms,
                      .session = txn.session.value,
                      .txns = 1};
    if (!txn.session.IsNone()) ExtendDeletion(records.first(i), deletion);
    deletion.restored = RestoredPaths(records.subspan(i + 1));
    return deletion;
  }
  return std::nullopt;
}

}  // namespace quorate::tools
