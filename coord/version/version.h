// The release and commit of this program. Messages and stored data have format
// versions of their own.

#ifndef QUORATE_COORD_VERSION_VERSION_H_
#define QUORATE_COORD_VERSION_VERSION_H_

#include <string>

namespace quorate {

// Three numbers, such as "1.2.3".
std::string Release();

// The abbreviated git commit, with "-dirty" if files were changed. Empty in a
// program that is taken directly from Bazel's output.
std::string SourceCommit();

// What --version prints, such as "coordd 1.2.3 (commit 0123456789ab)".
std::string VersionLine(const std::string& program);

}  // namespace quorate

#endif  // QUORATE_COORD_VERSION_VERSION_H_
