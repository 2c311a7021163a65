#include "coord/zookeeper/import/import.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "coord/storage/testing/fault_file_system.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/tree.h"
#include "coord/zookeeper/import/block.h"
#include "coord/zookeeper/import/testing/zookeeper_files.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::zookeeper::importer {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Files = std::map<std::string, std::string>;

class ImportTest : public testing::Test {
 protected:
  // Throws if the import fails.
  void Import(const Files& files) { imported_ = ImportFiles(files).value(); }
  static std::string ErrorOf(const Files& files) {
    return std::string(ImportFiles(files).status().message());
  }
  static Files Only(const TestSnapshot& snapshot) {
    return {{"snapshot.9", EncodeSnapshot(snapshot)}, {"log.a", ""}};
  }
  static Files Only(const std::string& log) {
    return {{"snapshot.0", EncodeSnapshot({})}, {"log.1", log}};
  }

  const tree::Tree& tree() const { return imported_.state->tree(); }
  const Report& report() const { return imported_.report; }
  tree::NodeImage Get(const std::string& path) const {
    const tree::Znode* znode = tree().Find(path);
    EXPECT_NE(znode, nullptr) << path;
    return tree().ImageOf(path, znode != nullptr ? *znode : tree().root());
  }

  const std::vector<TestTxn> three_creates_ = {
      Create("/a", "BBB", 1), Create("/b", "2", 2), Create("/c", "3", 3)};
  Imported imported_;
};

TEST_F(ImportTest, ReplaysEveryKindOfTxn) {
  const tree::Acl acl = {{tree::kRead, {"sasl", "kafka"}}};
  Import(Only(EncodeLog(
      1, {OpenSession(4000), Create("/a", std::nullopt, 1),
          Create("/a/e", "", 1, TxnType::kCreate2, /*ephemeral=*/true),
          Create("/a/c", "", 2, TxnType::kCreateContainer),
          Create("/a/t", "", 3, TxnType::kCreateTtl),
          Multi({Create("/a/m", "", 4), SetData("/a/c", "new", 1)}),
          Multi({Create("/a/failed", "", 5), Failure()}), Failure(),
          Delete("/a/m"), SetAcl("/a", acl, 1)})));
  EXPECT_EQ(tree().Find("/a")->ToStat(), (tree::Stat{.czxid = {0, 2},
                                                     .mzxid = {0, 2},
                                                     .pzxid = {0, 9},
                                                     .ctime_ms = 20,
                                                     .mtime_ms = 20,
                                                     .cversion = 5,
                                                     .aversion = 1,
                                                     .num_children = 3}));
  EXPECT_TRUE(Get("/a").null_data);
  EXPECT_EQ(*Get("/a").acl, acl);
  EXPECT_FALSE(Get("/a/e").null_data);
  EXPECT_EQ(Get("/a/e").ephemeral_owner, kTestSession);
  EXPECT_EQ(Get("/a/c").ephemeral_owner, tree::kContainerOwner);
  EXPECT_EQ(Get("/a/c").data, "new");
  EXPECT_EQ(Get("/a/c").mtime_ms, 60);
  EXPECT_EQ(Get("/a/t").ephemeral_owner, tree::TtlOwner(1000));
  EXPECT_EQ(report().txns, 10u);
  EXPECT_EQ(report().znodes, 8u);
  EXPECT_THAT(report().warnings, IsEmpty());
  const tree::Session* session =
      imported_.state->sessions().Find({kTestSession});
  ASSERT_NE(session, nullptr);
  EXPECT_EQ(session->timeout_ms, 4000);
  // Computed with java.util.Random.
  EXPECT_EQ(absl::BytesToHexString(session->password),
            "5f02ec6bee447f2f8159c2a280798627");
}

TEST_F(ImportTest, AFuzzySnapshotGivesTheSameStateAsTheLogAlone) {
  const std::string log =
      EncodeLog(1, {Create("/a", "old", 1), Create("/a/x", "", 1),
                    SetData("/a", "", 1), Create("/a/y", "", 2), Delete("/a/x"),
                    Delete("/a/y"), Delete("/a"), Create("/a", "new", 2),
                    Create("/a/z", "", 1), SetData("/a/z", "z", 1)});
  Import(Only(log));
  const tree::Digest exact = imported_.state->digest();
  // The snapshot started at 2. It saw no /a, or its successor, whose ACL key is
  // newer than the snapshot's list.
  const std::vector<TestZnode> successor = {
      {"/a", "new", /*acl_key=*/7, 8, 8, 9, 0, 1}, {"/a/z", "z", -1, 9, 10, 9}};
  for (const std::vector<TestZnode>& znodes : {{}, successor}) {
    Import(
        {{"snapshot.2", EncodeSnapshot({.znodes = znodes})}, {"log.1", log}});
    EXPECT_EQ(imported_.state->digest(), exact);
  }
}

TEST_F(ImportTest, ClosingASessionDeletesItsEphemerals) {
  const TestZnode parent = {"/a", "", -1, 1, 1, 2, 0, 1};
  const TestZnode ephemeral = {"/a/e", "", -1, 2, 2, 2, 0, 0, kTestSession};
  const TestTxn without_list = {TxnType::kCloseSession, ""};
  const std::pair<std::vector<TestZnode>, TestTxn> cases[] = {
      {{parent, ephemeral}, without_list},
      {{parent, ephemeral}, WithDigest(without_list, 1)},
      {{parent}, CloseSession({"/a/e"})}};
  for (const auto& [znodes, close] : cases) {
    Import({{"snapshot.2", EncodeSnapshot({.sessions = {{kTestSession, 1}},
                                           .znodes = znodes})},
            {"log.3", EncodeLog(3, {close})}});
    EXPECT_EQ(tree().Find("/a/e"), nullptr);
    EXPECT_EQ(Get("/a").pzxid, Zxid(0, 3));
    EXPECT_EQ(report().sessions, 0u);
  }
}

TEST_F(ImportTest, ReadsCompressedSnapshotsWithLargeZnodes) {
  const std::string data(tree::kFirstFormatDataBytes, 'x');
  const std::string bytes =
      EncodeSnapshot({.znodes = {{"/a", data}}, .digest_zxid = 1});
  for (const auto& [suffix, content] :
       Files{{"", bytes}, {".gz", Gzip(bytes)}, {".snappy", Snappy(bytes)}}) {
    Import({{"snapshot.9" + suffix, content}, {"log.a", ""}});
    EXPECT_TRUE(Get("/a").data == data) << suffix;
  }
}

TEST_F(ImportTest, NewZxidsLieAboveEveryEpochOfTheServer) {
  Files files = Only(EncodeLog(1, three_creates_));
  Import(files);
  EXPECT_EQ(imported_.state->applied(), Zxid(1, 0));
  files["log.300000001"] = EncodeLog(0x3'0000'0001, {Delete("/a")});
  Import(files);
  EXPECT_EQ(imported_.state->applied(), Zxid(3, 1));
  files["acceptedEpoch"] = "5";
  Import(files);
  EXPECT_EQ(imported_.state->applied(), Zxid(5, 0));
  EXPECT_EQ(report().last_zxid, Zxid(3, 1));
}

TEST_F(ImportTest, CountsQuotasAgainAndEmptiesTheConfig) {
  Import(Only({.znodes = {{"/a", "12"},
                          {"/a/b", "345"},
                          {"/zookeeper/config", "server.1=old:1:2"},
                          {"/zookeeper/quota/a"},
                          {"/zookeeper/quota/a/zookeeper_limits",
                           "count=-1,bytes=-1=;countHardLimit=9"},
                          {"/zookeeper/quota/a/zookeeper_stats",
                           "count=0,bytes=0", -1, 3, 3, 3}}}));
  const tree::NodeImage stats = Get("/zookeeper/quota/a/zookeeper_stats");
  EXPECT_EQ(stats.data, "count=2,bytes=5");
  EXPECT_EQ(stats.mzxid, Zxid(0, 3));
  EXPECT_TRUE(tree().has_quotas());
  EXPECT_EQ(Get("/zookeeper/config").data, "");
  EXPECT_EQ(*Get("/zookeeper/config").acl, tree::ReadOnlyAcl());
  EXPECT_THAT(report().warnings, ElementsAre(HasSubstr("hard quotas")));
}

TEST_F(ImportTest, KeepsX509AndWarnsOfEphemeralsWithoutSession) {
  const tree::Acl acl = {{tree::kRead, {"x509", "CN=kafka"}}};
  Import(Only({.acls = {{1, acl}},
               .znodes = {{"/tls", "", 1}, {.path = "/left", .owner = 5}}}));
  EXPECT_EQ(*Get("/tls").acl, acl);
  EXPECT_EQ(tree().Find("/left"), nullptr);
  EXPECT_THAT(report().warnings, ElementsAre(HasSubstr("/left")));
}

TEST_F(ImportTest, WarnsIfZooKeepersDigestDiffers) {
  Import(Only(EncodeLog(1, {WithDigest(Create("/a", "", 1), 12345)})));
  EXPECT_EQ(report().digest, DigestCheck::kDiffers);
  EXPECT_THAT(report().warnings, ElementsAre(HasSubstr("digest")));
}

TEST_F(ImportTest, NamesTheZnodesThatQuorateCannotHold) {
  const auto server_255 = static_cast<int64_t>(0xff00'0000'0000'0001);
  const TestSnapshot snapshot = {
      .sessions = {{server_255, 4000}},
      .acls = {{1, {{tree::kRead, {"custom", "x"}}}},
               {2, tree::Acl(257, tree::OpenAcl()[0])}},
      .znodes = {{"/big", std::string(tree::kFirstFormatDataBytes + 1, 'x')},
                 {"/long" + std::string(70'000, 'g')},
                 {"/scheme", "", 1},
                 {"/entries", "", 2},
                 {"/lost", "", 3},
                 {"/a\1"},
                 {.path = "/owner", .owner = server_255}}};
  EXPECT_THAT(ErrorOf(Only(snapshot)),
              AllOf(HasSubstr("/big: it has 1048576 bytes of data"),
                    HasSubstr("ggg...: its path has 70005 bytes"),
                    HasSubstr("/scheme: its ACL has an unknown scheme"),
                    HasSubstr("/entries: its ACL has 257 entries"),
                    HasSubstr("/lost: neither"),
                    HasSubstr("/a\\x01: its path is invalid"),
                    HasSubstr("/owner: its owner 0xff")));
  // The advice works, although the snapshot still has the znode.
  Import({{"snapshot.9", EncodeSnapshot({.acls = snapshot.acls,
                                         .znodes = {{"/scheme", "", 1}}})},
          {"log.a", EncodeLog(10, {SetAcl("/scheme", tree::OpenAcl(), 1)})}});
  EXPECT_EQ(*Get("/scheme").acl, tree::OpenAcl());
}

TEST_F(ImportTest, EveryDamagedByteOfASnapshotIsAnError) {
  const std::string bytes = EncodeSnapshot({.sessions = {{1, 4000}},
                                            .acls = {{1, tree::ReadOnlyAcl()}},
                                            .znodes = {{"/a", "data", 1}},
                                            .digest_zxid = 1});
  for (size_t i = 0; i < bytes.size(); ++i) {
    std::string damaged = bytes;
    damaged[i] ^= 0x10;
    EXPECT_THAT(ErrorOf({{"snapshot.9", damaged}, {"log.a", ""}}),
                HasSubstr("zk/snapshot.9 at byte "))
        << i;
  }
}

TEST_F(ImportTest, EveryDamagedByteOfATxnIsAnError) {
  constexpr size_t kHeaderBytes = 16;
  const std::string log = EncodeLog(1, three_creates_);
  for (size_t i = kHeaderBytes; i < log.size(); ++i) {
    for (const int padding : {0, 5000}) {
      std::string damaged = log + std::string(padding, '\0');
      damaged[i] ^= 0x10;
      EXPECT_THAT(ErrorOf(Only(damaged)), HasSubstr("zk/log.1 at byte ")) << i;
    }
  }
  std::string damaged = log;
  const size_t second = EncodeLog(1, {three_creates_[0]}).size();
  damaged.replace(second, 20, 20, '\0');
  EXPECT_THAT(ErrorOf(Only(damaged)),
              HasSubstr(absl::StrCat("at byte ", second, ":")));
}

TEST_F(ImportTest, ATornLastTxnEndsTheLog) {
  const std::string log = EncodeLog(1, three_creates_);
  const size_t last =
      EncodeLog(1, {three_creates_[0], three_creates_[1]}).size();
  for (size_t size = last + 8; size < log.size(); ++size) {
    for (const int padding : {0, 5000}) {
      Import(Only(log.substr(0, size) + std::string(padding, '\0')));
      EXPECT_EQ(report().txns, 2u);
      EXPECT_THAT(report().warnings, ElementsAre(HasSubstr("incomplete txn")));
    }
  }
}

TEST_F(ImportTest, PassesOverAnUnfinishedSnapshotButNotADamagedOne) {
  std::string bytes = EncodeSnapshot({.znodes = {{"/a", "BBB", -1, 1, 1, 1}}});
  for (const auto& [suffix, content] :
       Files{{"", bytes}, {".gz", Gzip(bytes)}, {".snappy", Snappy(bytes)}}) {
    for (const size_t size : {size_t{0}, content.size() / 2}) {
      Files files = Only(EncodeLog(1, three_creates_));
      files["snapshot.1" + suffix] = content.substr(0, size);
      Import(files);
      EXPECT_EQ(report().snapshot, "zk/snapshot.0");
      EXPECT_THAT(report().warnings, ElementsAre(HasSubstr("zk/snapshot.1")));
    }
  }
  Files files = Only(EncodeLog(1, three_creates_));
  files["snapshot.1"] = bytes.replace(bytes.find("BBB"), 1, "X");
  EXPECT_THAT(ErrorOf(files), HasSubstr("move this file away"));
}

TEST_F(ImportTest, MissingLogsAreAnError) {
  Files files = Only(EncodeLog(1, three_creates_));
  files["log.5"] = EncodeLog(5, {Delete("/a")});
  EXPECT_THAT(
      ErrorOf(files),
      HasSubstr("zk/log.5 at byte 16: expected the txn after zxid 0x3"));
  files.erase("log.5");
  files["snapshot.7"] = "";
  EXPECT_THAT(ErrorOf(files), HasSubstr("complete only up to 0x3"));
  EXPECT_THAT(ErrorOf(Only({.znodes = {{"/a", "", -1, 10}}})),
              HasSubstr("complete only up to 0x9"));
  EXPECT_THAT(ErrorOf(Only(TestSnapshot{.digest_zxid = 10})),
              HasSubstr("complete only up to 0x9"));
  files = {{"snapshot.9", EncodeSnapshot({})}};
  EXPECT_THAT(ErrorOf(files), HasSubstr("--log-dir"));
  EXPECT_TRUE(ImportFiles(files, /*log_directory=*/"zk").ok());
  EXPECT_THAT(ErrorOf({}), HasSubstr("has no file snapshot"));
}

TEST_F(ImportTest, ReplaysLogsWithoutASnapshotOnlyFromTheFirstTxn) {
  for (const int64_t first : {int64_t{1}, int64_t{0x1'0000'0001}}) {
    Import({{absl::StrCat("log.", absl::Hex(first)),
             EncodeLog(first, three_creates_)}});
    EXPECT_EQ(report().txns, 3);
    EXPECT_NE(tree().Find("/c"), nullptr);
  }
  EXPECT_THAT(ErrorOf({{"log.2", EncodeLog(2, three_creates_)}}),
              HasSubstr("no log begins with the server's first txn"));
}

TEST_F(ImportTest, OnlyALargeZnodeNeedsTheNewestFormat) {
  Import(Only(TestSnapshot{.znodes = {{"/a"}}}));
  EXPECT_EQ(imported_.state->format(), tree::kZooKeeperFormat);
  Import(Only(TestSnapshot{.znodes = {{"/" + std::string(5'000, 'g')}}}));
  EXPECT_EQ(imported_.state->format(), tree::kLargeZnodesFormat);
}

TEST_F(ImportTest, FilesRankByTheirLastLeaderAndThenByTheirLastTxn) {
  const auto rank = [](const Files& files) {
    storage::FaultFileSystem disk(1);
    EXPECT_TRUE(disk.CreateDirectory("zk").ok());
    for (const auto& [name, content] : files)
      disk.SetContent("zk/" + name, content);
    return RankFiles(disk, {"zk"}).value();
  };
  Files files = Only(EncodeLog(1, three_creates_));
  files["log.4"] = "";
  EXPECT_EQ(rank(files), Zxid(0, 3));
  files["acceptedEpoch"] = "3";
  files["currentEpoch"] = "2";
  EXPECT_EQ(rank(files), Zxid(2, 0));
  files[kBlockingLog] = files[kBlockingSnapshot] = "any text";
  EXPECT_EQ(rank(files), Zxid(2, 0));
  EXPECT_EQ(rank({{"snapshot.9", EncodeSnapshot({})}, {"currentEpoch", "2"}}),
            Zxid(0, 9));
}

}  // namespace
}  // namespace quorate::zookeeper::importer
