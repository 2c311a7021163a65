#include "coord/replica/client_message.h"

#include <cstddef>
#include <string>
#include <vector>

#include "coord/tree/reads.h"
#include "coord/tree/txn/txn_result.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

TEST(ServerMessage, CountsForWhatItTakes) {
  Reply reply;
  const size_t small = SizeOf(ServerMessage(reply));
  reply.result = tree::DataAnswer{.data = std::string(1000, 'x'), .stat = {}};
  EXPECT_GE(SizeOf(ServerMessage(reply)), small + 1000);
  reply.result = std::vector<tree::ReadAnswer>{
      tree::DataAnswer{.data = std::string(500, 'x'), .stat = {}},
      tree::ChildrenAnswer{.names = {std::string(500, 'x')}, .stat = {}}};
  EXPECT_GE(SizeOf(ServerMessage(reply)), small + 1000);
  reply.result = std::vector<std::string>{std::string(1000, 'x')};
  EXPECT_GE(SizeOf(ServerMessage(reply)), small + 1000);
  tree::TxnResult multi;
  multi.multi.resize(10);
  multi.multi[9].path = std::string(1000, 'x');
  reply.result = multi;
  EXPECT_GE(SizeOf(ServerMessage(reply)), small + 1000);
  WatchEvent event;
  event.path = std::string(1000, 'x');
  EXPECT_GE(SizeOf(ServerMessage(event)), 1000u);
}

}  // namespace
}  // namespace quorate::replica
