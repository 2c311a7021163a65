// The bytes of a txn: the same in the log, on the way to peers and in a DIFF.
//
//   txn     = version:u8 (1)  kind:u8  session:i64  request_id:i64
//             acked_through:i64  time_ms:i64  body
//   body    = by kind:
//     1 create            path data acl ephemeral_owner:i64
//     2 delete            path
//     3 delete container  path
//     4 delete recursive  path
//     5 set data          path data version:i32
//     6 set ACL           path acl version:i32
//     7 check             path
//     8 multi             count:u32, then for each op  kind:u8 (1 2 5 7 14
//                         15) body
//     9 create session    timeout_ms:i32 password
//    10 close session     (nothing)
//    11 error             code:i32 path message count:u32, then for each op
//                         code:i32
//    12 move session      attachment:u64
//    13 raise format      format:u32
//    14 restoring create  as 1, then counters  counted_by_parent:u8 (0 or 1)
//    15 restoring set     as 5, then counters
//    16 drain session     count:u32, then for each ephemeral  path
//   counters = version:i32  aversion:i32  creations:i32
//   path, data, password, message = length:u32 bytes
//             (null data has the length 0xffffffff and no bytes)
//   acl     = count:u32, then for each entry  permissions:u32 scheme id
//             (scheme, id = length:u32 bytes)
//
// Numbers are little-endian. The encoding is canonical: each txn has one, and
// what decodes encodes to the same bytes again. A kind is never given another
// meaning; additions take a new data format (format.h).

#ifndef QUORATE_COORD_TREE_TXN_TXN_CODEC_H_
#define QUORATE_COORD_TREE_TXN_TXN_CODEC_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/tree/txn/txn.h"

namespace quorate::tree {

std::string EncodeTxn(const Txn& txn);

// The bytes may come from anywhere. InvalidArgument: they are no txn.
// Unimplemented: version or kind is unknown, so a newer release wrote them.
// Allocates at most a small multiple of bytes.size(). `bytes` must outlive the
// txn, whose data stays there.
absl::StatusOr<Txn> DecodeTxn(absl::string_view bytes);
absl::StatusOr<Txn> DecodeTxn(std::string&& bytes) = delete;

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_TXN_TXN_CODEC_H_
