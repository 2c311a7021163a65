#include "tools/drill/outage/broker_stage.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "tools/cluster/port.h"
#include "tools/common/failure.h"
#include "tools/drill/processes.h"

namespace quorate::tools {

absl::StatusOr<std::unique_ptr<BrokerStage>> BrokerStage::Make(
    const std::string& directory, const std::string& brokerd, int count,
    bool pinned) {
  auto stage = absl::WrapUnique(new BrokerStage(directory, brokerd, pinned));
  for (int id = 1; id <= count; ++id) {
    absl::StatusOr<HeldPort> held = HeldPort::AnyFree();
    if (!held.ok()) return held.status();
    stage->addresses_[id] = absl::StrCat("127.0.0.1:", held->port());
    stage->ports_[id] = *std::move(held);
  }
  return stage;
}

absl::Status BrokerStage::Format(const std::vector<std::string>& endpoints) {
  // The drill has just founded this ensemble, so it can trust the answer.
  ASSIGN_OR_RETURN(const auto admin,
                   client::AdminClient::Create({.endpoints = endpoints}));
  ASSIGN_OR_RETURN(const auto members, admin->Members());
  for (const int id : Ids()) {
    const uint64_t key = static_cast<uint64_t>(id);
    ASSIGN_OR_RETURN(const std::string home, processes_.Home(key));
    std::vector<std::string> arguments = {
        "--format",       "--dir",       absl::StrCat(home, "/data"),  "--id",
        absl::StrCat(id), "--endpoints", absl::StrJoin(endpoints, ",")};
    arguments.push_back("--ensemble=" +
                        absl::BytesToHexString(members.ensemble_id()));
    if (id == 1) arguments.push_back("--bootstrap");
    RETURN_IF_ERROR(processes_.Run(key, brokerd_, arguments));
  }
  return absl::OkStatus();
}

absl::Status BrokerStage::Start(int id,
                                const std::vector<std::string>& endpoints) {
  const uint64_t key = static_cast<uint64_t>(id);
  const absl::StatusOr<std::string> home = processes_.Home(key);
  if (!home.ok()) return home.status();
  std::vector<std::string> arguments = {
      "--dir",       absl::StrCat(*home, "/data"), "--listen", AddressOf(id),
      "--endpoints", absl::StrJoin(endpoints, ",")};
  if (!pinned_) arguments.push_back("--unsafe-no-ensemble-pin");
  ports_.erase(id);
  return processes_.Start(key, brokerd_, arguments);
}

absl::Status BrokerStage::Stop(int id) {
  return processes_.Stop(static_cast<uint64_t>(id));
}

absl::Status BrokerStage::CheckAll() const {
  for (const uint64_t id : processes_.Ids()) {
    const std::optional<std::string> words = processes_.Ended(id);
    if (words) {
      return LocalError(
          absl::StrCat("broker ", id, " exited unexpectedly: ", *words));
    }
  }
  return absl::OkStatus();
}

std::vector<int> BrokerStage::Ids() const {
  std::vector<int> ids;
  for (const auto& [id, address] : addresses_) ids.push_back(id);
  return ids;
}

}  // namespace quorate::tools
