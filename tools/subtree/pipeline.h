// Pipeline: sends many requests over one session without waiting for each, so
// that they share round trips and fsyncs. They take effect in order, but not
// atomically. Not thread-safe.

#ifndef QUORATE_TOOLS_SUBTREE_PIPELINE_H_
#define QUORATE_TOOLS_SUBTREE_PIPELINE_H_

#include <cstddef>
#include <functional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::tools {

class Pipeline {
 public:
  // `timeout` applies to each answer. `session` must outlive the pipeline.
  Pipeline(client::Session& session, absl::Duration timeout)
      : session_(session), timeout_(timeout) {}

  // Takes the answer to request number `index`, on the caller's thread. An
  // error ends the call, but some later requests may have been sent already.
  template <typename Result>
  using Take =
      std::function<absl::Status(size_t index, absl::StatusOr<Result> answer)>;

  // Sends `make(0)` to `make(count - 1)`. Returns the error of `take`, or
  // Timeout.
  absl::Status Write(size_t count,
                     const std::function<client::Write(size_t)>& make,
                     const Take<client::WriteResult>& take) const;
  absl::Status Read(size_t count,
                    const std::function<client::Read(size_t)>& make,
                    const Take<client::ReadResult>& take) const;

 private:
  client::Session& session_;
  const absl::Duration timeout_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_PIPELINE_H_
