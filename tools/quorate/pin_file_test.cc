#include "tools/quorate/pin_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <sstream>
#include <string>

#include "absl/status/statusor.h"
#include "coord/client/session.h"
#include "gtest/gtest.h"
#include "tools/common/atomic_file.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr uint64_t kEpoch = uint64_t{1} << 32;

class PinFileTest : public ::testing::Test {
 protected:
  static client::Pin Pin(char id, uint64_t zxid) {
    return {.ensemble_id = std::string(16, id), .highest_zxid = zxid};
  }

  const std::string path_ =
      testing::TempDir() + "/" +
      testing::UnitTest::GetInstance()->current_test_info()->name();
};

TEST_F(PinFileTest, NoFileIsNoPin) {
  const absl::StatusOr<client::Pin> pin = LoadPin(path_);
  ASSERT_TRUE(pin.ok()) << pin.status();
  EXPECT_EQ(*pin, client::Pin());
  EXPECT_TRUE(SavePin(path_, client::Pin()).ok());
  EXPECT_FALSE(FileExists(path_));
}

TEST_F(PinFileTest, OnlyGoesUp) {
  ASSERT_TRUE(SavePin(path_, Pin('a', kEpoch + 7)).ok());
  ASSERT_TRUE(SavePin(path_, Pin('a', kEpoch + 3)).ok());
  EXPECT_EQ(*LoadPin(path_), Pin('a', kEpoch + 7));
  ASSERT_TRUE(SavePin(path_, Pin('a', 2 * kEpoch)).ok());
  EXPECT_EQ(*LoadPin(path_), Pin('a', 2 * kEpoch));
}

TEST_F(PinFileTest, NeverChangesTheEnsemble) {
  ASSERT_TRUE(SavePin(path_, Pin('a', 1)).ok());
  EXPECT_EQ(ExitCodeOf(SavePin(path_, Pin('b', 2))), ExitCode::kRefused);
  EXPECT_EQ(*LoadPin(path_), Pin('a', 1));
}

TEST_F(PinFileTest, AFirstPinIsWrittenOnlyWhereThereIsNone) {
  std::ostringstream said;
  const Console console{.out = said, .err = said};
  const std::string id = Pin('a', 0).ensemble_id;
  EXPECT_EQ(SaveFirstPin(console, path_ + ".new", id), id);
  EXPECT_EQ(*LoadPin(path_ + ".new"), Pin('a', 0));

  ASSERT_TRUE(WriteFileAtomically(path_, FormatPin(Pin('b', 7))).ok());
  EXPECT_EQ(SaveFirstPin(console, path_, id), Pin('b', 7).ensemble_id);
  EXPECT_EQ(*LoadPin(path_), Pin('b', 7));
  EXPECT_FALSE(FileExists(path_ + ".lock"));
  EXPECT_EQ(said.str(), "");

  EXPECT_EQ(SaveFirstPin(console, path_ + ".missing/pin", id), id);
  EXPECT_TRUE(said.str().starts_with("warning: ")) << said.str();
}

TEST_F(PinFileTest, OnlyAMissingFileIsNoPin) {
  // Unlike a mode, a loop of links also stops root.
  ASSERT_EQ(symlink(path_.c_str(), path_.c_str()), 0);
  EXPECT_EQ(ExitCodeOf(LoadPin(path_ + "/pin").status()), ExitCode::kLocal);
}

TEST_F(PinFileTest, OtherUsersCanReadThePinAndItsLockButNoOtherFile) {
  const mode_t before = umask(0077);
  EXPECT_TRUE(SavePin(path_, Pin('a', 1)).ok());
  umask(before);
  ASSERT_TRUE(WriteFileAtomically(path_ + ".key", "secret").ok());
  const auto mode = [this](const char* suffix) {
    return static_cast<int>(
        std::filesystem::status(path_ + suffix).permissions());
  };
  EXPECT_EQ(mode(""), 0644);
  EXPECT_EQ(mode(".lock"), 0644);
  EXPECT_EQ(mode(".key"), 0600);
}

TEST_F(PinFileTest, OtherFilesStay) {
  ASSERT_TRUE(WriteFileAtomically(path_, "my diary\n").ok());
  EXPECT_EQ(ExitCodeOf(SavePin(path_, Pin('a', 1))), ExitCode::kLocal);
  EXPECT_EQ(*ReadFile(path_, 100), "my diary\n");
}

TEST_F(PinFileTest, RefusesAPipeWithoutWaitingForAWriter) {
  ASSERT_EQ(mkfifo(path_.c_str(), 0600), 0);
  EXPECT_EQ(ExitCodeOf(LoadPin(path_).status()), ExitCode::kLocal);
  EXPECT_EQ(ExitCodeOf(SavePin(path_, Pin('a', 1))), ExitCode::kLocal);
}

TEST_F(PinFileTest, Malformed) {
  const std::string good = FormatPin(Pin('a', kEpoch + 1));
  EXPECT_EQ(ParsePin(good), Pin('a', kEpoch + 1));
  EXPECT_FALSE(ParsePin(""));
  EXPECT_FALSE(ParsePin(good + " more"));
  EXPECT_FALSE(ParsePin("quorate-pin 2" + good.substr(13)));
  EXPECT_FALSE(ParsePin(good.substr(0, good.size() - 4)));
}

}  // namespace
}  // namespace quorate::tools
