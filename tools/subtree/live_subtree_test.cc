#include "tools/subtree/live_subtree.h"

#include <cstddef>
#include <sstream>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/client/types.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/subtree/testing/fake_tree_session.h"

namespace quorate::tools {
namespace {

// The first pass reads /t, /t/a, /t/b and the ephemeral /t/e, in this order.
constexpr size_t kFirstPassRequests = 12;
constexpr char kLastRequest[] = "ls /t/e";

struct LiveExportCase {
  const char* before_request;  // the first such one
  void (*act)(FakeTreeSession& session);
  const char* expected;
  absl::Duration timeout = absl::Minutes(1);
};

absl::StatusOr<Subtree> ExportDuring(const LiveExportCase& row,
                                     FakeTreeSession& session) {
  for (const char* path : {"/t", "/t/a", "/t/b"}) session.Create(path);
  session.Create("/t/e", {}, /*ephemeral_owner=*/7);
  session.before_request = [&, is_done = false](const auto& request) mutable {
    if (is_done || request != row.before_request) return;
    is_done = true;
    row.act(session);
  };
  std::ostringstream out;
  size_t ephemerals = 0;
  return LiveSubtree({out, out}, session, "/t", row.timeout, ephemerals);
}

TEST(LiveSubtreeTest, ReadsAgainOnlyWhatAnEventHasOutdated) {
  // `expected` has the znodes that are read again, and then the result.
  const std::vector<LiveExportCase> cases = {
      {kLastRequest, [](auto&) {}, "| /t= /t/a= /t/b="},
      {kLastRequest, [](auto& s) { s.SetData("/t/a", "new"); },
       "/t/a | /t= /t/a=new /t/b="},
      {"get /t/a", [](auto& s) { s.SetData("/t/a", "new"); },
       "| /t= /t/a=new /t/b="},
      {kLastRequest, [](auto& s) { s.SetData("/t/e", "new"); },
       "| /t= /t/a= /t/b="},
      {kLastRequest, [](auto& s) { s.Create("/t/a/c"); },
       "/t/a /t/a/c | /t= /t/a= /t/a/c= /t/b="},
      {"get /t/a", [](auto& s) { s.Create("/t/a/c"); },
       "/t/a/c | /t= /t/a= /t/a/c= /t/b="},
      {kLastRequest, [](auto& s) { s.Delete("/t/a"); }, "/t /t/a | /t= /t/b="},
      {"get /t/a", [](auto& s) { s.Delete("/t/a"); }, "/t | /t= /t/b="},
      {kLastRequest,
       [](auto& s) {
         s.Delete("/t/a");
         s.Create("/t/a");
       },
       "/t /t/a | /t= /t/a= /t/b="},
  };
  for (const LiveExportCase& row : cases) {
    FakeTreeSession session;
    const auto subtree = ExportDuring(row, session);
    ASSERT_TRUE(subtree.ok()) << row.expected << ": " << subtree.status();
    std::string found;
    for (size_t i = kFirstPassRequests; i < session.requests.size(); ++i) {
      if (session.requests[i].starts_with("get "))
        absl::StrAppend(&found, session.requests[i].substr(4), " ");
    }
    found += "|";
    for (const client::Create& znode : *subtree)
      absl::StrAppend(&found, " ", znode.path, "=", znode.data);
    EXPECT_EQ(found, row.expected);
  }
}

TEST(LiveSubtreeTest, RefusesWhatItCannotShowAtOneMoment) {
  const std::vector<LiveExportCase> cases = {
      {kLastRequest, [](auto& s) { s.Notify(client::EventType::kGap, "/t"); },
       "/t has had changes that could not be followed"},
      {kLastRequest, [](auto& s) { s.SetData("/t/b", "new"); },
       "/t/b never stops changing", absl::ZeroDuration()},
      {kLastRequest, [](auto& s) { s.SetAcl("/t/a", {}); },
       "/t/a got another ACL"},
      // The parent is read again, and counts a child of which no event came.
      {kLastRequest,
       [](auto& s) {
         s.denied = {"get /t/private"};
         s.Create("/t/private");
         s.SetData("/t", "new");
       },
       "/t has got children that cannot be read"},
  };
  for (const LiveExportCase& row : cases) {
    FakeTreeSession session;
    const auto subtree = ExportDuring(row, session);
    EXPECT_EQ(KindOf(subtree.status()), "SubtreeChanged");
    EXPECT_THAT(subtree.status().ToString(), testing::HasSubstr(row.expected));
  }
}

}  // namespace
}  // namespace quorate::tools
