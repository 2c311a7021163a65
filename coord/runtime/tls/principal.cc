#include "coord/runtime/tls/principal.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"

namespace quorate {

bool Principal::MayHaveId(uint64_t claimed) const {
  return has_any_id || id == claimed;
}

absl::string_view RoleName(Role role) {
  constexpr absl::string_view kNames[] = {"client", "operator", "monitor",
                                          "broker", "member"};
  return kNames[static_cast<size_t>(role)];
}

Principal Principal::Named(absl::string_view common_name, std::string subject) {
  for (const Role role : {Role::kClient, Role::kOperator, Role::kMonitor,
                          Role::kBroker, Role::kMember}) {
    absl::string_view name = common_name;
    if (!absl::ConsumePrefix(&name, absl::StrCat(RoleName(role), ":")))
      continue;
    uint64_t id = 0;
    if (role >= Role::kBroker &&
        (!absl::SimpleAtoi(name, &id) || absl::StrCat(id) != name))
      break;
    return {role, id, std::string(name), std::move(subject)};
  }
  return {Role::kClient, 0, std::string(common_name), std::move(subject)};
}

std::string Principal::ToString() const {
  return absl::StrCat(RoleName(role), ":",
                      absl::CHexEscape(name.substr(0, 64)));
}

}  // namespace quorate
