// Pod: the place of one pod in the chart's StatefulSet.

#ifndef QUORATE_TOOLS_KUBERNETES_POD_H_
#define QUORATE_TOOLS_KUBERNETES_POD_H_

#include <optional>
#include <string>

#include "absl/status/statusor.h"

namespace quorate::tools::kubernetes {

// The member in the same pod.
inline constexpr char kLocalMember[] = "127.0.0.1:7400";

struct Pod {
  // Takes the member's address, SET-ORDINAL.DOMAIN:PORT. Usage: it is not one.
  static absl::StatusOr<Pod> FromAddress(const std::string& address);

  std::string NameOf(int other_ordinal) const;
  std::string AddressOf(int other_ordinal) const;
  // Returns nullopt for an address outside this StatefulSet.
  std::optional<int> OrdinalOf(const std::string& address) const;

  std::string stateful_set;
  int ordinal = 0;
  std::string domain;
  std::string port;
};

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_POD_H_
