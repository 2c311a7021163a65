#include "tools/cluster/log_size.h"

#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

class LogSizeTest : public testing::Test {
 protected:
  using Words = std::vector<std::string>;

  void TearDown() override {
    unsetenv("COORDD_SEGMENT_BYTES");
    unsetenv("COORDD_CONFIG");
  }

  // What a member gets in a cluster that was created with `given`.
  std::string Variable(const Words& given) const {
    EXPECT_EQ(WithoutDefaultLogSize(WithDefaultLogSize(given)), given);
    return LogSizeVariable(WithDefaultLogSize(given), home_).value_or("");
  }

  const std::string home_ = testing::TempDir();
};

constexpr char kEightMiB[] = "COORDD_SEGMENT_BYTES=8388608";

TEST_F(LogSizeTest, TheDefaultIsEightMiB) {
  EXPECT_EQ(Variable({"--rejoin"}), kEightMiB);
}

TEST_F(LogSizeTest, AFlagWins) {
  EXPECT_EQ(Variable({"--rejoin", "--segment-bytes=4MiB"}), "");
  EXPECT_EQ(Variable({"--segment-bytes", "4194304"}), "");
}

TEST_F(LogSizeTest, AVariableWins) {
  setenv("COORDD_SEGMENT_BYTES", "4194304", 1);
  EXPECT_EQ(Variable({}), "");
}

TEST_F(LogSizeTest, AConfigurationFileWinsOnlyIfItHasASize) {
  const std::string path = home_ + "/sized.conf";
  std::ofstream(path) << "segment-bytes = 4194304\n";
  std::ofstream(home_ + "/plain.conf") << "# segment-bytes = 1\nrejoin\n";
  EXPECT_EQ(Variable({"--config=" + path}), "");
  EXPECT_EQ(Variable({"--config", "sized.conf"}), "");
  setenv("COORDD_CONFIG", path.c_str(), 1);
  EXPECT_EQ(Variable({}), "");
  EXPECT_EQ(Variable({"--config=plain.conf"}), kEightMiB);
  EXPECT_EQ(Variable({"--config=missing.conf"}), kEightMiB);
}

}  // namespace
}  // namespace quorate::tools
