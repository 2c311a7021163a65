#include "coord/client/recipes/double_barrier.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/client/call_deadline.h"
#include "coord/client/error.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/recipes/wait_until.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::client {
namespace {

// Made when all have entered, and deleted by the last who leaves. If that one
// dies, or gives up waiting, it stays behind: so it counts only for those who
// entered before it, and they do not count for the next time.
constexpr char kReady[] = "ready";
// After every zxid.
constexpr Zxid kNever = std::numeric_limits<Zxid>::max();

}  // namespace

DoubleBarrier::DoubleBarrier(Session& session, std::string directory,
                             std::string name, size_t count)
    : session_(session),
      directory_(std::move(directory)),
      name_(std::move(name)),
      count_(count) {
  QUORATE_CHECK(count_ > 0 && name_ != kReady && !name_.empty());
}

std::string DoubleBarrier::Path(absl::string_view name) const {
  return ChildPath(directory_, name);
}

absl::StatusOr<std::vector<std::string>> DoubleBarrier::Names() {
  absl::StatusOr<Children> children = session_.GetChildren(directory_);
  if (!children.ok()) return children.status();
  std::erase(children->names, kReady);
  return std::move(children->names);
}

absl::Status DoubleBarrier::Delete(const std::string& name, Zxid czxid) {
  const absl::Status deleted =
      session_.Write(IfOwn(czxid, quorate::client::Delete{Path(name)}))
          .status();
  return IsGone(deleted) ? absl::OkStatus() : deleted;
}

void DoubleBarrier::GoOut() {
  if (czxid_ == 0) return;
  session_.AsyncWrite(IfOwn(czxid_, quorate::client::Delete{Path(name_)}),
                      nullptr);
  czxid_ = 0;
}

absl::StatusOr<Zxid> DoubleBarrier::FindReady() {
  const absl::StatusOr<Stat> ready = session_.Exists(Path(kReady));
  if (ready.ok()) return ready->czxid;
  if (IsError(ready.status(), "NoNode")) return Zxid{0};
  return ready.status();
}

absl::StatusOr<size_t> DoubleBarrier::CountAfter(Zxid zxid) {
  const absl::StatusOr<std::vector<std::string>> names = Names();
  if (!names.ok()) return names.status();
  if (zxid == 0 || names->size() < count_) return names->size();
  size_t count = 0;
  for (const std::string& name : *names) {
    const absl::StatusOr<Stat> stat = session_.Exists(Path(name));
    if (IsError(stat.status(), "NoNode")) continue;
    if (!stat.ok()) return stat.status();
    if (stat->czxid > zxid) ++count;
  }
  return count;
}

absl::StatusOr<bool> DoubleBarrier::HaveAllEntered() {
  const absl::StatusOr<Zxid> ready = FindReady();
  if (!ready.ok()) return ready.status();
  if (*ready > czxid_) return true;
  // An old one: who entered before it has not left since the last time.
  const absl::StatusOr<size_t> count = CountAfter(*ready);
  if (!count.ok()) return count.status();
  if (*count < count_) return false;
  Multi multi;
  if (*ready != 0) {
    multi.ops = {Check{.path = Path(kReady), .czxid = *ready},
                 quorate::client::Delete{Path(kReady)}};
  }
  multi.ops.emplace_back(Create{.path = Path(kReady)});
  const absl::Status made = session_.Write(std::move(multi)).status();
  // Another was faster: the watch has told of it, and calls for a second look.
  if (IsError(made, "NodeExists") || IsGone(made)) return false;
  if (!made.ok()) return made;
  return true;
}

absl::Status DoubleBarrier::Enter(int64_t timeout_ms) {
  const CallDeadline deadline(timeout_ms);
  const absl::Status made = EnsurePath(session_, directory_);
  if (!made.ok()) return made;
  const absl::StatusOr<WriteResult> created =
      CreateEphemeral(session_, Path(name_));
  if (!created.ok()) return created.status();
  czxid_ = created->zxid;
  const absl::Status entered =
      WaitUntil(session_, Path(kReady), deadline.until_ms(),
                [this] { return HaveAllEntered(); });
  if (!entered.ok()) GoOut();
  return entered;
}

absl::Status DoubleBarrier::WaitUntilGone(const Entered& other,
                                          int64_t until_ms) {
  return WaitUntil(
      session_, Path(other.name), until_ms, [&]() -> absl::StatusOr<bool> {
        const absl::StatusOr<Stat> stat = session_.Exists(Path(other.name));
        if (IsError(stat.status(), "NoNode")) return true;
        if (!stat.ok()) return stat.status();
        // Gone, and in again.
        return stat->czxid != other.czxid;
      });
}

absl::Status DoubleBarrier::Leave(int64_t timeout_ms) {
  const CallDeadline deadline(timeout_ms);
  const absl::Status left = WaitUntilAllLeft(deadline.until_ms());
  if (left.ok()) czxid_ = 0;
  GoOut();
  return left;
}

absl::StatusOr<DoubleBarrier::Entered> DoubleBarrier::FirstBefore(
    const std::vector<std::string>& names, Zxid zxid) {
  for (const std::string& name : names) {
    const absl::StatusOr<Stat> stat = session_.Exists(Path(name));
    if (IsError(stat.status(), "NoNode")) continue;
    if (!stat.ok()) return stat.status();
    if (stat->czxid < zxid) return Entered{name, stat->czxid};
  }
  return Entered();
}

absl::Status DoubleBarrier::WaitUntilAllLeft(int64_t until_ms) {
  const absl::StatusOr<Zxid> ready = FindReady();
  if (!ready.ok()) return ready.status();
  // Who has entered after all were in, or after this one has left, has entered
  // for the next time.
  Zxid next_time = *ready != 0 ? *ready : kNever;
  for (;;) {
    absl::StatusOr<std::vector<std::string>> names = Names();
    if (!names.ok()) return names.status();
    const bool is_in = czxid_ != 0 && std::find(names->begin(), names->end(),
                                                name_) != names->end();
    const bool is_lowest = is_in && names->front() == name_;
    if (is_lowest) {
      // The lowest waits for the highest.
      std::reverse(names->begin(), names->end());
      names->pop_back();
    } else if (is_in) {
      const absl::StatusOr<WriteResult> deleted =
          session_.Write(IfOwn(czxid_, quorate::client::Delete{Path(name_)}));
      if (!deleted.ok() && !IsGone(deleted.status())) return deleted.status();
      if (deleted.ok()) next_time = std::min(next_time, deleted->zxid);
      czxid_ = 0;
    }
    const absl::StatusOr<Entered> other = FirstBefore(*names, next_time);
    if (!other.ok()) return other.status();
    if (other->name.empty()) {
      if (!is_lowest) return absl::OkStatus();
      // "ready" goes last: as long as it is there, those who are still in can
      // be told from those who have entered for the next time.
      const absl::Status out = Delete(name_, czxid_);
      return out.ok() && *ready != 0 ? Delete(kReady, *ready) : out;
    }
    const absl::Status gone = WaitUntilGone(*other, until_ms);
    if (!gone.ok()) return gone;
  }
}

}  // namespace quorate::client
