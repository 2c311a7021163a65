#include "coord/replica/watches/fan_out.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "coord/tree/session_id.h"
#include "coord/tree/watches.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

constexpr int64_t kSessions = 2 * FanOut::kAtOnce + 1;

tree::WatchFiring Firing(const std::string& path, int64_t sessions) {
  tree::WatchFiring firing;
  firing.event.path = path;
  for (int64_t id = 1; id <= sessions; ++id) firing.sessions.push_back({id});
  return firing;
}

class FanOutTest : public testing::Test {
 protected:
  void Add(const std::string& path) { fan_out_.Add(Firing(path, kSessions)); }
  void TakeSome() { fan_out_.TakeSome(tell_); }
  void TakeOf(int64_t session) { fan_out_.TakeOf({session}, tell_); }

  FanOut fan_out_;
  std::map<int64_t, std::vector<std::string>> told_;
  std::function<void(tree::SessionId, const tree::WatchFiring&)> tell_ =
      [this](tree::SessionId session, const tree::WatchFiring& firing) {
        told_[session.value].push_back(firing.event.path);
      };
};

TEST_F(FanOutTest, TellsAllAPartAtATime) {
  Add("/a");
  TakeSome();
  EXPECT_EQ(told_.size(), FanOut::kAtOnce);
  TakeSome();
  EXPECT_FALSE(fan_out_.IsEmpty());
  TakeSome();
  EXPECT_TRUE(fan_out_.IsEmpty());
  EXPECT_EQ(told_.size(), size_t{kSessions});
}

TEST_F(FanOutTest, TellsEachSessionOnceAndInOrder) {
  Add("/a");
  Add("/b");
  TakeSome();
  TakeOf(1);          // was told of the first
  TakeOf(kSessions);  // of neither
  TakeOf(kSessions);
  EXPECT_EQ(told_[1], (std::vector<std::string>{"/a", "/b"}));
  EXPECT_EQ(told_[kSessions], (std::vector<std::string>{"/a", "/b"}));
  while (!fan_out_.IsEmpty()) TakeSome();
  for (int64_t id = 1; id <= kSessions; ++id) {
    EXPECT_EQ(told_[id], (std::vector<std::string>{"/a", "/b"})) << id;
  }
}

TEST_F(FanOutTest, IsFullBeforeLookingThroughItTakesLong) {
  for (size_t i = 0; i < FanOut::kMostFirings; ++i) {
    EXPECT_FALSE(fan_out_.IsFull());
    Add("/a");
  }
  EXPECT_TRUE(fan_out_.IsFull());
  while (fan_out_.IsFull()) TakeSome();
  EXPECT_FALSE(fan_out_.IsEmpty());
}

}  // namespace
}  // namespace quorate::replica
