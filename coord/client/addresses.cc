#include "coord/client/addresses.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/address_book.h"
#include "coord/runtime/resolve.h"

namespace quorate::client {

std::vector<std::string> SplitEndpointLists(
    const std::vector<std::string>& lists) {
  std::vector<std::string> endpoints;
  for (const std::string& list : lists) {
    for (const absl::string_view endpoint : absl::StrSplit(list, ',')) {
      endpoints.emplace_back(absl::StripAsciiWhitespace(endpoint));
    }
  }
  return endpoints;
}

std::vector<std::string> WithEachAddress(
    const std::vector<std::string>& endpoints, int64_t timeout_ms) {
  // A list names each server, and a slow name in it must not hold up the
  // others.
  if (endpoints.size() != 1) return endpoints;
  std::vector<std::string> all = endpoints;
  const std::vector<std::string> servers =
      EachServerAmong(AddressBook::Get()
                          .Await(endpoints.front(), timeout_ms)
                          .value_or(AddressBook::Addresses()));
  all.insert(all.end(), servers.begin(), servers.end());
  return all;
}

}  // namespace quorate::client
