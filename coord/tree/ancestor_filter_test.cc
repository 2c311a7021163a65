#include "coord/tree/ancestor_filter.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::tree {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(AncestorFilterTest, FindsWholeNamesFromTheRootDown) {
  AncestorFilter filter;
  for (const char* path : {"/a/bb/c", "/a/bb", "/a/b", "/", "/x"})
    filter.Add(path);
  EXPECT_THAT(filter.AncestorsOf("/a/bb/c"), ElementsAre("/", "/a/bb"));
  EXPECT_THAT(filter.AncestorsOf("/"), IsEmpty());
}

TEST(AncestorFilterTest, CountsHowOftenAPathWasAdded) {
  AncestorFilter filter;
  filter.Add("/a");
  filter.Add("/a");
  filter.Remove("/a");
  EXPECT_THAT(filter.AncestorsOf("/a/b"), ElementsAre("/a"));
  filter.Remove("/a");
  EXPECT_TRUE(filter.empty());
}

TEST(AncestorFilterTest, AnotherSubtreeCausesNoLookUpAtAnyDepth) {
  AncestorFilter filter;
  std::string watched;
  std::string written;
  for (int depth = 0; depth < 2'000; ++depth) {
    filter.Add(watched += "/b");
    written += "/a";
  }
  EXPECT_THAT(filter.AncestorsOf(written), IsEmpty());
}

}  // namespace
}  // namespace quorate::tree
