// Requests of connections: taking in, and answering in order.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/zxid.h"
#include "coord/replica/error.h"
#include "coord/replica/reads/queries.h"
#include "coord/replica/replica_impl.h"
#include "coord/replica/writes/request_size.h"
#include "coord/replica/writes/txn_bound.h"
#include "coord/replica/writes/write_reply.h"
#include "coord/tree/acl.h"
#include "coord/tree/error.h"
#include "coord/tree/path.h"
#include "coord/tree/sessions.h"
#include "coord/tree/txn/request.h"
#include "coord/tree/txn/txn.h"

namespace quorate::replica {
namespace {

// Of a leader that has missed so many, it is not certain that it hears us.
constexpr int64_t kSilentHeartbeats = 3;
// Most bytes of answers to one connection in one output: as much as may wait
// for a client to read it. A frame can ask for many thousand times that, and
// what this member has at hand is answered at once.
constexpr uint64_t kMaxAnswerBytes = 64 << 20;
// Most that the client of one connection can have proved.
constexpr size_t kMaxIdentities = 64;

bool Contains(const tree::Identities& identities,
              const tree::Identity& identity) {
  return std::find(identities.begin(), identities.end(), identity) !=
         identities.end();
}

// Nothing has happened; the same request may come again.
Reply NotTaken(absl::Status status) {
  Reply reply;
  reply.status = std::move(status);
  reply.not_taken = true;
  return reply;
}

Reply Failed(absl::Status status) {
  Reply reply;
  reply.status = std::move(status);
  return reply;
}

Reply Applied(const tree::StateMachine& state) {
  Reply reply;
  reply.zxid = state.applied();
  return reply;
}

bool HasWatch(const tree::Watches& watches, tree::SessionId session,
              const RemoveWatch& watch) {
  using tree::WatchKind;
  for (const WatchKind kind : {WatchKind::kData, WatchKind::kChild,
                               WatchKind::kPersistent, WatchKind::kRecursive}) {
    if (watch.kind.value_or(kind) == kind &&
        watches.Has(session, watch.path, kind)) {
      return true;
    }
  }
  return false;
}

bool IsForClients(const tree::RequestBody& body) {
  return !std::holds_alternative<tree::CreateSessionRequest>(body) &&
         !std::holds_alternative<tree::DeleteContainerRequest>(body);
}

}  // namespace

void Replica::Impl::Submit(ConnectionId id, ClientRequest request) {
  Connection* connection = connections_.Find(id);
  if (connection == nullptr || connection->is_call) return;
  Touch(*connection);
  const bool is_write = std::holds_alternative<WriteRequest>(request.body);
  Enqueue(*connection, std::move(request));
  // No later write may take the place of one that cannot be taken.
  if (connection->fenced && (connection->refused > 0 ||
                             (is_write && disk_full_ && !core_.IsLeader()))) {
    return Close(*connection,
                 Error(ErrorKind::kOverloaded,
                       "this member is out of memory or disk space"));
  }
  // One that sends on and on although it is refused gets no more answers.
  if (connection->refused > options_.max_outstanding) {
    return Close(
        *connection,
        Error(ErrorKind::kOverloaded,
              absl::StrCat(
                  "more than ", options_.max_outstanding,
                  " requests were refused, and the client kept sending")));
  }
  TakeInAll(*connection);
  Pump(id);
}

void Replica::Impl::Enqueue(Connection& connection, ClientRequest request) {
  QueuedRequest queued;
  queued.bytes = SizeOf(request);
  queued.deadline_ms = now_ms_ + options_.request_deadline_ms;
  const uint64_t own_bytes = connection.queued_bytes + queued.bytes;
  const uint64_t all_bytes = connections_.queued_bytes() + queued.bytes;
  std::string why;
  // Its client counts what is on the wire, and here the ops of a multi cost
  // many times that. So a connection is held to its share of the memory only
  // when others may need theirs.
  const bool is_scarce = all_bytes > options_.max_waiting_bytes / 2;
  if (connection.queue.size() >= options_.max_outstanding ||
      (is_scarce && own_bytes > options_.max_outstanding_bytes &&
       !connection.queue.empty())) {
    why = absl::StrCat(
        connection.queue.size(), " requests of ", connection.queued_bytes,
        " bytes are unanswered on this connection; wait for replies");
  } else if (all_bytes > options_.max_waiting_bytes) {
    why = absl::StrCat(
        connections_.queued_bytes(),
        " bytes of requests are waiting at this member; retry later");
  }
  queued.request.tag = request.tag;
  if (queued.bytes > options_.max_waiting_bytes) {
    // No retry could succeed.
    queued.Answer(Failed(
        Error(ErrorKind::kBadRequest,
              absl::StrCat("a request may take ", options_.max_waiting_bytes,
                           " bytes of memory; found ", queued.bytes))));
    queued.bytes = sizeof(queued);
    queued.request.body = Ping();
  } else if (why.empty()) {
    queued.request = std::move(request);
  } else {
    ++connection.refused;
    queued.had_no_room = true;
    queued.bytes = sizeof(queued);
    queued.request.body = Ping();
    queued.Answer(NotTaken(Error(ErrorKind::kOverloaded, why)));
  }
  connections_.Push(connection, std::move(queued));
}

void Replica::Impl::TakeInAll(Connection& connection) {
  if (connection.state != Connection::State::kServing ||
      snapshots_.IsInstalling()) {
    return;
  }
  while (connection.taken_in < connection.queue.size()) {
    TakeIn(connection, connection.queue[connection.taken_in]);
    ++connection.taken_in;
  }
}

void Replica::Impl::TakeIn(Connection& connection, QueuedRequest& queued) {
  if (queued.answer != nullptr) return;
  if (auto* write = std::get_if<WriteRequest>(&queued.request.body)) {
    return TakeInWrite(connection, queued, *write);
  }
  if (const auto* add = std::get_if<AddIdentity>(&queued.request.body)) {
    return TakeInIdentity(connection, queued, add->identity);
  }
  const auto* read = std::get_if<ReadRequest>(&queued.request.body);
  if (read != nullptr && IsLinearizable(*read)) {
    queued.read_token = reads_.Join(connection.id);
  }
}

// Writes are sent with what was proved when they came; reads in front of this
// one do not profit from it yet.
void Replica::Impl::TakeInIdentity(Connection& connection,
                                   QueuedRequest& queued,
                                   const tree::Identity& identity) {
  tree::Identities& newest = connection.newest_identities;
  if (Contains(newest, identity)) return;
  if (connection.is_call || newest.size() >= kMaxIdentities) {
    queued.Answer(Failed(Error(ErrorKind::kBadRequest,
                               absl::StrCat("a session's connection can have ",
                                            kMaxIdentities, " identities"))));
    return;
  }
  newest.Add(identity);
}

void Replica::Impl::TakeInWrite(Connection& connection, QueuedRequest& queued,
                                WriteRequest& write) {
  if (!IsForClients(write.body)) {
    queued.Answer(Failed(Error(ErrorKind::kBadRequest,
                               "clients may not send this type of request")));
    return;
  }
  if (!connection.is_call) {
    return TakeInSessionWrite(connection, queued, write);
  }
  if (std::holds_alternative<tree::CloseSessionRequest>(write.body)) {
    queued.Answer(
        Failed(Error(ErrorKind::kBadRequest, "there is no session to close")));
    return;
  }
  if (std::optional<Reply> refusal = RefuseNew(connection, write)) {
    queued.Answer(*std::move(refusal));
    return;
  }
  ForwardedRequest forwarded;
  forwarded.identities = connection.newest_identities;
  forwarded.body = std::move(write.body);  // only its number is needed here
  do {
    forwarded.request_id = static_cast<int64_t>(random_.Next() >> 1);
  } while (forwarded.request_id == 0 ||
           forwarder_.writes().Find(KeyOf(forwarded)));
  queued.random_id = forwarded.request_id;
  forwarder_.writes().Add(connection.id, std::move(forwarded));
}

// A session's writes travel in the order of their numbers. What was applied, or
// is on its way already, is not sent again; it is answered in its turn.
void Replica::Impl::TakeInSessionWrite(Connection& connection,
                                       QueuedRequest& queued,
                                       WriteRequest& write) {
  const tree::Session* session = state_->sessions().Find(connection.session);
  const int64_t applied = session != nullptr ? session->last_request_id : 0;
  const int64_t on_its_way = std::max(applied, connection.last_forwarded);
  if (connection.fenced) {
    write.request_id = on_its_way + 1;
    write.acked_through = applied;
  }
  const int64_t id = write.request_id;
  if (id <= 0 || !tree::IsValidAck(id, write.acked_through)) {
    queued.Answer(Failed(
        Error(ErrorKind::kBadRequest,
              absl::StrCat("a write in a session needs a request_id of at "
                           "least 1 and a lower acked_through; found ",
                           id, " and ", write.acked_through))));
    return;
  }
  if (id <= on_its_way) {
    ++counters_.duplicates;
    return;
  }
  if (id > on_its_way + 1) {
    queued.Answer(NotTaken(
        Error(ErrorKind::kOutOfOrder,
              absl::StrCat("write ", on_its_way + 1, " is expected, found ", id,
                           "; send all unanswered ones again, in order"))));
    return;
  }
  if (std::optional<Reply> refusal = RefuseNew(connection, write)) {
    queued.Answer(*std::move(refusal));
    return;
  }
  ForwardedRequest forwarded;
  forwarded.session = connection.session;
  forwarded.attachment = connection.attachment;
  forwarded.request_id = id;
  forwarded.acked_through = write.acked_through;
  forwarded.round = connection.round;
  forwarded.identities = connection.newest_identities;
  forwarded.body = std::move(write.body);  // only its number is needed here
  connection.last_forwarded = id;
  forwarder_.writes().Add(connection.id, std::move(forwarded));
}

std::optional<Reply> Replica::Impl::RefuseNew(const Connection& connection,
                                              const WriteRequest& write) const {
  absl::Status fits = CheckTxnSize(connection.newest_identities, write.body);
  fits.Update(CheckFormat(state_->format(), write.body));
  if (!fits.ok()) return Failed(fits);
  if (!disk_full_ || connection.fenced) return std::nullopt;
  if (core_.IsLeader()) {
    return NotTaken(Error(ErrorKind::kOverloaded, "the leader's disk is full"));
  }
  return NotTaken(
      Error(ErrorKind::kDiskFull, "the disk of this member is full"));
}

void Replica::Impl::Pump(ConnectionId id, std::optional<int64_t> before) {
  Connection* connection = connections_.Find(id);
  if (connection == nullptr) return;
  while (!connection->queue.empty()) {
    // Its Welcome comes first.
    if (!connection->is_call &&
        connection->state != Connection::State::kServing) {
      return;
    }
    QueuedRequest& queued = connection->queue.front();
    const bool may_look =
        connection->taken_in > 0 && !snapshots_.IsInstalling();
    if (!may_look && queued.answer == nullptr) return;
    if (before.has_value() && queued.answer == nullptr) {
      const auto* write = std::get_if<WriteRequest>(&queued.request.body);
      if (write != nullptr && write->request_id >= *before) return;
    }
    const uint64_t told_before = outbox_.client_bytes();
    std::optional<Reply> reply =
        TryAnswer(*connection, queued, before.has_value());
    if (!reply.has_value()) return;
    if (!AnswerNext(*connection, *std::move(reply), told_before)) return;
  }
}

bool Replica::Impl::IsNext(const Connection& connection,
                           int64_t request_id) const {
  if (connection.taken_in == 0) return false;
  const QueuedRequest& next = connection.queue.front();
  const auto* write = std::get_if<WriteRequest>(&next.request.body);
  return write != nullptr && write->request_id == request_id &&
         next.answer == nullptr;
}

bool Replica::Impl::AnswerNext(Connection& connection, Reply&& reply,
                               uint64_t told_before) {
  const QueuedRequest& next = connection.queue.front();
  reply.tag = next.request.tag;
  if (next.had_no_room) --connection.refused;
  connections_.Pop(connection);
  watch_dispatcher_.Send(connection.id, std::move(reply));
  if (connection.is_call) {
    Forget(connection);
    return false;
  }
  if (CountAnswer(connection, outbox_.client_bytes() - told_before))
    return true;
  Close(connection, Error(ErrorKind::kOverloaded,
                          absl::StrCat("more than ", kMaxAnswerBytes,
                                       " bytes were asked for at once")));
  return false;
}

bool Replica::Impl::CountAnswer(Connection& connection, uint64_t bytes) {
  if (connection.answered_in != outputs_taken_) connection.answered_bytes = 0;
  connection.answered_in = outputs_taken_;
  // One answer alone may be longer: its client would only ask for it again.
  connection.answered_bytes += std::min(bytes, kMaxAnswerBytes / 2);
  return connection.answered_bytes <= kMaxAnswerBytes;
}

// Nothing: not yet. With `now`, a read is answered without its confirmation: a
// write that was submitted after it is about to be applied, so the state holds
// all that was committed when it was submitted.
std::optional<Reply> Replica::Impl::TryAnswer(Connection& connection,
                                              QueuedRequest& queued, bool now) {
  if (queued.answer != nullptr) return std::move(*queued.answer);
  const auto& body = queued.request.body;
  if (const auto* write = std::get_if<WriteRequest>(&body)) {
    return AnswerWrite(connection, *write);
  }
  if (const auto* read = std::get_if<ReadRequest>(&body)) {
    if (IsLinearizable(*read) && !now && !reads_.IsReady(queued.read_token)) {
      return std::nullopt;
    }
    return AnswerRead(connection, *read);
  }
  if (const auto* add = std::get_if<AddWatch>(&body)) {
    return AnswerAddWatch(connection, *add);
  }
  if (const auto* remove = std::get_if<RemoveWatch>(&body)) {
    return AnswerRemoveWatch(connection, *remove);
  }
  if (const auto* add = std::get_if<AddIdentity>(&body)) {
    if (!Contains(connection.identities, add->identity)) {
      connection.identities.Add(add->identity);
    }
    return Applied(*state_);
  }
  if (const auto* set = std::get_if<SetWatches>(&body)) {
    return AnswerSetWatches(connection, *set);
  }
  Reply reply = AnswerPing();
  if (!connection.fenced) return reply;
  // This client cannot be told to ping again, so it waits for the leader.
  if (reply.not_taken && !now) return std::nullopt;
  Touch(connection);
  return Applied(*state_);
}

// The result of a session's write is remembered with the session.
std::optional<Reply> Replica::Impl::AnswerWrite(
    const Connection& connection, const WriteRequest& write) const {
  if (connection.is_call) return std::nullopt;
  const tree::Session* session = state_->sessions().Find(connection.session);
  if (session == nullptr || write.request_id > session->last_request_id) {
    return std::nullopt;
  }
  std::optional<tree::RememberedResult> remembered =
      state_->sessions().ResultOf(connection.session, write.request_id);
  if (!remembered.has_value()) {
    Reply reply = Failed(Error(
        ErrorKind::kBadRequest,
        absl::StrCat(
            "write ", write.request_id,
            " was applied, but its result is no longer stored: the client "
            "acknowledged it, or left too many results unacknowledged")));
    // Without a zxid its number would count as free.
    reply.zxid = state_->applied();
    return reply;
  }
  return ReplyOf(remembered->zxid, std::move(remembered->result));
}

Reply Replica::Impl::AnswerRead(Connection& connection,
                                const ReadRequest& read) {
  if (NeedsSession(read.query) && connection.is_call) {
    return Failed(
        Error(ErrorKind::kBadRequest, "this request needs a session"));
  }
  if (WantsWatch(read.query)) {
    const absl::Status capacity = watch_dispatcher_.CheckCapacity();
    if (!capacity.ok()) return NotTaken(capacity);
  }
  if (outbox_.client_bytes_in_turn() > options_.max_told_bytes) {
    return NotTaken(Error(ErrorKind::kOverloaded,
                          "this member is overloaded with reads; retry later"));
  }
  Answer answer = AnswerQuery(*state_, connection.identities,
                              connection.session, read.query);
  if (answer.watch.has_value()) {
    const absl::Status share = watch_dispatcher_.CheckShare(connection.session);
    if (!share.ok()) return Failed(share);
    watch_dispatcher_.watches().Add(connection.session, answer.watch->path,
                                    answer.watch->kind);
  }
  ++(read.local ? counters_.reads_local : counters_.reads_linearizable);
  Reply reply;
  reply.zxid = state_->applied();
  reply.status = std::move(answer.status);
  reply.result = std::move(answer.result);
  return reply;
}

Reply Replica::Impl::AnswerAddWatch(Connection& connection,
                                    const AddWatch& add) {
  if (connection.is_call) {
    return Failed(
        Error(ErrorKind::kBadRequest, "this request needs a session"));
  }
  const absl::Status path = tree::ValidatePath(add.path);
  if (!path.ok()) return Failed(path);
  // A resumed watch was granted before, and its client cannot do without it.
  if (!add.resume_after.has_value()) {
    const absl::Status share = watch_dispatcher_.CheckShare(connection.session);
    if (!share.ok()) return Failed(share);
  }
  const absl::Status capacity = watch_dispatcher_.CheckCapacity();
  if (!capacity.ok()) return NotTaken(capacity);
  watch_dispatcher_.Add(connection, add, state_->applied());
  return Applied(*state_);
}

Reply Replica::Impl::AnswerRemoveWatch(Connection& connection,
                                       const RemoveWatch& remove) {
  if (connection.is_call) {
    return Failed(
        Error(ErrorKind::kBadRequest, "this request needs a session"));
  }
  Reply reply = Applied(*state_);
  if (remove.check_only) {
    if (!HasWatch(watches(), connection.session, remove)) {
      reply.status = tree::Error(tree::ErrorCode::kNoWatcher, remove.path);
    }
    return reply;
  }
  reply.status = remove.kind.has_value()
                     ? watch_dispatcher_.watches().Remove(
                           connection.session, remove.path, *remove.kind)
                     : watch_dispatcher_.watches().RemoveAny(connection.session,
                                                             remove.path);
  return reply;
}

Reply Replica::Impl::AnswerSetWatches(Connection& connection,
                                      const SetWatches& set) {
  const absl::Status capacity = watch_dispatcher_.CheckCapacity();
  if (!capacity.ok()) return NotTaken(capacity);
  watch_dispatcher_.Restore(connection, set, *state_);
  return Applied(*state_);
}

Reply Replica::Impl::AnswerPing() const {
  // Its client counts on the session from here on. So the answer must not be
  // given when the touch may well be lost.
  const bool in_touch =
      !core_.leader().IsNone() &&
      LeaderlessMs() <= kSilentHeartbeats * options_.core.heartbeat_ms;
  if (!in_touch) {
    return NotTaken(Error(ErrorKind::kNoLeader,
                          "the session cannot be kept alive: this member has "
                          "no contact with a leader"));
  }
  return Applied(*state_);
}

Reply Replica::Impl::GiveUp(const QueuedRequest& asked,
                            const absl::Status& why) {
  const WriteKey key{tree::SessionId(), asked.random_id, ""};
  const PendingWrites::Write* write = forwarder_.writes().Find(key);
  const bool may_be_logged = write != nullptr && write->was_sent;
  forwarder_.writes().Take(key);
  if (!may_be_logged) return NotTaken(why);
  return Failed(
      Error(ErrorKind::kUnknownOutcome, "the write may or may not be applied"));
}

void Replica::Impl::TickDeadlines() {
  for (const ConnectionId id : connections_.Busy()) {
    Connection* connection = connections_.Find(id);
    if (connection == nullptr || connection->queue.empty() ||
        connection->state != Connection::State::kServing) {
      continue;
    }
    // Its requests have no deadline, but a ping may have waited for the leader.
    if (connection->fenced) {
      Pump(id);
      continue;
    }
    QueuedRequest& head = connection->queue.front();
    if (head.answer != nullptr || now_ms_ < head.deadline_ms) continue;
    const auto& body = head.request.body;
    const absl::Status no_leader =
        Error(ErrorKind::kNoLeader,
              absl::StrCat("no leader has confirmed within ",
                           options_.request_deadline_ms, " ms"));
    if (std::holds_alternative<ReadRequest>(body)) {
      head.Answer(NotTaken(no_leader));
    } else if (connection->is_call &&
               std::holds_alternative<WriteRequest>(body)) {
      head.Answer(GiveUp(head, no_leader));
    }
    Pump(id);
  }
}

void Replica::Impl::OnVerdict(const WriteKey& key, const Verdict& verdict) {
  switch (verdict.kind) {
    case Verdict::Kind::kTaken:
      return;
    case Verdict::Kind::kComing:
      ++counters_.duplicates;
      return;
    case Verdict::Kind::kMoved:
      if (Connection* connection = connections_.FindServing(key.session)) {
        Close(*connection, tree::Error(tree::ErrorCode::kSessionMoved, ""));
      }
      return;
    case Verdict::Kind::kRefused:
      return OnRefused(key, verdict.why);
  }
}

void Replica::Impl::OnRefused(const WriteKey& key, const absl::Status& why) {
  if (why.ok() || absl::IsUnavailable(why))
    return forwarder_.writes().Defer(key);
  Connection* connection = connections_.FindServing(key.session);
  if (connection != nullptr && connection->fenced) {
    if (!absl::IsResourceExhausted(why)) return Close(*connection, why);
    return RetryWrites(*connection, key.request_id);
  }
  connection = connections_.Find(forwarder_.writes().Take(key));
  if (connection == nullptr) return;
  if (connection->is_call) {
    Reply reply;
    reply.status = why;
    reply.not_taken = absl::IsResourceExhausted(why);
    return AnswerCall(*connection, std::move(reply));
  }
  if (connection->state == Connection::State::kOpening) {
    return Close(*connection, why);
  }
  RefuseSessionWrite(*connection, key.request_id, why);
}

// The writes behind it cannot be taken either: their numbers do not follow.
void Replica::Impl::RefuseSessionWrite(Connection& connection,
                                       int64_t request_id,
                                       const absl::Status& why) {
  for (size_t i = 0; i < connection.taken_in; ++i) {
    QueuedRequest& queued = connection.queue[i];
    const auto* write = std::get_if<WriteRequest>(&queued.request.body);
    if (write == nullptr || queued.answer != nullptr ||
        write->request_id < request_id) {
      continue;
    }
    Reply& reply = queued.Answer(Reply());
    if (write->request_id == request_id) {
      reply.status = why;
      reply.not_taken = absl::IsResourceExhausted(why);
      continue;
    }
    forwarder_.writes().Take({connection.session, write->request_id, ""});
    reply.not_taken = true;
    reply.status = Error(
        ErrorKind::kOutOfOrder,
        absl::StrCat("write ", request_id,
                     " was not accepted; send all unanswered ones again"));
  }
  connection.refused_through =
      std::max(connection.refused_through, connection.last_forwarded);
  connection.last_forwarded =
      std::min(connection.last_forwarded, request_id - 1);
  ++connection.round;
  Pump(connection.id);
}

void Replica::Impl::RetryWrites(Connection& connection,
                                int64_t first_request_id) {
  ++connection.round;
  for (int64_t id = first_request_id; id <= connection.last_forwarded; ++id) {
    forwarder_.writes().Retry({connection.session, id, ""}, connection.round);
  }
}

void Replica::Impl::AnswerCall(Connection& connection, Reply reply) {
  connection.queue.front().Answer(std::move(reply));
  Pump(connection.id);
}

// An earlier leader's refusal says nothing of what was sent to this one.
void Replica::Impl::OnForwardRefused(const PeerEnvelope& envelope,
                                     const ForwardRefused& refused) {
  if (envelope.from.id != core_.leader() || refused.epoch != core_.epoch()) {
    return;
  }
  for (const ForwardRefused::Item& item : refused.items) {
    const WriteKey key = item.password.empty()
                             ? WriteKey{item.session, item.request_id, ""}
                             : KeyOfOpening(item.password);
    const PendingWrites::Write* write = forwarder_.writes().Find(key);
    // One of an earlier round was told to the client already.
    if (write == nullptr || write->request.round != item.round) continue;
    OnRefused(key, item.status);
  }
}

}  // namespace quorate::replica
