#include "coord/rpc/codec/dump.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/utf8.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/tree/session_id.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/tree.h"
#include "coord/tree/watches.h"

namespace quorate::rpc {
namespace {

using coord::v1::DumpRequest;
using coord::v1::DumpResponse;

// Most sessions, ephemerals and watches in one answer.
constexpr uint32_t kDefaultDump = 1'000;
constexpr uint32_t kMaxDump = 100'000;
// The same for the paths of its ephemerals, and for those of its watches.
constexpr size_t kMaxPathBytes = 16 << 20;

bool IsAskedFor(const DumpRequest& request, tree::SessionId session) {
  return request.session_id() == 0 || request.session_id() == session.value;
}

void AddWatches(const replica::Replica& replica, const DumpRequest& request,
                int limit, DumpResponse& response) {
  size_t path_bytes = 0;
  const auto add = [&](absl::string_view path, tree::SessionId session,
                       uint8_t kinds) {
    path_bytes += path.size();
    if (response.watches_size() == limit || path_bytes > kMaxPathBytes) {
      response.set_more(true);
      return false;
    }
    DumpResponse::Watch& out = *response.add_watches();
    out.set_path(std::string(path));
    out.set_session_id(session.value);
    out.set_kinds(kinds);
    return true;
  };
  replica.ForEachWatch(add, request.path(), {request.session_id()});
}

void AddEphemerals(const tree::StateMachine& state, const DumpRequest& request,
                   int limit, DumpResponse& response) {
  std::multimap<uint64_t, std::pair<int64_t, absl::string_view>> by_czxid;
  size_t path_bytes = 0;
  for (const auto& [id, session] : state.sessions().sessions()) {
    const tree::Tree::PathSet* paths = state.tree().EphemeralsOf(id);
    if (paths == nullptr || !IsAskedFor(request, id)) continue;
    for (auto path = paths->lower_bound(request.path());
         path != paths->end() && tree::IsAtOrBelow(*path, request.path()) &&
         by_czxid.size() <= kMaxDump;
         ++path) {
      path_bytes += path->size();
      if (path_bytes > kMaxPathBytes) {
        response.set_more(true);
        break;
      }
      by_czxid.emplace(state.tree().Find(*path)->czxid().value(),
                       std::pair(id.value, absl::string_view(*path)));
    }
  }
  for (const auto& [czxid, ephemeral] : by_czxid) {
    if (response.ephemerals_size() == limit) return response.set_more(true);
    DumpResponse::Ephemeral& out = *response.add_ephemerals();
    out.set_session_id(ephemeral.first);
    out.set_path(std::string(ephemeral.second));
    out.set_czxid(czxid);
  }
}

void AddSession(const replica::Replica& replica, tree::SessionId id,
                DumpResponse& response) {
  const tree::Session* session = replica.state().sessions().Find(id);
  if (session == nullptr) return;
  DumpResponse::Session& out = *response.add_sessions();
  out.set_session_id(id.value);
  out.set_timeout_ms(session->timeout_ms);
  const tree::Tree::PathSet* paths = replica.state().tree().EphemeralsOf(id);
  out.set_ephemerals(paths == nullptr ? 0 : paths->size());
  out.set_attached_here(replica.IsAttachedHere(id));
  const replica::Replica::Client client = replica.ClientOf(id);
  out.set_client_address(client.address);
  for (const auto& [scheme, name] : client.identities) {
    if (scheme == "ip" || scheme == tree::kRoleScheme) continue;
    std::string login = scheme + ":";
    if (scheme != "super")
      login += scheme == "digest" ? name.substr(0, name.find(':')) : name;
    // A proto string must be UTF-8, and a user name need not be.
    out.add_logins(CleanUtf8(login, login.size()));
  }
}

}  // namespace

DumpResponse DescribeContent(const replica::Replica& replica,
                             const DumpRequest& request) {
  const int limit = static_cast<int>(request.limit() == 0
                                         ? kDefaultDump
                                         : std::min(request.limit(), kMaxDump));
  DumpResponse response;
  response.set_unsafe(replica.core().IsUnsafe());
  response.set_member_id(replica.core().key().id.value);
  AddWatches(replica, request, limit, response);
  if (request.path().empty() && request.session_id() == 0) {
    for (const auto& [id, session] : replica.state().sessions().sessions()) {
      if (response.sessions_size() == limit) {
        response.set_more(true);
        break;
      }
      AddSession(replica, id, response);
    }
    return response;
  }
  if (!request.path().empty()) {
    AddEphemerals(replica.state(), request, limit, response);
  }
  std::set<int64_t> ids = {request.session_id()};
  for (const auto& watch : response.watches()) ids.insert(watch.session_id());
  for (const auto& node : response.ephemerals()) ids.insert(node.session_id());
  for (const int64_t id : ids) AddSession(replica, {id}, response);
  return response;
}

}  // namespace quorate::rpc
