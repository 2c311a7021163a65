#include "tools/kubernetes/client_gate.h"

#include <cstdio>
#include <string>

#include "absl/status/statusor.h"
#include "tools/common/atomic_file.h"
#include "tools/kubernetes/convergence.h"

namespace quorate::tools::kubernetes {
namespace {

constexpr char kClosedSuffix[] = ".awaits-voter";

}  // namespace

absl::Status ClientGate::Close(const std::string& directory) {
  return WriteFileAtomically(directory + kClosedSuffix, "");
}

ClientGate::ClientGate(Release& release, const std::string& directory)
    : release_(release), closed_path_(directory + kClosedSuffix) {}

void ClientGate::Update(const coord::v1::StatusResponse& status,
                        client::AdminClient& admin) {
  const bool leads = status.role() == "leader";
  if (is_recorded_ || (!leads && (is_open_ || status.role() != "follower")))
    return;
  const auto members = admin.Members();
  if (!members.ok()) return;
  const int voters = CountVoters(*members);
  if (voters > 1) Open();
  // A lone voter calls itself a follower until it has elected itself.
  if (!leads) return;
  const absl::StatusOr<bool> opens = release_.OpenToClients(voters);
  is_recorded_ = opens.value_or(false);
  if (opens.value_or(!FileExists(closed_path_))) Open();
}

void ClientGate::Open() {
  if (!is_open_) std::remove(closed_path_.c_str());
  is_open_ = true;
}

}  // namespace quorate::tools::kubernetes
