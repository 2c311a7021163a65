#include "coord/runtime/open_files.h"

#include <sys/resource.h>

namespace quorate::server {

void AllowMostOpenFiles() {
  rlimit limit = {};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  // If it is refused, all is as it was.
  (void)setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace quorate::server
