#include "coord/consensus/membership/displacement.h"

#include <algorithm>
#include <cstddef>

namespace quorate::consensus {
namespace {

size_t PortOffset(absl::string_view address) { return address.rfind(':') + 1; }

}  // namespace

std::string AliasOf(absl::string_view address) {
  return std::string(address).insert(PortOffset(address), "0");
}

std::string WithoutAlias(absl::string_view address) {
  std::string plain(address);
  const size_t port = PortOffset(plain);
  while (port + 1 < plain.size() && plain[port] == '0') plain.erase(port, 1);
  return plain;
}

bool IsAddressOfVoter(const Configuration& configuration,
                      const std::string& address) {
  return std::ranges::any_of(
      configuration.members(), [&](const Member& member) {
        return !member.IsLearner() && WithoutAlias(member.address) == address;
      });
}

const Member* DisplacedVoter(const Configuration& configuration,
                             const Member& member) {
  for (const Member& other : configuration.members()) {
    if (other.id != member.id && !other.IsLearner() && !member.displaced &&
        WithoutAlias(other.address) == member.address) {
      return &other;
    }
  }
  return nullptr;
}

}  // namespace quorate::consensus
