// Checks ZooKeeper's C client against the ensemble in the variable HOSTS.

#include <zookeeper/zookeeper.h>

#include <array>
#include <condition_variable>
#include <cstdlib>
#include <deque>
#include <mutex>
#include <string>
#include <utility>

#include "gtest/gtest.h"

namespace quorate {
namespace {

using Event = std::pair<int, std::string>;  // type and path

class CClientTest : public testing::Test {
 protected:
  void SetUp() override {
    const char* hosts = std::getenv("HOSTS");
    ASSERT_NE(hosts, nullptr) << "set HOSTS to a connect string";
    zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
    client_ = zookeeper_init(hosts, Notify, 30'000, nullptr, this, 0);
    ASSERT_NE(client_, nullptr);
    ASSERT_EQ(NextEvent(), Event(ZOO_SESSION_EVENT, ""));
    ASSERT_EQ(zoo_state(client_), ZOO_CONNECTED_STATE);
  }
  void TearDown() override {
    if (client_ != nullptr) zookeeper_close(client_);
  }

  int Create(const char* path, int mode = ZOO_PERSISTENT,
             const ACL_vector* acl = &ZOO_OPEN_ACL_UNSAFE) {
    return zoo_create2(client_, path, nullptr, -1, acl, mode, text_.data(),
                       kTextBytes, &stat_);
  }

  Event NextEvent() {
    std::unique_lock<std::mutex> lock(mutex_);
    arrived_.wait(lock, [this] { return !events_.empty(); });
    Event event = std::move(events_.front());
    events_.pop_front();
    return event;
  }

  static constexpr int kTextBytes = 1024;
  zhandle_t* client_ = nullptr;
  std::array<char, kTextBytes + 1> text_ = {};
  int length_ = kTextBytes;
  Stat stat_ = {};

 private:
  static void Notify(zhandle_t*, int type, int, const char* path, void* test) {
    auto& self = *static_cast<CClientTest*>(test);
    const std::lock_guard<std::mutex> lock(self.mutex_);
    self.events_.emplace_back(type, path);
    self.arrived_.notify_one();
  }

  std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Event> events_;
};

TEST_F(CClientTest, CreatesAnEphemeralWithNullData) {
  ASSERT_EQ(Create("/c-parent"), ZOK);
  ASSERT_EQ(Create("/c-parent/n-", ZOO_EPHEMERAL_SEQUENTIAL), ZOK);
  const std::string path = text_.data();
  EXPECT_EQ(path, "/c-parent/n-0000000000");
  EXPECT_EQ(stat_.ephemeralOwner, zoo_client_id(client_)->client_id);
  ASSERT_EQ(zoo_get(client_, path.c_str(), 0, text_.data(), &length_, &stat_),
            ZOK);
  EXPECT_EQ(length_, -1);
  EXPECT_EQ(zoo_delete(client_, "/c-parent", -1), ZNOTEMPTY);
}

TEST_F(CClientTest, WatchesFire) {
  ASSERT_EQ(zoo_exists(client_, "/c-watch", 1, &stat_), ZNONODE);
  ASSERT_EQ(Create("/c-watch"), ZOK);
  EXPECT_EQ(NextEvent(), Event(ZOO_CREATED_EVENT, "/c-watch"));
  String_vector children = {};
  ASSERT_EQ(zoo_get_children(client_, "/c-watch", 1, &children), ZOK);
  deallocate_String_vector(&children);
  ASSERT_EQ(Create("/c-watch/a"), ZOK);
  EXPECT_EQ(NextEvent(), Event(ZOO_CHILD_EVENT, "/c-watch"));
}

TEST_F(CClientTest, AMultiReportsItsFailingOperation) {
  std::array<zoo_op_t, 2> ops = {};
  std::array<zoo_op_result_t, 2> results = {};
  zoo_create_op_init(&ops[0], "/c-multi", "x", 1, &ZOO_OPEN_ACL_UNSAFE,
                     ZOO_PERSISTENT, text_.data(), kTextBytes);
  zoo_check_op_init(&ops[1], "/c-multi", 5);
  EXPECT_EQ(zoo_multi(client_, 2, ops.data(), results.data()), ZBADVERSION);
  EXPECT_EQ(results[0].err, ZOK);
  EXPECT_EQ(results[1].err, ZBADVERSION);
  zoo_check_op_init(&ops[1], "/c-multi", 0);
  EXPECT_EQ(zoo_multi(client_, 2, ops.data(), results.data()), ZOK);
  EXPECT_STREQ(text_.data(), "/c-multi");
}

TEST_F(CClientTest, LogsInWithADigest) {
  EXPECT_EQ(Create("/c-acl", ZOO_PERSISTENT, &ZOO_CREATOR_ALL_ACL),
            ZINVALIDACL);
  ASSERT_EQ(zoo_add_auth(client_, "digest", "c:pw", 4, nullptr, nullptr), ZOK);
  ASSERT_EQ(Create("/c-acl", ZOO_PERSISTENT, &ZOO_CREATOR_ALL_ACL), ZOK);
  ACL_vector acl = {};
  ASSERT_EQ(zoo_get_acl(client_, "/c-acl", &acl, &stat_), ZOK);
  ASSERT_EQ(acl.count, 1);
  EXPECT_STREQ(acl.data[0].id.scheme, "digest");
  deallocate_ACL_vector(&acl);
}

TEST_F(CClientTest, ReadsTheConfig) {
  ASSERT_EQ(zoo_getconfig(client_, 0, text_.data(), &length_, &stat_), ZOK);
  EXPECT_NE(std::string(text_.data()).find(zoo_get_current_server(client_)),
            std::string::npos)
      << text_.data();
}

}  // namespace
}  // namespace quorate
