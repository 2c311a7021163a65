#include "coord/zookeeper/protocol/requests.h"

#include "coord/zookeeper/protocol/opcodes.h"
#include "coord/zookeeper/protocol/testing/test_connection.h"
#include "gtest/gtest.h"

namespace quorate::zookeeper {
namespace {

// The expectations are those of ZooKeeper 3.8.
TEST(RequestsTest, TheContainerModeNeedsItsOpcodeExceptInAMulti) {
  constexpr int kContainerMode = 4;
  for (const Opcode opcode :
       {Opcode::kCreate, Opcode::kCreate2, Opcode::kCreateContainer}) {
    for (const bool in_multi : {false, true}) {
      SCOPED_TRACE(testing::Message() << "opcode " << static_cast<int>(opcode)
                                      << ", in a multi: " << in_multi);
      Frame frame(1, in_multi ? Opcode::kMulti : opcode);
      if (in_multi) frame.Op(opcode);
      frame.String("/a").String("").OpenAcl().Int(kContainerMode);
      if (in_multi) frame.EndOfOps();
      TestConnection client;
      client.Send(HandshakeFrame().Bytes() + frame.Bytes());
      const auto& znodes = client.harness().member(1).state().tree();
      EXPECT_NE(znodes.Find("/a"), nullptr);
      EXPECT_EQ(!znodes.containers().empty(),
                in_multi || opcode == Opcode::kCreateContainer);
    }
  }
}

}  // namespace
}  // namespace quorate::zookeeper
