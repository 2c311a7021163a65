#include "broker/controller/producer_id_block.h"

#include "broker/controller/testing/test_office.h"
#include "broker/image/znodes.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(ProducerIdBlockTest, BlocksDoNotOverlap) {
  const TestOffice office;
  ProducerIdBlock first;
  ProducerIdBlock second;
  for (ProducerIdBlock* block : {&first, &first, &second}) {
    ASSERT_TRUE(block->Refill(*office.session).ok());
  }
  for (uint64_t id = 1; id <= kProducerIdBlock; ++id) {
    ASSERT_EQ(first.Take(), id);
  }
  EXPECT_FALSE(first.Take().has_value());
  EXPECT_EQ(second.Take(), uint64_t{kProducerIdBlock + 1});
}

}  // namespace
}  // namespace quorate::broker
