#include "coord/server/status/page.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/string_view.h"
#include "coord/replica/replica.h"
#include "coord/rpc/codec/admin_codec.h"
#include "coord/runtime/json.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/tree/acl.h"
#include "coord/tree/tree.h"
#include "google/protobuf/util/json_util.h"
#include "grpcpp/client_context.h"
#include "proto/coord/v1/admin.grpc.pb.h"

namespace quorate::server {
namespace {

namespace v1 = coord::v1;

constexpr char kHtml[] =
#include "coord/server/status/index.html.inc"
    ;
constexpr char kStyle[] =
#include "coord/server/status/page.css.inc"
    ;
constexpr char kScript[] =
#include "coord/server/status/page.js.inc"
    ;

// Short, because the health checks share the few threads that wait.
constexpr auto kPatience = std::chrono::milliseconds(500);
constexpr size_t kMaxDataBytes = 4096;
constexpr size_t kMaxChildren = 100;

HttpAnswer Answer(int status, const Json& json) {
  return {status, json.dump(), "application/json"};
}
HttpAnswer Failure(int status, const char* why) {
  return Answer(status, {{"error", why}});
}
HttpAnswer NoReplica() {
  return Failure(503, "the member is starting, stopping or overloaded");
}

template <typename Ask>
auto AskReplica(const StatusPage::Post& post, Ask ask) {
  using Result = std::invoke_result_t<Ask, replica::Replica&>;
  const auto answer = std::make_shared<std::promise<Result>>();
  std::future<Result> result = answer->get_future();
  post([answer, ask = std::move(ask)](replica::Replica& replica) {
    answer->set_value(ask(replica));
  });
  return result.wait_for(kPatience) == std::future_status::ready
             ? std::optional(result.get())
             : std::nullopt;
}

Json ToJson(const google::protobuf::Message& message) {
  google::protobuf::util::JsonPrintOptions options;
  options.always_print_primitive_fields = true;
  options.preserve_proto_field_names = true;
  std::string text;
  if (!google::protobuf::util::MessageToJsonString(message, &text, options)
           .ok())
    return {};
  return Json::Parse(text).value_or(Json());
}

Json ToJson(const Histogram& histogram) {
  uint64_t count = 0;
  for (size_t i = 0; i <= Histogram::kBuckets; ++i) count += histogram.count(i);
  return {{"count", count}, {"sum_us", histogram.sum()}};
}

// Only the leader knows how the members are doing.
void AskLeader(PeerChannel& leader, v1::MembersResponse& members) {
  grpc::ClientContext context;
  context.set_deadline(std::chrono::system_clock::now() + kPatience);
  v1::MembersResponse answer;
  const grpc::Status status =
      v1::Admin::NewStub(leader.Get())->Members(&context, {}, &answer);
  const bool is_leader = status.ok() && answer.from_leader() &&
                         answer.ensemble_id() == members.ensemble_id();
  leader.Ended(is_leader || !status.ok() ? status : grpc::Status::CANCELLED);
  if (is_leader) members = std::move(answer);
}

HttpAnswer DescribeZnode(const tree::Tree& tree, const std::string& path,
                         absl::string_view after) {
  const tree::Znode* const node = tree.Find(path);
  if (node == nullptr) return Failure(404, "there is no such znode");
  if (!tree::Permits(*tree.AclOf(*node), tree::kRead, {}))
    return Failure(403, "its ACL does not let everyone read this znode");
  Json children = Json::array();
  bool has_more = false;
  if (const auto* all = node->children()) {
    auto next = all->upper_bound(after);
    for (; next != all->end() && children.size() < kMaxChildren; ++next)
      children.push_back((*next)->name());
    has_more = next != all->end();
  }
  const absl::string_view shown = node->data().substr(0, kMaxDataBytes);
  return Answer(200, {{"path", path},
                      {"data_base64", absl::Base64Escape(shown)},
                      {"data_bytes", node->data().size()},
                      {"version", node->version()},
                      {"mtime_ms", node->mtime_ms()},
                      {"child_count", node->num_children()},
                      {"children", children},
                      {"more", has_more}});
}

}  // namespace

HttpServer::Handlers StatusPage::Handlers() {
  const auto file = [](const char* text, const char* type) {
    return [text, type](const HttpQuery&) {
      return HttpAnswer{200, text, type};
    };
  };
  return {
      {"/", file(kHtml, "text/html; charset=utf-8")},
      {"/page.css", file(kStyle, "text/css; charset=utf-8")},
      {"/page.js", file(kScript, "text/javascript; charset=utf-8")},
      {"/api/status", [this](const HttpQuery&) { return Status(); }},
      {"/api/znode", [this](const HttpQuery& query) { return Znode(query); }}};
}

HttpAnswer StatusPage::Status() {
  struct Seen {
    v1::StatusResponse status;
    v1::MembersResponse members;
    replica::Counters counters;
    Json events;
  };
  std::optional<Seen> seen =
      AskReplica(post_, [this](replica::Replica& replica) {
        return Seen{rpc::DescribeStatus(replica), rpc::DescribeMembers(replica),
                    replica.counters(), history_.ToJson()};
      });
  if (!seen) return NoReplica();
  const Json counters = {
      {"time_ms", MonotonicMs()},
      {"txns", seen->counters.txns},
      {"reads", seen->counters.reads_linearizable + seen->counters.reads_local},
      {"fsync", ToJson(timings_.fsync_us)},
      {"commit", ToJson(timings_.quorum_us)}};
  if (const std::string& leader = seen->status.leader_address();
      !seen->members.from_leader() && !leader.empty()) {
    AskLeader(*ChannelTo(leader), seen->members);
  }
  return Answer(200, {{"status", ToJson(seen->status)},
                      {"membership", ToJson(seen->members)},
                      {"counters", counters},
                      {"events", seen->events}});
}

HttpAnswer StatusPage::Znode(const HttpQuery& query) {
  if (!query.contains("path"))
    return Failure(400, "expected a parameter such as ?path=/app");
  return AskReplica(post_,
                    [path = query.at("path"),
                     after = query.contains("after") ? query.at("after") : ""](
                        replica::Replica& replica) {
                      return DescribeZnode(replica.state().tree(), path, after);
                    })
      .value_or(NoReplica());
}

std::shared_ptr<PeerChannel> StatusPage::ChannelTo(const std::string& leader) {
  const std::scoped_lock lock(mutex_);
  if (leader_ == nullptr || leader_->address() != leader)
    leader_ = std::make_shared<PeerChannel>(
        leader, ChannelKind::kBetweenMembers, gatekeeper_);
  return leader_;
}

}  // namespace quorate::server
