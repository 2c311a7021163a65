#include "coord/rpc/service.h"

#include <grpcpp/impl/rpc_method.h>
#include <grpcpp/impl/rpc_service_method.h>

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/rpc/call_gate.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/server_call.h"

namespace quorate::rpc {

// Waits for the next call of one method, again and again; deletes itself when
// the server shuts down.
class Service::Acceptor final : public Loop::Event {
 public:
  Acceptor(Service& service, int index, Loop& loop, CallGate& gate)
      : service_(service), index_(index), loop_(loop), gate_(gate) {
    Next();
  }

  void Ended(bool ok) override {
    if (!ok) {
      delete this;
      return;
    }
    std::unique_ptr<ServerCall::Parts> arrived = std::move(parts_);
    Next();
    const Method& method = *service_.methods_[static_cast<size_t>(index_)];
    if (auto admitted = gate_.Admit(method.path, std::move(arrived)))
      method.handler(std::move(admitted));
  }

 private:
  void Next() {
    parts_ = std::make_unique<ServerCall::Parts>(loop_, gate_);
    service_.RequestAsyncBidiStreaming(index_, &parts_->context,
                                       &parts_->stream, loop_.queue(),
                                       loop_.queue(), this);
  }

  Service& service_;
  const int index_;
  Loop& loop_;
  CallGate& gate_;
  std::unique_ptr<ServerCall::Parts> parts_;
};

// To gRPC each is a stream in both directions. On the wire there is no
// difference: a method that takes one message reads one.
void Service::Add(absl::string_view method, Handler handler) {
  const int index = static_cast<int>(methods_.size());
  methods_.push_back(std::make_unique<Method>(
      Method{absl::StrCat("/", name_, "/", method), std::move(handler)}));
  AddMethod(new grpc::internal::RpcServiceMethod(
      methods_.back()->path.c_str(), grpc::internal::RpcMethod::BIDI_STREAMING,
      nullptr));
  MarkMethodAsync(index);
}

void Service::Serve(Loop& loop, CallGate& gate) {
  for (size_t i = 0; i < methods_.size(); ++i) {
    new Acceptor(*this, static_cast<int>(i), loop, gate);
  }
}

}  // namespace quorate::rpc
