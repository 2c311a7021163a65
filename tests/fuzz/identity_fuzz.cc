// Small texts that come with a connection: the peer's name, a credential, an
// ensemble id, an address in a message; and the cleaning of what is shown.
//
//   input = which:u8 bytes

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/base/ids.h"
#include "coord/rpc/codec/identity.h"
#include "coord/rpc/codec/ids_codec.h"
#include "coord/runtime/utf8.h"
#include "coord/tree/acl.h"
#include "proto/coord/v1/coord.pb.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/proto_string.h"

namespace quorate::fuzz {
namespace {

void CheckAddress(absl::string_view peer) {
  const std::optional<tree::Identity> identity = rpc::AddressIdentity(peer);
  if (!identity) return;
  QUORATE_CHECK(identity->scheme == "ip");
  // An ACL can name it.
  const tree::Acl acl = {{tree::kRead, *identity}};
  QUORATE_CHECK(tree::ResolveAcl("/", acl, {}).ok());
  QUORATE_CHECK(tree::Permits(acl, tree::kRead, {*identity}));
}

void CheckCredential(Choices& choices) {
  coord::v1::Credential credential;
  credential.set_scheme(choices.Byte() % 2 == 0 ? "digest" : "other");
  const std::string secret(choices.rest());
  credential.set_secret(secret);
  const absl::StatusOr<tree::Identity> identity =
      rpc::CredentialIdentity(credential);
  if (!identity.ok()) {
    // A secret is not repeated, as it might end in a log: what is said does not
    // depend on it.
    std::string other(secret.size(), 'x');
    if (absl::StrContains(secret, '\0')) other = std::string(":\0", 2);
    credential.set_secret(other);
    QUORATE_CHECK(rpc::CredentialIdentity(credential).status().code() ==
                  identity.status().code());
    return;
  }
  // It travels in strings of protos.
  QUORATE_CHECK(ParsesAsProtoString(identity->id));
  const tree::Acl acl = {{tree::kRead, *identity}};
  const absl::StatusOr<tree::Acl> resolved = tree::ResolveAcl("/", acl, {});
  QUORATE_CHECK(identity->id.size() > tree::kMaxAclIdBytes || resolved.ok());
}

void CheckEnsembleId(absl::string_view bytes) {
  const absl::StatusOr<EnsembleId> id = rpc::DecodeEnsembleId(bytes);
  if (id.ok()) QUORATE_CHECK(rpc::EncodeEnsembleId(*id) == bytes);
}

void CheckClean(Choices& choices) {
  const size_t max_bytes = choices.Word();
  const absl::string_view text = choices.rest();
  const std::string clean = CleanUtf8(text, max_bytes);
  QUORATE_CHECK(clean.size() <= max_bytes && clean.size() <= text.size());
  QUORATE_CHECK(ParsesAsProtoString(clean));
  QUORATE_CHECK(CleanUtf8(clean, max_bytes) == clean);
}

std::vector<std::string> Seeds() {
  using std::string_literals::operator""s;
  return {"\0ipv4:10.0.0.7:4321"s,
          "\0ipv6:%5B::ffff:10.0.0.7%5D:4321"s,
          "\0unix:/tmp/x"s,
          "\1\0user:password"s,
          "\1\0no colon"s,
          "\1\1x"s,
          "\2" + rpc::EncodeEnsembleId({.high = 1, .low = 2}),
          "\2"s,
          "\3\0\10\xc3\xa4 caf\xe9 \xf0\x9f\x98\x80 \xed\xa0\x80"s};
}

void TestInput(absl::string_view input) {
  Choices choices(input);
  switch (choices.Byte() % 4) {
    case 0:
      CheckAddress(choices.rest());
      break;
    case 1:
      CheckCredential(choices);
      break;
    case 2:
      CheckEnsembleId(choices.rest());
      break;
    default:
      CheckClean(choices);
      break;
  }
}

const Target kTarget("identity", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
