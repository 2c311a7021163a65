// The fsync time that a member reports stays current in a quiet ensemble.

#include <cstdint>
#include <variant>

#include "coord/consensus/core.h"
#include "coord/consensus/state/disk_health.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/output.h"
#include "coord/consensus/testing/test_core.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

// A follower of member 1. The founders are 1 to 3, so member 4 has no vote.
class IdleMember {
 public:
  explicit IdleMember(uint64_t id)
      : core_(OptionsOf(id), MemberDisk(id, 3), 1) {
    Run(100);
    syncs_ = 0;
  }

  // Returns the fsync time in the last answer to a heartbeat.
  int64_t Run(int64_t ms, bool disk_works = true) {
    int64_t reported_ms = -1;
    for (; ms > 0; ms -= 100) {
      core_.Tick(100);
      core_.Step(From(1, core_.state().key().id.value, kEnsemble,
                      Heartbeat{.epoch = 1, .commit = {}}));
      const Output output = core_.TakeOutput();
      if (output.persist_id != 0) ++syncs_;
      if (disk_works) core_.Persisted(output.persist_id);
      for (const Envelope& envelope : output.messages) {
        if (const auto* ack = std::get_if<HeartbeatAck>(&envelope.message))
          reported_ms = ack->fsync_ms;
      }
    }
    return reported_ms;
  }

  Core& core() { return core_; }
  int syncs() const { return syncs_; }

 private:
  Core core_;
  int syncs_ = 0;
};

TEST(DiskProbeTest, ALearnerKeepsMeasuringItsDisk) {
  IdleMember learner(4);
  learner.Run(10'000);
  EXPECT_EQ(learner.syncs(), 5);
}

TEST(DiskProbeTest, AQuietVoterNoticesThatItsDiskHangs) {
  IdleMember voter(2);
  voter.core().ReportFsync(1);
  voter.Run(10'000);
  EXPECT_EQ(voter.syncs(), 5);
  EXPECT_FALSE(IsDiskHung(voter.core().state()));
  voter.Run(4'200, /*disk_works=*/false);
  EXPECT_TRUE(IsDiskHung(voter.core().state()));
}

TEST(DiskProbeTest, ASlowDiskGetsMoreTimeButNotWithoutEnd) {
  IdleMember voter(2);
  voter.core().ReportFsync(60'000);
  voter.Run(20'000, /*disk_works=*/false);
  EXPECT_TRUE(IsDiskStalled(voter.core().state()));
  EXPECT_FALSE(IsDiskHung(voter.core().state()));
  voter.Run(3'000, /*disk_works=*/false);
  EXPECT_TRUE(IsDiskHung(voter.core().state()));
}

TEST(DiskProbeTest, TheOnlyVoterLeavesAFastDiskAlone) {
  Core core(OptionsOf(1), MemberDisk(1, 1), 1);
  for (int i = 0; i < 5; ++i) {
    core.Tick(1'000);
    Settle(core);
  }
  ASSERT_TRUE(core.state().IsLeader());
  core.Tick(10'000);
  EXPECT_EQ(core.TakeOutput().persist_id, 0u);
}

TEST(DiskProbeTest, ASyncThatNeverEndsIsReported) {
  IdleMember learner(4);
  learner.core().ReportFsync(1);
  EXPECT_EQ(learner.Run(10'000, /*disk_works=*/false), 8'000);
  EXPECT_EQ(learner.syncs(), 1);
}

}  // namespace
}  // namespace quorate::consensus
