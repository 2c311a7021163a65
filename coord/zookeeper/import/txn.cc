#include "coord/zookeeper/import/txn.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "coord/tree/acl.h"
#include "coord/tree/node_kind.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::zookeeper::importer {
namespace {

constexpr size_t kDigestBytes = 12;

bool IsDigest(JuteReader rest) {
  return rest.remaining() == kDigestBytes && rest.Int() == kDigestVersion;
}

// Applies the body of a txn. A malformed body fails its reader.
struct BodyApplier {
  Database& database;
  int64_t session;
  Zxid zxid;
  int64_t time_ms;

  void Apply(TxnType type, JuteReader& body) {
    if (type == TxnType::kMulti) {
      Multi(body);
    } else if (type == TxnType::kCreateSession) {
      database.OpenSession(session, body.Int());
    } else if (type == TxnType::kCloseSession) {
      CloseSession(body);
    } else {
      ApplyOperation(type, body);
    }
  }

  void ApplyOperation(TxnType type, JuteReader& body) {
    switch (type) {
      case TxnType::kCreate:
      case TxnType::kCreate2:
      case TxnType::kCreateContainer:
      case TxnType::kCreateTtl:
        return Create(type, body);
      case TxnType::kDelete:
      case TxnType::kDeleteContainer:
        return database.Delete(body.String(), zxid);
      case TxnType::kSetData:
      case TxnType::kReconfig:
        return SetData(body);
      case TxnType::kSetAcl:
        return SetAcl(body);
      case TxnType::kCheck:
        body.String();
        [[fallthrough]];
      case TxnType::kError:
        body.Int();
        return;
      default:
        return body.Fail();
    }
  }

  void Create(TxnType type, JuteReader& body) {
    const absl::string_view path = body.String();
    StoredZnode znode;
    znode.data = Database::ReadData(body);
    znode.acl = database.ReadAcl(body);
    znode.czxid = znode.mzxid = znode.pzxid = zxid;
    znode.ctime_ms = znode.mtime_ms = time_ms;
    if (type == TxnType::kCreateContainer) {
      znode.ephemeral_owner = tree::kContainerOwner;
    } else if (type != TxnType::kCreateTtl && body.Bool()) {
      znode.ephemeral_owner = session;
    }
    const int32_t parent_creations = body.Int();
    if (type == TxnType::kCreateTtl) {
      const int64_t ttl_ms = body.Long();
      if (!tree::IsValidTtl(ttl_ms)) return body.Fail();
      znode.ephemeral_owner = tree::TtlOwner(ttl_ms);
    }
    database.Create(path, std::move(znode), parent_creations);
  }

  void SetData(JuteReader& body) {
    StoredZnode* znode = database.Find(body.String());
    std::optional<std::string> data = Database::ReadData(body);
    const int32_t version = body.Int();
    if (znode == nullptr) return;
    znode->data = std::move(data);
    znode->version = version;
    znode->mzxid = zxid;
    znode->mtime_ms = time_ms;
  }

  void SetAcl(JuteReader& body) {
    StoredZnode* znode = database.Find(body.String());
    tree::AclPtr acl = database.ReadAcl(body);
    const int32_t aversion = body.Int();
    if (znode == nullptr) return;
    znode->acl = std::move(acl);
    znode->aversion = aversion;
  }

  void CloseSession(JuteReader& body) {
    database.CloseSession(session, zxid);
    if (body.remaining() == 0 || IsDigest(body)) return;
    // The snapshot may lack these znodes and yet show their parents unchanged.
    for (size_t left = body.Count(sizeof(int32_t)); left > 0; --left) {
      database.Delete(body.String(), zxid);
    }
  }

  void Multi(JuteReader& body) {
    std::vector<std::pair<TxnType, absl::string_view>> operations;
    bool has_failed = false;
    for (size_t left = body.Count(2 * sizeof(int32_t)); left > 0; --left) {
      const auto type = static_cast<TxnType>(body.Int());
      has_failed |= type == TxnType::kError;
      operations.emplace_back(type, body.String());
    }
    if (has_failed) return;
    for (const auto& [type, bytes] : operations) {
      JuteReader operation(bytes);
      ApplyOperation(type, operation);
      if (!operation.ok()) return body.Fail();
    }
  }
};

// ZooKeeper's first txn of an epoch has the counter 1.
bool Follows(Zxid zxid, Zxid previous) {
  return zxid.value() == previous.value() + 1 ||
         (zxid.epoch() > previous.epoch() && zxid.counter() == 1);
}

}  // namespace

absl::StatusOr<bool> ApplyTxn(absl::string_view txn, Recovery& recovery) {
  JuteReader reader(txn);
  const int64_t session = reader.Long();
  reader.Int();  // cxid
  const Zxid zxid = Zxid::FromValue(static_cast<uint64_t>(reader.Long()));
  const int64_t time_ms = reader.Long();
  const auto type = static_cast<TxnType>(reader.Int());
  if (!reader.ok()) return absl::InvalidArgumentError("the txn has no header");
  if (zxid <= recovery.applied) return false;
  if (!Follows(zxid, recovery.applied)) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "expected the txn after zxid 0x%x, found 0x%x: a log is missing",
        recovery.applied.value(), zxid.value()));
  }
  BodyApplier{recovery.database, session, zxid, time_ms}.Apply(type, reader);
  if (!reader.ok()) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "txn 0x%x of type %d is malformed or of an unknown type", zxid.value(),
        static_cast<int32_t>(type)));
  }
  recovery.applied = zxid;
  if (IsDigest(reader)) {
    reader.Int();
    recovery.digest = static_cast<uint64_t>(reader.Long());
  } else if (type != TxnType::kError) {
    recovery.digest.reset();
  }
  return true;
}

}  // namespace quorate::zookeeper::importer
