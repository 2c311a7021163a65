#include "broker/dlq/spool.h"

#include <linux/capability.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/dlq/headers_codec.h"
#include "broker/dlq/sqlite.h"
#include "broker/record/record_batch.h"
#include "coord/client/error.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sqlite3.h"

namespace quorate::broker {
namespace {

DeadLetter Letter(const std::string& id, size_t bytes = 10) {
  return {.message_id = id,
          .topic = "orders",
          .partition = 2,
          .record = {.timestamp_ms = 1'602'255'003'000,
                     .key = std::string("k\0ey", 4),
                     .value = std::string(bytes, 'v'),
                     .headers = {{"quorate-message-id", id},
                                 {"name", std::string("\0\xff", 2)}}},
          .cause = "NotEnoughReplicas",
          .message = "not acknowledged",
          .attempts = 7,
          .first_ms = 100,
          .last_ms = 200,
          .producer_id = UINT64_MAX,
          .producer_epoch = 3,
          .sequence = 17};
}

class SpoolTest : public testing::Test {
 protected:
  void SetUp() override {
    path_ = testing::TempDir() + "/" +
            testing::UnitTest::GetInstance()->current_test_info()->name() +
            ".spool";
    std::remove(path_.c_str());
  }
  std::unique_ptr<SpoolDlq> Open(const SpoolOptions& options = {}) {
    absl::StatusOr<std::unique_ptr<SpoolDlq>> spool =
        SpoolDlq::Open(path_, options);
    EXPECT_TRUE(spool.ok()) << spool.status();
    return *std::move(spool);
  }
  std::string path_;
};

TEST_F(SpoolTest, IsNeverInMemory) {
  for (const char* name :
       {"", ":memory:", "file::memory:", "file:a?mode=memory"}) {
    EXPECT_TRUE(client::IsError(SpoolDlq::Open(name).status(), "LocalFile"))
        << name;
  }
}

TEST_F(SpoolTest, CreatesNoFileInATemporaryFolder) {
  // SQLite unlinks such a file at once, so only the folder's time shows it.
  std::string folder = path_ + ".temporary";
  std::filesystem::create_directory(folder);
  const auto before =
      std::filesystem::last_write_time(folder) - std::chrono::hours(1);
  std::filesystem::last_write_time(folder, before);
  sqlite3_temp_directory = folder.data();
  EXPECT_TRUE(Open()->Put({Letter("a", 1'000'000), Letter("a", 900'000)}).ok());
  sqlite3_temp_directory = nullptr;
  EXPECT_EQ(std::filesystem::last_write_time(folder), before);
}

TEST_F(SpoolTest, PutOnceLeavesAReplayedLetterDone) {
  const std::unique_ptr<SpoolDlq> spool = Open();
  EXPECT_EQ(spool->PutOnce({Letter("a"), Letter("a")}).value(), 1);
  EXPECT_EQ(spool->Get(1)->letter, Letter("a"));
  ASSERT_TRUE(spool->MarkDone({{.id = 1}}, 5).ok());
  EXPECT_EQ(spool->PutOnce({Letter("a")}).value(), 0);
  EXPECT_EQ(spool->Stats()->waiting, 0);
}

TEST_F(SpoolTest, PutOnceCountsOnlyTheReplayedAmongTheSkippedLetters) {
  const std::unique_ptr<SpoolDlq> spool = Open();
  std::vector<DeadLetter> letters = {Letter("a"), Letter("a"), Letter("b")};
  letters[1].topic = "other";
  ASSERT_TRUE(spool->PutOnce(letters).ok());
  for (int64_t done = 0; done < 3; ++done) {
    int64_t replayed = 0;
    EXPECT_EQ(spool->PutOnce(letters, &replayed).value(), 0);
    EXPECT_EQ(replayed, done);
    ASSERT_TRUE(spool->MarkDone({{.id = done + 1}}, 5).ok());
  }
}

TEST_F(SpoolTest, DeletesLettersWithoutHoldingThemInMemory) {
  constexpr int64_t kLetterBytes = 300'000;
  const std::unique_ptr<SpoolDlq> spool = Open();
  for (int64_t id = 1; id <= 120; ++id) {
    ASSERT_TRUE(spool->Put({Letter(std::to_string(id), kLetterBytes)}).ok());
    if (id <= 60) {
      ASSERT_TRUE(spool->MarkDone({{.id = id}}, 5).ok());
    }
  }
  const auto full = Open({.max_bytes = spool->Stats()->bytes});
  sqlite3_memory_highwater(/*resetFlag=*/1);
  const int64_t before = sqlite3_memory_used();
  ASSERT_GT(before, 0) << "this SQLite does not count its memory";
  ASSERT_TRUE(full->Put({Letter("short")}).ok());
  EXPECT_EQ(full->Stats()->done, 0);
  EXPECT_EQ(full->Drop({}).value(), 61);
  EXPECT_LT(sqlite3_memory_highwater(0) - before, 30 * kLetterBytes);
}

TEST_F(SpoolTest, PutOnceKeepsDifferentRecordsThatShareAnId) {
  const std::unique_ptr<SpoolDlq> spool = Open();
  std::vector<DeadLetter> letters(4, Letter("a"));
  letters[1].topic = "other";
  letters[2].record.value = "other";
  letters[3].record.headers.push_back({"group", "other"});
  EXPECT_EQ(spool->PutOnce(letters).value(), 4);
  EXPECT_EQ(spool->PutOnce(letters).value(), 0);
}

TEST_F(SpoolTest, IsClosedToOtherUsers) {
  const std::unique_ptr<SpoolDlq> spool = Open();
  ASSERT_TRUE(spool->Put({Letter("a")}).ok());
  using std::filesystem::perms;
  for (const std::string& file : {path_, path_ + "-wal"}) {
    EXPECT_EQ(std::filesystem::status(file).permissions() &
                  (perms::others_all | perms::group_write),
              perms::none);
  }
}

TEST_F(SpoolTest, LeavesAForeignDatabaseAsItIs) {
  sqlite3* other = nullptr;
  ASSERT_EQ(sqlite3_open(path_.c_str(), &other), SQLITE_OK);
  ASSERT_EQ(
      sqlite3_exec(other, "CREATE TABLE t (id)", nullptr, nullptr, nullptr),
      SQLITE_OK);
  sqlite3_close(other);
  const auto content = [this] {
    std::ifstream file(path_);
    return std::string(std::istreambuf_iterator<char>(file), {});
  };
  const std::string before = content();
  EXPECT_TRUE(client::IsError(SpoolDlq::Open(path_).status(), "WrongSchema"));
  EXPECT_TRUE(content() == before);
}

TEST_F(SpoolTest, ManyCanMakeItAtOnce) {
  for (int round = 0; round < 10; ++round) {
    const std::string path = path_ + std::to_string(round);
    std::vector<std::jthread> makers;
    makers.reserve(4);
    for (int i = 0; i < 4; ++i) {
      makers.emplace_back([&path] {
        const absl::Status opened = SpoolDlq::Open(path).status();
        EXPECT_TRUE(opened.ok()) << opened;
      });
    }
  }
}

TEST_F(SpoolTest, KeepsEverythingAcrossAReopen) {
  DeadLetter other = Letter("b");
  other.record.key.reset();
  other.record.headers.clear();
  other.record.value.clear();
  other.partition = -1;
  other.sequence = -1;
  other.group = "readers";
  other.offset = 99;
  ASSERT_TRUE(Open()->Put({Letter("a"), other}).ok());
  const auto letters = Open()->List({});
  ASSERT_TRUE(letters.ok()) << letters.status();
  ASSERT_EQ(letters->size(), 2u);
  EXPECT_EQ(letters->at(0).letter, Letter("a"));
  EXPECT_EQ(letters->at(1).letter, other);
  EXPECT_EQ(letters->at(1).puts, 1);
}

TEST_F(SpoolTest, OneMessageIsOneLetter) {
  const auto spool = Open();
  ASSERT_TRUE(spool->Put({Letter("a")}).ok());
  DeadLetter again = Letter("a");
  again.cause = "NoLeader";
  again.last_ms = 300;
  ASSERT_TRUE(spool->Put({again}).ok());
  // Of one that processes it: another letter.
  again.group = "readers";
  ASSERT_TRUE(spool->Put({again}).ok());
  const auto letters = spool->List({});
  ASSERT_EQ(letters->size(), 2u);
  EXPECT_EQ(letters->at(0).puts, 2);
  EXPECT_EQ(letters->at(0).letter.attempts, 14);
  EXPECT_EQ(letters->at(0).letter.first_ms, 100);
  EXPECT_EQ(letters->at(0).letter.last_ms, 300);
  EXPECT_EQ(letters->at(0).letter.cause, "NoLeader");
  EXPECT_EQ(spool->List({.group = "readers"})->size(), 1u);
}

// Who passes a record on passes its message id on, perhaps to several topics.
TEST_F(SpoolTest, OneMessageToTwoTopicsIsTwoLetters) {
  const auto spool = Open();
  DeadLetter other = Letter("a");
  other.topic = "audit";
  other.record.value = "other";
  ASSERT_TRUE(spool->Put({Letter("a"), other}).ok());
  const auto letters = spool->List({});
  ASSERT_EQ(letters->size(), 2u);
  EXPECT_EQ(letters->at(0).letter, Letter("a"));
  EXPECT_EQ(letters->at(1).letter, other);
  // Each is still the same letter when the other one is gone.
  ASSERT_TRUE(spool->DropOne(letters->at(0).id).ok());
  ASSERT_TRUE(spool->Put({other, Letter("a"), Letter("a")}).ok());
  const auto again = spool->List({});
  ASSERT_EQ(again->size(), 2u);
  EXPECT_EQ(again->at(0).letter.topic, "audit");
  EXPECT_EQ(again->at(0).puts, 2);
  EXPECT_EQ(again->at(1).letter.topic, "orders");
  EXPECT_EQ(again->at(1).puts, 2);
}

TEST_F(SpoolTest, ALetterThatIsDoneStaysSoWhenAnotherTopicsComes) {
  const auto spool = Open();
  ASSERT_TRUE(spool->Put({Letter("a")}).ok());
  ASSERT_TRUE(spool->MarkDone({{.id = 1}}, 777).ok());
  DeadLetter other = Letter("a");
  other.topic = "audit";
  ASSERT_TRUE(spool->Put({other}).ok());
  EXPECT_EQ(spool->Get(1)->done_ms, 777);
  const auto waiting = spool->List({});
  ASSERT_EQ(waiting->size(), 1u);
  EXPECT_EQ(waiting->at(0).letter, other);
}

TEST_F(SpoolTest, DoneLettersWaitNoMore) {
  const auto spool = Open();
  ASSERT_TRUE(spool->Put({Letter("a"), Letter("b"), Letter("c")}).ok());
  ASSERT_TRUE(
      spool->MarkDone({{.id = 2, .partition = 1, .offset = 55}}, 777).ok());
  ASSERT_TRUE(spool->MarkFailed({3}).ok());
  const auto waiting = spool->List({});
  ASSERT_EQ(waiting->size(), 2u);
  EXPECT_EQ(waiting->at(0).letter.message_id, "a");
  EXPECT_EQ(waiting->at(1).replays, 1);
  const auto done = spool->List({.waiting = false, .done = true});
  ASSERT_EQ(done->size(), 1u);
  EXPECT_EQ(done->at(0).done_ms, 777);
  EXPECT_EQ(done->at(0).done_partition, 1);
  EXPECT_EQ(done->at(0).done_offset, 55);
  EXPECT_EQ(spool->Stats()->waiting, 2);
  EXPECT_EQ(spool->Stats()->done, 1);
  // It has failed again, later: it waits again.
  ASSERT_TRUE(spool->Put({Letter("b")}).ok());
  EXPECT_EQ(spool->Stats()->waiting, 3);
}

// A replay's message can be given up again before the replay has marked it.
TEST_F(SpoolTest, WhatFailsAgainMeanwhileIsNotDone) {
  const auto spool = Open();
  ASSERT_TRUE(spool->Put({Letter("a")}).ok());
  const int64_t puts = spool->Get(1)->puts;
  ASSERT_TRUE(spool->Put({Letter("a")}).ok());
  ASSERT_TRUE(spool->MarkDone({{.id = 1, .puts = puts}}, 777).ok());
  EXPECT_EQ(spool->Stats()->waiting, 1);
  ASSERT_TRUE(
      spool->MarkDone({{.id = 1, .puts = spool->Get(1)->puts}}, 777).ok());
  EXPECT_EQ(spool->Stats()->waiting, 0);
}

TEST_F(SpoolTest, DropsWhatItIsTold) {
  const auto spool = Open();
  DeadLetter other = Letter("b");
  other.topic = "other";
  ASSERT_TRUE(spool->Put({Letter("a"), other, Letter("c")}).ok());
  EXPECT_EQ(*spool->Drop({.topic = "other"}), 1);
  EXPECT_TRUE(client::IsError(spool->DropOne(2), "NoLetter"));
  EXPECT_TRUE(client::IsError(spool->Get(2).status(), "NoLetter"));
  EXPECT_TRUE(spool->DropOne(3).ok());
  EXPECT_EQ(spool->Get(1)->letter.message_id, "a");
  EXPECT_EQ(*spool->Drop({}), 1);
  EXPECT_EQ(spool->Stats()->bytes, 0);
}

// In one transaction nobody else could put anything until all are gone.
TEST_F(SpoolTest, DropsManyInSteps) {
  const auto spool = Open();
  std::vector<DeadLetter> letters;
  for (int i = 0; i < 2'000; ++i) letters.push_back(Letter(std::to_string(i)));
  ASSERT_TRUE(spool->Put(letters).ok());
  sqlite3* file = nullptr;
  ASSERT_EQ(sqlite3_open(path_.c_str(), &file), SQLITE_OK);
  EXPECT_EQ(sqlite3_exec(file,
                         "CREATE TRIGGER no BEFORE DELETE ON letters"
                         " WHEN OLD.id = 1900"
                         " BEGIN SELECT RAISE(ABORT, 'not this one'); END",
                         nullptr, nullptr, nullptr),
            SQLITE_OK);
  EXPECT_FALSE(spool->Drop({}).ok());
  // The steps before it were done.
  const int64_t left = spool->Stats()->waiting;
  EXPECT_LT(left, 1'000);
  EXPECT_GT(left, 100);
  EXPECT_EQ(sqlite3_exec(file, "DROP TRIGGER no", nullptr, nullptr, nullptr),
            SQLITE_OK);
  sqlite3_close(file);
  EXPECT_EQ(*spool->Drop({.limit = 70}), 70);
  EXPECT_EQ(*spool->Drop({}), left - 70);
}

TEST_F(SpoolTest, IsBounded) {
  const auto spool = Open({.max_bytes = 5'000});
  ASSERT_TRUE(spool->Put({Letter("a", 1'000), Letter("b", 1'000)}).ok());
  const absl::Status full = spool->Put({Letter("c", 100), Letter("d", 4'000)});
  EXPECT_TRUE(client::IsError(full, "SpoolFull")) << full;
  // All or none.
  EXPECT_EQ(spool->List({})->size(), 2u);
  // What is done makes room.
  ASSERT_TRUE(spool->MarkDone({{.id = 1}}, 5).ok());
  EXPECT_TRUE(spool->Put({Letter("e", 2'000)}).ok());
  EXPECT_TRUE(client::IsError(spool->Get(1).status(), "NoLetter"));
  EXPECT_EQ(spool->Get(2)->letter.message_id, "b");
}

TEST_F(SpoolTest, RefusesOtherFiles) {
  EXPECT_TRUE(client::IsError(SpoolDlq::Open(path_, {.create = false}).status(),
                              "LocalFile"));
  {
    std::ofstream file(path_);
    file << std::string(10'000, 'x');
  }
  const absl::Status damaged = SpoolDlq::Open(path_).status();
  EXPECT_TRUE(client::IsError(damaged, "Damaged")) << damaged;
  EXPECT_TRUE(client::IsError(
      SpoolDlq::Open("/nonexistent/folder/file").status(), "LocalFile"));
}

TEST_F(SpoolTest, ADamagedLetterIsNamedAndCanBeDropped) {
  const auto spool = Open();
  ASSERT_TRUE(spool->Put({Letter("a"), Letter("b"), Letter("c")}).ok());
  sqlite3* file = nullptr;
  ASSERT_EQ(sqlite3_open(path_.c_str(), &file), SQLITE_OK);
  EXPECT_EQ(
      sqlite3_exec(file, "UPDATE letters SET headers = x'ff' WHERE id = 2",
                   nullptr, nullptr, nullptr),
      SQLITE_OK);
  sqlite3_close(file);
  const absl::Status damaged = spool->List({}).status();
  EXPECT_TRUE(client::IsError(damaged, "Damaged")) << damaged;
  EXPECT_NE(damaged.message().find("letter 2"), std::string::npos) << damaged;
  ASSERT_TRUE(spool->DropOne(2).ok());
  EXPECT_EQ(spool->List({})->size(), 2u);
}

TEST_F(SpoolTest, NeedsAMessageId) {
  EXPECT_TRUE(absl::IsInvalidArgument(Open()->Put({Letter("")})));
}

TEST_F(SpoolTest, ManyMayHaveItOpen) {
  std::vector<std::thread> threads;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([this, t] {
      const auto spool = Open();
      for (int i = 0; i < 20; ++i) {
        const absl::Status put =
            spool->Put({Letter(std::to_string(t * 1'000 + i))});
        EXPECT_TRUE(put.ok()) << put;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(Open()->Stats()->waiting, 80);
}

TEST(HeadersCodecTest, RefusesOtherBytes) {
  EXPECT_TRUE(DecodeHeaders("")->empty());
  EXPECT_TRUE(absl::IsDataLoss(DecodeHeaders("abc").status()));
  std::string bytes = EncodeHeaders({{"a", "b"}});
  bytes.pop_back();
  EXPECT_TRUE(absl::IsDataLoss(DecodeHeaders(bytes).status()));
}

TEST_F(SpoolTest, ARemovedSpoolTakesNoLetter) {
  const auto spool = Open();
  std::filesystem::remove(path_);
  EXPECT_TRUE(client::IsError(spool->Put({Letter("a")}), "LocalFile"));
}

TEST_F(SpoolTest, AMovedSpoolHasItsLetters) {
  const auto spool = Open();
  ASSERT_TRUE(spool->Put({Letter("a")}).ok());
  const std::string moved = path_ + ".moved";
  std::filesystem::rename(path_, moved);
  EXPECT_FALSE(spool->Put({Letter("b")}).ok());
  const auto found = SpoolDlq::Open(moved, {.create = false});
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_EQ((*found)->Stats()->waiting, 1);
}

TEST_F(SpoolTest, AReadOnlySpoolIsRefusedAndGetsNoSideFiles) {
  Open();
  std::filesystem::permissions(path_, std::filesystem::perms::owner_read);
  std::thread([this] {
    // Root may write any file, so this thread gives up its capabilities.
    __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    __user_cap_data_struct none[2] = {};
    ASSERT_EQ(syscall(SYS_capset, &header, none), 0);
    EXPECT_TRUE(client::IsError(SpoolDlq::Open(path_).status(), "LocalFile"));
  }).join();
  EXPECT_FALSE(std::filesystem::exists(path_ + "-shm"));
}

TEST_F(SpoolTest, NoCheckpointRunsWhileAnotherConnectionCanWrite) {
  const auto db =
      Sqlite::Open(path_, {1, 1, "CREATE TABLE t (x)"}, true).value();
  const auto other = Sqlite::Open(path_, {1, 1}, false).value();
  const uintmax_t size = std::filesystem::file_size(path_);
  EXPECT_TRUE(other->Transaction([&] { return db->Checkpoint(); }).ok());
  EXPECT_EQ(std::filesystem::file_size(path_), size);
  EXPECT_TRUE(db->needs_checkpoint());
  EXPECT_TRUE(db->Checkpoint().ok());
  EXPECT_FALSE(db->needs_checkpoint());
  EXPECT_GT(std::filesystem::file_size(path_), size);
  EXPECT_TRUE(other->Execute("INSERT INTO t VALUES (1)").ok());
}

TEST_F(SpoolTest, ALongLogIsCopiedByOurCheckpointAndNotBySqlitesOwn) {
  const auto db =
      Sqlite::Open(path_, {1, 1, "CREATE TABLE t (x)"}, true).value();
  ASSERT_TRUE(db->Execute("ATTACH '" + path_ +
                          ".own' AS own; PRAGMA own.journal_mode = WAL; CREATE "
                          "TABLE own.u (x)")
                  .ok());
  for (int i = 0; i < 10; ++i) {
    ASSERT_TRUE(db->Execute("INSERT INTO t VALUES (zeroblob(1000000)); INSERT "
                            "INTO u VALUES (zeroblob(1000000))")
                    .ok());
  }
  EXPECT_LT(std::filesystem::file_size(path_ + "-wal"), 6'000'000u);
  EXPECT_LT(std::filesystem::file_size(path_ + ".own-wal"), 6'000'000u);
  auto pages = db->Prepare("PRAGMA wal_autocheckpoint").value();
  ASSERT_TRUE(pages.Step().value());
  EXPECT_EQ(pages.Int(0), 0);
}

TEST_F(SpoolTest, NothingWritesToAMovedDatabase) {
  // Without a checkpoint, the table is only in the log.
  auto db = Sqlite::Open(path_, {1, 1, "CREATE TABLE t (x)"}, true).value();
  const std::string moved = path_ + ".moved";
  const uintmax_t size = std::filesystem::file_size(path_);
  EXPECT_FALSE(db->Transaction([&] {
                   std::filesystem::rename(path_, moved);
                   return db->Execute("INSERT INTO t VALUES (1)");
                 }).ok());
  EXPECT_THAT(db->Checkpoint().ToString(), testing::HasSubstr(".spool-wal"));
  db.reset();
  EXPECT_EQ(std::filesystem::file_size(moved), size);

  std::filesystem::rename(moved, path_);
  db = Sqlite::Open(path_, {1, 1}, false).value();
  EXPECT_FALSE(db->Prepare("SELECT x FROM t").value().Step().value());
}

TEST_F(SpoolTest, ASpoolThatCannotGrowNamesItsLog) {
  const auto spool = Open();
  for (const char* id : {"a", "b", "c"}) {
    ASSERT_TRUE(spool->Put({Letter(id, 500'000)}).ok());
  }
  rlimit before = {};
  getrlimit(RLIMIT_FSIZE, &before);
  const rlimit limit = {std::filesystem::file_size(path_), before.rlim_max};
  std::signal(SIGXFSZ, SIG_IGN);
  setrlimit(RLIMIT_FSIZE, &limit);
  const absl::Status logged = spool->Put({Letter("d", 800'000)});
  const absl::Status copied = spool->Checkpoint();
  const absl::Status refused = spool->Put({Letter("e", 800'000)});
  setrlimit(RLIMIT_FSIZE, &before);
  EXPECT_TRUE(logged.ok()) << logged;
  EXPECT_THAT(copied.ToString(), testing::HasSubstr(".spool-wal"));
  EXPECT_THAT(refused.ToString(), testing::HasSubstr(".spool-wal"));
  EXPECT_EQ(spool->Stats()->waiting, 4);
}

}  // namespace
}  // namespace quorate::broker
