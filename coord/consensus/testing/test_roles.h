// Member 1 in each of its roles, which it reaches through messages alone.
//
// By default it is one of three voters. It starts with the records 0:1, 1:0 and
// 1:1, knows that 1:0 is committed, and then takes part in epoch 2. Heartbeats
// are 100 ms apart, and the election timeout is 500 ms.

#ifndef QUORATE_COORD_CONSENSUS_TESTING_TEST_ROLES_H_
#define QUORATE_COORD_CONSENSUS_TESTING_TEST_ROLES_H_

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <utility>

#include "coord/base/bytes.h"
#include "coord/base/zxid.h"
#include "coord/consensus/testing/test_core.h"
#include "coord/consensus/testing/test_driver.h"

namespace quorate::consensus {

inline constexpr uint64_t kOtherStamp = 999;
inline constexpr Incarnation kOtherDisk = {999};
inline constexpr EnsembleId kOtherEnsemble = {9, 9};

inline uint64_t StampOfEpoch(Epoch epoch) { return 100 + uint64_t{epoch}; }

// Returns NEWLEADER for counter 0, and otherwise a transaction.
inline Record RecordAt(Epoch epoch, uint32_t counter) {
  const Zxid zxid(epoch, counter);
  if (counter != 0) return {zxid, RecordKind::kTxn, MakeBytes("x"), nullptr};
  return {zxid, RecordKind::kNewLeader, nullptr, nullptr, StampOfEpoch(epoch)};
}

inline ConfigurationPtr Share(const Configuration& configuration) {
  return std::make_shared<const Configuration>(configuration);
}

inline Record RecordAt(Epoch epoch, uint32_t counter,
                       const Configuration& configuration) {
  return {Zxid(epoch, counter), RecordKind::kConfiguration, nullptr,
          Share(configuration)};
}

inline MembershipChange ChangeTo(const Configuration& present) {
  MembershipChange change;
  change.change_id = present.version();
  change.expected_version = present.version();
  return change;
}

inline MembershipChange Promotion(const Configuration& present, uint64_t id) {
  MembershipChange change = ChangeTo(present);
  change.promote.push_back({id});
  return change;
}

inline MembershipChange Removal(const Configuration& present, uint64_t id) {
  MembershipChange change = ChangeTo(present);
  change.remove.push_back({id});
  change.allow_fewer = true;
  return change;
}

inline Configuration WithLearner(uint64_t id,
                                 const Configuration& present = Founders(3)) {
  MembershipChange change = ChangeTo(present);
  change.add_learners.push_back({{id}, KeyOf(id).incarnation, AddressOf(id)});
  return present.Enter(change).value();
}

inline Configuration WithoutMember(uint64_t id, const Configuration& present) {
  const Configuration next = present.Enter(Removal(present, id)).value();
  return next.IsJoint() ? next.LeaveJoint() : next;
}

inline DurableState DiskWith(const Configuration& configuration,
                             uint64_t id = 1) {
  DurableState disk = MemberDisk(id, 3);
  disk.log.front().configuration = Share(configuration);
  disk.log.push_back(RecordAt(1, 0));
  disk.log.push_back(RecordAt(1, 1));
  disk.hard_state.accepted_epoch = 1;
  disk.hard_state.committed = Zxid(1, 0);
  return disk;
}

// It has just started, and has heard no leader.
inline TestDriver Started(const Configuration& configuration = Founders(3),
                          uint64_t id = 1) {
  return {OptionsOf(id), DiskWith(configuration, id)};
}

inline TestDriver Started(Options options) {
  return {std::move(options), DiskWith(Founders(3))};
}

// It follows member 2, has stored 2:0 and 2:1, and has committed 1:1.
inline TestDriver AsFollower(TestDriver member = Started()) {
  member.Receive(
      2,
      Proposals{2, Zxid(1, 1), Zxid(1, 1), {RecordAt(2, 0), RecordAt(2, 1)}});
  return member;
}

inline void ReceiveFromAll(TestDriver& member, const Message& message) {
  const Configuration configuration = member.state().configuration();
  for (const Member& other : configuration.members()) {
    if (other.Key() != member.state().key())
      member.Receive(other.id.value, message);
  }
}

// It has asked for pre-votes.
inline TestDriver AsPreCandidate(TestDriver member = Started()) {
  member.Tick(1000);
  return member;
}

// It has asked for votes.
inline TestDriver AsCandidate(TestDriver started = Started()) {
  TestDriver member = AsPreCandidate(std::move(started));
  ReceiveFromAll(member, PreVoteReply{2, true, 1});
  return member;
}

// It has appended 2:0, and has sent HistoryRequest number 1.
inline TestDriver AsNewLeader(TestDriver started = Started()) {
  TestDriver member = AsCandidate(std::move(started));
  ReceiveFromAll(member, VoteReply{2, true, 2});
  return member;
}

// Describes a log that ends at `last`, in epoch 1 or 2.
inline HistoryReply HistoryUpTo(Zxid last, uint64_t ask = 1) {
  HistoryReply reply = {2, ask, Zxid(), last, {{0, 1, 1}}};
  if (last.epoch() == 2) reply.runs.push_back({1, 0, 1});
  reply.runs.push_back({last.epoch(), 0, last.counter()});
  return reply;
}

// All members have acknowledged 2:0.
inline TestDriver AsLeader(TestDriver started = Started()) {
  TestDriver member = AsNewLeader(std::move(started));
  ReceiveFromAll(member, HistoryUpTo(Zxid(1, 1)));
  ReceiveFromAll(member, Ack{2, Zxid(2, 0)});
  return member;
}

// Answers the last heartbeat for a member that has received the whole log, and
// has synced it up to `synced`.
inline HeartbeatAck AnswerTo(const TestDriver& leader, Zxid synced) {
  return {.epoch = 2,
          .read_round = leader.last_heartbeat().read_round,
          .sent_ms = leader.last_heartbeat().sent_ms,
          .received = leader.state().log().last(),
          .durable = synced,
          .synced = synced};
}

inline HeartbeatAck AnswerTo(const TestDriver& leader) {
  return AnswerTo(leader, leader.state().log().last());
}

// Lets time pass in steps of one heartbeat. The members in `answering` answer
// each heartbeat, and acknowledge all records.
inline Effects Elapse(TestDriver& member, int64_t total_ms,
                      std::initializer_list<uint64_t> answering = {}) {
  Effects effects;
  for (int64_t ms = 0; ms < total_ms; ms += kDefaultHeartbeatMs) {
    member.core().Tick(kDefaultHeartbeatMs);
    effects = member.Run(std::move(effects));
    for (uint64_t id : answering) {
      member.core().Step(From(id, 1, kEnsemble, AnswerTo(member)));
      effects = member.Run(std::move(effects));
    }
  }
  return effects;
}

// The leader of epoch 2 sends a snapshot at 2:5 in one chunk.
inline SnapshotChunk WholeSnapshot() {
  return {2,
          {Zxid(2, 5), Share(Founders(3)), kFoundingZxid, 4},
          0,
          4,
          MakeBytes("tree")};
}

// As Started(), but a snapshot of 4 bytes has replaced the log up to 1:1.
inline TestDriver StartedFromSnapshot(
    const Configuration& configuration = Founders(3)) {
  DurableState disk = DiskWith(configuration);
  disk.log.clear();
  disk.log_base = Zxid(1, 1);
  disk.snapshot = {disk.log_base, Share(configuration), kFoundingZxid, 4};
  return {OptionsOf(1), std::move(disk)};
}

// It has an empty disk, and its seed is member 2.
inline TestDriver AsJoiner() {
  Options options = OptionsOf(1);
  options.seeds.push_back(AddressOf(2));
  return {std::move(options), EmptyDisk(1)};
}

inline Envelope FromOtherDisk(uint64_t from, Message message) {
  Envelope envelope = From(from, 1, kEnsemble, std::move(message));
  envelope.from.incarnation = kOtherDisk;
  return envelope;
}

inline Envelope FromNewcomer(uint64_t from, Message message) {
  return From(from, 1, EnsembleId(), std::move(message));
}

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_TESTING_TEST_ROLES_H_
