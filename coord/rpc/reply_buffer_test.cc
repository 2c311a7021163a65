#include "coord/rpc/reply_buffer.h"

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "coord/replica/testing/unshare.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/tree/tree.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.pb.h"

namespace quorate::rpc {
namespace {

using Kind = tree::ReadOp::Kind;

replica::Reply SharedReply(Kind kind) {
  tree::Tree tree;
  const tree::Acl acl = *tree.AclOf(tree.root());
  const consensus::Zxid zxid(1, 1);
  for (const std::string& path :
       std::vector<std::string>{"/a", "/a/b", "/a/" + std::string(300, 'c')})
    tree.Create(path, std::string(20'000, 'x'), acl, 0, zxid, 5);
  replica::Reply reply;
  reply.tag = 7;
  reply.zxid = zxid;
  reply.shared =
      std::make_shared<replica::SharedAnswer>(kind, *tree.Find("/a"));
  return reply;
}

std::string ParsedFrame(const std::vector<replica::ServerMessage>& messages) {
  grpc::ByteBuffer buffer;
  coord::v1::ServerFrame frame;
  EXPECT_TRUE(EncodeServerFrame(messages, buffer).ok());
  EXPECT_TRUE(ParseBuffer(buffer, frame).ok());
  EXPECT_EQ(frame.messages_size(), messages.size());
  return frame.SerializeAsString();
}

std::string ParsedResponse(const replica::Reply& reply) {
  grpc::ByteBuffer buffer;
  coord::v1::CallResponse response;
  EXPECT_TRUE(EncodeCallResponse({1, 2}, reply, buffer).ok());
  EXPECT_TRUE(ParseBuffer(buffer, response).ok());
  EXPECT_TRUE(response.has_reply());
  return response.SerializeAsString();
}

TEST(ReplyBufferTest, SharedAnswersParseLikeOrdinaryOnes) {
  const replica::Reply data = SharedReply(Kind::kGetData);
  const replica::Reply names = SharedReply(Kind::kGetChildren);
  replica::Reply plain_data = data;
  replica::Reply plain_names = names;
  replica::Unshare(plain_data);
  replica::Unshare(plain_names);
  const replica::Voters other = {{"host:1"}};
  EXPECT_EQ(
      ParsedFrame({other, data, names, other, names, other}),
      ParsedFrame({other, plain_data, plain_names, other, plain_names, other}));
  EXPECT_EQ(ParsedResponse(data), ParsedResponse(plain_data));
  EXPECT_EQ(ParsedResponse(names), ParsedResponse(plain_names));
}

}  // namespace
}  // namespace quorate::rpc
