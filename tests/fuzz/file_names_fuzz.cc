// Names of files in a member's directory: one name for each number.

#include <cstdint>
#include <string>
#include <vector>

#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/storage/file_names.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

std::vector<std::string> Seeds() {
  using consensus::Zxid;
  return {storage::SegmentName(1),
          storage::SegmentName(UINT64_MAX),
          storage::SnapshotName(Zxid(1, 2)),
          storage::ReceivedName(Zxid(0xffffffff, 0xffffffff)),
          "log-000000000000000g",
          "log-1",
          "spare.tmp"};
}

void TestInput(absl::string_view name) {
  int kinds = storage::IsTemporaryName(name) ? 1 : 0;
  if (const auto number = storage::ParseSegmentName(name)) {
    QUORATE_CHECK(storage::SegmentName(*number) == name);
    ++kinds;
  }
  if (const auto zxid = storage::ParseSnapshotName(name)) {
    QUORATE_CHECK(storage::SnapshotName(*zxid) == name);
    ++kinds;
  }
  if (const auto zxid = storage::ParseReceivedName(name)) {
    QUORATE_CHECK(storage::ReceivedName(*zxid) == name);
    ++kinds;
  }
  QUORATE_CHECK(kinds <= 1);
}

const Target kTarget("file_names", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
