// Flags: from the command line, or a file of flags, to Settings.

#ifndef QUORATE_COORD_SERVER_FLAGS_H_
#define QUORATE_COORD_SERVER_FLAGS_H_

#include "coord/runtime/server_flags.h"
#include "coord/server/settings.h"

namespace quorate::server {

using ParsedFlags = FlagsResult<Settings>;

ParsedFlags ParseFlags(int argc, const char* const* argv);

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_FLAGS_H_
