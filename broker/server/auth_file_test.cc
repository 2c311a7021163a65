#include "broker/server/auth_file.h"

#include <fstream>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "coord/client/session.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

absl::StatusOr<client::Credential> Read(const std::string& text) {
  const std::string path = testing::TempDir() + "/auth";
  std::ofstream(path) << text;
  return ReadAuthFile(path);
}

TEST(AuthFileTest, HoldsOneCredential) {
  const client::Credential expected = {"digest", "ann:a:secret"};
  for (const char* text :
       {"digest:ann:a:secret\n", "digest:ann:a:secret",
        "digest:ann:a:secret\r\n", "\357\273\277digest:ann:a:secret\r\n\r\n"}) {
    const absl::StatusOr<client::Credential> read = Read(text);
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(*read, expected);
  }
}

TEST(AuthFileTest, WhatIsWrongIsSaidWithoutTheSecret) {
  EXPECT_FALSE(ReadAuthFile(testing::TempDir() + "/none").ok());
  for (const char* text :
       {"", "\n", "digest:", "digest:secret", "digest::secret", "ann:secret",
        "world:anyone:secret", "digest:ann:secret\ndigest:bob:secret\n"}) {
    const absl::StatusOr<client::Credential> read = Read(text);
    EXPECT_FALSE(read.ok()) << text;
    EXPECT_FALSE(absl::StrContains(read.status().message(), "secret"));
  }
}

}  // namespace
}  // namespace quorate::broker
