// ValueWatch: prints the values of a znode for `quorate watch --values`, and
// opens a new session whenever one has expired. Not thread-safe.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_TREE_VALUE_WATCH_H_
#define QUORATE_TOOLS_QUORATE_VERBS_TREE_VALUE_WATCH_H_

#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/client/session.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/event_queue.h"

namespace quorate::tools {

class ValueWatch {
 public:
  // `context` and its `session` must outlive it.
  ValueWatch(Context& context, client::Session& session, std::string path)
      : context_(context), session_(&session), path_(std::move(path)) {}
  ValueWatch(const ValueWatch&) = delete;
  ValueWatch& operator=(const ValueWatch&) = delete;
  ~ValueWatch();

  // Waits for about `timeout`, and returns whether it has printed a value. It
  // fails only if waiting cannot help, as with NoAuth.
  absl::StatusOr<bool> PrintNext(absl::Duration timeout);

 private:
  using Opened = absl::StatusOr<std::unique_ptr<client::Session>>;

  absl::Status ReplaceSession();
  absl::Status StartReading();
  absl::StatusOr<bool> Print(const absl::StatusOr<client::ReadResult>& read);

  Context& context_;
  client::Session* session_;
  const std::string path_;
  std::unique_ptr<client::Session> own_session_;  // after the first expiry
  std::future<Opened> opening_;
  std::future<absl::StatusOr<client::ReadResult>> reading_;
  const std::shared_ptr<EventQueue> events_ = std::make_shared<EventQueue>();
  std::optional<uint64_t> watch_;
  client::SessionState reported_state_ = client::SessionState::kConnected;
  int64_t next_read_ms_ = 0;
  // The zxid of the last value that was printed, or -1 for a missing znode.
  std::optional<int64_t> printed_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_TREE_VALUE_WATCH_H_
