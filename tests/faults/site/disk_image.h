// Images of members' disks, as a hypervisor takes them: a member that starts on
// one cannot tell it from the original.

#ifndef QUORATE_TESTS_FAULTS_SITE_DISK_IMAGE_H_
#define QUORATE_TESTS_FAULTS_SITE_DISK_IMAGE_H_

#include <string>

#include "absl/status/status.h"
#include "tests/faults/links/node.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {

struct DiskImage {
  Node member = kClients;
  std::string name = {};  // tells the images of one member apart
};

// Replaces an earlier image of that name. A running member pauses meanwhile.
absl::Status SaveImage(Site& site, const DiskImage& image);

// Starts `node` on the image, in place of its own disk. REQUIRES: it does not
// run.
absl::Status BootImage(Site& site, const DiskImage& image, Node node);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_SITE_DISK_IMAGE_H_
