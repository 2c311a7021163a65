#include "tools/bench/peer/etcd_driver.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/monotonic_clock.h"
#include "tools/bench/driver.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/grpc_connection.h"
#include "tools/bench/net/lane_connections.h"
#include "tools/bench/net/poller.h"
#include "tools/bench/peer/etcd.pb.h"

namespace quorate::tools {
namespace {

namespace v3 = etcdserverpb;

constexpr absl::string_view kPut = "/etcdserverpb.KV/Put";
constexpr absl::string_view kRange = "/etcdserverpb.KV/Range";
// Of google.rpc.Code.
constexpr int32_t kDeadlineExceeded = 4;
constexpr int32_t kUnavailable = 14;
// The first call of a lane, which shows that its member answers.
constexpr int64_t kProbe = -1;
constexpr int64_t kProbeTimeoutNs = 2'000'000'000;
// etcd itself gives a request up after 7 s.
constexpr int64_t kCallTimeoutNs = 10'000'000'000;
// How often deadlines are looked at.
constexpr int64_t kDeadlineStepNs = 100'000'000;

class EtcdDriver final : public Driver {
 public:
  EtcdDriver(const EtcdDriverOptions& options,
             const std::vector<Endpoint>& endpoints, size_t first, size_t count,
             DriverEvents& events)
      : events_(events),
        connections_(poller_, endpoints, first, count,
                     options.lanes_per_connection),
        lanes_(count) {}

  int64_t Now() const override { return MonotonicNs(); }
  void Connect(size_t lane) override;
  void Close(size_t lane) override;
  void Send(size_t lane, const LoadRequest& request) override;
  void Flush() override;
  void Poll(int64_t until) override;

 private:
  struct Call final : GrpcCall {
    Call(EtcdDriver& of, size_t of_lane, int64_t with_tag)
        : driver(of), lane(of_lane), tag(with_tag) {}
    void OnMessage(absl::string_view) override {}
    void OnEnd(int32_t code, const std::string&) override {
      driver.Answered(*this, code);
    }

    EtcdDriver& driver;
    const size_t lane;
    const int64_t tag;
    int64_t deadline = 0;
  };
  struct Lane {
    std::shared_ptr<GrpcConnection> connection;
    std::vector<std::unique_ptr<Call>> calls;  // by tag, from kProbe on
    bool dirty = false;                        // in dirty_
  };

  // The lane's call with this tag, which begins.
  Call& Begin(size_t lane, int64_t tag, absl::string_view method);
  void Range(size_t lane, int64_t tag);
  void Answered(const Call& call, int32_t code);
  void End(size_t lane);
  void CheckDeadlines();

  DriverEvents& events_;
  Poller poller_;
  LaneConnections connections_;
  std::deque<Lane> lanes_;
  std::vector<size_t> dirty_;  // lanes with something to send
  // What is to be told in the next Poll(), which alone may.
  std::vector<std::function<void()>> untold_;
  int64_t deadlines_checked_ = 0;
  v3::PutRequest put_;
  v3::RangeRequest range_;
};

EtcdDriver::Call& EtcdDriver::Begin(size_t number, int64_t tag,
                                    absl::string_view method) {
  Lane& lane = lanes_[number];
  const auto index = static_cast<size_t>(tag - kProbe);
  while (lane.calls.size() <= index) {
    lane.calls.push_back(
        std::make_unique<Call>(*this, number, kProbe + std::ssize(lane.calls)));
  }
  Call& call = *lane.calls[index];
  call.Start(lane.connection, method);
  call.deadline = Now() + (tag == kProbe ? kProbeTimeoutNs : kCallTimeoutNs);
  if (!lane.dirty) {
    lane.dirty = true;
    dirty_.push_back(number);
  }
  return call;
}

void EtcdDriver::Range(size_t lane, int64_t tag) {
  Call& call = Begin(lane, tag, kRange);
  range_.AppendToString(&call.message());
  call.EndMessage(/*is_last=*/true);
}

void EtcdDriver::Connect(size_t lane) {
  lanes_[lane].connection = connections_.Next(lane);
  range_.set_key("/");
  range_.set_serializable(true);
  range_.set_count_only(true);
  Range(lane, kProbe);
}

void EtcdDriver::Close(size_t lane) {
  if (lanes_[lane].connection == nullptr) return;  // as in Send()
  End(lane);
  untold_.emplace_back([this, lane] { events_.OnClosed(lane); });
}

void EtcdDriver::Send(size_t lane, const LoadRequest& from) {
  const GrpcConnection* const connection = lanes_[lane].connection.get();
  if (connection == nullptr) return;  // it is broken, which is told soon
  if (!connection->TakesCalls()) {
    End(lane);
    untold_.emplace_back([this, lane] {
      events_.OnBroken(lane, absl::StrCat("Code", kUnavailable));
    });
    return;
  }
  switch (from.kind) {
    case RequestKind::kMulti:
    case RequestKind::kWatch:
      untold_.emplace_back([this, lane, tag = from.tag] {
        if (lanes_[lane].connection == nullptr) return;
        events_.OnAnswer(lane, tag, "Unsupported");
      });
      return;
    case RequestKind::kCreate:
    case RequestKind::kSet: {
      Call& call = Begin(lane, from.tag, kPut);
      put_.set_key(from.paths[0]);
      put_.set_value(from.data.data(), from.data.size());
      put_.AppendToString(&call.message());
      return call.EndMessage(/*is_last=*/true);
    }
    case RequestKind::kGetLocal:
    case RequestKind::kGetLinearizable:
    case RequestKind::kExists:
      range_.set_key(from.paths[0]);
      range_.set_serializable(from.kind == RequestKind::kGetLocal);
      range_.set_count_only(from.kind == RequestKind::kExists);
      return Range(lane, from.tag);
  }
}

void EtcdDriver::Flush() {
  for (const size_t number : dirty_) {
    Lane& lane = lanes_[number];
    lane.dirty = false;
    if (lane.connection != nullptr) lane.connection->Flush();
  }
  dirty_.clear();
}

void EtcdDriver::Poll(int64_t until) {
  std::vector<std::function<void()>> untold;
  untold.swap(untold_);
  for (const std::function<void()>& tell : untold) tell();
  poller_.Poll(untold.empty() ? until : 0);
  CheckDeadlines();
}

void EtcdDriver::CheckDeadlines() {
  const int64_t now = Now();
  if (now - deadlines_checked_ < kDeadlineStepNs) return;
  deadlines_checked_ = now;
  for (Lane& lane : lanes_) {
    // What is told may bring new calls.
    for (size_t i = 0; i < lane.calls.size(); ++i) {
      Call& call = *lane.calls[i];
      if (!call.is_under_way() || now < call.deadline) continue;
      call.Cancel();
      Answered(call, kDeadlineExceeded);
    }
  }
}

void EtcdDriver::Answered(const Call& call, int32_t code) {
  if (code != 0 && (call.tag == kProbe || code == kUnavailable)) {
    End(call.lane);
    events_.OnBroken(call.lane, absl::StrCat("Code", code));
  } else if (call.tag == kProbe) {
    events_.OnReady(call.lane);
  } else {
    events_.OnAnswer(call.lane, call.tag,
                     code == 0 ? std::string() : absl::StrCat("Code", code));
  }
}

void EtcdDriver::End(size_t lane) {
  for (const std::unique_ptr<Call>& call : lanes_[lane].calls) call->Cancel();
  lanes_[lane].connection = nullptr;
}

}  // namespace

DriverFactory MakeEtcdDrivers(EtcdDriverOptions options) {
  const auto endpoints =
      std::make_shared<const std::vector<Endpoint>>(Resolve(options.endpoints));
  const auto shared =
      std::make_shared<const EtcdDriverOptions>(std::move(options));
  return [shared, endpoints](size_t first, size_t count, DriverEvents& events) {
    return std::make_unique<EtcdDriver>(*shared, *endpoints, first, count,
                                        events);
  };
}

}  // namespace quorate::tools
