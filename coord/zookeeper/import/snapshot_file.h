// Reads a ZooKeeper snapshot. Values are encoded as in jute.h.
//
//   file     = "ZKSN" version:int=2 dbid:long sessions acls znode* "/" seal
//              [zxid:long digest_version:int digest:long seal]     since 3.6
//              [zxid:long seal]                                    since 3.9
//   sessions = count:int (id:long timeout_ms:int)*
//   acls     = count:int (key:long acl)*
//   znode    = path data acl_key:long czxid mzxid ctime mtime version cversion
//              aversion ephemeral_owner pzxid          the root's path is ""
//   seal     = checksum:long "/"              Adler-32 of all bytes before it

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_SNAPSHOT_FILE_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_SNAPSHOT_FILE_H_

#include "absl/status/statusor.h"
#include "coord/zookeeper/import/database.h"
#include "coord/zookeeper/import/input_file.h"

namespace quorate::zookeeper::importer {

// `zxid` is the one in the file's name. Errors name the file and the offset:
// OutOfRange if ZooKeeper did not finish writing it, DataLoss if it is damaged.
absl::StatusOr<Recovery> ReadSnapshotFile(InputFile& input, Zxid zxid);

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_SNAPSHOT_FILE_H_
