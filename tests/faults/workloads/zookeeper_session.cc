#include "tests/faults/workloads/zookeeper_session.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/registers.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/tally.h"
#include "zookeeper/zookeeper.h"

namespace quorate::faults {
namespace {

// The same timeout as that of Workload::Options().
constexpr Micros kCallTimeoutUs = 10'000'000;

struct Promise : std::promise<ZooKeeperReply> {
  const std::atomic<int64_t>* events = nullptr;
};

// Fulfils and deletes the promise that Send() has given to the C client.
void OnData(int code, const char* data, int size, const Stat* stat,
            const void* context) {
  ZooKeeperReply reply = {.outcome = Outcome::kOk};
  if (code == ZOK) {
    if (size > 0) reply.text.assign(data, static_cast<size_t>(size));
    if (stat != nullptr) reply.version = stat->version;
  } else if (code == ZNONODE) {
    reply.answer = RegisterAnswer::kNoNode;
  } else if (code == ZNODEEXISTS) {
    reply.answer = RegisterAnswer::kNodeExists;
  } else if (code == ZBADVERSION) {
    reply.answer = RegisterAnswer::kBadVersion;
  } else {
    reply.outcome = Outcome::kUnknown;
  }
  const std::unique_ptr<Promise> promise(
      static_cast<Promise*>(const_cast<void*>(context)));
  if (promise->events != nullptr) reply.events = *promise->events;
  promise->set_value(std::move(reply));
}

void OnStat(int code, const Stat* stat, const void* context) {
  OnData(code, nullptr, 0, stat, context);
}

void OnDone(int code, const void* context) { OnStat(code, nullptr, context); }

void OnPath(int code, const char* path, const void* context) {
  const std::string text = code == ZOK && path != nullptr ? path : "";
  OnData(code, text.data(), static_cast<int>(text.size()), nullptr, context);
}

// The C client runs this and the functions above in order, on one thread.
void OnEvent(zhandle_t* /*handle*/, int type, int /*state*/,
             const char* /*path*/, void* events) {
  if (type != ZOO_SESSION_EVENT) ++*static_cast<std::atomic<int64_t>*>(events);
}

// Calls an asynchronous function of the C client.
template <typename Function, typename... Arguments>
ZooKeeperSession::Pending Send(Function function, Arguments... arguments) {
  auto* promise = new Promise;
  ZooKeeperSession::Pending pending = promise->get_future();
  const int code = function(arguments..., promise);
  if (code != ZOK) OnDone(code, promise);
  return pending;
}

// `resumed` is nullptr for a new session.
zhandle_t* OpenHandle(const std::vector<std::string>& endpoints,
                      const clientid_t* resumed) {
  return zookeeper_init2(absl::StrJoin(endpoints, ",").c_str(),
                         /*fn=*/nullptr, ZooKeeperSession::kTimeoutMs, resumed,
                         /*context=*/nullptr, /*flags=*/0,
                         [](const char* /*log_line*/) {});
}

}  // namespace

void ZooKeeperSession::Closer::operator()(zhandle_t* handle) const {
  zookeeper_close(handle);
}

bool ZooKeeperSession::Connect(const Site& site, Tally& tally, Node only) {
  // A new session also learns of the members that have joined meanwhile.
  if (handle_ == nullptr || is_unrecoverable(handle_.get()) != ZOK ||
      Now() > give_up_at_) {
    handle_.reset(OpenHandle(only == kClients
                                 ? site.ZooKeeperEndpoints()
                                 : std::vector{site.ZooKeeperAddressOf(only)},
                             /*resumed=*/nullptr));
    member_.reset();
    give_up_at_ = Now() + kCallTimeoutUs;
    return false;
  }
  sockaddr_in peer = {};
  socklen_t size = sizeof(peer);
  if (zookeeper_get_connected_host(handle_.get(),
                                   reinterpret_cast<sockaddr*>(&peer),
                                   &size) == nullptr) {
    return false;
  }
  const uint64_t member = uint64_t{peer.sin_addr.s_addr} << 16 | peer.sin_port;
  if (member_.value_or(member) != member) tally.AddMove();
  member_ = member;
  give_up_at_ = Now() + kCallTimeoutUs;
  return true;
}

int64_t ZooKeeperSession::id() const {
  return zoo_client_id(handle_.get())->client_id;
}

std::string ZooKeeperSession::password() const {
  const clientid_t* session = zoo_client_id(handle_.get());
  return {session->passwd, sizeof(session->passwd)};
}

bool ZooKeeperSession::HasEnded(const Site& site, int64_t id,
                                const std::string& password) {
  constexpr Micros kWaitUs = 2'000'000;
  clientid_t session = {.client_id = id, .passwd = {}};
  password.copy(session.passwd, sizeof(session.passwd));
  const std::unique_ptr<_zhandle, Closer> handle(
      OpenHandle(site.ZooKeeperEndpoints(), &session));
  for (const Micros end = Now() + kWaitUs; handle != nullptr && Now() < end;) {
    const int state = zoo_state(handle.get());
    if (state == ZOO_EXPIRED_SESSION_STATE) return true;
    if (state == ZOO_CONNECTED_STATE) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

ZooKeeperReply ZooKeeperSession::Do(const RegisterOperation& operation) {
  zhandle_t* handle = handle_.get();
  const char* path = operation.path.c_str();
  const char* data = operation.value.data();
  const int size = static_cast<int>(operation.value.size());
  const int version = operation.expected_version;
  switch (operation.action) {
    case RegisterAction::kCreate:
      return Await(Send(zoo_acreate, handle, path, data, size,
                        &ZOO_OPEN_ACL_UNSAFE, ZOO_PERSISTENT, OnPath));
    case RegisterAction::kSet:
      return Await(Send(zoo_aset, handle, path, data, size, version, OnStat));
    case RegisterAction::kDelete:
      return Await(Send(zoo_adelete, handle, path, version, OnDone));
    case RegisterAction::kRead:
      break;
  }
  if (Await(Send(zoo_async, handle, path, OnPath)).outcome != Outcome::kOk) {
    return {};
  }
  return Await(Send(zoo_aget, handle, path, /*watch=*/0, OnData));
}

ZooKeeperSession::Pending ZooKeeperSession::CreateSequential(
    const std::string& path) {
  return Send(zoo_acreate, handle_.get(), path.c_str(), "", 0,
              &ZOO_OPEN_ACL_UNSAFE, ZOO_PERSISTENT_SEQUENTIAL, OnPath);
}

ZooKeeperReply ZooKeeperSession::CreateEphemeral(const std::string& path) {
  return Await(Send(zoo_acreate, handle_.get(), path.c_str(), "", 0,
                    &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL, OnPath));
}

ZooKeeperReply ZooKeeperSession::ReadAndWatch(const std::string& path) {
  return Await(Send([&](Promise* promise) {
    promise->events = events_.get();
    return zoo_awget(handle_.get(), path.c_str(), OnEvent, events_.get(),
                     OnData, promise);
  }));
}

ZooKeeperReply ZooKeeperSession::SetAll(
    const std::map<std::string, std::string>& values, bool fails) {
  std::vector<zoo_op_t> ops;
  for (const auto& [path, value] : values) {
    zoo_set_op_init(&ops.emplace_back(), path.c_str(), value.data(),
                    static_cast<int>(value.size()), -1, nullptr);
  }
  if (fails) {
    zoo_check_op_init(&ops.emplace_back(), values.begin()->first.c_str(),
                      1 << 30);
  }
  std::vector<zoo_op_result_t> results(ops.size());
  return Await(Send(zoo_amulti, handle_.get(), static_cast<int>(ops.size()),
                    ops.data(), results.data(), OnDone));
}

ZooKeeperReply ZooKeeperSession::Await(Pending pending) {
  if (pending.wait_for(std::chrono::microseconds(kCallTimeoutUs)) ==
      std::future_status::ready) {
    return pending.get();
  }
  handle_.reset();
  return {};
}

}  // namespace quorate::faults
