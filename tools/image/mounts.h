// Mounts: a container's volumes, and what they hold.

#ifndef QUORATE_TOOLS_IMAGE_MOUNTS_H_
#define QUORATE_TOOLS_IMAGE_MOUNTS_H_

#include <map>
#include <set>
#include <string>

namespace quorate::tools::image {

// Whether `directory` has ZooKeeper's snapshots or logs. Files that cannot be
// listed count too, so that they are reported.
bool HasZooKeeperFiles(const std::string& directory);

class Mounts {
 public:
  struct Found {
    std::set<std::string> data;      // directories with ZooKeeper's files
    std::set<std::string> settings;  // files named like a zoo.cfg
  };

  // `root` precedes all paths; it is for tests.
  explicit Mounts(const std::string& root);

  // Whether `path` is on a volume that the user has mounted. The anonymous
  // volumes that an engine adds for the image do not count.
  bool IsOnNamedVolume(const std::string& path) const;

  // Searches the top levels of every mount.
  Found Search() const;

 private:
  std::map<std::string, bool> is_named_;  // by mount point
};

}  // namespace quorate::tools::image

#endif  // QUORATE_TOOLS_IMAGE_MOUNTS_H_
