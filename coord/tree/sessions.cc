#include "coord/tree/sessions.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "coord/base/check.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/txn/txn_result.h"
#include "coord/tree/wire.h"

namespace quorate::tree {
namespace {

Digest HashOf(SessionId id, const Session& session) {
  char bytes[56];  // at most 49, with the password
  QUORATE_CHECK(session.password.size() <= kSessionPasswordBytes);
  WireFiller writer(bytes);
  writer.U8('s');
  writer.I64(id.value);
  writer.I32(session.timeout_ms);
  writer.String(session.password);
  writer.I64(session.last_request_id);
  if (session.is_closing) writer.I64(session.close_request_id);
  return HashBytes({bytes, static_cast<size_t>(writer.end() - bytes)});
}

}  // namespace

bool SessionTable::Open(SessionId id, int32_t timeout_ms,
                        std::string password) {
  if (sessions_.contains(id)) return false;
  Observe(id, nullptr);
  Session& session = *(sessions_[id] = std::make_unique<Session>());
  session.timeout_ms = timeout_ms;
  session.password = std::move(password);
  session.hash = HashOf(id, session);
  digest_ += session.hash;
  return true;
}

bool SessionTable::Close(SessionId id) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return false;
  const Session& session = *found->second;
  Observe(id, &session);
  digest_ -= session.digest();
  result_bytes_ -= session.results.size_bytes();
  recent_id_ = SessionId();
  recent_ = nullptr;
  sessions_.erase(found);
  return true;
}

bool SessionTable::BeginClose(SessionId id, int64_t request_id) {
  Session* const session = FindMutable(id);
  if (session == nullptr) return false;
  Observe(id, session);
  digest_ -= session->hash;
  session->is_closing = true;
  session->close_request_id = request_id;
  session->hash = HashOf(id, *session);
  digest_ += session->hash;
  return true;
}

void SessionTable::ReplacePasswords(const std::string& password) {
  for (const auto& [id, session] : sessions_) {
    Observe(id, session.get());
    digest_ -= session->hash;
    session->password = password;
    session->hash = HashOf(id, *session);
    digest_ += session->hash;
  }
}

bool SessionTable::Remember(SessionId id, int64_t request_id,
                            int64_t acked_through,
                            const RememberedResult& result) {
  Session* const found = FindMutable(id);
  if (found == nullptr || request_id != found->last_request_id + 1) {
    return false;
  }
  Session& session = *found;
  Observe(id, &session);
  digest_ -= session.digest();
  ResultQueue& results = session.results;
  result_bytes_ -= results.size_bytes();
  while (!results.empty() && session.FirstResult() <= acked_through) {
    results.PopFront();
  }
  session.last_request_id = request_id;
  results.Push(id, request_id, result);
  while (results.size() > kMaxRememberedResults ||
         (results.size() > 1 && results.size_bytes() > kMaxRememberedBytes)) {
    results.PopFront();
  }
  result_bytes_ += results.size_bytes();
  session.hash = HashOf(id, session);
  digest_ += session.digest();
  return true;
}

void SessionTable::RestoreCount(SessionId id, int64_t last_request_id) {
  Session& session = *sessions_.at(id);
  digest_ -= session.hash;
  session.last_request_id = last_request_id;
  session.hash = HashOf(id, session);
  digest_ += session.hash;
}

void SessionTable::RestoreResult(SessionId id, int64_t request_id,
                                 const RememberedResult& result) {
  Session& session = *sessions_.at(id);
  digest_ -= session.digest();
  result_bytes_ -= session.results.size_bytes();
  session.results.Push(id, request_id, result);
  result_bytes_ += session.results.size_bytes();
  digest_ += session.digest();
}

const Session* SessionTable::Find(SessionId id) const {
  return FindMutable(id);
}

Session* SessionTable::FindMutable(SessionId id) const {
  if (id == recent_id_) return recent_;
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return nullptr;
  recent_id_ = id;
  recent_ = found->second.get();
  return recent_;
}

std::optional<RememberedResult> SessionTable::ResultOf(
    SessionId id, int64_t request_id) const {
  const Session* session = Find(id);
  if (session == nullptr || request_id > session->last_request_id ||
      request_id < session->FirstResult()) {
    return std::nullopt;
  }
  WireReader reader(session->results.BytesOf(
      static_cast<size_t>(request_id - session->FirstResult())));
  RememberedResult result = ReadResult(reader);
  QUORATE_CHECK(reader.AtEnd());
  return result;
}

void SessionTable::AddObserver(SessionObserver* observer) {
  observers_.push_back(observer);
}

void SessionTable::RemoveObserver(SessionObserver* observer) {
  observers_.erase(std::remove(observers_.begin(), observers_.end(), observer),
                   observers_.end());
}

void SessionTable::Observe(SessionId id, const Session* session) {
  for (SessionObserver* observer : observers_) {
    observer->BeforeSessionChange(id, session);
  }
}

}  // namespace quorate::tree
