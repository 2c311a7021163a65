// Background: lowers a thread whose work can wait.

#ifndef QUORATE_COORD_HOST_DISK_BACKGROUND_H_
#define QUORATE_COORD_HOST_DISK_BACKGROUND_H_

#include <cstdint>

namespace quorate::server {

// The calling thread goes last to the processor and, where the system's I/O
// scheduler heeds it, to the disk. A hint: nothing depends on it.
void EnterBackground();

// How long such a thread should rest once it has kept the disk busy for
// `worked_us`, so that others get it for half of the time. 0: not yet. At most
// a tenth of a second: the process may have been paused meanwhile.
int64_t RestUs(int64_t worked_us);

}  // namespace quorate::server

#endif  // QUORATE_COORD_HOST_DISK_BACKGROUND_H_
