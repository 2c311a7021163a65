#include "tools/common/console.h"

#include <ostream>
#include <sstream>
#include <string>

#include "absl/synchronization/notification.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/error_stream_lock.h"

namespace quorate::tools {
namespace {

// Notifies when it is first flushed with some text.
class WatchedBuffer final : public std::stringbuf {
 public:
  absl::Notification has_text;

 private:
  int sync() override {
    if (!view().empty() && !has_text.HasBeenNotified()) has_text.Notify();
    return 0;
  }
};

TEST(ConsoleTest, AWarningErasesTheProgressLineOnlyWhileItIsShown) {
  WatchedBuffer screen;
  std::ostream err(&screen);
  std::ostringstream out;
  const Console console{.out = out, .err = err, .err_is_terminal = true};
  const ErrorStreamLock lock(err);
  {
    const Progress progress(console, "waiting");
    screen.has_text.WaitForNotification();
    console.Warn("during");
  }
  EXPECT_THAT(screen.str(), testing::HasSubstr(" s\r\x1b[Kwarning: during\n"));
  screen.str("");
  console.Warn("afterwards");
  EXPECT_EQ(screen.str(), "warning: afterwards\n");
}

}  // namespace
}  // namespace quorate::tools
