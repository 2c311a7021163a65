#include "coord/server/founders.h"

#include <algorithm>
#include <cstdint>
#include <future>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/state/options.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/resolve.h"
#include "coord/runtime/units.h"

namespace quorate::server {
namespace {

using Founder = consensus::Manifest::Founder;

absl::Status Bad(absl::string_view what) {
  return absl::InvalidArgumentError(what);
}

// An address that a peer can dial.
absl::StatusOr<std::string> ParsePeerAddress(absl::string_view text) {
  absl::StatusOr<std::string> address = ParseEndpoint(text);
  if (address.ok() && ParseHostPort(*address)->IsWildcard()) {
    return Bad(absl::StrCat("expected an address that others can reach; found ",
                            text));
  }
  return address;
}

absl::StatusOr<Founder> ParseFounder(absl::string_view text) {
  const std::pair<absl::string_view, absl::string_view> parts =
      absl::StrSplit(text, absl::MaxSplits('=', 1));
  const auto id = static_cast<uint64_t>(
      ParseQuantity(parts.first, Unit::kNone).value_or(0));
  if (id == 0) {
    return Bad(
        absl::StrCat("expected ID=HOST:PORT with an id of at least 1; "
                     "found \"",
                     text, "\""));
  }
  absl::StatusOr<std::string> address = ParsePeerAddress(parts.second);
  if (!address.ok()) return address.status();
  return Founder{MemberId{id}, *std::move(address)};
}

}  // namespace

absl::StatusOr<std::vector<Founder>> ParseFounders(absl::string_view text) {
  std::vector<Founder> founders;
  for (const std::string& part : SplitList(text)) {
    absl::StatusOr<Founder> founder = ParseFounder(part);
    if (!founder.ok()) return founder.status();
    founders.push_back(*std::move(founder));
  }
  if (founders.empty()) return ParseFounder(text).status();
  std::sort(founders.begin(), founders.end(),
            [](const Founder& a, const Founder& b) { return a.id < b.id; });
  for (size_t i = 1; i < founders.size(); ++i) {
    if (founders[i].id == founders[i - 1].id) {
      return Bad(absl::StrCat("expected each id once; found ",
                              ToString(founders[i].id), " twice"));
    }
  }
  return founders;
}

absl::StatusOr<std::vector<std::string>> ParseSeeds(absl::string_view text) {
  std::vector<std::string> seeds;
  for (const std::string& part : SplitList(text)) {
    absl::StatusOr<std::string> address = ParsePeerAddress(part);
    if (!address.ok()) return address.status();
    if (std::find(seeds.begin(), seeds.end(), *address) != seeds.end()) {
      return Bad(absl::StrCat("expected each address once; found ", *address,
                              " twice"));
    }
    seeds.push_back(*std::move(address));
  }
  if (seeds.empty()) return ParsePeerAddress(text).status();
  return seeds;
}

// Members without a leader call their voters within two election timeouts.
// Between machines, a failed connection and a name each take up to a second to
// be tried again.
int64_t ListenMs(const consensus::Options& core) {
  const absl::StatusOr<HostPort> own = ParseHostPort(core.address);
  const int64_t redial_ms = own.ok() && own->IsLoopback() ? 200 : 2'000;
  return 2 * core.election_ms + redial_ms;
}

void PrepareFounding(MemberId id, consensus::Options& core) {
  if (std::ranges::count(core.manifest->founders, id, &Founder::id) == 0)
    return;
  std::set<std::string> names(core.seeds.begin(), core.seeds.end());
  for (const Founder& founder : core.manifest->founders) {
    names.insert(founder.address);
  }
  names.erase(core.address);
  std::vector<std::future<std::vector<std::string>>> lookups;
  lookups.reserve(names.size());
  for (const std::string& name : names) {
    lookups.push_back(std::async(std::launch::async, EachServerOf, name));
  }
  for (auto& lookup : lookups) {
    const std::vector<std::string> addresses = lookup.get();
    core.seeds.insert(core.seeds.end(), addresses.begin(), addresses.end());
  }
}

bool FoundsUnasked(const consensus::Options& flags) {
  const auto is_own = [&](const std::string& address) {
    return address == flags.address;
  };
  return flags.manifest && !flags.await_order &&
         std::ranges::all_of(flags.manifest->founders, is_own,
                             &Founder::address) &&
         std::ranges::all_of(flags.seeds, is_own);
}

absl::Status SetLimit(absl::string_view text, consensus::Limits& limits) {
  const std::pair<absl::string_view, absl::string_view> parts =
      absl::StrSplit(text, absl::MaxSplits('=', 1));
  const Unit unit = UnitOfName(parts.first);
  std::optional<int64_t> number = ParseQuantity(parts.second, unit);
  if (bool on = false; (absl::StartsWith(parts.first, "auto_") ||
                        parts.first == "require_tls") &&
                       absl::SimpleAtob(parts.second, &on)) {
    number = on;
  }
  if (!number) {
    return Bad(absl::StrCat("expected NAME=VALUE with ", DescribeQuantity(unit),
                            "; found \"", text, "\""));
  }
  bool found = false;
  bool fits = true;
  consensus::ForEachLimit(limits, [&](absl::string_view name, auto& limit) {
    if (name != parts.first) return;
    using Number = std::remove_reference_t<decltype(limit)>;
    found = true;
    fits = static_cast<uint64_t>(*number) <=
           uint64_t{std::numeric_limits<Number>::max()};
    if (fits) limit = static_cast<Number>(*number);
  });
  if (!found) {
    return Bad(absl::StrCat("there is no limit \"", parts.first,
                            "\"; there are ", DescribeLimits()));
  }
  if (!fits) return Bad(absl::StrCat("the number is too large: ", text));
  return absl::OkStatus();
}

std::string DescribeLimits() {
  consensus::Limits limits;
  std::string text;
  consensus::ForEachLimit(limits, [&](absl::string_view name, auto limit) {
    absl::StrAppend(&text, text.empty() ? "" : ", ", name, "=", limit);
  });
  return text;
}

}  // namespace quorate::server
