// Setup: the ZooKeeper server that a container's variables, mounted files and
// volumes describe. Reading it changes nothing.

#ifndef QUORATE_TOOLS_IMAGE_SETUP_H_
#define QUORATE_TOOLS_IMAGE_SETUP_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/image/variables.h"
#include "tools/zookeeper/java_syntax.h"

namespace quorate::tools::image {

struct Container {
  Environment environment;
  std::string hostname;
  std::string root = {};  // precedes the images' usual paths; for tests
};

struct Setup {
  bool ListsServers() const;
  // Returns a zoo.cfg with only the directories, client ports and servers.
  std::string ToZooCfg() const;

  Variables variables;
  std::string file;        // the mounted zoo.cfg, or ""
  zk::Properties zoo_cfg;  // of that file, or else of the variables
  std::string data;        // its dataDir, absolute
  std::string directory;   // the member's
  bool has_files = false;  // of ZooKeeper
  bool is_on_named_volume = false;
  // The image's own coordd.conf applies, and nothing is converted.
  bool uses_defaults = false;
  // Data and settings on the mounts that the member would not read.
  std::vector<std::string> unread;
};

// Usage or Local: the settings cannot be read, or contradict each other.
absl::StatusOr<Setup> ReadSetup(const Container& container);

}  // namespace quorate::tools::image

#endif  // QUORATE_TOOLS_IMAGE_SETUP_H_
