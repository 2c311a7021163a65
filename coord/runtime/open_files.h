// How many files and connections this process may have open.

#ifndef QUORATE_COORD_RUNTIME_OPEN_FILES_H_
#define QUORATE_COORD_RUNTIME_OPEN_FILES_H_

namespace quorate::server {

// As many as the system allows it to allow itself. The usual 1024 are for
// programs that use select(), of which there is none here.
void AllowMostOpenFiles();

}  // namespace quorate::server

#endif  // QUORATE_COORD_RUNTIME_OPEN_FILES_H_
