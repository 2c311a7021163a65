#include "coord/replica/reads/answer_cache.h"

#include <cstddef>
#include <memory>
#include <string>

#include "coord/tree/acl.h"
#include "coord/tree/tree.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

class AnswerCacheTest : public testing::Test {
 protected:
  void Create(const std::string& path, size_t bytes) {
    tree_.Create(path, std::string(bytes, 'x'), tree::OpenAcl(), 0, {1, 1}, 0);
  }
  std::shared_ptr<const SharedAnswer> Get(const std::string& path) {
    return cache_.Get(tree::ReadOp::Kind::kGetData, path, *tree_.Find(path));
  }

  tree::Tree tree_;
  AnswerCache cache_;
};

TEST_F(AnswerCacheTest, SharesALargeAnswerUntilItsZnodeChanges) {
  Create("/small", AnswerCache::kMinAnswerBytes - 1);
  EXPECT_EQ(Get("/small"), nullptr);
  Create("/a", AnswerCache::kMinAnswerBytes);
  const auto first = Get("/a");
  EXPECT_EQ(Get("/a"), first);
  const std::string data(AnswerCache::kMinAnswerBytes, 'y');
  tree_.SetData("/a", data, 1, {1, 2}, 0);
  EXPECT_EQ(Get("/a")->bytes, data);
}

TEST_F(AnswerCacheTest, FreesWhatIsNotReadAnyMore) {
  Create("/a", AnswerCache::kMinAnswerBytes);
  const std::weak_ptr<const SharedAnswer> answer = Get("/a");
  cache_.Tick(AnswerCache::kGenerationMs);
  EXPECT_FALSE(answer.expired());
  cache_.Tick(AnswerCache::kGenerationMs);
  EXPECT_TRUE(answer.expired());
}

TEST_F(AnswerCacheTest, HoldsTwoGenerationsAtMost) {
  Create("/first", AnswerCache::kGenerationBytes);
  const std::weak_ptr<const SharedAnswer> first = Get("/first");
  for (const char* path : {"/second", "/third"}) {
    Create(path, AnswerCache::kGenerationBytes);
    EXPECT_NE(Get(path), nullptr);
  }
  EXPECT_TRUE(first.expired());
}

}  // namespace
}  // namespace quorate::replica
