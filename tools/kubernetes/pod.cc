#include "tools/kubernetes/pod.h"

#include <cstddef>
#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools::kubernetes {

absl::StatusOr<Pod> Pod::FromAddress(const std::string& address) {
  const size_t dot = address.find('.');
  const size_t dash = address.rfind('-', dot);
  const size_t colon = address.rfind(':');
  Pod pod;
  if (colon == std::string::npos || dot >= colon || dash >= dot ||
      !absl::SimpleAtoi(address.substr(dash + 1, dot - dash - 1),
                        &pod.ordinal)) {
    return UsageError(absl::StrCat(
        "expected an address such as zk-0.zk-members.default.svc:7400; found ",
        Printable(address, 200)));
  }
  pod.stateful_set = address.substr(0, dash);
  pod.domain = address.substr(dot + 1, colon - dot - 1);
  pod.port = address.substr(colon + 1);
  return pod;
}

std::string Pod::NameOf(int other_ordinal) const {
  return absl::StrCat(stateful_set, "-", other_ordinal);
}

std::string Pod::AddressOf(int other_ordinal) const {
  return absl::StrCat(NameOf(other_ordinal), ".", domain, ":", port);
}

std::optional<int> Pod::OrdinalOf(const std::string& address) const {
  // The port is not compared: that of a displaced member is spelled otherwise.
  const absl::StatusOr<Pod> other = FromAddress(address);
  if (!other.ok() || other->stateful_set != stateful_set ||
      other->domain != domain) {
    return std::nullopt;
  }
  return other->ordinal;
}

}  // namespace quorate::tools::kubernetes
