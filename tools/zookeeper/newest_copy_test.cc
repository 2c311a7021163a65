#include "tools/zookeeper/newest_copy.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/base/seeded_random.h"
#include "coord/offline/restore.h"
#include "coord/offline/saved_state.h"
#include "coord/replica/record_codec.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/txn/txn_codec.h"
#include "coord/zookeeper/export/data_files.h"
#include "coord/zookeeper/import/block.h"
#include "coord/zookeeper/import/convert.h"
#include "coord/zookeeper/import/marks.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/zookeeper/convert.h"
#include "tools/zookeeper/go_back.h"

namespace quorate::tools::zk {
namespace {

namespace fs = std::filesystem;
namespace importer = zookeeper::importer;
using consensus::Zxid;

absl::Status Proceed(absl::string_view, uint64_t, uint64_t) {
  return absl::OkStatus();
}

replica::SavedSnapshotInfo InfoOf(EnsembleId ensemble) {
  replica::SavedSnapshotInfo info;
  info.ensemble = ensemble;
  return info;
}

// Three machines with real files, on which the real commands run. Only the
// servers are models: those of ZooKeeper elect the highest zxid among any two
// that can start, and a write is acknowledged by two machines.
class RandomMoves {
 public:
  explicit RandomMoves(uint64_t seed) : random_(seed) {
    fs::remove_all(home_);
    for (const uint64_t id : kAll) {
      fs::create_directories(Data(id));
      std::ofstream(Data(id) + "/myid") << id;
      std::ofstream(Data(id) + ".cfg")
          << "dataDir=" << Data(id)
          << "\nclientPort=12181\nclientPortAddress=127.83."
          << getpid() / 250 % 250 << "." << 1 + getpid() % 250
          << "\nserver.1=127.0.0.1:1:4\nserver.2=127.0.0.1:2:5\nserver.3=127.0."
             "0.1:3:6\n";
      Store(id, tree::StateMachine());
    }
    RunZooKeeper();
  }

  void MoveAndGoBack() {
    saved_.clear();
    is_serving_ = false;
    for (const uint64_t id : kAll) ASSERT_EQ(Convert(id), absl::OkStatus());
    if (random_.Below(4) > 0) RunMembers();
    // In half of the rounds ZooKeeper cannot be started at all.
    const bool has_java = random_.Below(2) == 0;
    for (int step = 0; step < 6; ++step) {
      const bool has_file = random_.Below(3) == 0 && !lost_;
      const bool is_interrupted = random_.Below(3) == 0;
      TryGoBack(AnyMachine(), is_interrupted, has_file ? saved_ : "");
      if (has_java && random_.Below(2) == 0) RunZooKeeper();
    }
    for (const uint64_t id : kAll) {
      if (id != lost_) Finish(id);
    }
    if (lost_) {
      while (!is_serving_ && !testing::Test::HasFailure()) RunZooKeeper();
      Finish(*std::exchange(lost_, std::nullopt));
    }
  }

  // Goes back although no member has stored anything.
  bool WaitsWithItsOwnFiles(uint64_t id) {
    EXPECT_EQ(Convert(id), absl::OkStatus());
    bool has_waited = false;
    const auto report = GoBack({.zoo_cfg = Data(id) + ".cfg",
                                .directory = Member(id),
                                .timeout = absl::Seconds(1)},
                               [&](auto /*step*/, auto /*done*/, auto total) {
                                 has_waited |= total == 0;
                                 return absl::OkStatus();
                               });
    EXPECT_TRUE(report.ok() && report->keeps_files) << report.status();
    return has_waited;
  }

 private:
  static constexpr std::array<uint64_t, 3> kAll = {1, 2, 3};
  using State = std::unique_ptr<tree::StateMachine>;

  uint64_t AnyMachine() { return 1 + random_.Below(3); }
  std::string Data(uint64_t id) const { return absl::StrCat(home_, "/zk", id); }
  std::string Member(uint64_t id) const {
    return absl::StrCat(home_, "/member", id);
  }

  void Store(uint64_t id, const tree::StateMachine& state) {
    const std::string directory = Data(id) + "/version-2";
    fs::remove_all(directory);
    fs::create_directory(directory);
    EXPECT_TRUE(zookeeper::exporter::WriteDataFiles(
                    *files_, directory, state,
                    {state.applied(), state.applied().epoch()}, Proceed)
                    .ok());
  }

  State Read(uint64_t id, importer::Report& report) {
    auto database = importer::RecoverDatabase(*files_, {Data(id), "", true},
                                              Proceed, report)
                        .value();
    return importer::Convert(std::move(database), report.zxid, Proceed, report,
                             1 << 20)
        .value();
  }

  consensus::Record Write(tree::StateMachine& state, Zxid zxid) {
    for (int i = 0; i < acknowledged_; ++i) {
      EXPECT_NE(state.tree().Find(absl::StrCat("/", i)), nullptr)
          << "write " << i << " is lost";
    }
    tree::Txn txn;
    txn.body = tree::CreateTxn{absl::StrCat("/", acknowledged_++), "",
                               tree::OpenAcl()};
    EXPECT_TRUE(state.Apply(zxid, txn).ok());
    return {zxid, consensus::RecordKind::kTxn, MakeBytes(EncodeTxn(txn)),
            nullptr};
  }

  void RunZooKeeper() {
    std::set<uint64_t> servers(kAll.begin(), kAll.end());
    servers.erase(AnyMachine());
    State state;
    Zxid elected;
    consensus::Epoch epoch = 0;
    for (const uint64_t id : servers) {
      if (importer::IsBlocked({Data(id)})) return;
      importer::Report report;
      State own = Read(id, report);
      epoch = std::max(epoch, report.zxid.epoch());
      if (report.last_zxid < elected) continue;
      elected = report.last_zxid;
      state = std::move(own);
    }
    Write(*state, Zxid(epoch + 1, 1));
    for (const uint64_t id : servers) Store(id, *state);
    is_serving_ = true;
  }

  absl::Status Convert(uint64_t id) {
    Plan plan = {
        .options = {.directory = Member(id), .out = Member(id) + ".conf"}};
    plan.zookeeper.data = Data(id);
    return WriteConversion(plan).status();
  }

  // A member without `state` has not heard of the founding.
  std::unique_ptr<storage::MemberStorage> StartMember(
      uint64_t id, tree::StateMachine* state) {
    const storage::LogOptions log = {.segment_bytes = 8192, .history = {}};
    EXPECT_TRUE(
        replica::FormatMember(*files_, Member(id), {{id}, {id}}, log).ok());
    if (state == nullptr) return nullptr;
    EXPECT_TRUE(
        importer::MarkImport(*files_, Member(id),
                             importer::RankFiles(*files_, {Data(id)}).value())
            .ok());
    auto storage =
        storage::MemberStorage::Open(*files_, Member(id), log).value().storage;
    consensus::HardState founder;
    founder.member = {id};
    founder.incarnation = {id};
    founder.manifest_hash = 1;
    EXPECT_TRUE(
        replica::FoundFromCopy(*storage, founder, members_, *state).ok());
    EXPECT_EQ(BlockUntilWayBack(Data(id) + ".cfg", Member(id)),
              absl::OkStatus());
    return storage;
  }

  void RunMembers() {
    importer::Report report;
    const State state =
        Read(std::ranges::max(
                 kAll, {},
                 [&](uint64_t id) {
                   return importer::RankFiles(*files_, {Data(id)}).value();
                 }),
             report);
    const uint64_t behind = AnyMachine();
    const uint64_t its_writes = random_.Below(3);
    std::array<std::unique_ptr<storage::MemberStorage>, 4> logs;
    for (const uint64_t id : kAll) {
      logs.at(id) = StartMember(
          id, id == behind && random_.Below(3) == 0 ? nullptr : state.get());
    }
    const uint64_t writes = random_.Below(4);
    for (uint32_t i = 1; i <= writes; ++i) {
      storage::Batch batch;
      batch.append = {replica::ToLogRecord(
          Write(*state, Zxid(report.zxid.epoch() + 1, i)))};
      if (i > its_writes) logs.at(behind).reset();
      for (const auto& log : logs)
        EXPECT_TRUE(log == nullptr ||
                    (log->Write(batch).ok() && log->Sync().ok()));
      if (i > 1) continue;
      saved_ = absl::StrCat(home_, "/saved", acknowledged_);
      EXPECT_TRUE(
          replica::SaveState(*files_, saved_, *state, InfoOf({1, 1}), nullptr)
              .ok());
    }
    if (random_.Below(3) > 0) return;
    const uint64_t lost = lost_.emplace(behind % 3 + 1);
    fs::remove_all(Member(lost));
    EXPECT_FALSE(Convert(lost).ok());
  }

  void TryGoBack(uint64_t id, bool is_interrupted,
                 const std::string& snapshot) {
    const uint64_t calls = 1 + random_.Below(2);
    uint64_t call = 0;
    const bool was_blocked = importer::IsBlocked({Data(id)});
    const auto report = GoBack({.zoo_cfg = Data(id) + ".cfg",
                                .directory = Member(id),
                                .snapshot = snapshot,
                                .waits = !is_serving_,
                                .timeout = absl::ZeroDuration()},
                               [&](auto...) {
                                 return is_interrupted && ++call == calls
                                            ? absl::CancelledError()
                                            : absl::OkStatus();
                               });
    last_error_ = report.status();
    if (!report.ok() || report->set_aside.empty() || !is_interrupted) return;
    // The machine crashed just after the exchange, or just before it.
    const std::string staged = absl::StrCat(Data(id), "/", kStagedName);
    const std::string target = Data(id) + "/version-2";
    const bool is_before = was_blocked && random_.Below(2) == 0;
    if (is_before) fs::rename(target, staged);
    fs::rename(report->set_aside.front(), is_before ? target : staged);
    EXPECT_FALSE(Convert(id).ok());
  }

  void Finish(uint64_t id) {
    TryGoBack(id, false, "");
    EXPECT_EQ(last_error_, absl::OkStatus());
    EXPECT_FALSE(importer::IsBlocked({Data(id)}));
  }

  const std::string home_ = AbsolutePath(testing::TempDir() + "/moves");
  const std::unique_ptr<storage::FileSystem> files_ =
      storage::MakePosixFileSystem();
  const consensus::ConfigurationPtr members_ =
      std::make_shared<const consensus::Configuration>(
          consensus::Configuration::Found({1, 1},
                                          {{{1}, {1}, "a:1", true},
                                           {{2}, {2}, "b:1", true},
                                           {{3}, {3}, "c:1", true}},
                                          {}));
  SeededRandom random_;
  int acknowledged_ = 0;
  bool is_serving_ = false;       // ZooKeeper, since the last move
  std::string saved_;             // a snapshot, which may lack later writes
  std::optional<uint64_t> lost_;  // the machine whose member lost its disk
  absl::Status last_error_;
};

TEST(NewestCopyTest, NoOrderOfStepsFailuresAndRepeatsLosesAWrite) {
  for (uint64_t seed = 1; seed <= 15; ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    RandomMoves moves(seed);
    for (int round = 0; round < 6 && !HasFailure(); ++round)
      moves.MoveAndGoBack();
  }
}

// One machine, whose ZooKeeper has written /precious at zxid 0:5. Its member
// has an empty tree, and higher zxids.
class TwoHistoriesTest : public testing::Test {
 protected:
  void SetUp() override {
    fs::remove_all(home_);
    fs::create_directories(zookeeper_.data);
    std::ofstream(zookeeper_.data + "/myid") << 1;
    Configure("");
    RunZooKeeper(Zxid(0, 5));
    ASSERT_TRUE(replica::FormatMember(*files_, member_, {{1}, {1}}, log_).ok());
  }

  void Configure(const std::string& servers) {
    std::ofstream(home_ + "/zoo.cfg")
        << "dataDir=" << zookeeper_.data
        << "\nclientPort=12181\nclientPortAddress=127.84."
        << getpid() / 250 % 250 << "." << 1 + getpid() % 250 << "\n"
        << servers;
  }

  void RunZooKeeper(Zxid zxid) {
    tree::StateMachine state;
    tree::Txn txn;
    txn.body = tree::CreateTxn{"/precious", "", tree::OpenAcl()};
    ASSERT_TRUE(state.Apply(zxid, txn).ok());
    const std::string directory = zookeeper_.data + "/version-2";
    fs::create_directory(directory);
    for (const char* name : {"/acceptedEpoch", "/currentEpoch"})
      fs::remove(directory + name);
    ASSERT_EQ(zookeeper::exporter::WriteDataFiles(*files_, directory, state,
                                                  {zxid, 0}, Proceed),
              absl::OkStatus());
  }

  // The history begins with a snapshot, as after an import, or else with the
  // record of the founding.
  void RunMember(bool has_snapshot) {
    const auto storage =
        storage::MemberStorage::Open(*files_, member_, log_).value().storage;
    const auto members = std::make_shared<const consensus::Configuration>(
        consensus::Configuration::Found({1, 1}, {{{1}, {1}, "a:1", true}},
                                        {.min_voters = 1}));
    consensus::HardState own;
    own.member = {1};
    own.incarnation = {1};
    storage::Batch batch;
    if (has_snapshot) {
      tree::StateMachine state;
      ASSERT_TRUE(state.Skip(Zxid(1, 0)).ok());
      ASSERT_TRUE(replica::FoundFromCopy(*storage, own, members, state).ok());
    } else {
      batch.hard_state = {.ensemble = {1, 1},
                          .bytes = replica::EncodeHardState(own)};
      batch.append.push_back(replica::ToLogRecord(
          {consensus::kFoundingZxid, consensus::RecordKind::kFounding, nullptr,
           members}));
    }
    batch.append.push_back(replica::ToLogRecord(
        {Zxid(2, 0), consensus::RecordKind::kNewLeader, nullptr, nullptr}));
    ASSERT_TRUE(storage->Write(batch).ok() && storage->Sync().ok());
  }

  void Mark(Zxid rank) {
    ASSERT_TRUE(importer::MarkImport(*files_, member_, rank).ok());
  }

  std::string Save(EnsembleId ensemble) {
    tree::StateMachine state;
    EXPECT_TRUE(state.Skip(Zxid(9, 0)).ok());
    const std::string path = absl::StrCat(home_, "/", ToString(ensemble));
    EXPECT_TRUE(
        replica::SaveState(*files_, path, state, InfoOf(ensemble), nullptr)
            .ok());
    return path;
  }

  // Returns the error's text, or "".
  std::string TryGoBack(GoBackOptions options = {}) {
    options.zoo_cfg = home_ + "/zoo.cfg";
    options.directory = member_;
    return std::string(GoBack(options, Proceed).status().message());
  }

  Zxid Rank() { return importer::RankFiles(*files_, zookeeper_).value(); }

  void ExpectRefusal(const GoBackOptions& options = {}) {
    EXPECT_THAT(TryGoBack(options),
                testing::ContainsRegex("no proof.*To keep.*--force"));
    EXPECT_EQ(Rank(), Zxid(0, 5));
    EXPECT_FALSE(importer::IsRetired(*files_, member_));
  }

  const std::string home_ = AbsolutePath(testing::TempDir() + "/histories");
  const std::string member_ = home_ + "/member";
  const importer::Directories zookeeper_ = {home_ + "/zk"};
  const storage::LogOptions log_ = {.segment_bytes = 8192, .history = {}};
  const std::unique_ptr<storage::FileSystem> files_ =
      storage::MakePosixFileSystem();
};

TEST_F(TwoHistoriesTest, AMemberThatNeverReadTheFilesNeedsForce) {
  RunMember(/*has_snapshot=*/true);
  ExpectRefusal();
  ExpectRefusal({.snapshot = Save({1, 1})});
  // It has taken over other files.
  Mark(Zxid(0, 6));
  ExpectRefusal();
  EXPECT_EQ(TryGoBack({.overwrites = true}), "");
  EXPECT_GT(Rank(), Zxid(2, 0));
}

TEST_F(TwoHistoriesTest, AMarkDoesNotHelpAMemberThatBeganEmpty) {
  RunMember(/*has_snapshot=*/false);
  Mark(Rank());
  ExpectRefusal();
}

TEST_F(TwoHistoriesTest, ASnapshotMustBeOfTheMembersEnsemble) {
  RunMember(/*has_snapshot=*/true);
  Mark(Rank());
  EXPECT_THAT(TryGoBack({.snapshot = Save({2, 2})}),
              testing::HasSubstr("expected a snapshot of ensemble"));
  EXPECT_EQ(TryGoBack({.snapshot = Save({1, 1})}), "");
}

TEST_F(TwoHistoriesTest, WithoutAMemberOnlyTheBlockAllowsASnapshot) {
  fs::remove_all(member_);
  const GoBackOptions options = {.snapshot = Save({1, 1})};
  ExpectRefusal(options);
  ASSERT_TRUE(importer::BlockZooKeeper(zookeeper_).ok());
  EXPECT_EQ(TryGoBack(options), "");
}

TEST_F(TwoHistoriesTest, AnObserverKeepsItsFiles) {
  Configure("server.1=127.0.0.1:1:3:observer\nserver.2=127.0.0.1:2:4\n");
  RunMember(/*has_snapshot=*/true);
  EXPECT_EQ(TryGoBack(), "");
  EXPECT_EQ(Rank(), Zxid(0, 5));
  EXPECT_TRUE(importer::IsRetired(*files_, member_));
}

TEST_F(TwoHistoriesTest, TheAdviceAfterATrialRemovesAllThatItLeft) {
  RunMember(/*has_snapshot=*/true);
  Mark(Rank());
  ASSERT_TRUE(importer::BlockZooKeeper(zookeeper_).ok());
  std::ofstream(member_ + kImageMarkSuffix).close();
  RunZooKeeper(Zxid(0, 8));
  const std::string error = TryGoBack();
  const std::string advice = error.substr(error.find("To keep"));
  for (const absl::string_view word :
       absl::StrSplit(advice, absl::ByAnyChar(" ,"))) {
    if (absl::StartsWith(word, home_)) fs::remove_all(std::string(word));
  }
  EXPECT_FALSE(importer::IsBlocked(zookeeper_));
  EXPECT_FALSE(fs::exists(member_));
  EXPECT_FALSE(fs::exists(member_ + kImageMarkSuffix));
  EXPECT_EQ(Rank(), Zxid(0, 8));
}

TEST(NewestCopyTest, NoCopyReplacesANewerOne) {
  const Zxid old(1, 5);
  const Zxid recent(2, 1);
  EXPECT_EQ(ChooseCopy({.zookeeper = old}).value(), Copy::kZooKeeper);
  EXPECT_EQ(ChooseCopy({.zookeeper = old, .member = recent}).value(),
            Copy::kMember);
  EXPECT_FALSE(ChooseCopy({.zookeeper = recent, .member = old}).ok());
  EXPECT_FALSE(ChooseCopy({.zookeeper = recent, .snapshot = old}).ok());
  EXPECT_FALSE(
      ChooseCopy({.member = recent, .snapshot = old, .last_write = recent})
          .ok());
  EXPECT_EQ(ChooseCopy({.member = recent, .snapshot = old, .last_write = old})
                .value(),
            Copy::kSnapshot);
}

TEST(WayBackOrderTest, AServerThatKeepsItsFilesLetsTheFirstMajorityElect) {
  RandomMoves machines(1);
  EXPECT_FALSE(machines.WaitsWithItsOwnFiles(2));
  EXPECT_TRUE(machines.WaitsWithItsOwnFiles(3));
}

}  // namespace
}  // namespace quorate::tools::zk
