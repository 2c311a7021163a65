// The answer to a write, from the result that its txn had.

#ifndef QUORATE_COORD_REPLICA_WRITES_WRITE_REPLY_H_
#define QUORATE_COORD_REPLICA_WRITES_WRITE_REPLY_H_

#include "coord/base/zxid.h"
#include "coord/replica/client_message.h"
#include "coord/tree/txn/txn_result.h"

namespace quorate::replica {

// Without its tag. A multi that failed keeps the errors of its ops.
Reply ReplyOf(consensus::Zxid zxid, tree::TxnResult result);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_WRITE_REPLY_H_
