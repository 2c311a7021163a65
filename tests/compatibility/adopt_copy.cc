// Makes a copy of a member's directory count as the original.
//
// A member refuses a copied directory (rule 4), and a fixture is always a copy.
// This reads the hard state that the release wrote and writes it again in
// place. The log and the snapshots are not touched. Never do this to real data.

#include <iostream>
#include <string>

#include "absl/status/status.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/hard_state_file.h"

namespace quorate::storage {
namespace {

absl::Status Adopt(const std::string& directory) {
  const auto files = MakePosixFileSystem();
  ASSIGN_OR_RETURN(const HardStateSlot slot, ReadHardState(*files, directory));
  RETURN_IF_ERROR(files->Remove(JoinPath(directory, "state")));
  return HardStateFile::Create(*files, directory, slot.member, slot.state);
}

}  // namespace
}  // namespace quorate::storage

int main(int argc, char** argv) {
  const absl::Status status =
      argc == 2 ? quorate::storage::Adopt(argv[1])
                : absl::InvalidArgumentError("usage: adopt_copy DIRECTORY");
  if (!status.ok()) std::cerr << status << '\n';
  return status.ok() ? 0 : 1;
}
