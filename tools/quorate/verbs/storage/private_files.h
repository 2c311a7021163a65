// PrivateFiles: while it exists, only their owner can read the files that this
// process creates. A saved snapshot holds every secret, whatever its ACL.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_STORAGE_PRIVATE_FILES_H_
#define QUORATE_TOOLS_QUORATE_VERBS_STORAGE_PRIVATE_FILES_H_

#include <sys/stat.h>

namespace quorate::tools {

class PrivateFiles {
 public:
  PrivateFiles() : former_mask_(umask(S_IRWXG | S_IRWXO)) {}
  ~PrivateFiles() { umask(former_mask_); }

  PrivateFiles(const PrivateFiles&) = delete;
  PrivateFiles& operator=(const PrivateFiles&) = delete;

 private:
  const mode_t former_mask_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_STORAGE_PRIVATE_FILES_H_
