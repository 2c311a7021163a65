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

#include "absl/strings/str_cat.h"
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
      TryGoBack(AnyMachine(), random_.Below(3) == 0,
                random_.Below(3) == 0 && !lost_ ? saved_ : "");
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
          replica::SaveState(*files_, saved_, *state, {}, nullptr).ok());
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

}  // namespace
}  // namespace quorate::tools::zk
