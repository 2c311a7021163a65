// FakeTreeSession: a session on znodes in memory, which a test changes between
// any two requests. It answers at once, and its only write is SetAcl.

#ifndef QUORATE_TOOLS_SUBTREE_TESTING_FAKE_TREE_SESSION_H_
#define QUORATE_TOOLS_SUBTREE_TESTING_FAKE_TREE_SESSION_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::tools {

class FakeTreeSession final : public client::Session {
 public:
  FakeTreeSession() : Session(/*call_timeout_ms=*/30'000) { nodes_["/"]; }

  // Changes by other clients. The watch reports them, unless `denied` has the
  // request for their data.
  void Create(const std::string& path, client::Acl acl = {},
              int64_t ephemeral_owner = 0);
  void Delete(const std::string& path);
  void SetData(const std::string& path, std::string data);
  void SetAcl(const std::string& path, client::Acl acl);
  void Notify(client::EventType type, const std::string& path);

  const client::Acl& AclOf(const std::string& path) const {
    return nodes_.at(path).acl;
  }

  // A request is named "get PATH", "stat PATH", "ls PATH", "getacl PATH" or
  // "setacl PATH".
  std::function<void(const std::string& request)> before_request;
  std::set<std::string> denied;  // These fail with NoAuth.
  std::vector<std::string> requests;

  void AsyncWrite(client::Write write,
                  client::Callback<client::WriteResult> done) override;
  void AsyncRead(client::Read read, client::Consistency,
                 client::Callback<client::ReadResult> done) override;
  absl::StatusOr<uint64_t> AddWatch(std::string, client::WatchKind,
                                    client::WatchHandler handler) override;
  void AsyncAddWatch(std::string, client::WatchKind, client::WatchHandler,
                     client::Callback<uint64_t> done) override {
    done(absl::UnimplementedError("AsyncAddWatch"));
  }
  absl::Status RemoveWatch(uint64_t) override { return absl::OkStatus(); }
  absl::Status AddCredential(client::Credential) override {
    return absl::UnimplementedError("AddCredential");
  }
  int64_t id() const override { return 1; }
  int32_t timeout_ms() const override { return 10'000; }
  client::SessionState state() const override {
    return client::SessionState::kConnected;
  }
  client::Pin pin() const override {
    return {.ensemble_id = "", .highest_zxid = zxid_};
  }
  std::string endpoint() const override { return ""; }
  std::vector<std::string> voters() const override { return {}; }
  uint64_t AddStateHandler(std::function<void(client::SessionState)>) override {
    return 0;
  }
  void RemoveStateHandler(uint64_t) override {}
  absl::Status Close() override { return absl::OkStatus(); }
  void BreakConnection() override {}

 private:
  struct Node {
    std::string data;
    client::Acl acl;
    client::Stat stat;
  };

  bool OnOwnThread() const override { return false; }
  std::string Trouble() const override { return ""; }
  absl::StatusOr<Node> Begin(const std::string& verb, const std::string& path);
  absl::StatusOr<client::ReadResult> Answer(const client::Read& read);
  void CountChild(const std::string& path, int32_t change);

  std::map<std::string, Node> nodes_;
  client::Zxid zxid_ = 0;
  client::WatchHandler watch_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_TESTING_FAKE_TREE_SESSION_H_
