#include "coord/base/bytes.h"

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(BytesTest, AreTheVeryBytesThatTheyWereMadeOf) {
  std::string text(1'000, 'x');
  const char* const data = text.data();
  const Bytes bytes = MakeBytes(std::move(text));
  EXPECT_EQ(bytes->data(), data);
  EXPECT_EQ(SizeOf(bytes), 1'000u);
  EXPECT_EQ(SizeOf(nullptr), 0u);
}

TEST(BytesPackerTest, KeepsEachRunWhateverComesAfterIt) {
  std::vector<std::string> texts;
  std::vector<Bytes> runs;
  {
    BytesPacker packer(100);
    for (size_t size = 0; size < 250; ++size) {
      texts.emplace_back(size, static_cast<char>('a' + size % 26));
      runs.push_back(packer.Pack(texts.back()));
    }
  }
  for (size_t i = 0; i < runs.size(); ++i) EXPECT_EQ(*runs[i], texts[i]);
}

TEST(BytesPackerTest, SharesABufferAsLongAsThereIsRoom) {
  BytesPacker packer(2 * BytesPacker::RoomFor(5));
  const Bytes first = packer.Pack("first");
  const Bytes next = packer.Pack("next");
  const Bytes beyond = packer.Pack("third");
  const auto share = [](const Bytes& a, const Bytes& b) {
    return !a.owner_before(b) && !b.owner_before(a);
  };
  EXPECT_TRUE(share(first, next));
  EXPECT_FALSE(share(next, beyond));
}

TEST(BytesPacker, TakesALongTextOverUnlessThatWastesMemory) {
  BytesPacker packer(64);
  for (const size_t capacity : {100'000, 200'000}) {
    std::string text(100'000, 'x');
    text.reserve(capacity);
    const char* const before = text.data();
    const Bytes bytes = packer.Take(std::move(text));
    EXPECT_EQ(*bytes, std::string(100'000, 'x'));
    EXPECT_EQ(bytes->data() == before, capacity == 100'000);
  }
}

}  // namespace
}  // namespace quorate
