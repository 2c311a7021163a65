// A core in the hands of a test: its disk, what the others say to it, and what
// it answers. Member N is at "hostN:1" with incarnation 1000 + N.

#ifndef QUORATE_COORD_CONSENSUS_TESTING_TEST_CORE_H_
#define QUORATE_COORD_CONSENSUS_TESTING_TEST_CORE_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/base/check.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/options.h"
#include "coord/consensus/state/output.h"

namespace quorate::consensus {

inline constexpr EnsembleId kEnsemble = {7, 7};

inline std::string AddressOf(uint64_t id) {
  return "host" + std::to_string(id) + ":1";
}

inline MemberKey KeyOf(uint64_t id) { return {{id}, {1000 + id}}; }

inline Configuration Founders(uint64_t count) {
  std::vector<Member> members;
  for (uint64_t id = 1; id <= count; ++id) {
    members.push_back({{id}, {1000 + id}, AddressOf(id), true, false});
  }
  return Configuration::Found(kEnsemble, members, Limits());
}

// A member of an ensemble of `count`, with the founding record on its disk.
inline DurableState MemberDisk(uint64_t id, uint64_t count) {
  DurableState disk;
  disk.hard_state.ensemble = kEnsemble;
  disk.hard_state.member = {id};
  disk.hard_state.incarnation = {1000 + id};
  disk.log.push_back({kFoundingZxid, RecordKind::kFounding, nullptr,
                      std::make_shared<const Configuration>(Founders(count))});
  return disk;
}

inline Options OptionsOf(uint64_t id) {
  Options options;
  options.address = AddressOf(id);
  options.fresh_ensemble_id = {8, id};
  return options;
}

inline Envelope From(uint64_t from, uint64_t to, EnsembleId ensemble,
                     Message message) {
  return {ensemble, KeyOf(from),   AddressOf(from),
          {to},     AddressOf(to), std::move(message)};
}

// Takes outputs until there is nothing more to do; all is durable at once.
inline std::vector<Envelope> Settle(Core& core) {
  std::vector<Envelope> messages;
  for (;;) {
    Output output = core.TakeOutput();
    for (Envelope& envelope : output.messages) {
      messages.push_back(std::move(envelope));
    }
    if (output.persist_id == 0) return messages;
    core.Persisted(output.persist_id);
  }
}

// Makes member 1 leader of epoch 1, with the votes of these.
inline void Lead(Core& core, const std::vector<uint64_t>& voters = {2}) {
  core.Tick(1000);
  Settle(core);
  for (uint64_t id : voters) {
    core.Step(From(id, 1, kEnsemble, PreVoteReply{1, true, 0}));
  }
  Settle(core);
  for (uint64_t id : voters) {
    core.Step(From(id, 1, kEnsemble, VoteReply{1, true, 1}));
  }
  Settle(core);
  QUORATE_CHECK(core.state().IsLeader());
}

// The number of the newest HistoryRequest to this member; 0: there is none.
inline uint64_t LastAsk(const std::vector<Envelope>& messages, MemberId to) {
  uint64_t ask = 0;
  for (const Envelope& envelope : messages) {
    const auto* request = std::get_if<HistoryRequest>(&envelope.message);
    if (request != nullptr && envelope.to == to) ask = request->ask;
  }
  return ask;
}

inline Manifest ManifestOf(uint64_t count) {
  Manifest manifest;
  for (uint64_t id = 1; id <= count; ++id) {
    manifest.founders.push_back({{id}, AddressOf(id)});
  }
  return manifest;
}

inline DurableState EmptyDisk(uint64_t id) {
  DurableState state;
  state.hard_state.member = MemberId{id};
  state.hard_state.incarnation = Incarnation{1000 + id};
  return state;
}

// Of all that the core has applied.
inline void TakeSnapshot(Core& core, uint64_t size_bytes = 5) {
  const Zxid zxid = core.state().applied();
  core.SnapshotTaken({zxid, core.state().ConfigurationAt(zxid).configuration,
                      kFoundingZxid, size_bytes});
}

// Member `id` answers that it has the founding record and nothing else.
inline void AnswerAsEmpty(Core& core, uint64_t id, uint64_t ask) {
  core.Step(From(id, 1, kEnsemble,
                 HistoryReply{1, ask, Zxid(), kFoundingZxid, {{0, 1, 1}}}));
}

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_TESTING_TEST_CORE_H_
