#include "coord/runtime/tls/credentials.h"

#include <openssl/crypto.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

#include "absl/strings/str_replace.h"
#include "absl/time/clock.h"
#include "coord/runtime/tls/testing/test_authority.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

using testing::HasSubstr;

TlsPem PemOf(const TlsFiles& files) {
  return TlsSource::Open(files).value()->current()->pem();
}

std::string WhyNot(const TlsFiles& files) {
  return std::string(TlsSource::Open(files).status().message());
}

TEST(PrincipalTest, OnlyTheExactFormGrantsARole) {
  EXPECT_EQ(Principal::Named("member:12", "").id, 12);
  EXPECT_EQ(Principal::Named("broker:0", "").role, Role::kBroker);
  EXPECT_EQ(Principal::Named("operator:a.b", "").role, Role::kOperator);
  for (const char* name :
       {"member", "member:", "member:01", "member:+1", "member:1 ", "Member:1",
        "operator.example", "client:operator:a", ""}) {
    EXPECT_EQ(Principal::Named(name, "").role, Role::kClient) << name;
  }
  EXPECT_EQ(Principal::Named("a\n\x1b", "").ToString(), "client:a\\n\\x1b");
}

TEST(TlsCredentialsTest, IdentifiesOnlyWhatItsAuthorityHasSigned) {
  const TestAuthority ca;
  const TestAuthority other;
  const auto own = TlsSource::Open(ca.Issue("member:1")).value()->current();
  const std::string good = PemOf(ca.Issue("kafka")).cert;
  EXPECT_EQ(own->Identify(good).value().subject, "CN=kafka");

  const TlsPem foreign = PemOf(other.Issue("operator:a"));
  // Neither its own CA nor another's valid certificate behind it helps.
  for (const std::string& chain :
       {foreign.cert, foreign.cert + foreign.ca, foreign.cert + good}) {
    EXPECT_THAT(own->Identify(chain).status().ToString(),
                HasSubstr("operator:a is not accepted: expected a signature"));
  }
  EXPECT_THAT(own->Identify(PemOf(ca.Issue("old", -absl::Minutes(1))).cert)
                  .status()
                  .ToString(),
              HasSubstr("it expired at"));
  EXPECT_FALSE(own->Identify("junk").ok());
}

TEST(TlsCredentialsTest, ARememberedCertificateStillExpires) {
  const TestAuthority ca;
  const auto own = TlsSource::Open(ca.Issue("member:1")).value()->current();
  const auto brief =
      TlsSource::Open(ca.Issue("brief", absl::Seconds(3))).value()->current();
  ASSERT_TRUE(own->Identify(brief->pem().cert).ok());
  absl::SleepFor(brief->expiry() + absl::Seconds(1) - absl::Now());
  EXPECT_FALSE(own->Identify(brief->pem().cert).ok());
}

TEST(TlsSourceTest, NamesWhatIsWrongWithAFile) {
  const TestAuthority ca;
  const TlsFiles a = ca.Issue("a");
  EXPECT_THAT(WhyNot({a.key, a.cert, a.ca}), HasSubstr("found a private key"));
  EXPECT_THAT(WhyNot({a.cert, ca.Issue("b").key, a.ca}),
              HasSubstr("is not the key of"));
  EXPECT_THAT(WhyNot({a.cert, a.key, ""}), HasSubstr("found no --tls-ca"));
  std::filesystem::resize_file(a.cert, 200);
  EXPECT_THAT(WhyNot(a), HasSubstr("found a damaged one"));
  std::ofstream(a.cert) << std::string("\x30\x82\x01\x00", 4);
  EXPECT_THAT(WhyNot(a), HasSubstr("converts DER"));
}

TEST(TlsSourceTest, ReadsFilesAsWindowsSavesThem) {
  const TestAuthority ca;
  const TlsFiles files = ca.Issue("a");
  const TlsPem pem = PemOf(files);
  std::ofstream(files.cert)
      << "\xef\xbb\xbf" << absl::StrReplaceAll(pem.cert, {{"\n", "\r\n"}});
  EXPECT_EQ(PemOf(files), pem);
}

[[noreturn]] void UseOpenSslAndExit() {
  // Exit handlers run in reverse order, so this one would follow OpenSSL's.
  std::atexit([] { std::_Exit(OPENSSL_init_crypto(0, nullptr) == 1 ? 0 : 1); });
  PemOf(TestAuthority().Issue("member:1"));
  std::exit(2);
}

TEST(TlsCredentialsDeathTest, OpenSslStaysUsableDuringExit) {
  // This style starts a new process, which has not used OpenSSL yet.
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(UseOpenSslAndExit(), testing::ExitedWithCode(0), "");
}

}  // namespace

}  // namespace quorate
