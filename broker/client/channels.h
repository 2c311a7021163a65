// Channels: connections to brokers, one for each address, made when first
// needed, and anew when they have failed.
//
// Thread-safe.

#ifndef QUORATE_BROKER_CLIENT_CHANNELS_H_
#define QUORATE_BROKER_CLIENT_CHANNELS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "coord/runtime/tls/credentials.h"

namespace grpc {
class Channel;
class ClientContext;
}  // namespace grpc

namespace quorate::broker {

class Channels {
 public:
  explicit Channels(std::shared_ptr<TlsSource> tls = nullptr)
      : tls_(std::move(tls)) {}

  std::shared_ptr<grpc::Channel> To(const std::string& address);
  // Its connection leads to the wrong broker, so its name must be resolved
  // again.
  void Drop(const std::string& address);

 private:
  struct Made {
    std::shared_ptr<grpc::Channel> channel;
    int64_t at_ms = 0;  // made, or last seen not to be connecting
  };

  const std::shared_ptr<TlsSource> tls_;
  std::mutex mutex_;
  std::shared_ptr<const TlsCredentials> credentials_;  // of the channels
  std::map<std::string, Made> channels_;
};

// Gives a call so much time from now, by the monotonic clock.
void SetTimeout(grpc::ClientContext& context, int64_t timeout_ms);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_CHANNELS_H_
