// Flags: from the command line to Settings.

#ifndef QUORATE_BROKER_SERVER_FLAGS_H_
#define QUORATE_BROKER_SERVER_FLAGS_H_

#include "broker/server/settings.h"
#include "coord/runtime/server_flags.h"

namespace quorate::broker {

using ParsedFlags = server::FlagsResult<Settings>;

ParsedFlags ParseFlags(int argc, const char* const* argv);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_FLAGS_H_
