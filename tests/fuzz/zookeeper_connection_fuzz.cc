// Any bytes on the ZooKeeper port, in front of a real replica.

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/zookeeper/protocol/testing/test_connection.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

using zookeeper::Frame;
using zookeeper::Opcode;

std::vector<std::string> Seeds() {
  const std::string start =
      zookeeper::HandshakeFrame().Bytes() +
      Frame(1, Opcode::kCreate2).String("/a").Int(-1).OpenAcl().Int(0).Bytes();
  std::vector<std::string> seeds = {"ruok",
                                    zookeeper::HandshakeFrame(5).Bytes()};
  for (const Frame& request :
       std::vector<Frame>{Frame(2, Opcode::kCreateTtl)
                              .String("/a/b")
                              .String("x")
                              .OpenAcl()
                              .Int(5)
                              .Long(9),
                          Frame(2, Opcode::kSetAcl)
                              .String("/a")
                              .Int(1)
                              .Int(1)
                              .String("ip")
                              .String("::1/9")
                              .Int(-1),
                          Frame(2, Opcode::kMulti)
                              .Op(Opcode::kSetData)
                              .String("/a")
                              .String("x")
                              .Int(0)
                              .Op(Opcode::kCreateContainer)
                              .String("/b")
                              .Int(-1)
                              .OpenAcl()
                              .Int(4)
                              .EndOfOps(),
                          Frame(2, Opcode::kMultiRead)
                              .Op(Opcode::kGetChildren)
                              .String("/")
                              .Bool(false)
                              .EndOfOps(),
                          Frame(-8, Opcode::kSetWatches2)
                              .Long(0)
                              .Int(1)
                              .String("/a")
                              .Int(0)
                              .Int(0)
                              .Int(0)
                              .Int(1)
                              .String("/"),
                          Frame(-4, Opcode::kAuth)
                              .Int(0)
                              .String("digest")
                              .String("super:hash"),
                          Frame(2, Opcode::kAddWatch).String("/a").Int(1),
                          Frame(2, Opcode::kRemoveWatches).String("/a").Int(3),
                          Frame(2, Opcode::kCloseSession)}) {
    seeds.push_back(start + request.Bytes() +
                    Frame(3, Opcode::kDelete).String("/a").Int(-1).Bytes());
  }
  return seeds;
}

void TestInput(absl::string_view input) {
  zookeeper::TestConnection client;
  const std::string output = client.Send(input);
  // The output consists of whole frames, and every request has its answer.
  zookeeper::JuteReader frames(output);
  while (frames.remaining() > 0) frames.String();
  QUORATE_CHECK(frames.ok());
  QUORATE_CHECK(client.context.stats.outstanding_bytes == 0);
  QUORATE_CHECK(client.harness().member(1).stop_reason().ok());
}

const Target kTarget("zookeeper_connection", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
