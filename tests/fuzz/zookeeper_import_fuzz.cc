// ZooKeeper's snapshots and logs. Whatever is imported must load, and a failure
// must leave no file; ImportFiles() checks both.
//
//   input = flags:u8 snapshot_bytes:u16 snapshot log
//   flags = 1: repair the checksums | 2: the name ends in .gz | 4: in .snappy

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/tree/acl.h"
#include "coord/zookeeper/import/input_file.h"
#include "coord/zookeeper/import/testing/zookeeper_files.h"
#include "coord/zookeeper/protocol/jute.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

namespace importer = zookeeper::importer;

constexpr uint8_t kRepair = 1;
constexpr uint8_t kGzip = 2;
constexpr uint8_t kSnappy = 4;

void StoreChecksum(absl::string_view of, size_t offset, std::string& file) {
  std::string checksum;
  zookeeper::JuteWriter(checksum).Long(importer::Adler32(1, of));
  file.replace(offset, checksum.size(), checksum);
}

void Repair(std::string& snapshot, std::string& log) {
  constexpr size_t kSealBytes = 13;
  if (snapshot.size() >= kSealBytes) {
    const size_t seal = snapshot.size() - kSealBytes;
    StoreChecksum(snapshot.substr(0, seal), seal, snapshot);
  }
  for (size_t entry = 16; entry < log.size();) {
    zookeeper::JuteReader reader(absl::string_view(log).substr(entry));
    reader.Long();
    const absl::string_view txn = reader.String();
    if (!reader.ok()) return;
    StoreChecksum(txn, entry, log);
    entry += 13 + txn.size();
  }
}

std::string Input(uint8_t flags, const std::string& snapshot,
                  const std::string& log) {
  const std::string head = {static_cast<char>(flags),
                            static_cast<char>(snapshot.size() >> 8),
                            static_cast<char>(snapshot.size())};
  return absl::StrCat(head, snapshot, log);
}

std::vector<std::string> Seeds() {
  using importer::Create;
  using importer::TxnType;
  importer::TestSnapshot content = {
      .sessions = {{importer::kTestSession, 4000}},
      .acls = {{1, {{tree::kRead, {"ip", "::1"}}}}},
      .znodes = {{"/a", std::nullopt, 1},
                 {.path = "/a/e", .owner = importer::kTestSession},
                 {"/zookeeper"},
                 {"/zookeeper/quota/a"},
                 {"/zookeeper/quota/a/zookeeper_limits", "count=5"},
                 {"/zookeeper/quota/a/zookeeper_stats"}}};
  const std::string snapshot = importer::EncodeSnapshot(content);
  content.digest_zxid = 3;
  const std::string with_digest = importer::EncodeSnapshot(content);
  const std::string log = importer::EncodeLog(
      2, {Create("/c", "c", 1, TxnType::kCreateContainer),
          importer::Multi({Create("/c/t", "t", 1, TxnType::kCreateTtl),
                           importer::SetData("/a", "a", 1)}),
          importer::SetAcl("/c", tree::ReadOnlyAcl(), 1), importer::Failure(),
          importer::CloseSession({"/a/e"}), importer::OpenSession(4000),
          Create("/e", "", 2, TxnType::kCreate, /*ephemeral=*/true),
          importer::WithDigest(importer::Delete("/c/t"), 1)});
  QUORATE_CHECK(
      importer::ImportFiles({{"snapshot.1", snapshot}, {"log.2", log}}).ok());
  return {Input(kRepair, snapshot, log), Input(kRepair, snapshot, ""),
          Input(0, with_digest, log),
          Input(kGzip, importer::Gzip(with_digest), log),
          Input(kSnappy, importer::Snappy(with_digest), log)};
}

void TestInput(absl::string_view input) {
  Choices choices(input);
  const uint8_t flags = choices.Byte();
  std::string snapshot(choices.Bytes(choices.Word()));
  std::string log(choices.rest());
  if ((flags & kRepair) != 0) Repair(snapshot, log);
  const char* name = (flags & kGzip) != 0     ? "snapshot.1.gz"
                     : (flags & kSnappy) != 0 ? "snapshot.1.snappy"
                                              : "snapshot.1";
  const absl::Status status =
      importer::ImportFiles({{name, snapshot}, {"log.2", log}}).status();
  QUORATE_CHECK(status.ok() || absl::IsDataLoss(status) ||
                absl::IsFailedPrecondition(status));
}

const Target kTarget("zookeeper_import", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
