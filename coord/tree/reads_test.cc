#include "coord/tree/reads.h"

#include <cstddef>
#include <cstdlib>
#include <new>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/tree/error.h"
#include "coord/tree/testing/test_member.h"
#include "gtest/gtest.h"

namespace {

size_t g_allocated_bytes = 0;  // ever

}  // namespace

// None is inlined: g++ would warn of memory that is not freed by its own kind.
[[gnu::noinline]] void* operator new(size_t size) {
  void* memory = std::malloc(size);
  if (memory == nullptr) std::abort();
  g_allocated_bytes += size;
  return memory;
}
// Without this, the address sanitizer's own would be paired with free().
void* operator new(size_t size, const std::nothrow_t&) noexcept {
  return operator new(size);
}

[[gnu::noinline]] void operator delete(void* memory) noexcept {
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, size_t) noexcept {
  std::free(memory);
}

namespace quorate::tree {
namespace {

const Identity kAnn = {"digest", "ann:secret"};

class ReadsTest : public testing::Test {
 protected:
  ReadsTest() {
    member_.Create("/a", "data");
    member_.Create("/a/2");
    member_.Create("/a/1");
    member_.Create("/a/1/x", "", CreateMode::kEphemeral);
    member_.Create("/a1", "", CreateMode::kEphemeral);
    CreateRequest create = MakeCreate("/secret");
    create.acl = {{kAllPermissions, kAnn}};
    member_.Ask(create);
    create.path = "/readable";
    create.acl.push_back({kRead, {"world", "anyone"}});
    member_.Ask(create);
  }

  const Reads& anyone() const { return anyone_; }
  const Reads& ann() const { return ann_; }

  TestMember member_;
  std::vector<Identity> identities_ = {kAnn};
  Reads anyone_{member_.state(), {}};
  Reads ann_{member_.state(), identities_};
};

TEST_F(ReadsTest, AnswersWhatThereIs) {
  EXPECT_EQ(anyone().GetData("/a")->data, "data");
  EXPECT_EQ(anyone().GetData("/a")->stat.num_children, 2);
  EXPECT_EQ(anyone().Exists("/a")->data_length, 4);
  EXPECT_EQ(anyone().GetChildren("/a")->names,
            (std::vector<std::string>{"1", "2"}));
  EXPECT_EQ(*anyone().GetAllChildrenNumber("/a"), 3u);
  EXPECT_EQ(*anyone().GetAllChildrenNumber("/a/2"), 0u);
  EXPECT_EQ(*anyone().GetAllChildrenNumber("/"), 10u);
}

TEST_F(ReadsTest, AnswersErrorsAsZooKeeperDoes) {
  for (const char* path : {"/x", "", "a", "/a/", "//"}) {
    EXPECT_EQ(ErrorCodeOf(anyone().GetData(path).status()), ErrorCode::kNoNode);
    EXPECT_EQ(ErrorCodeOf(anyone().Exists(path).status()), ErrorCode::kNoNode);
  }
  EXPECT_EQ(ErrorCodeOf(anyone().Exists(std::string("/\0", 2)).status()),
            ErrorCode::kBadArguments);
  EXPECT_EQ(ErrorCodeOf(anyone().GetData("/secret").status()),
            ErrorCode::kNoAuth);
  EXPECT_EQ(ErrorCodeOf(anyone().Exists("/secret").status()),
            ErrorCode::kNoAuth);
  EXPECT_EQ(ErrorCodeOf(anyone().GetChildren("/secret").status()),
            ErrorCode::kNoAuth);
  EXPECT_EQ(ErrorCodeOf(anyone().GetAllChildrenNumber("/secret").status()),
            ErrorCode::kNoAuth);
  EXPECT_EQ(ErrorCodeOf(anyone().GetAcl("/secret").status()),
            ErrorCode::kNoAuth);
  EXPECT_TRUE(ann().GetData("/secret").ok());
}

TEST_F(ReadsTest, ShowsDigestsToAdministratorsAlone) {
  EXPECT_EQ(anyone().GetAcl("/readable")->acl[0].identity.id, "ann:x");
  EXPECT_EQ(ann().GetAcl("/readable")->acl[0].identity, kAnn);
}

TEST_F(ReadsTest, ListsEphemeralsByThePrefixOfTheirText) {
  const auto list = [this](const char* prefix) {
    return anyone().GetEphemerals(TestMember::kSession, prefix);
  };
  EXPECT_EQ(list("/"), (std::vector<std::string>{"/a/1/x", "/a1"}));
  EXPECT_EQ(list(""), list("/"));
  EXPECT_EQ(list("/a"), list("/"));
  EXPECT_EQ(list("/a/"), std::vector<std::string>{"/a/1/x"});
  EXPECT_TRUE(anyone().GetEphemerals({7}, "/").empty());
}

TEST_F(ReadsTest, AMultiReadAnswersEachByItself) {
  const ReadOp ops[] = {{ReadOp::Kind::kGetData, "/a"},
                        {ReadOp::Kind::kGetData, "/x"},
                        {ReadOp::Kind::kGetChildren, "/a"},
                        {ReadOp::Kind::kGetChildren, "/secret"}};
  const std::vector<ReadAnswer> answers = *MultiRead(anyone(), ops);
  ASSERT_EQ(answers.size(), 4u);
  EXPECT_EQ(std::get<DataAnswer>(answers[0]).data, "data");
  EXPECT_EQ(ErrorCodeOf(std::get<absl::Status>(answers[1])),
            ErrorCode::kNoNode);
  EXPECT_EQ(std::get<ChildrenAnswer>(answers[2]).names.size(), 2u);
  EXPECT_EQ(ErrorCodeOf(std::get<absl::Status>(answers[3])),
            ErrorCode::kNoAuth);
}

// 4,096 ops of a few bytes could ask for 4 GB.
TEST_F(ReadsTest, AMultiReadIsNotAnsweredWithoutBound) {
  member_.Create("/big", std::string(1 << 19, 'x'));
  std::vector<ReadOp> ops(kMaxMultiReadBytes >> 19,
                          {ReadOp::Kind::kGetData, "/big"});
  EXPECT_EQ(ErrorCodeOf(MultiRead(anyone(), ops).status()),
            ErrorCode::kBadArguments);
  ops.pop_back();
  EXPECT_EQ(MultiRead(anyone(), ops)->size(), ops.size());
}

// A frame of requests that each copy 16 MiB to be refused would hold a member
// up for minutes.
TEST_F(ReadsTest, AMultiReadIsRefusedBeforeItIsAnswered) {
  member_.Create("/big", std::string(1 << 19, 'x'));
  const std::string name(500, 'x');
  for (int i = 0; i < 1'000; ++i) member_.Create(absl::StrCat("/a/", i, name));
  member_.Delete(absl::StrCat("/a/0", name));
  for (const ReadOp& op : {ReadOp{ReadOp::Kind::kGetData, "/big"},
                           ReadOp{ReadOp::Kind::kGetChildren, "/a"}}) {
    const std::vector<ReadOp> ops(40, op);
    const size_t before = g_allocated_bytes;
    EXPECT_EQ(ErrorCodeOf(MultiRead(anyone(), ops).status()),
              ErrorCode::kBadArguments);
    EXPECT_LT(g_allocated_bytes - before, size_t{64} << 10);
  }
}

}  // namespace
}  // namespace quorate::tree
