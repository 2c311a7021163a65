#include "tools/bench/peer/zookeeper_driver.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/monotonic_clock.h"
#include "tools/bench/driver.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/poller.h"
#include "tools/bench/net/tcp_connection.h"
#include "tools/zookeeper/wire/zookeeper_wire.h"

namespace quorate::tools {
namespace {

namespace zk = zookeeper_wire;

// Xids are tags; above them those whose answer is of no interest.
constexpr int32_t kIgnoredXid = 1 << 30;
constexpr int32_t kCloseXid = kIgnoredXid + 1;

constexpr size_t kDeletesPerMulti = 200;

// Shortens an incomplete reply to its header, and its length by as much. Only
// headers are read, and a buffer for each session's whole reply would make the
// generator's own memory the limit of large reads.
void DropBody(std::string& partial) {
  constexpr size_t kLengthAndHeaderBytes = 20;
  if (partial.size() <= kLengthAndHeaderBytes) return;
  uint32_t length = 0;
  std::memcpy(&length, partial.data(), sizeof(length));
  length = htonl(ntohl(length) -
                 static_cast<uint32_t>(partial.size() - kLengthAndHeaderBytes));
  std::memcpy(partial.data(), &length, sizeof(length));
  partial.resize(kLengthAndHeaderBytes);
  partial.shrink_to_fit();
}

class ZooKeeperDriver final : public Driver {
 public:
  ZooKeeperDriver(const std::vector<Endpoint>& endpoints,
                  ZooKeeperDriverOptions options, size_t first, size_t count,
                  DriverEvents& events)
      : endpoints_(endpoints),
        options_(std::move(options)),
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
    zk::Session session;
    size_t created = 0;  // znodes, by multis
    size_t events = 0;   // of watches
  };
  struct PingDue {
    int64_t at;
    size_t lane;
    uint32_t life;
  };

  zk::Writer Queue(size_t lane);
  std::string CreatedPath(size_t lane, size_t number) const;
  void SendSet(size_t lane, const LoadRequest& request);
  void SendMulti(size_t lane, const LoadRequest& request);
  void HandleMessages(Lane& lane);
  // False: the session is gone.
  bool HandleMessage(Lane& lane, absl::string_view message);
  void End(Lane& lane, absl::string_view why);
  void SendPings();

  const std::vector<Endpoint>& endpoints_;
  const ZooKeeperDriverOptions options_;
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
  zk::Writer(lane.out()).Connect(options_.session_timeout_ms, lane.session);
}

zk::Writer ZooKeeperDriver::Queue(size_t lane) {
  Lane& self = lanes_[lane];
  if (!self.dirty) {
    self.dirty = true;
    dirty_.push_back(lane);
  }
  return zk::Writer(self.out());
}

std::string ZooKeeperDriver::CreatedPath(size_t lane, size_t number) const {
  return absl::StrCat(options_.created_prefix, first_ + lane, "_", number);
}

void ZooKeeperDriver::Close(size_t lane) {
  lanes_[lane].closing = true;
  zk::Writer writer = Queue(lane);
  size_t& created = lanes_[lane].created;
  while (created > 0) {
    writer.BeginMulti(kIgnoredXid);
    for (size_t i = 0; i < kDeletesPerMulti && created > 0; ++i) {
      writer.DeleteInMulti(CreatedPath(lane, --created));
    }
    writer.EndMulti();
  }
  writer.Close(kCloseXid);
}

void ZooKeeperDriver::SendSet(size_t lane, const LoadRequest& request) {
  const auto xid = static_cast<int32_t>(request.tag);
  zk::Writer writer = Queue(lane);
  if (options_.also_watched.empty()) {
    return writer.SetData(xid, request.paths[0], request.data);
  }
  writer.BeginMulti(xid);
  writer.SetInMulti(request.paths[0], request.data);
  for (const std::string& path : options_.also_watched) {
    writer.SetInMulti(path, request.data);
  }
  writer.EndMulti();
}

void ZooKeeperDriver::SendMulti(size_t lane, const LoadRequest& request) {
  zk::Writer writer = Queue(lane);
  writer.BeginMulti(static_cast<int32_t>(request.tag));
  for (size_t i = 0; i < request.paths.size(); ++i) {
    if (i % 2 == 0 && !options_.created_prefix.empty()) {
      writer.CreateInMulti(CreatedPath(lane, lanes_[lane].created++),
                           request.data);
    } else {
      writer.SetInMulti(request.paths[i], request.data);
    }
  }
  writer.EndMulti();
}

void ZooKeeperDriver::Send(size_t lane, const LoadRequest& request) {
  const auto xid = static_cast<int32_t>(request.tag);
  const std::string& path = request.paths[0];
  zk::Writer writer = Queue(lane);
  switch (request.kind) {
    case RequestKind::kCreate:
      return writer.Create(xid, path, request.data);
    case RequestKind::kSet:
      return SendSet(lane, request);
    case RequestKind::kMulti:
      return SendMulti(lane, request);
    case RequestKind::kGetLocal:
      return writer.Read(xid, zk::Type::kGetData, path);
    case RequestKind::kGetLinearizable:
      writer.Sync(kIgnoredXid, path);
      return writer.Read(xid, zk::Type::kGetData, path);
    case RequestKind::kExists:
      writer.Sync(kIgnoredXid, path);
      return writer.Read(xid, zk::Type::kExists, path);
    case RequestKind::kWatch:
      for (const std::string& other : options_.also_watched) {
        writer.AddWatch(kIgnoredXid, other);
      }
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
  const int64_t interval = int64_t{options_.session_timeout_ms} * 1'000'000 / 3;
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
  if (lane.ready) DropBody(lane.in);
}

bool ZooKeeperDriver::HandleMessage(Lane& lane, absl::string_view message) {
  if (!lane.ready) {
    const auto session = zk::ParseConnected(message);
    if (!session) {
      lane.session = {};
      End(lane, "SessionExpired");
      return false;
    }
    lane.session.id = session->id;
    lane.session.password = session->password;
    lane.ready = true;
    pings_.push_back(
        {Now() + int64_t{options_.session_timeout_ms} * 1'000'000 / 3,
         lane.lane, lane.life});
    events_.OnReady(lane.lane);
    return true;
  }
  const auto reply = zk::ParseReply(message);
  if (!reply) {
    End(lane, "BadAnswer");
    return false;
  }
  lane.session.last_zxid = std::max(lane.session.last_zxid, reply->zxid);
  if (reply->xid == zk::kWatchXid) {
    if (++lane.events % (options_.also_watched.size() + 1) == 0) {
      events_.OnWatch(lane.lane);
    }
  } else if (reply->xid == kCloseXid) {
    End(lane, "Closed");
    return false;
  } else if (reply->xid >= 0 && reply->xid != kIgnoredXid) {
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
    lane.session = {};
    events_.OnClosed(lane.lane);
  } else {
    events_.OnBroken(lane.lane, why);
  }
}

}  // namespace

DriverFactory MakeZooKeeperDrivers(const ZooKeeperDriverOptions& options) {
  const auto endpoints =
      std::make_shared<const std::vector<Endpoint>>(Resolve(options.endpoints));
  return
      [endpoints, options](size_t first, size_t count, DriverEvents& events) {
        return std::make_unique<ZooKeeperDriver>(*endpoints, options, first,
                                                 count, events);
      };
}

}  // namespace quorate::tools
