// The one table of who may call what, for members and brokers.

#ifndef QUORATE_COORD_RUNTIME_TLS_ACCESS_H_
#define QUORATE_COORD_RUNTIME_TLS_ACCESS_H_

#include <string>

#include "absl/strings/string_view.h"
#include "coord/runtime/tls/principal.h"

namespace quorate {

struct Access {
  bool Allows(Role role) const;
  bool IsOpen() const;  // needs no certificate
  bool IsForOperatorsOnly() const;
  // Such as "operator or broker".
  std::string DescribeRoles() const;

  absl::string_view method;
  unsigned roles = 0;
};

// Methods are gRPC's paths, and these for the other ports.
inline constexpr absl::string_view kHttpProbe = "HTTP probe";
inline constexpr absl::string_view kHttpPage = "HTTP";
inline constexpr absl::string_view kHttpZnode = "HTTP /api/znode";
inline constexpr absl::string_view kZooKeeperSession = "ZooKeeper";
// An order to found expires, so `quorate init` repeats it many times a second.
inline constexpr absl::string_view kInitMethod = "/quorate.coord.v1.Admin/Init";

// A method that is not in the table is allowed to nobody.
Access AccessTo(absl::string_view method);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_ACCESS_H_
