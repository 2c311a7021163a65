#include "tools/bench/peer/zookeeper_driver.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/runtime/monotonic_clock.h"
#include "tools/bench/driver.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/poller.h"
#include "tools/bench/net/tcp_connection.h"
#include "tools/bench/peer/zookeeper_wire.h"

namespace quorate::tools {
namespace {

namespace zk = zookeeper;

// Xids are tags; above them those whose answer is of no interest.
constexpr int32_t kSyncXid = 1 << 30;
constexpr int32_t kCloseXid = kSyncXid + 1;

class ZooKeeperDriver final : public Driver {
 public:
  ZooKeeperDriver(const std::vector<Endpoint>& endpoints,
                  int32_t session_timeout_ms, size_t first, size_t count,
                  DriverEvents& events)
      : endpoints_(endpoints),
        session_timeout_ms_(session_timeout_ms),
        first_(first),
        events_(events) {
    for (size_t lane = 0; lane < count; ++lane) {
      lanes_.emplace_back(*this, lane);
    }
  }

  int64_t Now() const override { return MonotonicNs(); }
  void Connect(size_t lane) override;
  void Close(size_t lane) override;
  void Send(size_t lane, const LoadRequest& request) override;
  void Flush() override;
  void Poll(int64_t until) override;

 private:
  // A session, or one after the other.
  struct Lane final : TcpConnection {
    Lane(ZooKeeperDriver& of, size_t number)
        : TcpConnection(of.poller_), driver(of), lane(number) {}
    void OnBytes(absl::string_view bytes) override {
      in.append(bytes.data(), bytes.size());
      driver.HandleMessages(*this);
    }
    void OnBroken() override { driver.End(*this, "Disconnected"); }

    ZooKeeperDriver& driver;
    const size_t lane;
    uint32_t life = 0;
    size_t attempts = 0;
    bool ready = false;
    bool closing = false;
    bool dirty = false;  // in dirty_
    std::string in;
  };
  struct PingDue {
    int64_t at;
    size_t lane;
    uint32_t life;
  };

  zk::Writer Queue(size_t lane);
  void HandleMessages(Lane& lane);
  // False: the session is gone.
  bool HandleMessage(Lane& lane, absl::string_view message);
  void End(Lane& lane, absl::string_view why);
  void SendPings();

  const std::vector<Endpoint>& endpoints_;
  const int32_t session_timeout_ms_;
  const size_t first_;
  DriverEvents& events_;
  Poller poller_;
  std::deque<Lane> lanes_;
  std::vector<size_t> dirty_;
  std::deque<PingDue> pings_;
};

void ZooKeeperDriver::Connect(size_t number) {
  Lane& lane = lanes_[number];
  lane.Connect(
      endpoints_[(first_ + number + lane.attempts++) % endpoints_.size()]);
  zk::Writer(lane.out()).Connect(session_timeout_ms_);
}

zk::Writer ZooKeeperDriver::Queue(size_t lane) {
  Lane& self = lanes_[lane];
  if (!self.dirty) {
    self.dirty = true;
    dirty_.push_back(lane);
  }
  return zk::Writer(self.out());
}

void ZooKeeperDriver::Close(size_t lane) {
  lanes_[lane].closing = true;
  Queue(lane).Close(kCloseXid);
}

void ZooKeeperDriver::Send(size_t lane, const LoadRequest& request) {
  const auto xid = static_cast<int32_t>(request.tag);
  const std::string& path = request.paths[0];
  zk::Writer writer = Queue(lane);
  switch (request.kind) {
    case RequestKind::kCreate:
      return writer.Create(xid, path, request.data);
    case RequestKind::kSet:
      return writer.SetData(xid, path, request.data);
    case RequestKind::kMulti:
      writer.BeginMulti(xid);
      for (const std::string& each : request.paths) {
        writer.SetInMulti(each, request.data);
      }
      return writer.EndMulti();
    case RequestKind::kGetLocal:
      return writer.Read(xid, zk::Type::kGetData, path);
    case RequestKind::kGetLinearizable:
      writer.Sync(kSyncXid, path);
      return writer.Read(xid, zk::Type::kGetData, path);
    case RequestKind::kExists:
      writer.Sync(kSyncXid, path);
      return writer.Read(xid, zk::Type::kExists, path);
    case RequestKind::kWatch:
      return writer.AddWatch(xid, path);
  }
}

void ZooKeeperDriver::Flush() {
  SendPings();
  for (const size_t lane : dirty_) {
    lanes_[lane].dirty = false;
    lanes_[lane].Send();
  }
  dirty_.clear();
}

void ZooKeeperDriver::SendPings() {
  const int64_t now = Now();
  const int64_t interval = int64_t{session_timeout_ms_} * 1'000'000 / 3;
  while (!pings_.empty() && pings_.front().at <= now) {
    const PingDue due = pings_.front();
    pings_.pop_front();
    const Lane& lane = lanes_[due.lane];
    if (lane.life != due.life || !lane.ready || lane.closing) continue;
    Queue(due.lane).Ping();
    pings_.push_back({now + interval, due.lane, due.life});
  }
}

void ZooKeeperDriver::Poll(int64_t until) { poller_.Poll(until); }

void ZooKeeperDriver::HandleMessages(Lane& lane) {
  const uint32_t life = lane.life;
  size_t done = 0;
  while (true) {
    const auto next = zk::NextMessage(absl::string_view(lane.in).substr(done));
    if (!next) break;
    if (next->second == 0) return End(lane, "BadAnswer");
    done += next->second;
    if (!HandleMessage(lane, next->first) || lane.life != life) return;
  }
  lane.in.erase(0, done);
}

bool ZooKeeperDriver::HandleMessage(Lane& lane, absl::string_view message) {
  if (!lane.ready) {
    if (!zk::ParseConnected(message)) {
      End(lane, "SessionExpired");
      return false;
    }
    lane.ready = true;
    pings_.push_back({Now() + int64_t{session_timeout_ms_} * 1'000'000 / 3,
                      lane.lane, lane.life});
    events_.OnReady(lane.lane);
    return true;
  }
  const auto reply = zk::ParseReply(message);
  if (!reply) {
    End(lane, "BadAnswer");
    return false;
  }
  if (reply->xid == zk::kWatchXid) {
    events_.OnWatch(lane.lane);
  } else if (reply->xid == kCloseXid) {
    End(lane, "Closed");
    return false;
  } else if (reply->xid >= 0 && reply->xid != kSyncXid) {
    events_.OnAnswer(
        lane.lane, reply->xid,
        reply->error == 0 ? std::string() : zk::ErrorName(reply->error));
  }
  return true;
}

void ZooKeeperDriver::End(Lane& lane, absl::string_view why) {
  const bool closed = lane.closing;
  lane.Disconnect();
  ++lane.life;
  lane.ready = lane.closing = false;
  lane.in.clear();
  if (closed) {
    events_.OnClosed(lane.lane);
  } else {
    events_.OnBroken(lane.lane, why);
  }
}

}  // namespace

DriverFactory MakeZooKeeperDrivers(const ZooKeeperDriverOptions& options) {
  const auto endpoints =
      std::make_shared<const std::vector<Endpoint>>(Resolve(options.endpoints));
  const int32_t timeout = options.session_timeout_ms;
  return
      [endpoints, timeout](size_t first, size_t count, DriverEvents& events) {
        return std::make_unique<ZooKeeperDriver>(*endpoints, timeout, first,
                                                 count, events);
      };
}

}  // namespace quorate::tools
