// Database: a ZooKeeper server's znodes and sessions while its files are read.
//
// A snapshot is fuzzy: it holds every txn up to the zxid in its name, and each
// znode may also show later ones. Replaying all later txns still gives the
// exact state, because a txn carries its results: a create replaces the znode,
// a change sets the logged values, and a change of a missing znode is skipped,
// as a later txn deletes that znode. In between, the znodes need not form a
// tree, and they may exceed Quorate's limits.
//
// Not thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_DATABASE_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_DATABASE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/container/btree_map.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::zookeeper::importer {

using consensus::Zxid;

// The version of the tree digest that Database::Digest() computes.
inline constexpr int32_t kDigestVersion = 2;

// A znode as ZooKeeper stores it.
struct StoredZnode {
  std::optional<std::string> data;  // nullopt: null
  tree::AclPtr acl;                 // nullptr: the snapshot does not have it
  Zxid czxid;
  Zxid mzxid;
  Zxid pzxid;
  int64_t ctime_ms = 0;
  int64_t mtime_ms = 0;
  int32_t version = 0;
  int32_t creations = 0;  // the stored cversion, which ignores deletions
  int32_t aversion = 0;
  int64_t ephemeral_owner = 0;  // as in coord/tree/node_kind.h
};

class Database {
 public:
  using Znodes = absl::btree_map<std::string, StoredZnode, tree::PathLess>;

  // Reads an ACL. Equal ACLs share their memory.
  tree::AclPtr ReadAcl(JuteReader& reader);
  static std::optional<std::string> ReadData(JuteReader& reader);

  // Adds or replaces a znode without changing its parent.
  void Put(absl::string_view path, StoredZnode znode);
  // Like Put(), and raises the parent's pzxid and count of creations.
  void Create(absl::string_view path, StoredZnode znode,
              int32_t parent_creations);
  void Delete(absl::string_view path, Zxid zxid);
  StoredZnode* Find(absl::string_view path);  // nullptr: there is none

  void OpenSession(int64_t id, int32_t timeout_ms);
  // Also deletes the session's ephemerals.
  void CloseSession(int64_t id, Zxid zxid);
  // The timeouts in milliseconds, by session id.
  const std::map<int64_t, int32_t>& sessions() const { return sessions_; }

  // Returns the digest that ZooKeeper computes for these znodes.
  uint64_t Digest() const;
  // Moves the znodes out. Only sessions() may be called afterwards.
  Znodes TakeZnodes();

 private:
  void Erase(absl::string_view path);

  Znodes znodes_;
  std::map<int64_t, int32_t> sessions_;
  std::map<int64_t, std::set<std::string>> ephemerals_;  // by owner
  std::map<tree::Acl, tree::AclPtr> acls_;
};

// A database, and how far its snapshot and logs have been read.
struct Recovery {
  Database database;
  Zxid applied;      // every txn up to this one is in the database
  Zxid newest_seen;  // parts of txns up to this one may be in it
  std::optional<uint64_t> digest;  // ZooKeeper's at `applied`, if known
};

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_DATABASE_H_
