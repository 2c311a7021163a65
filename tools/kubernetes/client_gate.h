// ClientGate: keeps clients from a new ensemble while a write would have only
// one copy. Blocks; not thread-safe.
//
// The founding record says whether the ensemble is new. A file on the founder's
// volume says so too, for the times when the API server is away.

#ifndef QUORATE_TOOLS_KUBERNETES_CLIENT_GATE_H_
#define QUORATE_TOOLS_KUBERNETES_CLIENT_GATE_H_

#include <string>

#include "absl/status/status.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/kubernetes/release.h"

namespace quorate::tools::kubernetes {

class ClientGate {
 public:
  // Call it before an ensemble that is meant to have several voters is founded
  // in `directory`.
  static absl::Status Close(const std::string& directory);

  // `directory` has the member's data. `release` must outlive the gate.
  ClientGate(Release& release, const std::string& directory);

  // Once open, the gate stays open.
  bool is_open() const { return is_open_; }

  // `status` and `admin` are those of the pod's own member.
  void Update(const coord::v1::StatusResponse& status,
              client::AdminClient& admin);

 private:
  void Open();

  Release& release_;
  const std::string closed_path_;
  bool is_open_ = false;
  bool is_recorded_ = false;
};

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_CLIENT_GATE_H_
