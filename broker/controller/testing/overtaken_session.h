// OvertakenSession: a session that lets others do something before each of its
// writes.

#ifndef QUORATE_BROKER_CONTROLLER_TESTING_OVERTAKEN_SESSION_H_
#define QUORATE_BROKER_CONTROLLER_TESTING_OVERTAKEN_SESSION_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::broker {

class OvertakenSession : public client::Session {
 public:
  OvertakenSession(client::Session& session, std::function<void()> before_write)
      : Session(/*call_timeout_ms=*/30'000),
        session_(session),
        before_write_(std::move(before_write)) {}

  void AsyncWrite(client::Write write,
                  client::Callback<client::WriteResult> done) override {
    before_write_();
    session_.AsyncWrite(std::move(write), std::move(done));
  }
  void AsyncRead(client::Read read, client::Consistency consistency,
                 client::Callback<client::ReadResult> done) override {
    session_.AsyncRead(std::move(read), consistency, std::move(done));
  }
  absl::StatusOr<uint64_t> AddWatch(std::string path, client::WatchKind kind,
                                    client::WatchHandler handler) override {
    return session_.AddWatch(std::move(path), kind, std::move(handler));
  }
  void AsyncAddWatch(std::string path, client::WatchKind kind,
                     client::WatchHandler handler,
                     client::Callback<uint64_t> done) override {
    session_.AsyncAddWatch(std::move(path), kind, std::move(handler),
                           std::move(done));
  }
  absl::Status RemoveWatch(uint64_t id) override {
    return session_.RemoveWatch(id);
  }
  absl::Status AddCredential(client::Credential credential) override {
    return session_.AddCredential(std::move(credential));
  }
  int64_t id() const override { return session_.id(); }
  int32_t timeout_ms() const override { return session_.timeout_ms(); }
  client::SessionState state() const override { return session_.state(); }
  client::Pin pin() const override { return session_.pin(); }
  std::string endpoint() const override { return session_.endpoint(); }
  std::vector<std::string> voters() const override { return session_.voters(); }
  uint64_t AddStateHandler(
      std::function<void(client::SessionState)> handler) override {
    return session_.AddStateHandler(std::move(handler));
  }
  void RemoveStateHandler(uint64_t id) override {
    session_.RemoveStateHandler(id);
  }
  absl::Status Close() override { return session_.Close(); }
  void BreakConnection() override { session_.BreakConnection(); }

 protected:
  bool OnOwnThread() const override { return false; }
  std::string Trouble() const override { return ""; }

 private:
  client::Session& session_;
  const std::function<void()> before_write_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_TESTING_OVERTAKEN_SESSION_H_
