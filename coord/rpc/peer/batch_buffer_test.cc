#include "coord/rpc/peer/batch_buffer.h"

#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/base/bytes.h"
#include "coord/base/seeded_random.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/rpc/codec/testing/test_values.h"
#include "gtest/gtest.h"

namespace quorate::rpc {
namespace {

// Random proposals, with one more record among them.
AnyEnvelope ProposalsWith(Bytes payload, SeededRandom& random) {
  AnyEnvelope envelope = RandomEnvelope(
      consensus::Message(consensus::Proposals()).index(), random);
  consensus::Message& message = std::get<consensus::Envelope>(envelope).message;
  auto& records = std::get<consensus::Proposals>(message).records;
  consensus::Record& added = records.emplace_back();
  added.zxid = consensus::Zxid::FromValue(77);
  added.payload = std::move(payload);
  std::swap(added, records[random.Below(records.size())]);
  return envelope;
}

TEST(BatchBufferTest, APeerReadsWhatProtobufAloneWouldHaveSent) {
  SeededRandom random(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<AnyEnvelope> envelopes;
    coord::v1::PeerBatch expected;
    for (int i = 0; i <= round % 5; ++i) {
      const std::string padding(random.Below(200'000), 'x');
      const std::string payload = RandomBytes(random) + padding;
      envelopes.push_back(
          random.Below(2) == 0
              ? ProposalsWith(MakeBytes(payload), random)
              : RandomEnvelope(random.Below(kMessageKinds), random));
      std::visit([](auto& one) { one.to_address = "peer:1"; },
                 envelopes.back());
      ASSERT_TRUE(PutEnvelope(envelopes.back(), expected).ok());
    }
    PutSender(SenderOf(envelopes.front()), expected);
    expected.set_from_first_id(9);

    grpc::ByteBuffer buffer;
    ASSERT_EQ(EncodePeerBatch(std::move(envelopes), 9, buffer), 0U);
    coord::v1::PeerBatch received;
    ASSERT_TRUE(ParseBuffer(buffer, received).ok());
    ASSERT_TRUE(received.SerializeAsString() == expected.SerializeAsString())
        << "round " << round;
  }
}

TEST(BatchBufferTest, HoldsALargePayloadUntilTheBufferIsReleased) {
  SeededRandom random(2);
  Bytes payload = MakeBytes(std::string(1'000'000, 'x'));
  const Bytes::weak_type watched = payload;
  grpc::ByteBuffer buffer;
  EncodePeerBatch({ProposalsWith(std::move(payload), random)}, 1, buffer);
  EXPECT_FALSE(watched.expired());
  buffer.Clear();
  EXPECT_TRUE(watched.expired());
}

}  // namespace
}  // namespace quorate::rpc
