// Plan: what `quorate zookeeper convert` is asked, and what it would write and
// report. The Convert functions of this folder each fill in a part.

#ifndef QUORATE_TOOLS_ZOOKEEPER_PLAN_H_
#define QUORATE_TOOLS_ZOOKEEPER_PLAN_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/consensus/membership/limits.h"
#include "coord/runtime/host_port.h"
#include "coord/zookeeper/import/data_directory.h"

namespace quorate::tools::zk {

inline constexpr char kPackagedConfig[] = "/etc/quorate/coordd.conf";
inline constexpr char kPackagedDirectory[] = "/var/lib/quorate/coordd";

// Returns the host's lowest IP address, preferably of IPv4, or "".
std::string ResolveHost(const std::string& host);

struct ConvertOptions {
  std::string zoo_cfg = {};
  std::string jaas = {};       // empty: the file that the JVM's flags name
  std::string jvm_flags = {};  // a command line; empty: the running server's
  std::string host = {};       // this machine's name, if zoo.cfg lacks it
  std::string directory = kPackagedDirectory;
  std::string out = kPackagedConfig;
  // Of `quorate cert`, for members whose servers had no TLS between them.
  std::string certificates = {};
  bool lists_ip_addresses = false;  // even if the file spells all hosts alike
  bool keeps_host_names = false;    // even if it does not
  std::function<std::string(const std::string&)> resolve = &ResolveHost;
};

enum class Verdict : uint8_t { kCarried, kIgnored, kWarning, kBreaks };

// Never holds a password.
struct Finding {
  Verdict verdict;
  std::string subject;  // such as a key of zoo.cfg
  std::string text;
};

struct Plan {
  struct Flag {
    std::string name;
    std::vector<std::string> values;
    bool is_secret = false;
  };
  struct File {
    std::string path;
    std::string content;
    bool is_secret = false;
  };

  void Add(Verdict verdict, absl::string_view subject, absl::string_view text) {
    findings.push_back({verdict, std::string(subject), std::string(text)});
  }
  // Sets a flag of coordd. `source` names the settings that it comes from, and
  // is empty for a flag that the report leaves out.
  void Set(absl::string_view source, const std::string& name,
           const std::string& value, bool is_secret = false);
  // Returns "" for a flag that is not set.
  std::string Get(const std::string& name) const;
  // Returns the text of coordd.conf.
  std::string Config(bool shows_secrets) const;
  // Adds a file beside coordd.conf, and returns its path.
  std::string AddFile(absl::string_view suffix, std::string content,
                      bool is_secret);
  int64_t Count(Verdict verdict) const {
    return std::ranges::count(findings, verdict, &Finding::verdict);
  }

  ConvertOptions options;  // `directory` and `out` are absolute
  std::vector<Finding> findings = {};
  std::vector<Flag> flags = {};
  std::vector<File> files = {};
  std::vector<std::string> reads = {};  // ZooKeeper's files that coordd needs

  zookeeper::importer::Directories zookeeper = {};
  bool is_voter = true;
  int64_t id = 1;                 // of this member
  server::HostPort address = {};  // likewise
  std::vector<server::HostPort> voters = {};
  std::vector<int64_t> voter_ids = {};  // in the same order
  std::set<std::string> hosts = {};     // in every spelling
  std::vector<server::HostPort> learners = {};
  server::HostPort client_address = {};  // ZooKeeper's, as seen from here
  std::optional<server::HostPort> plain_port = {};  // likewise
  std::optional<server::HostPort> secure_port = {};
  // Of the other participants. Unless their lines say, it is a guess.
  std::vector<server::HostPort> other_client_addresses = {};
  uint64_t max_znode_bytes = consensus::kDefaultZnodeBytes;
  bool has_whitelist = false;  // of four-letter words

  // How clients can prove who they are.
  std::set<std::string> sasl_users = {};
  bool has_kerberos = false;
  bool has_client_tls = false;
  bool skips_acls = false;
  bool requires_login = false;  // also by a certificate
};

// Returns `path` from the root, without a slash at its end.
std::string AbsolutePath(const std::string& path);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_PLAN_H_
