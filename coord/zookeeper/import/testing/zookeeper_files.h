// Writes files as ZooKeeper does, and imports them from a disk in memory.
// tests/zookeeper/import_test.py covers the files of a real server.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_TESTING_ZOOKEEPER_FILES_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_TESTING_ZOOKEEPER_FILES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/tree/acl.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/import/report.h"
#include "coord/zookeeper/import/txn.h"

namespace quorate::zookeeper::importer {

inline constexpr int64_t kTestSession = 0x0100'0000'0001'0002;

struct TestZnode {
  std::string path;
  std::optional<std::string> data = "";
  int64_t acl_key = -1;
  int64_t czxid = 0;
  int64_t mzxid = 0;
  int64_t pzxid = 0;
  int32_t version = 0;
  int32_t creations = 0;
  int64_t owner = 0;
};

struct TestSnapshot {
  std::map<int64_t, int32_t> sessions = {};
  std::map<int64_t, tree::Acl> acls = {};
  std::vector<TestZnode> znodes = {};       // beside the root
  std::optional<int64_t> digest_zxid = {};  // nullopt: a file before 3.6
};
std::string EncodeSnapshot(const TestSnapshot& snapshot);

struct TestTxn {
  TxnType type;
  std::string body;
};
// `type` kCreateTtl gives a TTL of one second.
TestTxn Create(absl::string_view path, const std::optional<std::string>& data,
               int32_t parent_creations, TxnType type = TxnType::kCreate,
               bool ephemeral = false);
TestTxn Delete(absl::string_view path);
TestTxn SetData(absl::string_view path, const std::optional<std::string>& data,
                int32_t version);
TestTxn SetAcl(absl::string_view path, const tree::Acl& acl, int32_t aversion);
TestTxn Multi(const std::vector<TestTxn>& operations);
TestTxn OpenSession(int32_t timeout_ms);
TestTxn CloseSession(const std::vector<std::string>& ephemerals);
TestTxn Failure();
TestTxn WithDigest(TestTxn txn, int64_t digest);

// The txns are kTestSession's, and the time of each is ten times its zxid.
std::string EncodeLog(int64_t first_zxid, const std::vector<TestTxn>& txns);

std::string Gzip(absl::string_view bytes);
std::string Snappy(absl::string_view bytes);

struct Imported {
  Report report;
  std::unique_ptr<tree::StateMachine> state;  // loaded from the saved snapshot
};
// Imports a directory "zk" with these files, by name. Stops the process if a
// failure leaves a file, or if the saved snapshot does not load.
absl::StatusOr<Imported> ImportFiles(
    const std::map<std::string, std::string>& files,
    const std::string& log_directory = "");

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_TESTING_ZOOKEEPER_FILES_H_
