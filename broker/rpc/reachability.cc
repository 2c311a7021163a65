#include "broker/rpc/reachability.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
#include <map>
#include <vector>

#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "broker/image/cluster_image.h"
#include "coord/runtime/grpc/channel.h"
#include "coord/runtime/grpc/peer_channel.h"
#include "coord/runtime/thread_limit.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "grpcpp/client_context.h"
#include "grpcpp/support/status.h"
#include "proto/broker/v1/broker.grpc.pb.h"
#include "proto/broker/v1/broker.pb.h"

namespace quorate::broker {
namespace {

bool IsReachable(const Gatekeeper& gatekeeper, const BrokerInfo& broker) {
  PeerChannel channel(broker.address, ChannelKind::kBetweenBrokers, gatekeeper);
  grpc::ClientContext context;
  context.set_deadline(std::chrono::system_clock::now() +
                       std::chrono::seconds(1));
  v1::MetadataResponse response;
  const grpc::Status status =
      v1::Broker::NewStub(channel.Get())
          ->Metadata(&context, v1::MetadataRequest(), &response);
  // A broker that the controller has never reached has no image yet.
  return status.ok() ? response.broker_id() == broker.id
                     : Is(FromGrpc(status), ErrorKind::kNotReady);
}

}  // namespace

size_t CountReachable(const Gatekeeper& gatekeeper,
                      const std::map<BrokerId, BrokerInfo>& brokers) {
  std::vector<std::future<bool>> answers;
  answers.reserve(brokers.size());
  for (const auto& [id, broker] : brokers) {
    answers.push_back(std::async(kOnThreadIfPossible, IsReachable,
                                 std::cref(gatekeeper), broker));
  }
  size_t count = 0;
  for (std::future<bool>& answer : answers) count += answer.get() ? 1 : 0;
  return count;
}

}  // namespace quorate::broker
