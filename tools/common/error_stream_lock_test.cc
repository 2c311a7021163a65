#include "tools/common/error_stream_lock.h"

#include <algorithm>
#include <ostream>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "tools/common/console.h"

namespace quorate::tools {
namespace {

// Passes its text on to a screen only when it is flushed.
class BufferBeforeScreen final : public std::stringbuf {
 public:
  explicit BufferBeforeScreen(std::string& screen) : screen_(screen) {}

 private:
  int sync() override {
    if (!view().empty()) screen_ += view();
    str("");
    return 0;
  }

  std::string& screen_;
};

class ErrorStreamLockTest : public testing::Test {
 protected:
  ErrorStreamLockTest() { err_.tie(&out_); }

  std::string screen_;
  BufferBeforeScreen out_buffer_{screen_};
  BufferBeforeScreen err_buffer_{screen_};
  std::ostream out_{&out_buffer_};
  std::ostream err_{&err_buffer_};
  const Console console_{.out = out_, .err = err_};
};

TEST_F(ErrorStreamLockTest, AnotherThreadDoesNotFlushTheOutput) {
  const ErrorStreamLock lock(err_);
  out_ << "result\n";
  std::thread([this] { console_.Remark("remark"); }).join();
  EXPECT_EQ(screen_, "remark\n");
}

TEST_F(ErrorStreamLockTest, TheOwnersLinesKeepTheirOrder) {
  const ErrorStreamLock lock(err_);
  out_ << "result\n";
  console_.Remark("remark");
  EXPECT_EQ(screen_, "result\nremark\n");
}

TEST_F(ErrorStreamLockTest, EarlierOutputIsVisibleDuringAWait) {
  const ErrorStreamLock lock(err_);
  out_ << "result\n";
  {
    const Progress progress(console_, "waiting");
  }
  EXPECT_TRUE(screen_.starts_with("result\n")) << screen_;
}

TEST_F(ErrorStreamLockTest, LinesOfSeveralThreadsStayWhole) {
  constexpr int kLines = 20'000;
  const ErrorStreamLock lock(err_);
  const auto repeat = [this](const char* text) {
    for (int i = 0; i < kLines; ++i) console_.Remark(text);
  };
  std::thread other(repeat, "other");
  repeat("owner");
  other.join();
  const std::vector<std::string> lines = absl::StrSplit(screen_, '\n');
  EXPECT_EQ(std::ranges::count(lines, "other"), kLines);
  EXPECT_EQ(std::ranges::count(lines, "owner"), kLines);
}

}  // namespace
}  // namespace quorate::tools
