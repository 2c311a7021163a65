#include "tests/fuzz/fuzz.h"

#include <cstdlib>
#include <iostream>
#include <map>

#include "absl/strings/string_view.h"
#include "coord/base/check.h"

namespace quorate::fuzz {
namespace {

std::map<absl::string_view, const Target*>& Targets() {
  static auto* const targets = new std::map<absl::string_view, const Target*>();
  return *targets;
}

}  // namespace

Target::Target(const char* target_name, SeedsFunction* make_seeds,
               TestFunction* test)
    : name(target_name), seeds(make_seeds), test_input(test) {
  const bool is_new = Targets().emplace(name, this).second;
  QUORATE_CHECK(is_new);
}

const Target& FindTarget(absl::string_view name) {
  const auto found = Targets().find(name);
  if (found != Targets().end()) return *found->second;
  std::cerr << "there is no fuzz target '" << name << "'; expected one of:";
  for (const auto& [known, target] : Targets()) std::cerr << ' ' << known;
  std::cerr << '\n';
  std::exit(2);
}

}  // namespace quorate::fuzz
