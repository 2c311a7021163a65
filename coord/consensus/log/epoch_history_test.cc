#include "coord/consensus/log/epoch_history.h"

#include <cstdint>

#include "coord/base/zxid.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

// Epoch 2 follows 1:5, and epoch 4 follows 2:3.
EpochHistory TwoEpochs(uint64_t last_stamp) {
  return EpochHistory::From({{2, 20, Zxid(1, 5)}, {4, last_stamp, Zxid(2, 3)}})
      .value();
}

TEST(EpochHistoryTest, LacksWhatLiesBetweenItsEpochs) {
  const EpochHistory history = TwoEpochs(40);
  for (const Zxid held : {Zxid(), Zxid(1, 5), Zxid(2, 3), Zxid(4, 1000)}) {
    EXPECT_FALSE(history.Lacks(held, history)) << ToString(held);
  }
  for (const Zxid lacked : {Zxid(1, 6), Zxid(2, 4), Zxid(3, 0), Zxid(5, 0)}) {
    EXPECT_TRUE(history.Lacks(lacked, history)) << ToString(lacked);
  }
}

TEST(EpochHistoryTest, AnEpochWithAnotherStampIsAnotherEpoch) {
  EXPECT_TRUE(TwoEpochs(40).Lacks(Zxid(4, 0), TwoEpochs(41)));
  EXPECT_FALSE(TwoEpochs(40).Lacks(Zxid(2, 3), TwoEpochs(41)));
}

TEST(EpochHistoryTest, WhatItHasForgottenIsNotCalledMissing) {
  EXPECT_FALSE(EpochHistory().Lacks(Zxid(9, 9), TwoEpochs(40)));
  EpochHistory history;
  for (Epoch epoch = 2; epoch < 1000; ++epoch) {
    history.Append({epoch, epoch, Zxid(epoch - 1, 0)});
  }
  EXPECT_EQ(history.starts().size(), EpochHistory::kMaxEpochs);
  EXPECT_FALSE(history.Lacks(Zxid(4, 7), TwoEpochs(40)));
}

TEST(EpochHistoryTest, RefusesEpochsThatDoNotFollowEachOther) {
  EXPECT_FALSE(EpochHistory::From({{2, 1, Zxid(2, 0)}}).has_value());
  EXPECT_FALSE(
      EpochHistory::From({{2, 1, Zxid(1, 0)}, {4, 1, Zxid(3, 0)}}).has_value());
}

}  // namespace

}  // namespace quorate::consensus
