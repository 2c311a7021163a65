#include "tools/zookeeper/running_server.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "gtest/gtest.h"

namespace quorate::tools::zk {
namespace {

namespace fs = std::filesystem;

TEST(RunningServerTest, TheFlagsAreThoseOfTheServerWithThisFile) {
  const std::string home = AbsolutePath(::testing::TempDir() + "/processes");
  fs::remove_all(home);
  const auto add = [&](const std::string& pid, const std::string& flag,
                       const std::string& file, uid_t user = getuid()) {
    const std::string process = home + "/proc/" + pid;
    fs::create_directories(process);
    fs::create_symlink("/", process + "/root");
    fs::create_symlink(home, process + "/cwd");
    std::ofstream(fs::path(home) / file) << "";
    std::ofstream(process + "/status")
        << "Name:\tjava\nUid:\t" << user << "\t0\t0\t0\n";
    std::ofstream(process + "/environ") << "JAVA_TOOL_OPTIONS=-Da=0 -Db=2";
    std::ofstream(process + "/cmdline") << absl::StrJoin(
        std::vector<std::string>{
            "/usr/bin/java", flag,
            "org.apache.zookeeper.server.quorum.QuorumPeerMain", file},
        std::string(1, '\0'));
  };
  add("1", "-Da=one word", home + "/one.cfg");
  add("2", "@arguments", "two.cfg");
  Plan plan;
  const auto flags_of = [&](const char* file) {
    plan = {.options = {.zoo_cfg = home + file}};
    return FindJvmFlags(home, plan, home + "/proc");
  };
  EXPECT_EQ(flags_of("/one.cfg"), (Properties{{"a", "one word"}, {"b", "2"}}));
  EXPECT_EQ(flags_of("/none.cfg"), std::nullopt);
  EXPECT_EQ(flags_of("/two.cfg"), std::nullopt);
  std::ofstream(home + "/arguments") << "-Xmx1g\n-Db=3\n";
  EXPECT_EQ(flags_of("/two.cfg"), (Properties{{"a", "0"}, {"b", "3"}}));

  add("3", "-Da=stranger", "three.cfg", getuid() + 1);
  EXPECT_EQ(flags_of("/three.cfg"), std::nullopt);
  add("4", "-Da=root", "three.cfg", 0);
  EXPECT_EQ(flags_of("/three.cfg"), (Properties{{"a", "root"}, {"b", "2"}}));
  EXPECT_EQ(plan.findings.back().text, "read from process 4");
  add("5", "-Da=second", "three.cfg");
  EXPECT_EQ(flags_of("/three.cfg"), Properties());
  EXPECT_EQ(plan.Count(Verdict::kBreaks), 1);
}

}  // namespace
}  // namespace quorate::tools::zk
