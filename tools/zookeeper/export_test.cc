#include "tools/zookeeper/export.h"

#include <cstdint>
#include <filesystem>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/replica/sessions/password.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/format.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"
#include "coord/zookeeper/import/convert.h"
#include "coord/zookeeper/import/data_directory.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/atomic_file.h"

namespace quorate::tools::zk {
namespace {

namespace importer = zookeeper::importer;
using consensus::Zxid;

constexpr tree::SessionId kImported = {0x0100'0000'0001'0002};
constexpr tree::SessionId kNative = {0x7'0000'0001};

absl::Status GoOn(absl::string_view, uint64_t, uint64_t) {
  return absl::OkStatus();
}

tree::StateMachine RandomState(uint64_t seed) {
  SeededRandom random(seed);
  const std::vector<tree::Acl> acls = {
      tree::OpenAcl(),
      tree::ReadOnlyAcl(),
      {{tree::kAdmin, {"sasl", "kafka"}}, {tree::kRead, {"ip", "10.0.0.0/8"}}},
      {{tree::kAllPermissions, {"x509", "CN=größe"}}}};
  const std::vector<int64_t> owners = {0,
                                       0,
                                       0,
                                       kImported.value,
                                       kNative.value,
                                       tree::kContainerOwner,
                                       tree::TtlOwner(9)};
  auto tree = std::make_unique<tree::Tree>();
  Zxid zxid(7, 1);
  // The report warns of TTL znodes, and chance may leave none.
  tree->Create("/ttl", "", acls[0], tree::TtlOwner(9), zxid, 0);
  for (int step = 0; step < 400; ++step) {
    zxid = zxid.Next();
    std::string path;
    for (int64_t depth = random.Between(1, 3); depth > 0; --depth) {
      const uint64_t number = random.Below(2);
      absl::StrAppend(&path, random.Below(2) ? "/ü" : "/n-", number);
    }
    const auto byte = static_cast<char>(random.Next());
    const std::string data(random.Below(3) * (step % 50 == 0 ? 400'000 : 9),
                           byte);
    const bool is_null = data.empty() && random.Below(2) == 0;
    const tree::Acl& acl = acls[random.Below(acls.size())];
    const int64_t time_ms = random.Between(0, int64_t{1} << 42);
    if (const uint64_t kind = random.Below(6); kind == 0) {
      tree->Delete(path, zxid);
    } else if (kind == 1) {
      tree->SetData(path, data, step, zxid, time_ms, is_null);
    } else if (kind == 2) {
      tree->SetAcl(path, acl, step);
    } else {
      tree->Create(path, data, acl, owners[random.Below(owners.size())], zxid,
                   time_ms, is_null);
    }
  }
  tree::SessionTable sessions;
  sessions.Open(kImported, 18'000, replica::DerivedPassword(kImported));
  sessions.Open(kNative, 4'000, "sixteen bytes!!!");
  return {zxid, std::move(tree), std::move(sessions), tree::kNewestFormat};
}

std::string FreshDirectory(const std::string& name) {
  const std::string path = ::testing::TempDir() + "/export-" + name;
  std::filesystem::remove_all(path);
  return path;
}

void ExpectEqualTrees(const tree::Tree& before, const tree::Tree& after) {
  EXPECT_EQ(after.size(), before.size());
  for (const tree::Znode* node = &before.root(); node != nullptr;
       node = tree::Tree::Next(*node)) {
    SCOPED_TRACE(node->Path());
    const tree::Znode* copy = after.Find(node->Path());
    ASSERT_NE(copy, nullptr);
    EXPECT_TRUE(copy->data() == node->data());
    EXPECT_EQ(copy->null_data(), node->null_data());
    EXPECT_EQ(copy->ToStat(), node->ToStat());
    EXPECT_EQ(*after.AclOf(*copy), *before.AclOf(*node));
  }
}

TEST(ExportTest, RandomTreesSurviveTheWayThereAndBack) {
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    const tree::StateMachine state = RandomState(seed);
    const std::string directory = FreshDirectory("random") + "/new";
    ASSERT_TRUE(ExportToZooKeeper(state, directory, GoOn).ok());
    importer::Report report;
    auto database = importer::RecoverDatabase(
        *storage::MakePosixFileSystem(), {directory, directory}, GoOn, report);
    ASSERT_TRUE(database.ok()) << database.status();
    const auto back =
        importer::Convert(*std::move(database), report.zxid, GoOn, report);
    ASSERT_TRUE(back.ok()) << back.status();
    ExpectEqualTrees(state.tree(), (*back)->tree());
    EXPECT_EQ(report.zxid, Zxid(1007, 0));
    EXPECT_EQ(report.sessions, 2);
    EXPECT_EQ((*back)->sessions().Find(kImported)->timeout_ms, 18'000);
  }
}

TEST(ExportTest, NamesTheZnodesWhoseRolesZooKeeperIgnores) {
  using ::testing::HasSubstr;
  const tree::Acl closed = {{tree::kAllPermissions, {"role", "operator"}}};
  auto tree = std::make_unique<tree::Tree>();
  Zxid zxid(7, 1);
  for (const char* path : {"/a", "/a/same", "/open", "/open/b"}) {
    zxid = zxid.Next();
    const bool is_open = std::string(path) == "/open";
    tree->Create(path, "", is_open ? tree::OpenAcl() : closed, 0, zxid, 0);
  }
  const auto report =
      ExportToZooKeeper({zxid, std::move(tree), {}, tree::kNewestFormat},
                        FreshDirectory("roles"), GoOn);
  ASSERT_TRUE(report.ok()) << report.status();
  EXPECT_THAT(report->warnings,
              ::testing::Contains(::testing::AllOf(
                  HasSubstr("3 in all, are at and below: /a, /open/b."),
                  HasSubstr("superDigest"))));
  EXPECT_THAT(DescribeExport(RandomState(1)).warnings,
              ::testing::Each(::testing::Not(HasSubstr("role"))));
}

TEST(ExportTest, NamesTheSessionsThatExpireAndWhatZooKeeperNeeds) {
  const tree::StateMachine state = RandomState(1);
  const std::string directory = FreshDirectory("report");
  const auto report = ExportToZooKeeper(state, directory, GoOn);
  ASSERT_TRUE(report.ok()) << report.status();
  ASSERT_EQ(report->expiring.size(), 1);
  EXPECT_EQ(report->expiring[0].id, kNative);
  EXPECT_THAT(
      report->warnings,
      ::testing::Contains(::testing::HasSubstr("extendedTypesEnabled")));
  EXPECT_EQ(*ReadFile(directory + "/version-2/currentEpoch", 9), "1007");
  EXPECT_THAT(ExportToZooKeeper(state, directory, GoOn).status().message(),
              ::testing::HasSubstr("expected no files in"));
}

TEST(ExportTest, LeavesOutQuoratesMembers) {
  auto tree = std::make_unique<tree::Tree>();
  tree->SetData(tree::kConfigPath, "server.1=a:2888:0:participant", 1, {1, 1},
                0);
  const tree::StateMachine state({1, 1}, std::move(tree), {},
                                 tree::kNewestFormat);
  const std::string directory = FreshDirectory("members");
  ASSERT_TRUE(ExportToZooKeeper(state, directory, GoOn).ok());
  importer::Report report;
  auto database = importer::RecoverDatabase(
      *storage::MakePosixFileSystem(), {directory, directory}, GoOn, report);
  ASSERT_TRUE(database.ok()) << database.status();
  const importer::StoredZnode* config = database->Find(tree::kConfigPath);
  ASSERT_NE(config, nullptr);
  EXPECT_EQ(config->data, "");
}

TEST(ExportTest, AnInterruptionLeavesNothing) {
  auto tree = std::make_unique<tree::Tree>();
  for (const char* path : {"/a", "/b"})
    tree->Create(path, std::string(600'000, 'x'), tree::OpenAcl(), 0, {1, 1},
                 0);
  const tree::StateMachine state({1, 1}, std::move(tree), {},
                                 tree::kNewestFormat);
  const std::string directory = FreshDirectory("interrupted");
  const auto report = ExportToZooKeeper(
      state, directory, [](auto...) { return absl::CancelledError(""); });
  EXPECT_TRUE(absl::IsCancelled(report.status()));
  EXPECT_TRUE(std::filesystem::is_empty(directory));
}

}  // namespace
}  // namespace quorate::tools::zk
