#include "tools/image/configure.h"

#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/tls/authority.h"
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

  // Starts afresh with these named volumes, beside the image's anonymous ones.
  void Mount(std::initializer_list<const char*> points) {
    std::filesystem::remove_all(root_);
    std::string table = "1 0 0:1 / / rw\n";
    for (const char* point : {"/data", "/var/lib/zookeeper/data"})
      absl::StrAppend(&table, "2 1 0:1 /", std::string(64, 'a'), "/_data ",
                      point, " rw\n");
    for (const char* point : points)
      absl::StrAppend(&table, "3 1 0:1 /named/_data ", point, " rw\n");
    Put("/proc/self/mountinfo", table);
  }

  auto HasMemberIn(const std::string& data) {
    return HasSubstr(absl::StrCat("dir = \"", root_, data, "/coordd\""));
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
  Put("/data/coordd/state", "");
  EXPECT_EQ(Start({{"ZOO_TICK_TIME", "10"}}), "the image's defaults");
  EXPECT_EQ(Start({{"ZOOKEEPER_CLIENT_PORT", "2181"}}), "the image's defaults");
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

TEST_F(ConfigureTest, TheOnlyVoterAwaitsInitIfItListsAnObserver) {
  const std::string voter = "server.1=b:2888:3888;2181";
  EXPECT_THAT(Start({{"ZOO_MY_ID", "1"}, {"ZOO_SERVERS", voter}}),
              Not(HasSubstr("await-init")));
  EXPECT_THAT(
      Start({{"ZOO_MY_ID", "1"},
             {"ZOO_SERVERS", voter + " server.2=c:2888:3888:observer;2181"}}),
      HasSubstr("await-init = \"true\""));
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
  EXPECT_THAT(config, Not(HasSubstr("\nmetrics = ")));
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

TEST_F(ConfigureTest, TheNamedVolumeDecidesWhateverTheVariablesSuggest) {
  for (const char* data :
       {"/data", "/var/lib/zookeeper/data", "/bitnami/zookeeper/data"}) {
    for (const Environment& environment : std::initializer_list<Environment>{
             {{"ZOO_MY_ID", "1"}},
             {{"ZOOKEEPER_CLIENT_PORT", "2181"}},
             {{"ZOOKEEPER_DATA_DIR", root_ + "/unmounted"}},
             {{"ZOO_SERVER_ID", "1"}, {"ALLOW_ANONYMOUS_LOGIN", "yes"}}}) {
      Mount({data});
      EXPECT_THAT(Start(environment), HasMemberIn(data));
    }
  }
}

TEST_F(ConfigureTest, AMemberStaysWhereItIsAndTwoNeedAChoice) {
  Mount({"/data"});
  Put("/var/lib/zookeeper/data/coordd.conf", "");
  Put("/var/lib/zookeeper/data/coordd/state", "");
  EXPECT_THAT(Start({}), HasMemberIn("/var/lib/zookeeper/data"));
  Put("/data/coordd.conf", "");
  Put("/data/coordd/state", "");
  EXPECT_THAT(Start({}), HasSubstr("expected data in one place"));
  EXPECT_THAT(Start({{"ZOO_DATA_DIR", root_ + "/data"}}), HasMemberIn("/data"));
}

TEST_F(ConfigureTest, ANewMemberStopsAtFilesThatItWouldNotRead) {
  for (const char* path :
       {"/my zk/data/version-2/snapshot.1", "/data/logs/version-2/log.1",
        "/my zk/conf/zoo.cfg", "/var/lib/zookeeper/data/coordd/state"}) {
    Mount({"/data", "/my\\040zk"});
    Put(path, "");
    EXPECT_THAT(Start({}), HasSubstr("would not read")) << path;
    EXPECT_THAT(Start({{"ZOO_MY_ID", "1"}, {"IGNORE_UNREAD_FILES", "yes"}}),
                HasMemberIn("/data"));
    Put("/data/coordd/state", "");
    EXPECT_THAT(Start({}), HasMemberIn("/data"));
  }
}

TEST_F(ConfigureTest, ReadsTheNamedFileOrStops) {
  EXPECT_THAT(Start({{"ZOOCFG", root_ + "/conf/zoo.cfg"}, {"ZOO_PORT", "1"}}),
              HasSubstr("0.0.0.0:1\""));
  Put("/conf/zoo.cfg", "clientPort=2\n");
  Put("/conf/other.cfg", "clientPort=3\n");
  for (const std::string& name :
       {root_ + "/conf/other.cfg", std::string("other.cfg")})
    EXPECT_THAT(Start({{"ZOOCFG", name}}), HasSubstr("0.0.0.0:3\""));
  EXPECT_THAT(Start({{"ZOOCFG", "missing.cfg"}}), HasSubstr("error: "));
}

TEST_F(ConfigureTest, ConfluentsFileDoesNotHideItsVariables) {
  Put("/etc/kafka/zookeeper.properties", "clientPort=2181\n");
  Environment environment = {{"ZOOKEEPER_CLIENT_PORT", "2181"}};
  EXPECT_THAT(Start(environment), HasSubstr("founders"));
  environment["ZOOKEEPER_SERVERS"] = "a:1:2;b:1:2";
  EXPECT_THAT(Start(environment), HasSubstr("founders = \"1=a:1,2=b:1\""));
  environment["ZOOKEEPER_CLIENT_PORT"] = "2182";
  EXPECT_THAT(Start(environment), HasSubstr("disagree about clientPort"));
}

TEST_F(ConfigureTest, AnswersThreeWordsUnlessThereIsAWhitelist) {
  const auto three = HasSubstr("words = \"mntr,ruok,srvr\"");
  for (const char* name :
       {"ZOO_MY_ID", "ALLOW_ANONYMOUS_LOGIN", "ZOOKEEPER_CLIENT_PORT"}) {
    Environment environment = {{name, "1"}, {"ZOO_SERVER_ID", "1"}};
    EXPECT_THAT(Start(environment), three);
    environment["JVMFLAGS"] = "-Dzookeeper.4lw.commands.whitelist=stat";
    EXPECT_THAT(Start(environment), HasSubstr("words = \"srvr,stat\""));
  }
  EXPECT_THAT(Start({{"ZOO_4LW_COMMANDS_WHITELIST", "srvr"}}),
              HasSubstr("words = \"srvr\""));
  Put("/conf/zoo.cfg", "clientPort=2181\n");
  EXPECT_THAT(Start({}), three);
}

TEST_F(ConfigureTest, ReadsNoFileForAVariableThatHasNoEffect) {
  for (const char* name : {"ZOO_PID_FILE", "ZOO_CONF_FILE", "ZOO_LOG_FILE"})
    EXPECT_THAT(Start({{name, root_ + "/missing"}}), HasSubstr("founders"));
  for (const char* name : {"ZOO_SERVERS_FILE", "ZOO_SERVER_PASSWORDS_FILE"})
    EXPECT_THAT(Start({{name, root_ + "/missing"}}), HasSubstr("error: "));
}

TEST_F(ConfigureTest, DoesNotRepeatASecretThatIsGivenAsAFileName) {
  for (const char* name : {"ZOO_SERVER_PASSWORDS_FILE", "JVMFLAGS_FILE",
                           "ZOO_TLS_CLIENT_KEYSTORE_PASSWORD_FILE"}) {
    const std::string said = Start({{name, "top.secret"}});
    EXPECT_THAT(said, HasSubstr(absl::StrCat("error: ", name)));
    EXPECT_THAT(said, testing::Not(HasSubstr("top.secret")));
  }
  EXPECT_THAT(Start({{"ZOO_SERVERS_FILE", "conf/servers"}}),
              HasSubstr("conf/servers"));
  EXPECT_THAT(Start({{"ZOO_SERVER_PASSWORDS_FILE", "/missing.txt"}}),
              HasSubstr("/missing.txt"));
  const std::string said =
      Start({{"ZOO_TLS_CLIENT_ENABLE", "yes"},
             {"ZOO_TLS_CLIENT_KEYSTORE_FILE", "-----BEGIN KEY-----\nMIGHAg"}});
  EXPECT_THAT(said, HasSubstr("expected the name of a file"));
  EXPECT_THAT(said, testing::Not(HasSubstr("MIGHAg")));
}

TEST_F(ConfigureTest, HasTheDefaultsOfEachImage) {
  const Environment bitnami = {{"ALLOW_ANONYMOUS_LOGIN", "yes"},
                               {"ZOO_TICK_TIME", "100"},
                               {"ZOO_ENABLE_PROMETHEUS_METRICS", "yes"}};
  const std::string config = Start(bitnami);
  EXPECT_THAT(config, HasSubstr("max-session-ms = \"2000\""));
  EXPECT_THAT(config, HasSubstr("0.0.0.0:7000"));
  EXPECT_EQ(ReadVariables({{"ZOO_TLS_CLIENT_ENABLE", "true"}})
                ->zoo_cfg.at("ssl.clientAuth"),
            "need");
  EXPECT_THAT(Start({{"ALLOW_ANONYMOUS_LOGIN", "no"}}),
              HasSubstr("there are no logins"));
}

TEST_F(ConfigureTest, FindsAGuardWhereverTheImagesTakeOne) {
  constexpr char kFlag[] = "-Dzookeeper.audit.enable=true\r\n";
  Put("/secret", kFlag);
  for (const Environment& environment : std::initializer_list<Environment>{
           {{"JVMFLAGS_FILE", root_ + "/secret"}},
           {{"KAFKA_JMX_OPTS", kFlag}},
           {{"ZOO_CFG_audit_enable", "true"}}}) {
    EXPECT_THAT(Start(environment), HasSubstr("breaks: audit.enable"));
  }
  EXPECT_THAT(Start({{"JVMFLAGS_FILE", root_ + "/missing"}}),
              HasSubstr("error: JVMFLAGS_FILE"));
}

TEST_F(ConfigureTest, OnlyANewMemberStartsFromAProtectedRoot) {
  const Environment environment = {{"ZOO_ENABLE_AUTH", "yes"},
                                   {"ZOO_SERVER_USERS", "a"},
                                   {"ZOO_SERVER_PASSWORDS", "x"}};
  Mount({"/data"});
  const std::string config = Start(environment);
  EXPECT_THAT(config, HasSubstr("coordd.first-tree"));
  EXPECT_THAT(config, HasSubstr("\nfrom-zookeeper-empty = \"true\""));
  EXPECT_EQ(Start(environment), config);
  Mount({"/data"});
  Put("/data/coordd.conf", "");
  Put("/data/coordd/state", "");
  EXPECT_THAT(
      Start(environment),
      ::testing::AllOf(HasMemberIn("/data"), Not(HasSubstr("first-tree"))));
}

TEST_F(ConfigureTest, PutsNoStatusPageOnAGuardedOrSharedAdminPort) {
  const auto lacks_page =
      ::testing::AllOf(HasMemberIn("/data"), Not(HasSubstr("\nmetrics = ")));
  EXPECT_THAT(Start({{"ZOO_SERVERS", "localhost:1:2,localhost:3:4"}}),
              lacks_page);
  EXPECT_THAT(Start({{"ZOO_CFG_EXTRA", "admin.forceHttps=true"}}), lacks_page);
  auto other = Listener::Open({"127.0.0.1", 0});
  ASSERT_TRUE(other.ok());
  const Environment environment = {
      {"ZOO_ADMIN_SERVER_PORT_NUMBER", absl::StrCat((*other)->port())}};
  EXPECT_THAT(Start(environment), lacks_page);
  other->reset();
  EXPECT_THAT(Start(environment), HasSubstr("\nmetrics = "));
}

TEST_F(ConfigureTest, TheAdminPortKeepsPlaintextBesideTheMembersTls) {
  const absl::Time expiry = absl::Now() + absl::Hours(1);
  const CertificateAndKey ca = MakeAuthority("ca", expiry).value();
  const CertificateAndKey own =
      IssueCertificate(ca, "member:2", {"b"}, expiry).value();
  Put("/ca.pem", ca.cert);
  Put("/own.pem", own.key + own.cert);
  const int port = Listener::Open({"127.0.0.1", 0}).value()->port();
  const std::string config = Start(
      {{"ZOO_MY_ID", "2"},
       {"ZOO_SERVERS", "a:1:2,b:1:2"},
       {"ZOO_ADMIN_SERVER_PORT_NUMBER", absl::StrCat(port)},
       {"ZOO_CFG_EXTRA",
        absl::StrCat("sslQuorum=true ssl.quorum.keyStore.location=", root_,
                     "/own.pem ssl.quorum.trustStore.location=", root_,
                     "/ca.pem")}});
  EXPECT_THAT(config, HasSubstr("\ntls-cert = "));
  EXPECT_THAT(config, HasSubstr("\nzookeeper-admin-listen = "));
  EXPECT_THAT(config, Not(HasSubstr("\nmetrics = ")));
}

TEST_F(ConfigureTest, DerivesPasswordsOnlyForImportedData) {
  const auto derives = HasSubstr("zookeeper-derived-passwords = \"true\"");
  const auto draws = ::testing::AllOf(HasMemberIn("/data"), Not(derives));
  for (Environment environment : std::initializer_list<Environment>{
           {{"ZOO_MY_ID", "1"}},
           {{"ZOO_MY_ID", "2"}, {"ZOO_SERVERS", "a:1:2,b:1:2"}},
           {{"ZOO_MY_ID", "2"},
            {"ZOO_SERVERS", "server.1=a:1:2;3 server.2=b:1:2:observer;3"}},
           {{"ZOO_MY_ID", "1"}, {"COORDD_JOIN", "a:1"}},
           {{"ZOO_ENABLE_AUTH", "yes"},
            {"ZOO_SERVER_USERS", "a"},
            {"ZOO_SERVER_PASSWORDS", "x"}}}) {
    SCOPED_TRACE(::testing::PrintToString(environment));
    Mount({"/data"});
    EXPECT_THAT(Start(environment), draws);
    // Release 0.12.0 wrote the setting into every volume.
    Put("/data/coordd/state", "");
    Put("/data/coordd.conf", "zookeeper-derived-passwords = \"true\"\n");
    EXPECT_THAT(Start(environment), draws);
    environment["COORDD_FROM_ZOOKEEPER"] = "/elsewhere";
    EXPECT_THAT(Start(environment), derives);
    environment.erase("COORDD_FROM_ZOOKEEPER");
    // A restart after an import finds these files.
    Put("/data/version-2/snapshot.1", "");
    Put("/data/coordd.imported", "");
    EXPECT_THAT(Start(environment), derives);
  }
}

}  // namespace
}  // namespace quorate::tools::image
