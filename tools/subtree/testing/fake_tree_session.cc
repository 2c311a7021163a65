#include "tools/subtree/testing/fake_tree_session.h"

#include <cstdint>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/tree/path.h"

namespace quorate::tools {
namespace {

absl::Status TreeError(const std::string& kind, const std::string& path) {
  return client::MakeError(absl::StatusCode::kFailedPrecondition,
                           kind + " for " + path, {.kind = kind});
}

}  // namespace

void FakeTreeSession::Create(const std::string& path, client::Acl acl,
                             int64_t ephemeral_owner) {
  ++zxid_;
  nodes_[path] = {.data = "",
                  .acl = std::move(acl),
                  .stat = {.czxid = zxid_,
                           .mzxid = zxid_,
                           .pzxid = zxid_,
                           .ephemeral_owner = ephemeral_owner}};
  CountChild(path, 1);
  Notify(client::EventType::kCreated, path);
}

void FakeTreeSession::Delete(const std::string& path) {
  ++zxid_;
  nodes_.erase(path);
  CountChild(path, -1);
  Notify(client::EventType::kDeleted, path);
}

void FakeTreeSession::SetData(const std::string& path, std::string data) {
  Node& node = nodes_.at(path);
  node.data = std::move(data);
  node.stat.mzxid = ++zxid_;
  Notify(client::EventType::kDataChanged, path);
}

void FakeTreeSession::SetAcl(const std::string& path, client::Acl acl) {
  ++zxid_;
  Node& node = nodes_.at(path);
  node.acl = std::move(acl);
  ++node.stat.aversion;
}

void FakeTreeSession::Notify(client::EventType type, const std::string& path) {
  if (watch_ && !denied.contains("get " + path)) watch_({type, path, zxid_});
}

void FakeTreeSession::CountChild(const std::string& path, int32_t change) {
  client::Stat& parent = nodes_.at(std::string(tree::ParentPath(path))).stat;
  parent.num_children += change;
  ++parent.cversion;
  parent.pzxid = zxid_;
}

absl::StatusOr<FakeTreeSession::Node> FakeTreeSession::Begin(
    const std::string& verb, const std::string& path) {
  const std::string request = verb + " " + path;
  requests.push_back(request);
  if (before_request) before_request(request);
  if (!nodes_.contains(path)) return TreeError("NoNode", path);
  if (denied.contains(request)) return TreeError("NoAuth", path);
  return nodes_.at(path);
}

void FakeTreeSession::AsyncWrite(client::Write write,
                                 client::Callback<client::WriteResult> done) {
  const auto& set = std::get<client::SetAcl>(write);
  const absl::StatusOr<Node> node = Begin("setacl", set.path);
  if (!node.ok()) return done(node.status());
  if (set.version != client::kAnyVersion && set.version != node->stat.aversion)
    return done(TreeError("BadVersion", set.path));
  SetAcl(set.path, set.acl);
  done(client::WriteResult{zxid_, set.path, nodes_.at(set.path).stat, {}});
}

void FakeTreeSession::AsyncRead(client::Read read, client::Consistency,
                                client::Callback<client::ReadResult> done) {
  done(Answer(read));
}

absl::StatusOr<client::ReadResult> FakeTreeSession::Answer(
    const client::Read& read) {
  if (const auto* get = std::get_if<client::GetData>(&read)) {
    ASSIGN_OR_RETURN(const Node node, Begin("get", get->path));
    return client::ReadResult(client::Data{node.data, node.stat});
  }
  if (const auto* exists = std::get_if<client::Exists>(&read)) {
    ASSIGN_OR_RETURN(const Node node, Begin("stat", exists->path));
    return client::ReadResult(node.stat);
  }
  if (const auto* get = std::get_if<client::GetAcl>(&read)) {
    ASSIGN_OR_RETURN(const Node node, Begin("getacl", get->path));
    return client::ReadResult(client::AclAndStat{node.acl, node.stat});
  }
  const std::string& parent = std::get<client::GetChildren>(read).path;
  ASSIGN_OR_RETURN(const Node node, Begin("ls", parent));
  client::Children children = {{}, node.stat};
  for (const auto& [path, child] : nodes_) {
    if (path != "/" && tree::ParentPath(path) == parent)
      children.names.push_back(path.substr(path.rfind('/') + 1));
  }
  return client::ReadResult(std::move(children));
}

absl::StatusOr<uint64_t> FakeTreeSession::AddWatch(
    std::string, client::WatchKind, client::WatchHandler handler) {
  watch_ = std::move(handler);
  return 1;
}

}  // namespace quorate::tools
