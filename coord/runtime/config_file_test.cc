#include "coord/runtime/config_file.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

using ::testing::StartsWith;

// Returns "LINE:NAME=VALUE|VALUE " for each entry, or the error.
std::string Read(const std::string& text) {
  const auto entries = ParseConfigFile(text);
  if (!entries.ok()) return std::string(entries.status().message());
  std::string shown;
  for (const ConfigEntry& entry : *entries) {
    absl::StrAppend(&shown, entry.line, ":", entry.name, "=",
                    absl::StrJoin(entry.values, "|"), " ");
  }
  return shown;
}

TEST(ConfigFileTest, Values) {
  EXPECT_EQ(Read("# one\n; two\n[default]\n\n  a=1\nb\n"), "5:a=1 6:b= ");
  EXPECT_EQ(Read("a = \"disk#2\" # comment"), "1:a=disk#2 ");
  EXPECT_EQ(Read("\"a\" = 'C:\\x \"y\"'"), "1:a=C:\\x \"y\" ");
  EXPECT_EQ(Read("a = 64 MiB ; comment\nb = x #y"), "1:a=64 MiB 2:b=x ");
  EXPECT_EQ(Read("a = 1=x:1, 2=y:1"), "1:a=1=x:1, 2=y:1 ");
  EXPECT_EQ(Read("a = [::1]:7400"), "1:a=[::1]:7400 ");
  EXPECT_EQ(Read("a =\nb = ''"), "1:a= 2:b= ");
}

TEST(ConfigFileTest, Lists) {
  EXPECT_EQ(Read("a = [\"[::1]:1\", y]"), "1:a=[::1]:1|y ");
  EXPECT_EQ(Read("a = [\n 'x', # one\n 'y',\n]\nb = 1"), "1:a=x|y 5:b=1 ");
  EXPECT_EQ(Read("a = 'x', 'y' 'z'"), "1:a=x|y|z ");
}

TEST(ConfigFileTest, ErrorsNameTheLine) {
  EXPECT_THAT(Read("\ndir: x"), StartsWith("line 2: expected NAME = VALUE"));
  EXPECT_THAT(Read("[server]"), StartsWith("line 1: expected NAME = VALUE"));
  EXPECT_THAT(Read("a = disk#2"), StartsWith("line 1: a: a # directly"));
  EXPECT_THAT(Read("a = \"x\nb = \"y\""), StartsWith("line 1: a: the \" is"));
  EXPECT_THAT(Read("a = [x,\n"), StartsWith("line 1: a: the [ is"));
  EXPECT_THAT(Read("a = 'x' y"), StartsWith("line 1: a: expected the end"));
  EXPECT_THAT(Read("a = “x”"), StartsWith("line 1: a: found a typographic"));
}

TEST(ConfigFileTest, ErrorsShowNoSecret) {
  EXPECT_EQ(Read("a = -----BEGIN PRIVATE KEY-----\nMIGH+AgEA/MBMG\n"),
            "line 1: a: expected the name of a file, found a PEM file's "
            "content");
  EXPECT_EQ(Read("ann:secret"),
            "line 1: expected NAME = VALUE, found \"ann:...\"");
}

}  // namespace
}  // namespace quorate
