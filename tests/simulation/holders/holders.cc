#include "tests/simulation/holders/holders.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "coord/client/session.h"
#include "coord/rpc/codec/client_codec.h"
#include "coord/rpc/codec/reply_codec.h"
#include "coord/tree/session_id.h"
#include "proto/coord/v1/coord.pb.h"

namespace quorate::simulation {
namespace {

constexpr Micros kHolderStep = 10 * kMillisecond;

}  // namespace

Holders::Holders(Ensemble& ensemble, const HolderOptions& options)
    : ensemble_(ensemble), options_(options) {
  for (int i = 0; i < ensemble_.size(); ++i) {
    ensemble_.member(i).SetFrontEnd([this](const replica::Delivery& delivery) {
      unread_[delivery.connection].push_back(delivery.message);
    });
  }
  for (int i = 0; i < options_.count; ++i) {
    Add();
    Run(options_.session_ms * kMillisecond / 3 / options_.count);
  }
  Run(options_.session_ms * kMillisecond / 3);
}

void Holders::Add() {
  client::CoreOptions options;
  for (int i = 0; i < ensemble_.size(); ++i) {
    if (options_.member.value_or(i) == i)
      options.endpoints.push_back(ensemble_.member(i).spec().address);
  }
  options.only_endpoints = options_.member.has_value();
  options.draw_password = [this] {
    return absl::StrFormat("%016x", ensemble_.world().random.Next());
  };
  options.timeout_ms = options_.session_ms;
  options.grace_ms = options_.grace_ms;
  holders_.emplace_back(options, ensemble_.world().random.Next(), NowMs());
}

void Holders::Run(Micros time) {
  EnsembleWorld& world = ensemble_.world();
  for (const Micros end = world.now() + time; world.now() < end;) {
    world.scheduler.RunUntil(std::min(end, world.now() + kHolderStep));
    for (Holder& holder : holders_) Step(holder);
    NoteOverlaps();
  }
}

void Holders::Step(Holder& holder) {
  client::SessionCore& core = holder.core;
  for (auto& message : std::exchange(unread_[holder.connection], {})) {
    coord::v1::ServerFrame frame;
    rpc::PutServerMessage(std::move(message), *frame.add_messages());
    core.OnFrame(holder.attempt, frame, NowMs());
  }
  if (holder.member >= 0 && !ensemble_.member(holder.member).running())
    core.OnBroken(holder.attempt, absl::UnavailableError("refused"), NowMs());
  if (NowMs() >= core.NextTick()) core.Tick(NowMs());
  if (core.state() != client::SessionState::kExpired)
    holder.connected_ms = NowMs();

  const client::CoreOutput output = core.TakeOutput();
  if (output.disconnect && holder.member >= 0) {
    ensemble_.member(std::exchange(holder.member, -1))
        .Receive(holder.connection, HangUp());
  }
  if (output.connect.has_value()) {
    holder.attempt = output.connect->attempt;
    holder.connection = {++last_connection_};
    for (int i = 0; i < ensemble_.size(); ++i) {
      if (ensemble_.member(i).spec().address == output.connect->endpoint)
        holder.member = i;
    }
  }
  while (auto frame = core.NextFrame(NowMs())) Send(holder, *std::move(frame));
}

void Holders::Send(const Holder& holder, coord::v1::ClientFrame frame) {
  WholeMember& member = ensemble_.member(holder.member);
  if (frame.has_hello()) {
    member.Receive(holder.connection,
                   rpc::TakeHello(*frame.mutable_hello(), {}).value());
  }
  for (coord::v1::Request& request : *frame.mutable_requests())
    member.Receive(holder.connection, rpc::TakeRequest(request).value());
}

void Holders::NoteOverlaps() {
  const int leader = ensemble_.Leader();
  if (leader < 0) return;
  const auto& state = ensemble_.member(leader).replica().state();
  const int32_t grace_ms = std::min(options_.grace_ms, options_.session_ms / 2);
  for (const Holder& holder : holders_) {
    const int64_t id = holder.core.session_id();
    if (id != 0 && NowMs() <= holder.connected_ms + grace_ms &&
        state.applied().value() >= static_cast<uint64_t>(id) &&
        !state.sessions().Has(tree::SessionId{id})) {
      overlaps_.insert(id);
    }
  }
}

int Holders::CountConnected() const {
  return static_cast<int>(std::ranges::count_if(holders_, [](const auto& each) {
    return each.core.state() == client::SessionState::kConnected;
  }));
}

int Holders::CountLost() const {
  return static_cast<int>(std::ranges::count_if(holders_, [](const auto& each) {
    return each.core.state() == client::SessionState::kExpired;
  }));
}

}  // namespace quorate::simulation
