#include "coord/server/zookeeper_flags.h"

#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "coord/credential/digest.h"
#include "coord/server/flags.h"
#include "coord/zookeeper/sasl.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

ParsedFlags ParseWithPort(std::vector<const char*> argv) {
  argv.insert(argv.begin(),
              {"coordd", "--dir=d", "--listen=0.0.0.0:7400",
               "--advertise=a:7400", "--zookeeper-listen=0.0.0.0:2181"});
  return ParseFlags(static_cast<int>(argv.size()), argv.data());
}

TEST(ZooKeeperFlagsTest, AWildcardIsAdvertisedWithTheMembersHost) {
  EXPECT_EQ(
      ParseWithPort({}).settings.value_or(Settings()).replica.zookeeper_address,
      "a:2181");
  EXPECT_THAT(ParseWithPort({"--zookeeper-advertise=0.0.0.0:1"}).text,
              HasSubstr("can reach"));
}

TEST(ZooKeeperFlagsTest, APasswordInPlaceOfTheDigestIsRefusedAndNotShown) {
  const std::string error =
      ParseWithPort({"--zookeeper-super-digest=super:hunter2"}).text;
  EXPECT_THAT(error, HasSubstr("openssl sha1"));
  EXPECT_THAT(error, Not(HasSubstr("hunter2")));
}

TEST(ZooKeeperFlagsTest, ARequiredLoginClosesTheOtherPortsUnlessTurnedOff) {
  const auto is_closed = [](std::vector<const char*> flags) {
    const ParsedFlags parsed = ParseWithPort(std::move(flags));
    EXPECT_TRUE(parsed.settings.has_value()) << parsed.text;
    return parsed.settings.value_or(Settings()).zookeeper_clients_only;
  };
  const char* const login = "--zookeeper-require-login=digest";
  EXPECT_FALSE(is_closed({}));
  EXPECT_TRUE(is_closed({"--zookeeper-clients-only"}));
  EXPECT_TRUE(is_closed({login}));
  EXPECT_FALSE(is_closed({login, "--zookeeper-clients-only=false"}));
}

TEST(ZooKeeperFlagsTest, ALeaderWithoutAPortKnowsTheSuperDigest) {
  const std::string digest = DigestId("super:secret").value();
  const std::string flag = "--zookeeper-super-digest=" + digest;
  const char* argv[] = {"coordd", "--dir=d", "--listen=a:7400", flag.c_str()};
  EXPECT_EQ(
      ParseFlags(4, argv).settings.value_or(Settings()).replica.super_digest,
      digest);
}

TEST(ZooKeeperFlagsTest, TheUsersFileIsReadOrRefusedByLine) {
  const auto read = [](const char* text) {
    const std::string path = testing::TempDir() + "/users";
    std::ofstream(path) << text;
    return zookeeper::ReadSaslUsers(path);
  };
  EXPECT_EQ(*read("# users\n\nkafka:a:#b \n"),
            (zookeeper::SaslUsers{{"kafka", "a:#b"}}));
  for (const char* text : {"a:b\nc", "a:b\nc:", "a:b\na:c", "a:b\nc : d"}) {
    EXPECT_THAT(read(text).status().ToString(), HasSubstr("line 2"));
  }
}

TEST(ZooKeeperFlagsTest, AGuessedLoopbackAddressIsNotPublished) {
  const char* argv[] = {"coordd", "--dir=d", "--zookeeper-listen=0.0.0.0:2181"};
  for (const ParsedFlags& flags :
       {ParseFlags(3, argv), ParseWithPort({"--zookeeper-advertise=off"})}) {
    const replica::Options options =
        flags.settings.value_or(Settings()).replica;
    EXPECT_EQ(options.zookeeper_address, "");
    EXPECT_TRUE(options.hides_zookeeper_port);
  }
}

}  // namespace

}  // namespace quorate::server
