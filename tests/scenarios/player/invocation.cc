#include "tests/scenarios/player/invocation.h"

#include <cstddef>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"

namespace quorate::scenarios {
namespace {

absl::Status CheckCombination(const Invocation& call) {
  if (call.rewrite && (call.why || call.html || !call.without.empty())) {
    return absl::InvalidArgumentError("--rewrite takes no other option");
  }
  if (call.why && (!call.files.empty() || !call.without.empty())) {
    return absl::InvalidArgumentError(
        "--why plays the lessons; for a file of your own, use --without RULES "
        "--html FILE");
  }
  if (!call.page.empty() && !call.html && !call.why) {
    return absl::InvalidArgumentError("add --html to write " + call.page);
  }
  if (call.files.empty() && !call.why && !call.rewrite) {
    return absl::InvalidArgumentError(
        "expected a scenario file; see tools/scenario --help");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Invocation> ParseInvocation(
    const std::vector<std::string>& words) {
  Invocation call;
  bool options_ended = false;
  for (size_t i = 0; i < words.size(); ++i) {
    absl::string_view word = words[i];
    if (!options_ended && absl::ConsumePrefix(&word, "--html="))
      call.html = true;
    if (options_ended || !absl::StartsWith(word, "-")) {
      // The suffix decides, so that a page never overwrites a scenario.
      if (absl::EndsWith(word, ".html") && call.page.empty()) {
        call.page = std::string(word);
      } else {
        call.files.emplace_back(word);
      }
    } else if (word == "--") {
      options_ended = true;
    } else if (word == "--show") {
      call.show = true;
    } else if (word == "--rewrite") {
      call.rewrite = true;
    } else if (word == "--why") {
      call.why = true;
    } else if (word == "--html") {
      call.html = true;
    } else if (word == "--without" || absl::StartsWith(word, "--without=")) {
      if (!absl::ConsumePrefix(&word, "--without=")) {
        word = ++i < words.size() ? words[i] : absl::string_view();
      }
      ASSIGN_OR_RETURN(const RuleSet rules, ParseRules(word));
      call.without.insert(rules.begin(), rules.end());
    } else {
      return absl::InvalidArgumentError("unknown option " + words[i] +
                                        "; see tools/scenario --help");
    }
  }
  RETURN_IF_ERROR(CheckCombination(call));
  return call;
}

}  // namespace quorate::scenarios
