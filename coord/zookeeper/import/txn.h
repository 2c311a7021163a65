// Applies one txn of a ZooKeeper log. Values are encoded as in jute.h.
//
//   txn = session:long cxid:int zxid:long time_ms:long type:int body
//         [digest_version:int digest:long]                        since 3.6

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_TXN_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_TXN_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/zookeeper/import/database.h"

namespace quorate::zookeeper::importer {

// The types of txns, each with its body.
enum class TxnType : int32_t {
  kCloseSession = -11,    // the paths of its ephemerals, or nothing
  kCreateSession = -10,   // timeout_ms:int
  kError = -1,            // code:int
  kCreate = 1,            // path data acl ephemeral:bool parent_cversion:int
  kDelete = 2,            // path
  kSetData = 5,           // path data version:int
  kSetAcl = 7,            // path acl aversion:int
  kCheck = 13,            // path version:int
  kMulti = 14,            // count:int (type:int body:buffer)*
  kCreate2 = 15,          // as kCreate
  kReconfig = 16,         // as kSetData
  kCreateContainer = 19,  // path data acl parent_cversion:int
  kDeleteContainer = 20,  // path
  kCreateTtl = 21,        // path data acl parent_cversion:int ttl_ms:long
};

// Returns false, and changes nothing, if `recovery` already has the txn.
// InvalidArgument: it is malformed, or txns before it are missing; `recovery`
// must then not be used.
absl::StatusOr<bool> ApplyTxn(absl::string_view txn, Recovery& recovery);

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_TXN_H_
