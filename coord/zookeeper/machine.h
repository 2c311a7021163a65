// What the four-letter words report about this machine.

#ifndef QUORATE_COORD_ZOOKEEPER_MACHINE_H_
#define QUORATE_COORD_ZOOKEEPER_MACHINE_H_

#include <cstdint>
#include <string>

namespace quorate::zookeeper {

// Returns the lines of "envi" about the host and the user. It may wait for a
// directory service, so call it once.
std::string DescribeEnvironment();

// Returns the total size of the files in `directory` that can be seen.
uint64_t BytesOfFilesIn(const std::string& directory);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_MACHINE_H_
