// DoubleBarrier: so many begin together, and end together.
//
// Each enters, and goes on when all have entered; each leaves, and goes on when
// all have left. Who dies counts as having left. Who has left may enter again,
// for the next time: it goes on when all others have left and entered again,
// too. ZooKeeper's recipe: one ephemeral each; the lowest waits for the highest
// to go, the others for the lowest, so that no crowd is woken at each step.
//
// Timeouts work as LockOptions::timeout_ms does.
//
// Not thread-safe. The session must outlive it.

#ifndef QUORATE_COORD_CLIENT_RECIPES_DOUBLE_BARRIER_H_
#define QUORATE_COORD_CLIENT_RECIPES_DOUBLE_BARRIER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::client {

class DoubleBarrier {
 public:
  // `directory` is for this barrier alone; `name` differs for each who enters,
  // and is not "ready"; all name the same `count`, above 0.
  DoubleBarrier(Session& session, std::string directory, std::string name,
                size_t count);

  // Blocks until all have entered. After DeadlineExceeded it has not entered.
  // AlreadyExists: somebody has entered under this name.
  absl::Status Enter(int64_t timeout_ms);
  // Blocks until all have left. After an error it has left all the same, as
  // soon as the ensemble can be reached or its session has expired.
  absl::Status Leave(int64_t timeout_ms);

 private:
  std::string Path(absl::string_view name) const;
  // Those who are in, sorted.
  absl::StatusOr<std::vector<std::string>> Names();
  // Deletes what was created at `czxid`; OK also if it has gone.
  absl::Status Delete(const std::string& name, Zxid czxid);
  // Deletes its own znode if it is in, without waiting, as it may have to be in
  // a callback.
  void GoOut();
  // When all had entered last; 0: nothing tells of it.
  absl::StatusOr<Zxid> FindReady();
  // Of those who are in, how many entered after `zxid`; 0: all. No more than
  // are in if those are fewer than count_.
  absl::StatusOr<size_t> CountAfter(Zxid zxid);
  // Tells the others if it is the last.
  absl::StatusOr<bool> HaveAllEntered();
  // One who is in; no name: nobody.
  struct Entered {
    std::string name;
    Zxid czxid = 0;
  };
  // The first of `names` who entered before `zxid`.
  absl::StatusOr<Entered> FirstBefore(const std::vector<std::string>& names,
                                      Zxid zxid);
  // Until a time of MonotonicIn().
  absl::Status WaitUntilGone(const Entered& other, int64_t until_ms);
  absl::Status WaitUntilAllLeft(int64_t until_ms);

  Session& session_;
  const std::string directory_;
  const std::string name_;
  const size_t count_;
  Zxid czxid_ = 0;  // of its znode; 0: it is not in
};

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_RECIPES_DOUBLE_BARRIER_H_
