#include "tests/faults/links/proxy_links.h"

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <deque>
#include <memory>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "coord/base/seeded_random.h"
#include "coord/runtime/monotonic_clock.h"
#include "gtest/gtest.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/links/test_socket.h"
#include "tests/support/test_seed.h"

namespace quorate::faults {
namespace {

constexpr LinkState kCut = {.cut = true};

// Node 2 is a server.
class ProxyLinksTest : public testing::Test {
 protected:
  ProxyLinksTest()
      : seed_(TestSeed()),
        links_(MakeProxyLinks(seed_)),
        place_(links_->AddNode(2).value()),
        server_(TestSocket::Listen(place_.listen)) {}

  TestSocket Connect(Node from) const {
    return TestSocket::Connect(from, place_.advertise);
  }

  // Bytes without a pattern, so that none is lost or moved unseen.
  std::string AnyBytes(size_t size) const {
    SeededRandom random(seed_);
    std::string bytes(size, '\0');
    for (size_t at = 0; at + sizeof(uint64_t) <= size; at += sizeof(uint64_t)) {
      const uint64_t next = random.Next();
      std::memcpy(bytes.data() + at, &next, sizeof(next));
    }
    return bytes;
  }

  // Something has gone to the server and back since: whatever the proxy was
  // given before, it has looked at.
  void MakeRound(Node from) {
    const TestSocket client = Connect(from);
    const TestSocket accepted = server_.Accept();
    client.Send("?");
    ASSERT_EQ(accepted.Receive(1), "?");
    accepted.Send("!");
    ASSERT_EQ(client.Receive(1), "!");
  }

  const uint64_t seed_;
  const std::unique_ptr<Links> links_;
  const Links::Place place_;
  const TestSocket server_;
};

TEST_F(ProxyLinksTest, AStaleNameMisleadsOnlyNewConnections) {
  const Links::Place other = links_->AddNode(3).value();
  const TestSocket other_server = TestSocket::Listen(other.listen);
  ASSERT_TRUE(links_->Misdirect(2, 3).ok());
  const TestSocket misled = Connect(1);
  const TestSocket accepted = other_server.Accept();
  ASSERT_TRUE(links_->Misdirect(2, kClients).ok());
  EXPECT_EQ(Connect(1).ReceiveAll(), "");
  ASSERT_TRUE(links_->Misdirect(2, 2).ok());
  MakeRound(1);
  misled.Send("?");
  EXPECT_EQ(accepted.Receive(1), "?");
}

TEST_F(ProxyLinksTest, MembersMustUseTheNewAddress) {
  const std::string address = links_->Readdress(2).value();
  EXPECT_EQ(Connect(1).ReceiveAll(), "");
  MakeRound(kClients);
  const TestSocket member = TestSocket::Connect(1, address);
  member.Send("?");
  EXPECT_EQ(server_.Accept().Receive(1), "?");
}

TEST_F(ProxyLinksTest, EachDirectionEndsByItself) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  client.Send("question");
  client.Finish();
  EXPECT_EQ(accepted.ReceiveAll(), "question");
  accepted.Send("answer");
  accepted.Finish();
  EXPECT_EQ(client.ReceiveAll(), "answer");
}

TEST_F(ProxyLinksTest, ACutIsOneWayAndHealsWithoutALoss) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  client.Send("a");
  ASSERT_EQ(accepted.Receive(1), "a");
  ASSERT_TRUE(links_->Set(1, 2, kCut).ok());
  client.Send("bc");
  client.Finish();
  accepted.Send("d");
  EXPECT_EQ(client.Receive(1), "d");
  MakeRound(3);
  EXPECT_TRUE(accepted.IsSilent());
  ASSERT_TRUE(links_->Heal().ok());
  EXPECT_EQ(accepted.ReceiveAll(), "bc");
}

TEST_F(ProxyLinksTest, NodesAreToldApart) {
  EXPECT_EQ(NodeOfSource(0x7f000001), kClients);
  EXPECT_EQ(SourceAddressOf(300), "127.0.2.44");
  EXPECT_EQ(NodeOfSource(0x7f00022c), 300);
  ASSERT_TRUE(links_->Set(1, 2, kCut).ok());
  MakeRound(kClients);
  MakeRound(3);
  MakeRound(300);
}

TEST_F(ProxyLinksTest, TheServerHearsNothingOfAConnectionOverACutLink) {
  // The way back alone is cut: a real connection would not come about either.
  ASSERT_TRUE(links_->Set(2, 1, kCut).ok());
  {
    const TestSocket gives_up = Connect(1);
    gives_up.Send("lost");
  }
  const TestSocket waits = Connect(1);
  waits.Send("kept");
  MakeRound(3);
  EXPECT_FALSE(server_.HasConnection());
  ASSERT_TRUE(links_->Set(2, 1, {}).ok());
  const TestSocket accepted = server_.Accept();
  EXPECT_EQ(accepted.Receive(4), "kept");
  MakeRound(3);
  EXPECT_FALSE(server_.HasConnection());
}

TEST_F(ProxyLinksTest, WhoSendsToOneWhoDoesNotReadHasToWait) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  // More than the system and the proxy hold for a connection.
  const std::string bytes = AnyBytes(64 << 20);
  size_t sent = 0;
  for (size_t more = 1; more > 0;) {
    more = client.SendSome(absl::string_view(bytes).substr(sent));
    sent += more;
    MakeRound(3);
  }
  EXPECT_LT(sent, bytes.size());
  client.Finish();
  // Not EXPECT_EQ, which would print them.
  EXPECT_TRUE(accepted.ReceiveAll() == bytes.substr(0, sent));
}

TEST_F(ProxyLinksTest, BytesKeepTheirOrderOnABadLink) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  ASSERT_TRUE(links_
                  ->Set(1, 2,
                        {.latency_ms = 1,
                         .jitter_ms = 5,
                         .loss_per_million = 1000,
                         .bytes_per_second = 20 << 20})
                  .ok());
  const std::string bytes = AnyBytes(1 << 20);
  for (size_t at = 0; at < bytes.size(); at += bytes.size() / 64) {
    client.Send(absl::string_view(bytes).substr(at, bytes.size() / 64));
  }
  client.Finish();
  EXPECT_TRUE(accepted.ReceiveAll() == bytes);
}

TEST_F(ProxyLinksTest, LatencyIsThatOfOneDirection) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  ASSERT_TRUE(links_->Set(2, 1, {.latency_ms = 100}).ok());
  const int64_t begin_us = MonotonicUs();
  client.Send("?");
  ASSERT_EQ(accepted.Receive(1), "?");
  accepted.Send("!");
  ASSERT_EQ(client.Receive(1), "!");
  EXPECT_GE(MonotonicUs() - begin_us, 100'000);
}

TEST_F(ProxyLinksTest, HealingIsForWhatIsOnItsWayToo) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  // A quarter of an hour.
  ASSERT_TRUE(links_->Set(1, 2, {.bytes_per_second = 1}).ok());
  client.Send(std::string(1000, 'a'));
  MakeRound(3);
  EXPECT_TRUE(accepted.IsSilent());
  ASSERT_TRUE(links_->Heal().ok());
  EXPECT_EQ(accepted.Receive(1000).size(), 1000u);
}

TEST_F(ProxyLinksTest, AResetComesInTheMiddleOfWhatIsSent) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  const TestSocket other = Connect(3);
  const TestSocket other_accepted = server_.Accept();
  ASSERT_TRUE(links_->Reset(2, 1).ok());
  const std::string bytes = AnyBytes(1000);
  client.Send(bytes);
  const std::string part = accepted.ReceiveUntilReset();
  EXPECT_LT(part.size(), bytes.size());
  EXPECT_GT(part.size(), 0u);
  EXPECT_TRUE(absl::StartsWith(bytes, part));
  EXPECT_EQ(client.ReceiveUntilReset(), "");
  other.Send("a");
  EXPECT_EQ(other_accepted.Receive(1), "a");
}

TEST_F(ProxyLinksTest, AnIdleConnectionIsResetAsWell) {
  const TestSocket client = Connect(1);
  const TestSocket accepted = server_.Accept();
  ASSERT_TRUE(links_->Reset(1, 2).ok());
  EXPECT_EQ(client.ReceiveUntilReset(), "");
  EXPECT_EQ(accepted.ReceiveUntilReset(), "");
}

TEST_F(ProxyLinksTest, TheDeathOfOneEndIsToldTheOther) {
  const TestSocket client = Connect(1);
  TestSocket accepted = server_.Accept();
  client.Send("never read");
  MakeRound(3);
  accepted.Reset();
  EXPECT_EQ(client.ReceiveUntilReset(), "");
}

TEST_F(ProxyLinksTest, TheDeathOfOneEndPassesNoCutLink) {
  const TestSocket client = Connect(1);
  TestSocket accepted = server_.Accept();
  ASSERT_TRUE(links_->Set(2, 1, kCut).ok());
  accepted.Reset();
  client.Send("into the void");
  MakeRound(3);
  EXPECT_TRUE(client.IsSilent());
  ASSERT_TRUE(links_->Heal().ok());
  EXPECT_EQ(client.ReceiveUntilReset(), "");
}

TEST_F(ProxyLinksTest, OnlyTheNewestUnansweredConnectionsAreKept) {
  const TestSocket answered = Connect(1);
  const TestSocket accepted = server_.Accept();
  accepted.Send("!");
  ASSERT_EQ(answered.Receive(1), "!");
  ASSERT_TRUE(links_->Set(3, 2, kCut).ok());
  std::deque<TestSocket> waiting;
  while (waiting.size() <= kMaxUnansweredConnections) {
    waiting.push_back(Connect(3));
  }
  EXPECT_EQ(waiting[0].ReceiveUntilReset(), "");
  answered.Send("?");
  EXPECT_EQ(accepted.Receive(1), "?");
  EXPECT_TRUE(waiting[1].IsSilent());
}

TEST_F(ProxyLinksTest, NobodyListens) {
  const Links::Place nobody = links_->AddNode(4).value();
  const TestSocket client = TestSocket::Connect(1, nobody.advertise);
  EXPECT_EQ(client.ReceiveUntilReset(), "");
}

}  // namespace
}  // namespace quorate::faults
