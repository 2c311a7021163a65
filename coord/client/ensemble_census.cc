#include "coord/client/ensemble_census.h"

#include <map>
#include <memory>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/client/admin.h"
#include "coord/client/channel.h"
#include "coord/runtime/address_book.h"
#include "grpc/support/time.h"
#include "grpcpp/completion_queue.h"
#include "proto/coord/v1/admin.grpc.pb.h"

namespace quorate::client {
namespace {

struct CensusCall {
  std::string address;
  std::unique_ptr<coord::v1::Admin::Stub> stub;
  grpc::ClientContext context;
  coord::v1::StatusResponse response;
  grpc::Status status;
};

}  // namespace

std::string DescribeEnsembles(const Ensembles& ensembles) {
  const auto describe = [](std::string* out, const auto& ensemble) {
    absl::StrAppend(out, absl::BytesToHexString(ensemble.first), " at ",
                    absl::StrJoin(ensemble.second, ","));
  };
  return "different ensembles: " + absl::StrJoin(ensembles, " and ", describe);
}

void EnsembleCensus::Add(const std::string& address,
                         const std::string& ensemble_id) {
  settled_.insert(address);
  awaited_.erase(address);
  if (!ensemble_id.empty()) ensembles_[ensemble_id].insert(address);
  for (const auto& one : EachServerAmong(AddressBook::Get().Known(address))) {
    if (!settled_.contains(one)) awaited_.insert(one);
  }
}

Ensembles AskForEnsembles(const AdminOptions& options) {
  const auto source = TlsSource::Open(options.tls);
  if (!source.ok()) return {};
  const auto tls = *source ? (*source)->Refreshed() : nullptr;
  const auto wait = gpr_time_from_millis(options.timeout_ms, GPR_TIMESPAN);
  gpr_timespec until = gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC), wait);
  EnsembleCensus census(options.endpoints);
  grpc::CompletionQueue queue;
  std::map<std::string, CensusCall> calls;
  void* tag = nullptr;
  bool ok = false;
  while (!census.awaited().empty()) {
    for (const std::string& address : census.awaited()) {
      CensusCall& call = calls[address];
      if (call.stub != nullptr) continue;
      call.address = address;
      call.stub = coord::v1::Admin::NewStub(NewChannel(
          address, WithoutRetries(), tls.get(), ChannelKind::kSlowClient));
      call.stub->AsyncStatus(&call.context, {}, &queue)
          ->Finish(&call.response, &call.status, &call);
    }
    if (queue.AsyncNext(&tag, &ok, until) != grpc::CompletionQueue::GOT_EVENT)
      break;
    const CensusCall& call = *static_cast<CensusCall*>(tag);
    const std::string id =
        call.response.has_stopped() ? "" : call.response.ensemble_id();
    if (!id.empty() && census.ensembles().empty())
      until = gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC), wait);
    census.Add(call.address, id);
    // A member without a leader may be cut off, and have old data.
    if (!id.empty() && id == options.pin.ensemble_id &&
        call.response.leader_id() != 0) {
      break;
    }
  }
  for (auto& [address, call] : calls) call.context.TryCancel();
  queue.Shutdown();
  while (queue.Next(&tag, &ok)) continue;
  return census.ensembles();
}

}  // namespace quorate::client
