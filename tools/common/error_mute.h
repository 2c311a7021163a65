// ErrorMute: keeps messages out of binary data on standard output.
//
// Under nohup or 2>&1, both standard streams lead to the same file or pipe. The
// mute redirects the descriptor, so it also silences the libraries. Their
// threads may write until the process ends, so only Stop() undoes it.

#ifndef QUORATE_TOOLS_COMMON_ERROR_MUTE_H_
#define QUORATE_TOOLS_COMMON_ERROR_MUTE_H_

#include "absl/status/status.h"
#include "tools/common/fd.h"

namespace quorate::tools {

class ErrorMute {
 public:
  // Discards standard error from now on, if it leads to the same place as
  // standard output. Returns a Local error if it cannot do that.
  absl::Status StartIfMerged();

  // Restores standard error, if it was muted.
  void Stop();

 private:
  Fd original_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_ERROR_MUTE_H_
