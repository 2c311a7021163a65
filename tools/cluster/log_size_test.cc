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

  // The flags of a member of a cluster that was created with `given`.
  Words Passed(const Words& given) const {
    return FlagsToPass(WithDefaultLogSize(given), home_);
  }

  const std::string home_ = testing::TempDir();
};

TEST_F(LogSizeTest, TheDefaultIsEightMiB) {
  EXPECT_EQ(Passed({"--rejoin"}),
            (Words{"--segment-bytes", "8388608", "--rejoin"}));
  EXPECT_EQ(WithoutDefaultLogSize(Passed({"--rejoin"})), Words{"--rejoin"});
}

TEST_F(LogSizeTest, AFlagWins) {
  for (const Words& given : {Words{"--rejoin", "--segment-bytes=4MiB"},
                             Words{"--segment-bytes", "4194304"}}) {
    EXPECT_EQ(Passed(given), given);
  }
}

TEST_F(LogSizeTest, AVariableWinsOverTheDefaultButNotOverAFlag) {
  const Words saved = WithDefaultLogSize({});
  setenv("COORDD_SEGMENT_BYTES", "4194304", 1);
  EXPECT_EQ(FlagsToPass(saved, home_), Words());
  EXPECT_EQ(Passed({"--segment-bytes=8388608"}),
            Words{"--segment-bytes=8388608"});
}

TEST_F(LogSizeTest, AConfigurationFileWinsOnlyIfItHasASize) {
  const std::string path = home_ + "/sized.conf";
  std::ofstream(path) << "segment-bytes = 4194304\n";
  std::ofstream(home_ + "/plain.conf") << "# segment-bytes = 1\nrejoin\n";
  for (const Words& given :
       {Words{"--config=" + path}, Words{"--config", "sized.conf"}}) {
    EXPECT_EQ(Passed(given), given);
  }
  setenv("COORDD_CONFIG", path.c_str(), 1);
  EXPECT_EQ(Passed({}), Words());
  for (const char* flag : {"--config=plain.conf", "--config=missing.conf"}) {
    EXPECT_EQ(Passed({flag}), (Words{"--segment-bytes", "8388608", flag}));
  }
}

}  // namespace
}  // namespace quorate::tools
