#include "coord/rpc/peer/peer_transport.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/bytes.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/replica.h"
#include "coord/rpc/codec/peer_codec.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/peer/peer_link.h"
#include "coord/runtime/address_book.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::rpc {
namespace {

// Links that are open at once. An ensemble has less than a hundred members;
// what a member is told of others' addresses is bounded, too.
constexpr size_t kMaxLinks = 512;
// Pieces of snapshots that may wait for the disk.
constexpr size_t kMaxChunksWaiting = 256;
constexpr int64_t kFollowMembersMs = 1'000;
// About ten seconds after a firewall begins to drop packets, because a silent
// connection takes two seconds or more to break.
constexpr int64_t kUnreachableAfterMs = 8'000;

// Learners are included: one may be promoted, and then ask for votes, before
// this member hears of it.
std::set<std::string> OtherMembers(const consensus::CoreState& self) {
  std::set<std::string> addresses;
  if (self.IsStopped() || self.IsUnsafe()) return addresses;
  for (const consensus::Member& member : self.configuration().members()) {
    if (member.id != self.key().id && !member.displaced) {
      addresses.insert(member.address);
    }
  }
  addresses.erase(self.options().address);
  return addresses;
}

std::vector<MemberId> MembersAt(const std::set<std::string>& addresses,
                                const consensus::Configuration& configuration) {
  std::vector<MemberId> ids;
  for (const consensus::Member& member : configuration.members()) {
    if (addresses.contains(member.address)) ids.push_back(member.id);
  }
  return ids;
}

}  // namespace

std::shared_ptr<PeerTransport> PeerTransport::Make(
    std::shared_ptr<Context> context) {
  auto transport = std::make_shared<PeerTransport>(std::move(context));
  transport->FollowMembersLater();
  return transport;
}

void PeerTransport::Send(std::vector<consensus::Envelope> messages) {
  std::vector<Loop::Task> flushes;
  std::vector<consensus::Envelope> chunks;
  for (consensus::Envelope& envelope : messages) {
    if (std::holds_alternative<consensus::SnapshotChunk>(envelope.message)) {
      chunks.push_back(std::move(envelope));
      continue;
    }
    // A new member is likely to need a snapshot next.
    if (const auto* reply =
            std::get_if<consensus::JoinReply>(&envelope.message);
        reply != nullptr && reply->admitted) {
      if (auto link = LinkTo({envelope.to_address, PeerMethod::kSnapshots})) {
        flushes.push_back([link = std::move(link)] { link->Probe(); });
      }
    }
    const auto* heartbeat =
        std::get_if<consensus::Heartbeat>(&envelope.message);
    if (heartbeat != nullptr && heartbeat->overtakes) {
      Overtake(std::move(envelope), flushes);
    } else {
      Keep(std::move(envelope), PeerMethod::kMessages, flushes);
    }
  }
  if (!chunks.empty()) SendChunks(std::move(chunks));
  // Whoever sends from the loop itself may have much to do yet.
  if (!flushes.empty()) context_->loop.RunSoon(std::move(flushes));
}

void PeerTransport::Send(std::vector<replica::PeerEnvelope> messages) {
  std::vector<Loop::Task> flushes;
  for (replica::PeerEnvelope& envelope : messages) {
    Keep(std::move(envelope), PeerMethod::kMessages, flushes);
  }
  if (!flushes.empty()) context_->loop.RunSoon(std::move(flushes));
}

void PeerTransport::Overtake(consensus::Envelope heartbeat,
                             std::vector<Loop::Task>& flushes) {
  // A leader that cannot send records must not keep its followers.
  const auto for_records =
      LinkTo({heartbeat.to_address, PeerMethod::kMessages});
  if (for_records == nullptr || for_records->IsDown()) {
    CountDropped();
    return;
  }
  // A member that is sent records is sent no snapshot, so that link is free.
  Keep(std::move(heartbeat), PeerMethod::kSnapshots, flushes);
}

void PeerTransport::Keep(AnyEnvelope envelope, PeerMethod method,
                         std::vector<Loop::Task>& flushes) {
  std::shared_ptr<PeerLink> link = LinkTo({DestinationOf(envelope), method});
  if (link == nullptr) return CountDropped();
  if (!link->Keep(std::move(envelope))) return;
  flushes.push_back([link = std::move(link)] { link->Flush(); });
}

std::shared_ptr<PeerLink> PeerTransport::LinkTo(const Key& key) {
  absl::MutexLock lock(&mutex_);
  if (closed_ || key.address.empty()) return nullptr;
  const auto it = links_.find(key);
  if (it != links_.end()) return it->second;
  if (links_.size() >= kMaxLinks) return nullptr;
  auto link = PeerLink::Make(context_, key.address, key.method);
  links_.emplace(key, link);
  return link;
}

void PeerTransport::Probe(const std::string& address) {
  std::shared_ptr<PeerLink> link;
  {
    absl::MutexLock lock(&mutex_);
    const auto it = links_.find({address, PeerMethod::kMessages});
    if (it == links_.end()) return;
    link = it->second;
  }
  link->Probe();
}

void PeerTransport::SendChunks(std::vector<consensus::Envelope> chunks) {
  {
    absl::MutexLock lock(&mutex_);
    if (closed_ || chunks_waiting_ >= kMaxChunksWaiting) {
      context_->counts.peer_dropped.fetch_add(chunks.size());
      return;
    }
    chunks_waiting_ += chunks.size();
  }
  context_->disk.Run(
      [self = shared_from_this(), chunks = std::move(chunks)]() mutable {
        self->ReadChunks(std::move(chunks));
      });
}

void PeerTransport::ReadChunks(std::vector<consensus::Envelope> chunks) {
  {
    absl::MutexLock lock(&mutex_);
    chunks_waiting_ -= chunks.size();
    if (closed_) return;
  }
  for (consensus::Envelope& envelope : chunks) {
    auto& chunk = std::get<consensus::SnapshotChunk>(envelope.message);
    absl::StatusOr<Bytes> data = context_->snapshots.ReadSnapshot(
        chunk.meta.zxid, chunk.offset, chunk.length);
    if (!data.ok()) {
      CountDropped();  // The leader asks again, or sends a newer one.
      continue;
    }
    chunk.data = *std::move(data);
    std::vector<Loop::Task> flushes;
    Keep(std::move(envelope), PeerMethod::kSnapshots, flushes);
    if (!flushes.empty()) context_->loop.Add(std::move(flushes));
  }
}

void PeerTransport::FollowMembersLater() {
  context_->timer.After(kFollowMembersMs, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (self == nullptr) return;
    const LinkSample links = self->SampleLinks();
    self->context_->inbox.Post([self, links](replica::Replica& replica) {
      const std::set<std::string> members = OtherMembers(replica.core());
      std::set<std::string> unconnected = members;
      for (const std::string& address : links.connected)
        unconnected.erase(address);
      const auto& configuration = replica.core().configuration();
      replica.SetMissingLinks(MembersAt(unconnected, configuration),
                              MembersAt(links.unreachable, configuration));
      self->context_->timer.Run(
          [self, members] { self->FollowMembers(members); });
    });
    self->CloseIdle();
    self->FollowMembersLater();
  });
}

void PeerTransport::FollowMembers(const std::set<std::string>& members) {
  {
    absl::MutexLock lock(&mutex_);
    if (closed_) return;
    RememberOnly(members);
  }
  context_->loop.Add(
      [context = context_, members] { context->proxy.KeepOnly(members); });
  for (const std::string& address : members) {
    if (auto link = LinkTo({address, PeerMethod::kMessages})) {
      context_->loop.Add([link = std::move(link)] { link->KeepOpen(); });
    }
  }
}

void PeerTransport::RememberOnly(const std::set<std::string>& members) {
  AddressBook& book = AddressBook::Get();
  std::erase_if(members_, [&](const auto& member) {
    const bool has_left = !members.contains(member.first);
    if (has_left) book.Forget(member.first);
    return has_left;
  });
  for (const std::string& address : members) {
    members_.try_emplace(address, MonotonicMs());
    book.LookUp(address, AddressBook::kRefreshMs);
  }
}

PeerTransport::LinkSample PeerTransport::SampleLinks() {
  LinkSample sample;
  const int64_t now_ms = MonotonicMs();
  absl::MutexLock lock(&mutex_);
  for (auto& [address, connected_ms] : members_) {
    const auto link = links_.find({address, PeerMethod::kMessages});
    if (link != links_.end() && link->second->IsConnected()) {
      connected_ms = now_ms;
      sample.connected.insert(address);
    }
    if (now_ms - connected_ms >= kUnreachableAfterMs)
      sample.unreachable.insert(address);
  }
  return sample;
}

void PeerTransport::CloseIdle() {
  std::vector<std::shared_ptr<PeerLink>> idle;
  {
    absl::MutexLock lock(&mutex_);
    for (auto it = links_.begin(); it != links_.end();) {
      const bool stays_open = it->first.method == PeerMethod::kMessages &&
                              members_.contains(it->first.address);
      if (!stays_open && it->second->IsIdle()) {
        idle.push_back(std::move(it->second));
        it = links_.erase(it);
      } else {
        ++it;
      }
    }
  }
  for (const std::shared_ptr<PeerLink>& link : idle) link->Close();
}

void PeerTransport::Shutdown() {
  std::vector<std::shared_ptr<PeerLink>> links;
  {
    absl::MutexLock lock(&mutex_);
    closed_ = true;
    RememberOnly({});
    for (auto& [key, link] : links_) links.push_back(std::move(link));
    links_.clear();
  }
  for (const std::shared_ptr<PeerLink>& link : links) link->Close();
  for (const std::shared_ptr<PeerLink>& link : links) link->AwaitClosed();
}

}  // namespace quorate::rpc
