#include "coord/replica/writes/write_reply.h"

#include <utility>

#include "coord/base/zxid.h"
#include "coord/replica/client_message.h"
#include "coord/tree/txn/txn_result.h"

namespace quorate::replica {

Reply ReplyOf(consensus::Zxid zxid, tree::TxnResult result) {
  Reply reply;
  reply.zxid = zxid;
  reply.status = tree::StatusOf(result);
  if (reply.status.ok() || !result.multi.empty()) {
    reply.result = std::move(result);
  }
  return reply;
}

}  // namespace quorate::replica
