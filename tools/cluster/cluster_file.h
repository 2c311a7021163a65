// ClusterFile: cluster.json, which makes a directory that of a local cluster.
//
//   {"format": 1, "coordd": "/usr/bin/coordd", "flags": ["--log-level=debug"],
//    "founded": true,
//    "members": [{"id": 1, "address": "127.0.0.1:20001", "metrics":
//    "127.0.0.1:20002", "joins": false, "pid": 4711, "start_ticks": 123,
//    "boot_id": "...", "executable": "...", "retired": false,
//    "zookeeper": "127.0.0.1:20005", "zookeeper_open": true}],
//    "brokerd": "/usr/bin/brokerd", "broker_flags": [],
//    "brokers": [{"broker": 1, "address": "127.0.0.1:20003", "metrics":
//    "127.0.0.1:20004", "formatted": true, "pid": 4712, ...}]}
//
// A cluster without brokers has none of the last three.
//
// Who belongs to the ensemble no more stays in the file as retired: neither its
// id nor its ports are ever given to another, and founders are asked for the
// list.

#ifndef QUORATE_TOOLS_CLUSTER_CLUSTER_FILE_H_
#define QUORATE_TOOLS_CLUSTER_CLUSTER_FILE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/tls/files.h"
#include "coord/storage/hard_state_file.h"
#include "tools/cluster/process.h"

namespace quorate::tools {

inline constexpr char kLocalOperator[] = "operator:local";

struct ClusterMember {
  uint64_t id = 0;
  std::string address = {};  // "127.0.0.1:port"
  std::string metrics = {};  // likewise
  bool joins = false;        // came later, and was no founder
  Process process = {};      // the last one that was started
  // Belongs no more, and does not run: it is never started again.
  bool retired = false;
  // The address for ZooKeeper clients; empty if an earlier release wrote the
  // file and the member has not been started since.
  std::string zookeeper = {};
  // False if the member was last started with a coordd that lacks this port.
  bool zookeeper_open = false;
  // It was last started with all members as founders, and so takes no ZooKeeper
  // clients until it votes. Saved only if true.
  bool lists_all = false;
  // The member whose place `cluster replace` has chosen it for, so that a
  // repeated command chooses no other. Saved only if it is not 0.
  uint64_t replaces = 0;
  // The id that it has taken after losing its data; 0 if it has taken none.
  // It is read from the data directory, and not saved.
  uint64_t successor_id = 0;
  // Its data directory records its removal. This is not saved either.
  bool knows_removal = false;

  // Returns `zookeeper` if the member opens that port, otherwise "".
  std::string ZooKeeperAddress() const {
    return zookeeper_open ? zookeeper : "";
  }

  bool operator==(const ClusterMember&) const = default;
};

struct ClusterBroker {
  int32_t id = 0;            // above 0
  std::string address = {};  // "127.0.0.1:port"
  std::string metrics = {};  // likewise
  // Its directory is that of a broker: brokerd --format has ended well.
  bool formatted = false;
  Process process = {};  // the last one that was started

  bool operator==(const ClusterBroker&) const = default;
};

struct ClusterFile {
  std::string coordd;              // the program, without symbolic links
  std::vector<std::string> flags;  // that every member gets, beside its own
  // All founders have served once: their ports can no longer change.
  bool founded = false;
  std::vector<ClusterMember> members = {};  // by id
  std::string brokerd = {};                 // as coordd; empty: no brokers
  std::vector<std::string> broker_flags = {};
  std::vector<ClusterBroker> brokers = {};  // by id

  uint16_t base_port = 0;  // later ports are the first free ones from here on

  // The operator's certificate if the cluster uses TLS. It is not stored: a
  // cluster does if its directory has a CA.
  TlsFiles tls = {};

  // Returns the id under which the ensemble knows member `id` of the cluster.
  uint64_t IdInEnsemble(uint64_t id) const;
  ClusterMember* Find(uint64_t id);       // nullptr: no such member
  ClusterBroker* FindBroker(int32_t id);  // nullptr: no such broker
  // Those that are not retired, by id.
  std::vector<const ClusterMember*> Present() const;
  // Whether removed members return under new ids, because of --rejoin.
  bool Rejoins() const;
  // The addresses of the members that are not retired. Those whose data records
  // a permanent removal are left out too, unless no other is left.
  std::vector<std::string> MemberAddresses() const;
  std::vector<std::string> BrokerAddresses() const;
  // The members' open ZooKeeper ports as "HOST:PORT,..."; empty if none is.
  std::string ConnectString(const std::vector<uint64_t>& left_out = {}) const;

  bool operator==(const ClusterFile&) const = default;
};

std::string ClusterFilePath(absl::string_view directory);
// Holds the CA and all certificates.
std::string TlsDirectory(absl::string_view directory);
std::string MemberDirectory(absl::string_view directory, uint64_t id);
std::string MemberDataDirectory(absl::string_view directory, uint64_t id);
std::string MemberLogPath(absl::string_view directory, uint64_t id);

std::string BrokerDirectory(absl::string_view directory, int32_t id);
std::string BrokerLogPath(absl::string_view directory, int32_t id);
// "broker-2": as commands, tables and directories call it.
std::string BrokerName(int32_t id);

std::string FormatCluster(const ClusterFile& cluster);
// Local: it is not such a text. `path` is for the message.
absl::StatusOr<ClusterFile> ParseCluster(absl::string_view text,
                                         absl::string_view path);

// With those processes alone that run in this very directory. After the rescue
// of a member the others are retired, whatever the file says: their data tell.
// Local: there is none, it cannot be read, or it is a copy, whose addresses are
// another's.
absl::StatusOr<ClusterFile> LoadCluster(
    const std::string& directory,
    storage::Copies copies = storage::Copies::kRefused);
// Replaces it, whole or not at all. Local: it cannot be written.
absl::Status SaveCluster(const std::string& directory,
                         const ClusterFile& cluster);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_FILE_H_
