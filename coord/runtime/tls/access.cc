#include "coord/runtime/tls/access.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/tls/principal.h"

namespace quorate {
namespace {

constexpr unsigned Bit(Role role) { return 1U << static_cast<unsigned>(role); }

constexpr unsigned kOperator = Bit(Role::kOperator);
constexpr unsigned kBroker = Bit(Role::kBroker);
constexpr unsigned kMember = Bit(Role::kMember);
constexpr unsigned kUsers = Bit(Role::kClient) | kOperator;
constexpr unsigned kAllButMonitors = kUsers | kBroker | kMember;
constexpr unsigned kAnyRole = kAllButMonitors | Bit(Role::kMonitor);
constexpr unsigned kOpen = ~0U;

constexpr Access kTable[] = {
    {"/grpc.health.v1.Health/Check", kOpen},
    {"/grpc.health.v1.Health/Watch", kOpen},
    // It describes only the published protos.
    {"/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", kOpen},
    {kHttpProbe, kOpen},
    {kHttpPage, kAnyRole},
    {kHttpZnode, kAllButMonitors},
    // On that port any other certificate is only an identity.
    {kZooKeeperSession, kAllButMonitors},

    {"/quorate.coord.v1.Coord/Session", kUsers | kBroker},
    {"/quorate.coord.v1.Coord/Call", kUsers | kBroker},
    {"/quorate.coord.v1.Admin/Status", kAnyRole},
    {"/quorate.coord.v1.Admin/Members", kAnyRole},
    {"/quorate.coord.v1.Admin/CanStop", kAnyRole},
    {"/quorate.coord.v1.Admin/ChangeState", kAnyRole},
    {kInitMethod, kOperator},
    {"/quorate.coord.v1.Admin/Resume", kOperator},
    {"/quorate.coord.v1.Admin/Retire", kOperator},
    {"/quorate.coord.v1.Admin/ChangeMembership", kOperator},
    {"/quorate.coord.v1.Admin/TransferLeadership", kOperator},
    {"/quorate.coord.v1.Admin/TakeSnapshot", kOperator},
    {"/quorate.coord.v1.Admin/SaveSnapshot", kOperator},
    {"/quorate.coord.v1.Admin/Dump", kOperator},
    {"/quorate.coord.v1.Admin/EndSession", kOperator},
    {"/quorate.coord.v1.Admin/Usage", kOperator},
    {"/quorate.coord.v1.Peer/Messages", kMember},
    {"/quorate.coord.v1.Peer/Snapshots", kMember},

    {"/quorate.broker.v1.Broker/Metadata", kUsers | kBroker},
    {"/quorate.broker.v1.Broker/InitProducer", kUsers},
    {"/quorate.broker.v1.Broker/Produce", kUsers},
    {"/quorate.broker.v1.Broker/Fetch", kUsers | kBroker},
    {"/quorate.broker.v1.Broker/ListOffsets", kUsers},
    {"/quorate.broker.v1.Group/Join", kUsers},
    {"/quorate.broker.v1.Group/Heartbeat", kUsers},
    {"/quorate.broker.v1.Group/Leave", kUsers},
    {"/quorate.broker.v1.Group/CommitOffsets", kUsers},
    {"/quorate.broker.v1.Group/FetchOffsets", kUsers},
    {"/quorate.broker.v1.Group/DescribeGroup", kUsers},
    {"/quorate.broker.v1.Group/ListGroups", kUsers},
    {"/quorate.broker.v1.Group/DeleteGroup", kOperator},
    // Clients create their own dead letter topics.
    {"/quorate.broker.v1.Topics/CreateTopic", kUsers},
    {"/quorate.broker.v1.Topics/DeleteTopic", kOperator},
    {"/quorate.broker.v1.Topics/ElectPreferred", kOperator},
    {"/quorate.broker.v1.Topics/Reassign", kOperator},
    {"/quorate.broker.v1.Control/ApplyImage", kBroker},
    {"/quorate.broker.v1.Control/AlterIsr", kBroker},
    {"/quorate.broker.v1.Control/Resign", kBroker},
};

}  // namespace

bool Access::Allows(Role role) const { return (roles & Bit(role)) != 0; }
bool Access::IsOpen() const { return roles == kOpen; }
bool Access::IsForOperatorsOnly() const { return roles == kOperator; }

std::string Access::DescribeRoles() const {
  std::string text;
  for (const Role role : {Role::kClient, Role::kOperator, Role::kMonitor,
                          Role::kBroker, Role::kMember}) {
    if (Allows(role))
      absl::StrAppend(&text, text.empty() ? "" : " or ", RoleName(role));
  }
  return text.empty() ? "nobody" : text;
}

Access AccessTo(absl::string_view method) {
  for (const Access& access : kTable) {
    if (access.method == method) return access;
  }
  return {method, 0};
}

}  // namespace quorate
