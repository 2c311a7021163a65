#include "tools/image/configure.h"

#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/atomic_file.h"

namespace quorate::tools::image {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class ConfigureTest : public ::testing::Test {
 protected:
  ConfigureTest() { std::filesystem::remove_all(root_); }

  void Put(const std::string& path, const std::string& text) {
    std::filesystem::create_directories(DirectoryOf(root_ + path));
    std::ofstream(root_ + path) << text;
  }

  // Returns the written configuration, or why there is none.
  std::string Start(Environment environment, const char* hostname = "b") {
    const auto result = Configure({std::move(environment), hostname, root_});
    if (!result.ok()) return absl::StrCat("error: ", result.status().message());
    if (!result->has_value()) return "the image's defaults";
    const zk::Plan& plan = **result;
    for (const zk::Finding& finding : plan.findings) {
      if (finding.verdict == zk::Verdict::kBreaks)
        return "breaks: " + finding.subject + ": " + finding.text;
    }
    return ReadFile(plan.options.out, 10'000).value_or("not written");
  }

  const std::string root_ =
      zk::AbsolutePath(::testing::TempDir() + "/container");
};

TEST_F(ConfigureTest, KeepsTheDefaultsUnlessSomethingIsMeantForZooKeeper) {
  EXPECT_EQ(Start({{"ZOOKEEPER_SERVICE_HOST", "10.0.0.1"},
                   {"ZOOKEEPER_PORT", "tcp://10.0.0.1:2181"}}),
            "the image's defaults");
  Put("/data/coordd/state", "of release 0.3.0");
  EXPECT_EQ(Start({{"ZOO_TICK_TIME", "10"}}), "the image's defaults");
}

TEST_F(ConfigureTest, TheServerListsOfThreeImagesNameTheFounders) {
  for (const Environment& environment : std::initializer_list<Environment>{
           {{"ZOO_MY_ID", "2"},
            {"ZOO_SERVERS",
             "server.1=a:2888:3888;2181 server.2=b:2888:3888;0.0.0.0:2181"}},
           {{"ZOO_SERVER_ID", "2"},
            {"ZOO_SERVERS", "a:2888:3888,0.0.0.0:2888:3888"}},
           {{"ZOO_SERVER_ID", "2"},
            {"ZOO_SERVERS", "b:2888:3888::2,a:2888:3888::1"}},
           {{"ZOOKEEPER_SERVER_ID", "2"},
            {"ZOOKEEPER_CLIENT_PORT", "2181"},
            {"ZOOKEEPER_SERVERS", "a:2888:3888;b:2888:3888"}}}) {
    const std::string config = Start(environment);
    EXPECT_THAT(config, HasSubstr("founders = \"1=a:2888,2=b:2888\""));
    EXPECT_THAT(config, HasSubstr("advertise = \"b:2888\""));
    EXPECT_THAT(config, HasSubstr("zookeeper-listen = \"0.0.0.0:2181\""));
    EXPECT_THAT(config, Not(HasSubstr("from-zookeeper")));
  }
}

TEST_F(ConfigureTest, AContainerThatIsToldToJoinHasNoFounders) {
  EXPECT_THAT(Start({{"ZOO_MY_ID", "1"}}), HasSubstr("founders"));
  const std::string config =
      Start({{"ZOO_MY_ID", "1"}, {"COORDD_JOIN", "a:1"}});
  EXPECT_THAT(config, HasSubstr("\nlisten = \"0.0.0.0:7400\""));
  EXPECT_THAT(config, Not(HasSubstr("founders")));
}

TEST_F(ConfigureTest, ConvertsLoginsAndJvmFlagsAtEveryStart) {
  Environment environment = {{"ZOO_ENABLE_AUTH", "yes"},
                             {"ZOO_SERVER_USERS", "a,b"},
                             {"ZOO_SERVER_PASSWORDS", "x,y\"z"},
                             {"JVMFLAGS",
                              "-Djute.maxbuffer=2000000 "
                              "-Dzookeeper.sessionRequireClientSASLAuth=true"}};
  const std::string config = Start(environment);
  EXPECT_THAT(config, HasSubstr("zookeeper-require-login = \"sasl\""));
  EXPECT_THAT(config, HasSubstr("metrics = \"127.0.0.1:8080\""));
  EXPECT_THAT(config, HasSubstr("\nmax-znode-bytes = \"2000000\""));
  EXPECT_EQ(*ReadFile(root_ + "/data/coordd.users", 100), "a:x\nb:y\"z\n");
  Put("/data/coordd/state", "");
  environment["ZOO_MAX_CLIENT_CNXNS"] = "7";
  EXPECT_THAT(Start(environment), HasSubstr("per-address = \"7\""));
}

TEST_F(ConfigureTest, AMountedFileTakesThePlaceOfTheVariables) {
  Put("/conf/zoo.cfg", "dataDir=" + root_ + "/elsewhere\nclientPort=2000\n");
  const std::string config = Start({{"ZOO_PORT_NUMBER", "3000"}});
  EXPECT_THAT(config, HasSubstr("zookeeper-listen = \"0.0.0.0:2000\""));
  EXPECT_THAT(config, HasSubstr("/elsewhere/coordd\""));
}

TEST_F(ConfigureTest, UsesTheVolumeOfEachImage) {
  EXPECT_THAT(Start({{"ZOOKEEPER_CLIENT_PORT", "1"}}),
              HasSubstr("/var/lib/zookeeper/data/coordd\""));
  std::filesystem::remove_all(root_);
  Put("/proc/self/mountinfo", "1 2 3:4 /v /bitnami rw\n");
  EXPECT_THAT(Start({}), HasSubstr("/bitnami/zookeeper/data/coordd\""));
}

TEST_F(ConfigureTest, RefusesToDropAGuard) {
  EXPECT_THAT(Start({{"ZOO_NEW_TLS_SWITCH", "no"}, {"ZOO_HEAP_SIZE", "1"}}),
              HasSubstr("founders"));
  EXPECT_THAT(Start({{"ZOO_NEW_TLS_SWITCH", "yes"}}),
              HasSubstr("breaks: ZOO_NEW_TLS_SWITCH"));
  EXPECT_THAT(Start({{"ZOO_ENABLE_QUORUM_AUTH", "yes"}}),
              HasSubstr("breaks: quorum.auth"));
  EXPECT_THAT(Start({{"ZOOKEEPER_AUTH_PROVIDER_1", "com.example.Own"}}),
              HasSubstr("breaks: authProvider.1"));
}

TEST_F(ConfigureTest, RefusesARandomHostNameForItsOwnLine) {
  EXPECT_THAT(
      Start({{"ZOO_SERVERS", "0.0.0.0:2888:3888,b:2888:3888"}}, "0123456789ab"),
      HasSubstr("set `hostname:`"));
}

TEST_F(ConfigureTest, ServesNeitherEmptyNorAloneBesideZooKeepersFiles) {
  Put("/data/version-2/snapshot.1", "damaged");
  EXPECT_THAT(Start({}), HasSubstr("breaks: the data"));
  Put("/data/version-2/currentEpoch", "1");
  EXPECT_THAT(Start({}), HasSubstr("nothing lists the servers"));
  Put("/data/coordd/state", "");
  EXPECT_THAT(Start({}), HasSubstr("did not start from them"));
  Put("/data/coordd.imported", "");
  EXPECT_EQ(Start({}), "the image's defaults");
}

}  // namespace
}  // namespace quorate::tools::image
