// Fencing tokens as texts: there is one text for each token.
//
//   input = text text    between them a line feed

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/client/fencing_token.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

using client::FencingToken;

absl::StatusOr<FencingToken> Parse(absl::string_view text) {
  absl::StatusOr<FencingToken> token = client::ParseFencingToken(text);
  if (token.ok()) {
    QUORATE_CHECK(!token->IsNone());
    QUORATE_CHECK(client::ToString(*token) == text);
  } else {
    QUORATE_CHECK(absl::IsInvalidArgument(token.status()));
  }
  return token;
}

// Never obeys both orders of two tokens.
void CheckOrder(const FencingToken& a, const FencingToken& b) {
  const absl::StatusOr<bool> newer = client::IsNewer(a, b);
  const absl::StatusOr<bool> older = client::IsNewer(b, a);
  QUORATE_CHECK(newer.ok() == older.ok());
  QUORATE_CHECK(!newer.ok() || !(*newer && *older));
}

std::vector<std::string> Seeds() {
  const std::string token = "00000000000000010000000000000002:3:4";
  const std::string later = "00000000000000010000000000000002:3:5";
  const std::string other = "ffffffffffffffff0000000000000000:9:0";
  return {token,
          token + "\n" + later,
          later + "\n" + other,
          "00000000000000000000000000000000:1:1",
          "0x000000000000010x00000000000002:3:4",
          "0000000000000001000000000000000G:03:+4"};
}

void TestInput(absl::string_view input) {
  const std::pair<absl::string_view, absl::string_view> texts =
      absl::StrSplit(input, absl::MaxSplits('\n', 1));
  const absl::StatusOr<client::FencingToken> a = Parse(texts.first);
  const absl::StatusOr<client::FencingToken> b = Parse(texts.second);
  if (a.ok() && b.ok()) CheckOrder(*a, *b);
}

const Target kTarget("fencing_token", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
