// CheckedService: a gRPC callback service that counts the elements of a request
// before it parses it (coord/runtime/grpc/request_size.h), and passes every
// call through the gate.
//
// gRPC has no hook before parsing, so the generated handlers are replaced by
// handlers for a wrapper type with its own deserializer.

#ifndef QUORATE_BROKER_RPC_CHECKED_SERVICE_H_
#define QUORATE_BROKER_RPC_CHECKED_SERVICE_H_

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "broker/rpc/call_gate.h"
#include "coord/runtime/grpc/request_size.h"
#include "grpcpp/impl/codegen/proto_utils.h"
#include "grpcpp/impl/codegen/server_callback_handlers.h"
#include "grpcpp/support/server_callback.h"

namespace quorate::broker {

// Answers a call at once.
inline grpc::ServerUnaryReactor* Finish(grpc::CallbackServerContext* context,
                                        const absl::Status& status) {
  grpc::ServerUnaryReactor* reactor = context->DefaultReactor();
  reactor->Finish(ToGrpc(status));
  return reactor;
}

template <typename Request>
struct CheckedRequest {
  Request request;  // empty unless `size` is OK
  absl::Status size;
};

// `Generated` is a generated service, such as v1::Broker.
template <typename Generated>
class CheckedService : public Generated::CallbackService {
 protected:
  explicit CheckedService(CallGate& gate) : gate_(gate) {}

  // Call in the constructor, with every method that the service overrides.
  template <typename... Methods>
  void CheckRequestsOf(Methods... methods) {
    (Replace(methods), ...);
  }

 private:
  template <typename Service, typename Request, typename Response>
  void Replace(grpc::ServerUnaryReactor* (Service::*method)(
      grpc::CallbackServerContext*, const Request*, Response*)) {
    const auto handle = [this, method](const std::string& path,
                                       grpc::CallbackServerContext* context,
                                       const CheckedRequest<Request>* checked,
                                       Response* response) {
      const absl::Status status =
          checked->size.ok() ? gate_.Admit(path, *context, checked->request)
                             : BadRequest(checked->size.message());
      if (status.ok())
        return (static_cast<Service*>(this)->*method)(
            context, &checked->request, response);
      return Finish(context, status);
    };
    const google::protobuf::ServiceDescriptor& service =
        *Request::descriptor()->file()->pool()->FindServiceByName(
            Generated::service_full_name());
    for (int i = 0; i < service.method_count(); ++i) {
      if (service.method(i)->input_type() != Request::descriptor() ||
          service.method(i)->server_streaming()) {
        continue;
      }
      const std::string path = absl::StrCat("/", service.full_name(), "/",
                                            service.method(i)->name());
      this->MarkMethodCallback(
          i, new grpc::internal::CallbackUnaryHandler<CheckedRequest<Request>,
                                                      Response>(
                 std::bind_front(handle, path)));
    }
  }

  CallGate& gate_;
};

}  // namespace quorate::broker

template <typename Request>
class grpc::SerializationTraits<quorate::broker::CheckedRequest<Request>> {
 public:
  static grpc::Status Deserialize(
      grpc::ByteBuffer* buffer,
      quorate::broker::CheckedRequest<Request>* checked) {
    checked->size = quorate::CheckElementCount(*buffer, *Request::descriptor());
    if (checked->size.ok()) {
      return SerializationTraits<Request>::Deserialize(buffer,
                                                       &checked->request);
    }
    buffer->Clear();
    return grpc::Status::OK;
  }
};

#endif  // QUORATE_BROKER_RPC_CHECKED_SERVICE_H_
