// The file through which `quorate cluster partition` controls the library that
// is preloaded into the servers of a local cluster.
//
// It has one byte for each TCP port: the side of the partition that the server
// at this port is on, or 0 for none. The servers map it into memory, so it must
// be overwritten in place and never shortened.

#ifndef QUORATE_TOOLS_CLUSTER_PRELOAD_SIDE_TABLE_H_
#define QUORATE_TOOLS_CLUSTER_PRELOAD_SIDE_TABLE_H_

#include <cstddef>

namespace quorate::tools {

inline constexpr size_t kSideTableBytes = 65'536;

// A server's environment: the path of the file, and the server's own port.
inline constexpr char kSideTableVariable[] = "QUORATE_PARTITION_FILE";
inline constexpr char kOwnPortVariable[] = "QUORATE_PARTITION_PORT";

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_PRELOAD_SIDE_TABLE_H_
