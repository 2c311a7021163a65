#include "coord/client/status_calls.h"

#include <cstdint>
#include <memory>
#include <string>

#include "grpc/support/time.h"

namespace quorate::client {

StatusCalls::~StatusCalls() {
  for (auto& [address, call] : calls_) call.context.TryCancel();
  queue_.Shutdown();
  void* tag = nullptr;
  bool ok = false;
  while (queue_.Next(&tag, &ok)) continue;
}

void StatusCalls::Start(const std::string& address,
                        const std::shared_ptr<grpc::Channel>& channel) {
  Call& call = calls_[address];
  call.answer.address = address;
  call.stub = coord::v1::Admin::NewStub(channel);
  call.stub->AsyncStatus(&call.context, {}, &queue_)
      ->Finish(&call.answer.response, &call.answer.status, &call.answer);
}

const StatusCalls::Answer* StatusCalls::Next(int64_t wait_ms) {
  const gpr_timespec until =
      gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                   gpr_time_from_millis(wait_ms, GPR_TIMESPAN));
  void* tag = nullptr;
  bool ok = false;
  if (queue_.AsyncNext(&tag, &ok, until) != grpc::CompletionQueue::GOT_EVENT)
    return nullptr;
  return static_cast<const Answer*>(tag);
}

}  // namespace quorate::client
