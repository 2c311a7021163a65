// A configuration file, and each of its values as a time, size and endpoints.

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "coord/runtime/config_file.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/text_file.h"
#include "coord/runtime/units.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

void CheckValue(const std::string& value) {
  QUORATE_CHECK(!absl::StrContains(value, '\n'));
  QUORATE_CHECK(ParseTime(value).value_or(absl::ZeroDuration()) >=
                absl::ZeroDuration());
  for (const Unit unit : {Unit::kNone, Unit::kMilliseconds, Unit::kBytes}) {
    QUORATE_CHECK(ParseQuantity(value, unit).value_or(0) >= 0);
  }
  const auto endpoints = server::ParseEndpoints(value);
  if (!endpoints.ok()) return;
  for (const std::string& endpoint : *endpoints) {
    QUORATE_CHECK(server::ParseHostPort(endpoint).ok());
  }
}

std::vector<std::string> Seeds() {
  return {"\xef\xbb\xbf# comment\r\ndir = \"disk#2\" ; comment\r\nfast\r\n",
          "[default]\rjoin = http://a:1/, [::1]:2,\r",
          "limit = [\n  'a=1', # one\n  b=2,\n]\n",
          "time = 1d 2.5h\nsize = 1.5 GiB\nnumber = 9223372036854775807"};
}

void TestInput(absl::string_view input) {
  const absl::StatusOr<std::string> text = DecodeText(input);
  if (!text.ok()) return;
  const auto entries = ParseConfigFile(*text);
  if (!entries.ok()) {
    QUORATE_CHECK(absl::StartsWith(entries.status().message(), "line "));
    return;
  }
  int line = 0;
  for (const ConfigEntry& entry : *entries) {
    QUORATE_CHECK(entry.line > line && !entry.name.empty());
    line = entry.line;
    for (const std::string& value : entry.values) CheckValue(value);
  }
}

const Target kTarget("config_file", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
