#include "tools/zookeeper/convert.h"

#include <openssl/pkcs12.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/time/clock.h"
#include "coord/runtime/config_file.h"
#include "coord/runtime/tls/authority.h"
#include "coord/runtime/tls/openssl.h"
#include "coord/tree/format.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/atomic_file.h"
#include "tools/zookeeper/export.h"
#include "tools/zookeeper/monitoring.h"

namespace quorate::tools::zk {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr char kThree[] =
    "clientPort=2181\nserver.1=A:2888:3888\nserver.2=b:2888:3888\n"
    "server.3=c:2888:3888:participant\n";

absl::Status NoProgress(absl::string_view, uint64_t, uint64_t) {
  return absl::OkStatus();
}

std::string Resolve(const std::string& host) {
  const std::map<std::string, std::string> hosts = {
      {"a", "10.0.0.1"}, {"b", "10.0.0.2"},         {"b.example", "10.0.0.2"},
      {"c", "::3"},      {"shadowed", "127.0.1.1"}, {"unknown", ""}};
  return hosts.contains(host) ? hosts.at(host) : host;
}

// In all texts, "~" stands for the test's directory.
class ConvertTest : public ::testing::Test {
 protected:
  void SetUp() override {
    fs::remove_all(home_);
    PutZnode(tree::OpenAcl());
    Put("zk/myid", "2\n");
  }

  std::string At(absl::string_view text) const {
    return absl::StrReplaceAll(text, {{"~", home_}});
  }
  void Put(const std::string& name, const std::string& content) const {
    std::ofstream(home_ + "/" + name) << content;
  }
  std::string Get(const std::string& name) const {
    return ReadFile(home_ + "/" + name, 1 << 20).value_or("missing");
  }

  // Gives ZooKeeper one znode, /app.
  void PutZnode(const tree::Acl& acl, const std::string& data = "") const {
    auto tree = std::make_unique<tree::Tree>();
    tree->Create("/app", data, acl, 0, {1, 1}, 0);
    fs::remove_all(At("~/zk/version-2"));
    ASSERT_TRUE(
        ExportToZooKeeper({{1, 1}, std::move(tree), {}, tree::kNewestFormat},
                          At("~/zk"), NoProgress)
            .ok());
  }

  absl::Status Run(const std::string& lines, const std::string& flags = "") {
    Put("zoo.cfg", At("dataDir=~/zk\ndataLogDir=~/zk/\n" + lines));
    const absl::StatusOr<Plan> plan =
        PlanConversion({.zoo_cfg = At("~/zoo.cfg"),
                        .jvm_flags = At("java " + flags),
                        .host = host_,
                        .directory = At("~/data"),
                        .out = At("~/coordd.conf"),
                        .certificates = certificates_,
                        .resolve = &Resolve},
                       NoProgress);
    if (plan.ok()) plan_ = *plan;
    return plan.status();
  }

  // Returns the subjects of what would break.
  std::vector<std::string> Breaks(const std::string& lines,
                                  const std::string& flags = "") {
    EXPECT_EQ(Run(lines, flags), absl::OkStatus());
    std::vector<std::string> subjects;
    for (const Finding& finding : plan_.findings) {
      if (finding.verdict == Verdict::kBreaks)
        subjects.push_back(finding.subject);
    }
    return subjects;
  }

  // As coordd reads it.
  std::string Flag(const std::string& name) const {
    const auto entries = ParseConfigFile(plan_.Config(/*shows_secrets=*/true));
    for (const ConfigEntry& entry : entries.value()) {
      if (entry.name != name) continue;
      return absl::StrReplaceAll(absl::StrJoin(entry.values, " "),
                                 {{home_, "~"}});
    }
    return "unset";
  }

  std::string Report() const {
    std::string text = plan_.Config(/*shows_secrets=*/false);
    for (const Finding& finding : plan_.findings)
      absl::StrAppend(&text, finding.subject, ": ", finding.text, "\n");
    return text;
  }

  // Writes ca.pem, and own.pem and own.p12 with a certificate for `hosts`.
  void MakeStores(const std::string& name,
                  const std::vector<std::string>& hosts) const {
    const absl::Time expiry = absl::Now() + absl::Hours(1);
    const CertificateAndKey ca = MakeAuthority("ca", expiry).value();
    CertificateAndKey own = IssueCertificate(ca, name, hosts, expiry).value();
    // This CA lets only Quorate's own names serve.
    const auto issued = openssl::ParseCertificates(own.cert);
    X509* cert = issued[0].get();
    X509_EXTENSION_free(X509_delete_ext(
        cert, X509_get_ext_by_NID(cert, NID_ext_key_usage, -1)));
    X509_sign(cert, openssl::ParseKey(ca.key).get(), EVP_sha256());
    own.cert = openssl::ToPem(*cert);
    Put("ca.pem", ca.cert);
    Put("own.pem", own.key + own.cert);
    const openssl::Owned<PKCS12, PKCS12_free> store(
        PKCS12_create("changeit", "own", openssl::ParseKey(own.key).get(), cert,
                      nullptr, 0, 0, 0, 0, 0));
    const openssl::Owned<BIO, BIO_free> file(
        BIO_new_file(At("~/own.p12").c_str(), "wb"));
    i2d_PKCS12_bio(file.get(), store.get());
  }

  const std::string home_ = AbsolutePath(::testing::TempDir() + "/convert");
  std::string host_;
  std::string certificates_;
  Plan plan_;
};

TEST_F(ConvertTest, AParticipantKeepsItsIdPortsAndBounds) {
  EXPECT_THAT(Breaks(absl::StrCat(kThree,
                                  "tickTime=2000\nmaxClientCnxns=0\n"
                                  "maxSessionTimeout=90000"),
                     "-Djute.maxbuffer=0x400000 -Dreadonlymode.enabled=true"),
              IsEmpty());
  for (const auto& [name, value] : std::map<std::string, std::string>{
           {"dir", "~/data"},
           {"id", "2"},
           {"listen", "b:2888"},
           {"advertise", "b:2888"},
           {"founders", "1=a:2888,2=b:2888,3=c:2888"},
           {"from-zookeeper", "~/zk"},
           {"from-zookeeper-logs", "~/zk"},
           {"zookeeper-listen", "0.0.0.0:2181"},
           {"zookeeper-advertise", "off"},
           {"min-session-ms", "4000"},
           {"max-session-ms", "90000"},
           {"zookeeper-max-connections-per-address", "0"},
           {"from-zookeeper-max-znode-bytes", "4194304"},
           {"zookeeper-words", "isro,srvr"},
           {"zookeeper-derived-passwords", "true"},
           {"zookeeper-read-only", "true"},
           {"metrics", "unset"}}) {
    EXPECT_EQ(Flag(name), value) << name;
  }
}

TEST_F(ConvertTest, MonitoringKeepsItsPortsAndGainsNoAccess) {
  const std::string lines = absl::StrCat(
      kThree, "metricsProvider.className=a.PrometheusMetricsProvider\n");
  EXPECT_THAT(Breaks(lines, "-Dcom.sun.management.jmxremote.port=9999"),
              IsEmpty());
  EXPECT_EQ(Flag("zookeeper-metrics-listen"), "0.0.0.0:7000");
  EXPECT_EQ(Flag("zookeeper-admin-listen"), "0.0.0.0:8080");
  EXPECT_EQ(Flag("metrics"), "unset");
  EXPECT_THAT(Report(), HasSubstr("JMX on port 9999: it goes away"));

  ASSERT_TRUE(
      Run(lines + "admin.serverAddress=::1", "-Dzookeeper.admin.serverPort=81")
          .ok());
  EXPECT_EQ(Flag("zookeeper-admin-listen"), "[::1]:81");
  for (const char* line :
       {"admin.enableServer=false", "admin.forceHttps=true"}) {
    ASSERT_TRUE(Run(lines + line).ok());
    EXPECT_EQ(Flag("zookeeper-admin-listen"), "unset") << line;
  }
  EXPECT_THAT(Report(), HasSubstr("port 8080 goes away"));
}

TEST_F(ConvertTest, ObserversJoinAndIdZeroIsMapped) {
  std::string servers = "server.0=z:1:2:participant;0.0.0.0:2181\n";
  for (int id = 1; id <= 5; ++id)
    absl::StrAppend(&servers, "server.", id, "=o", id, ":1:2:observer;2182\n");
  Put("dynamic.100000000", servers);
  EXPECT_THAT(Breaks("dynamicConfigFile=~/dynamic.100000000"), IsEmpty());
  EXPECT_EQ(Flag("join"), "z:1");
  EXPECT_EQ(Flag("observer"), "true");
  EXPECT_EQ(Flag("zookeeper-listen"), "0.0.0.0:2182");
  EXPECT_EQ(Flag("zookeeper-advertise"), "unset");
  EXPECT_EQ(Flag("founders"), "unset");
  EXPECT_EQ(Flag("from-zookeeper"), "unset");
  ASSERT_TRUE(WriteConversion(plan_).ok());
  EXPECT_TRUE(fs::is_empty(At("~/data")));

  Put("zk/myid", "0");
  EXPECT_THAT(Breaks("dynamicConfigFile=~/dynamic.100000000"), IsEmpty());
  EXPECT_EQ(Flag("id"), "256");
  EXPECT_EQ(Flag("founders"), "256=z:1");
  EXPECT_EQ(Flag("limit"), "max_learners=5");
}

TEST_F(ConvertTest, AStandaloneServerIsOneFounder) {
  fs::remove(At("~/zk/myid"));
  EXPECT_THAT(Run("clientPort=2181\nstandaloneEnabled=false").message(),
              HasSubstr("expected server.ID lines"));
  EXPECT_THAT(Breaks("clientPort=2181"), IsEmpty());
  EXPECT_EQ(Flag("listen"), "127.0.0.1:7400");
  EXPECT_EQ(Flag("founders"), "1=127.0.0.1:7400");
  host_ = "a.example";
  EXPECT_THAT(Breaks("clientPort=2181"), IsEmpty());
  EXPECT_EQ(Flag("founders"), "1=a.example:7400");
  EXPECT_THAT(Report(), HasSubstr("a.example:7400: anyone who reaches"));
}

TEST_F(ConvertTest, AWildcardInTheOwnLineNeedsTheHost) {
  const std::string lines = absl::StrCat(kThree, "server.2=0.0.0.0:2888:3888");
  EXPECT_THAT(Breaks(lines), ElementsAre("server.2"));
  host_ = "b";
  EXPECT_THAT(Breaks(lines), IsEmpty());
  EXPECT_EQ(Flag("listen"), "0.0.0.0:2888");
  EXPECT_EQ(Flag("founders"), "1=a:2888,2=b:2888,3=c:2888");
}

TEST_F(ConvertTest, ListsThatAreSpelledDifferentlyGiveTheSameFounders) {
  for (const char* line :
       {"server.1=10.0.0.1:2888:3888", "server.2=b.example:2888:3888",
        "server.3=[0:0:0:0:0:0:0:3]:2888:3888"}) {
    EXPECT_THAT(Breaks(absl::StrCat(kThree, line)), IsEmpty());
    EXPECT_EQ(Flag("founders"), "1=10.0.0.1:2888,2=10.0.0.2:2888,3=[::3]:2888");
    EXPECT_EQ(Flag("advertise"), "10.0.0.2:2888");
  }
  for (const char* host : {"shadowed", "unknown"}) {
    EXPECT_THAT(Breaks(absl::StrCat(
                    kThree, "server.1=10.0.0.1:1:2\nserver.2=", host, ":1:2")),
                ElementsAre("server.2"));
  }
}

TEST_F(ConvertTest, SaslBetweenServersIsReplacedByCertificates) {
  const std::string lines =
      absl::StrCat(kThree, "quorum.auth.serverRequireSasl=true");
  EXPECT_THAT(Breaks(lines), ElementsAre("quorum.auth.serverRequireSasl"));
  EXPECT_THAT(Report(), HasSubstr("quorate cert issue member:ID"));
  for (const char* name : {"ca.pem", "member-2.pem", "member-2.key"})
    Put(name, name);
  certificates_ = home_;
  EXPECT_THAT(Breaks(lines), IsEmpty());
  EXPECT_EQ(Flag("zookeeper-tls"), "off");
  ASSERT_TRUE(WriteConversion(plan_).ok());
  EXPECT_EQ(Get("coordd.key"), "member-2.key");
}

TEST_F(ConvertTest, WhatZooKeeperWouldRefuseIsAnError) {
  for (const auto& [line, message] : std::map<std::string, std::string>{
           {"tickTime=2000 # ms", "tickTime: expected a whole number"},
           {"clientPort=70000", "clientPort: expected a host and a port"},
           {"server.1=a", "server.1: expected HOST:PORT:PORT"},
           {"server.x=a:1:2", "found server.x"},
           {"minSessionTimeout=70000", "at most maxSessionTimeout"},
           {"dynamicConfigFile=~/none", "cannot read"},
           {"dataDir=", "found no dataDir"},
           {"dataDir=~", "myid"}}) {
    EXPECT_THAT(Run(kThree + line).message(), HasSubstr(message));
  }
}

TEST_F(ConvertTest, AGuardWithoutACounterpartBreaks) {
  for (const auto& [line, subject] : std::map<std::string, std::string>{
           {"group.1=1:2:3", "group.1"},
           {"authProvider.1=com.example.Ldap", "authProvider.1"},
           {"quorum.auth.serverRequireSasl=true",
            "quorum.auth.serverRequireSasl"},
           {"sessionRequireClientSASLAuth=true",
            "sessionRequireClientSASLAuth"},
           {"enforce.auth.enabled=true\nenforce.auth.schemes=digest,sasl",
            "enforce.auth.schemes"},
           {"audit.enable=true", "audit.enable"},
           {"dataLogDir=~", "the data"}}) {
    EXPECT_THAT(Breaks(kThree + line), ElementsAre(subject));
  }
}

TEST_F(ConvertTest, AServerOfAnEnsembleNeedsNoLogs) {
  fs::create_directories(At("~/logs/version-2"));
  EXPECT_THAT(Breaks(absl::StrCat(kThree, "dataLogDir=~/logs")), IsEmpty());
}

TEST_F(ConvertTest, KeysOfTheFileAreZooKeepersPropertiesAndOverrideFlags) {
  EXPECT_THAT(
      Breaks(absl::StrCat(kThree, "jute.maxbuffer=4194304\nsuperUser=a"),
             "-Dzookeeper.superUser=b -Dzookeeper.superUser.2=c "
             "-Dzookeeper.tickTime=1"),
      IsEmpty());
  EXPECT_EQ(Flag("super-users"), "sasl:a;sasl:c");
  EXPECT_EQ(Flag("from-zookeeper-max-znode-bytes"), "unset");
  EXPECT_EQ(Flag("min-session-ms"), "6000");
  EXPECT_THAT(Report(), HasSubstr("jute.maxbuffer: ZooKeeper ignores this"));
}

TEST_F(ConvertTest, AclsThatNoClientCouldSatisfyBreak) {
  PutZnode({{tree::kAllPermissions, {"sasl", "kafka"}}});
  EXPECT_THAT(Breaks(kThree), ElementsAre("ACLs"));
  EXPECT_THAT(Report(), HasSubstr("change them: /app\n"));
  Put("jaas", "Server { a.B required user_kafka=\"k\"; };");
  const std::string jaas = "-Djava.security.auth.login.config=~/jaas";
  EXPECT_THAT(Breaks(kThree, jaas), IsEmpty());
  EXPECT_THAT(Breaks(kThree, jaas + " -Dzookeeper.skipACL=yes"),
              ElementsAre("ACLs"));
  PutZnode(tree::OpenAcl());
  EXPECT_THAT(Breaks(kThree, "-Dzookeeper.skipACL=yes"), IsEmpty());
}

TEST_F(ConvertTest, ALargeZnodeNeedsTheServersLimit) {
  PutZnode(tree::OpenAcl(), std::string(2 << 20, 'x'));
  EXPECT_THAT(Breaks(kThree), ElementsAre("the data"));
  EXPECT_THAT(Breaks(kThree, "-Djute.maxbuffer=50000000"), IsEmpty());
  EXPECT_EQ(Flag("from-zookeeper-max-znode-bytes"), "16777216");
}

TEST_F(ConvertTest, TheLargestMultiGetsTimeToBeApplied) {
  EXPECT_THAT(Breaks(kThree, "-Djute.maxbuffer=2000000"), IsEmpty());
  EXPECT_EQ(Flag("election-ms"), "unset");
  EXPECT_THAT(Breaks(kThree, "-Djute.maxbuffer=10000000"), IsEmpty());
  EXPECT_EQ(Flag("election-ms"), "1852");
}

TEST_F(ConvertTest, AnOldReleaseKeepsItsWordsUnlessItHasAWhitelist) {
  const auto words = [&](const std::string& lines, const char* release) {
    EXPECT_EQ(Run("clientPort=2181\n" + lines), absl::OkStatus());
    KeepWordsOfOldRelease(
        absl::StrCat("Zookeeper version: ", release, ", built on"), plan_);
    return Flag("zookeeper-words");
  };
  const std::string most =
      "conf,cons,crst,dump,envi,isro,mntr,ruok,srst,srvr,stat,";
  EXPECT_EQ(words("", "3.4.14-4c25d480"), most + "wchs");
  EXPECT_EQ(words("", "3.4.6-1569965"), most + "wchc,wchp,wchs");
  EXPECT_EQ(words("", "3.10.0"), "srvr");
  EXPECT_EQ(words("", "?"), "srvr");
  EXPECT_THAT(Report(), HasSubstr("release is unknown"));
  EXPECT_EQ(words("4lw.commands.whitelist=ruok", "3.4.14"), "ruok,srvr");
  EXPECT_THAT(Report(), Not(HasSubstr("release is unknown")));
}

TEST_F(ConvertTest, PasswordsGoOnlyIntoPrivateFiles) {
  const std::string hash = "D/InIHSb7yEEbrWz8b9l71RjZJU=";
  Put("jaas", R"(Server { a.B required user_a="hush:${p}" user_super="x"; };)");
  EXPECT_THAT(
      Breaks(absl::StrCat(kThree, "sessionRequireClientSASLAuth=true\n",
                          "ssl.keyStore.password=hush\n",
                          "DigestAuthenticationProvider.superDigest=s:", hash),
             "-Djava.security.auth.login.config=~/jaas -Dp=1 "
             "-Dzookeeper.SASLAuthenticationProvider.superPassword=hush2"),
      IsEmpty());
  EXPECT_EQ(Flag("zookeeper-require-login"), "sasl");
  EXPECT_EQ(Flag("zookeeper-clients-only"), "true");
  EXPECT_EQ(Flag("zookeeper-sasl-users"), "~/coordd.users");
  EXPECT_EQ(Flag("zookeeper-super-digest"), "s:" + hash);
  EXPECT_THAT(Report(),
              Not(::testing::AnyOf(HasSubstr("hush"), HasSubstr(hash))));
  ASSERT_TRUE(WriteConversion(plan_).ok());
  EXPECT_EQ(Get("coordd.users"), "a:hush:1\nsuper:hush2\n");
  for (const char* file : {"~/coordd.users", "~/coordd.conf"})
    EXPECT_EQ(fs::status(At(file)).permissions(), fs::perms{0600}) << file;
}

TEST_F(ConvertTest, KerberosKeepsItsKeytab) {
  Put("jaas", At(R"(Server { com.sun.security.auth.module.Krb5LoginModule
      required keyTab="~/keytab" principal="zookeeper/b@R"; };)"));
  const std::string flags =
      "-Djava.security.auth.login.config=~/jaas "
      "-Dzookeeper.kerberos.removeHostFromPrincipal=true";
  EXPECT_THAT(Breaks(kThree, flags), ElementsAre(At("~/keytab")));
  Put("keytab", "");
  EXPECT_THAT(Breaks(kThree, flags), IsEmpty());
  EXPECT_EQ(Flag("zookeeper-principal"), "zookeeper/b@R");
  EXPECT_EQ(Flag("zookeeper-remove-host-from-principal"), "true");
}

TEST_F(ConvertTest, PemStoresAreUsedInPlace) {
  const std::string lines =
      absl::StrCat(kThree, "sslQuorum=true\nssl.quorum.keyStore.location=",
                   "~/own.pem\nssl.quorum.trustStore.location=~/ca.pem");
  MakeStores("zk", {"b"});
  EXPECT_THAT(Breaks(lines), IsEmpty());
  EXPECT_EQ(Flag("tls-key"), "~/own.pem");
  EXPECT_EQ(Flag("tls-roles"), "member=host");
  EXPECT_EQ(Flag("zookeeper-tls"), "off");
  EXPECT_EQ(Flag("limit"), "unset");
  EXPECT_EQ(Flag("tls-allow-plaintext"), "unset");
  EXPECT_THAT(Breaks(lines + "\nportUnification=true"), IsEmpty());
  EXPECT_EQ(Flag("tls-allow-plaintext"), "true");
  MakeStores("zk", {});
  EXPECT_THAT(Breaks(lines), IsEmpty());
  EXPECT_EQ(Flag("tls-roles"), "member=any");
  Put("ca.pem", MakeAuthority("other", absl::Now() + absl::Hours(1))->cert);
  EXPECT_THAT(Breaks(lines), ElementsAre("ssl.quorum.keyStore.location"));
}

TEST_F(ConvertTest, Pkcs12IsConvertedForClientsAlone) {
  MakeStores("zk", {"b"});
  const std::string lines =
      absl::StrCat(kThree, "secureClientPort=2281\nssl.clientAuth=none\n",
                   "ssl.keyStore.location=~/own.p12\n");
  EXPECT_THAT(Breaks(lines), ElementsAre("ssl.keyStore.location"));
  EXPECT_THAT(Breaks(lines + "ssl.keyStore.password=changeit"), IsEmpty());
  EXPECT_EQ(Flag("zookeeper-secure-listen"), "0.0.0.0:2281");
  EXPECT_EQ(Flag("zookeeper-tls"), "on");
  EXPECT_EQ(Flag("zookeeper-client-auth"), "none");
  EXPECT_EQ(Flag("tls-cert"), "unset");
  ASSERT_TRUE(WriteConversion(plan_).ok());
  EXPECT_EQ(Get("coordd-clients.key") + Get("coordd-clients.pem"),
            Get("own.pem"));
}

TEST_F(ConvertTest, WritingKeepsTheOldFileAndRefusesADirectoryInUse) {
  Put("coordd.conf", "packaged");
  EXPECT_THAT(Breaks(kThree), IsEmpty());
  EXPECT_FALSE(fs::exists(At("~/data")));
  for (int run = 0; run < 2; ++run) ASSERT_TRUE(WriteConversion(plan_).ok());
  EXPECT_EQ(Get("data/found-from-zookeeper"), "127.0.0.1:2181\n");
  EXPECT_EQ(Get("coordd.conf"), plan_.Config(/*shows_secrets=*/true));
  EXPECT_EQ(Get("coordd.conf.old1"), "packaged");
  EXPECT_EQ(Get("coordd.conf.old2"), "missing");

  fs::rename(At("~/data/found-from-zookeeper"), At("~/data/identity"));
  EXPECT_THAT(Breaks(kThree), ElementsAre("--dir"));
  EXPECT_FALSE(WriteConversion(plan_).ok());
  EXPECT_EQ(Get("data/found-from-zookeeper"), "missing");
}

}  // namespace
}  // namespace quorate::tools::zk
