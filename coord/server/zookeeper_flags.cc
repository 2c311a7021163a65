#include "coord/server/zookeeper_flags.h"

#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/base/status_macros.h"
#include "coord/credential/digest.h"
#include "coord/runtime/text_file.h"
#include "coord/zookeeper/protocol/login.h"

namespace quorate::server {
namespace {

constexpr char kListen[] = "--zookeeper-listen";
constexpr char kAdvertise[] = "--zookeeper-advertise";
constexpr char kSuperDigest[] = "--zookeeper-super-digest";
constexpr char kSaslUsers[] = "--zookeeper-sasl-users";
constexpr size_t kMaxUsersFileBytes = size_t{1} << 20;

absl::Status CheckDigest(absl::string_view digest) {
  constexpr size_t kSha1Bytes = 20;
  const std::pair<absl::string_view, absl::string_view> parts =
      absl::StrSplit(digest, absl::MaxSplits(':', 1));
  std::string hash;
  if (digest.empty() || (absl::Base64Unescape(parts.second, &hash) &&
                         hash.size() == kSha1Bytes)) {
    return absl::OkStatus();
  }
  // The value is not repeated, because it may be the password itself.
  return FlagError(kSuperDigest,
                   "expected USER:HASH, where HASH is the output of: printf "
                   "USER:PASSWORD | openssl sha1 -binary | base64");
}

absl::StatusOr<zookeeper::SaslUsers> ReadUsers(const std::string& path) {
  const absl::StatusOr<std::string> text =
      ReadTextFile(path, kMaxUsersFileBytes);
  if (!text.ok()) return FlagError(kSaslUsers, text.status().message());
  absl::StatusOr<zookeeper::SaslUsers> users = zookeeper::ParseSaslUsers(*text);
  if (users.ok()) return users;
  return FlagError(kSaslUsers,
                   absl::StrCat(path, ": ", users.status().message()));
}

}  // namespace

ZooKeeperFlags::ZooKeeperFlags(ServerFlags& line) {
  line.flags()
      .Option(
          kListen, &listen_, "HOST:PORT",
          "Serve ZooKeeper's clients on this address, such as 0.0.0.0:2181.")
      .Option(
          kAdvertise, &advertise_, "HOST:PORT",
          "The address that /zookeeper/config gives to clients. The default is "
          "--zookeeper-listen, with the host of --advertise instead of a "
          "wildcard.")
      .Option(
          kSuperDigest, &options_.super_digest, "USER:HASH",
          "The digest identity that bypasses all ACLs on the ZooKeeper port, "
          "like ZooKeeper's superDigest. Give it to every member, because the "
          "leader checks it too.")
      .Option(kSaslUsers, &sasl_users_file_, "FILE",
              "Accept SASL DIGEST-MD5 from the users in FILE: one "
              "user:password per line.")
      .Needs(kAdvertise, kListen)
      .Needs(kSaslUsers, kListen);
  line.AddNumber(
      "--zookeeper-max-connections-per-address",
      {&options_.max_connections_per_address, 0, 1'000'000},
      "Most connections to the ZooKeeper port from one IP address, like "
      "maxClientCnxns. 0 means no limit.");
}

absl::Status ZooKeeperFlags::Finish(Settings& settings) {
  RETURN_IF_ERROR(CheckDigest(options_.super_digest));
  settings.replica.proves_super = [digest = options_.super_digest](
                                      const std::string& proof) {
    return zookeeper::ProvesSuper({&UncheckedDigestId, digest, nullptr}, proof);
  };
  if (listen_.empty()) return absl::OkStatus();
  const absl::StatusOr<HostPort> listen = ParseHostPort(listen_);
  if (!listen.ok()) return FlagError(kListen, listen.status().message());
  options_.address = *listen;

  absl::StatusOr<HostPort> advertised =
      advertise_.empty() ? listen : ParseHostPort(advertise_);
  if (!advertised.ok())
    return FlagError(kAdvertise, advertised.status().message());
  if (advertised->port == 0 ||
      (advertised->IsWildcard() && !advertise_.empty())) {
    return FlagError(kAdvertise,
                     "expected an address that clients can reach; found " +
                         advertised->ToString());
  }
  if (advertised->IsWildcard()) {
    ASSIGN_OR_RETURN(const HostPort member,
                     ParseHostPort(settings.replica.core.address));
    advertised->host = member.host;
  }
  settings.replica.zookeeper_address = advertised->ToString();
  options_.min_session_ms = settings.replica.min_session_ms;
  options_.max_session_ms = settings.replica.max_session_ms;

  if (!sasl_users_file_.empty()) {
    ASSIGN_OR_RETURN(options_.sasl_users, ReadUsers(sasl_users_file_));
  }
  settings.zookeeper = std::move(options_);
  return absl::OkStatus();
}

}  // namespace quorate::server
