#include "coord/zookeeper/kerberos.h"

#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>

#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace quorate::zookeeper {
namespace {

std::string TakeText(gss_buffer_desc buffer) {
  const auto* const bytes = static_cast<const char*>(buffer.value);
  std::string text(bytes, bytes + buffer.length);
  OM_uint32 ignored = 0;
  gss_release_buffer(&ignored, &buffer);
  return text;
}

// Returns the name and the realm.
std::pair<std::string, std::string> SplitAtRealm(const std::string& principal) {
  return absl::StrSplit(principal, absl::MaxSplits('@', 1));
}

}  // namespace

absl::StatusOr<std::shared_ptr<const Kerberos>> Kerberos::Open(
    const KerberosOptions& options) {
  std::string principal = options.principal;
  if (SplitAtRealm(principal).second.empty()) {
    return absl::InvalidArgumentError(absl::StrCat(
        "expected a principal such as zookeeper/HOST@REALM; found ",
        principal));
  }
  std::shared_ptr<Kerberos> made(new Kerberos(options));
  gss_buffer_desc text = {principal.size(), principal.data()};
  gss_key_value_element_desc keytab = {"keytab", options.keytab.c_str()};
  const gss_key_value_set_desc store = {1, &keytab};
  gss_name_t name = GSS_C_NO_NAME;
  OM_uint32 reason = 0;
  OM_uint32 ignored = 0;
  const bool has_key =
      gss_import_name(&reason, &text, GSS_KRB5_NT_PRINCIPAL_NAME, &name) ==
          GSS_S_COMPLETE &&
      gss_acquire_cred_from(&reason, name, GSS_C_INDEFINITE, gss_mech_set_krb5,
                            GSS_C_ACCEPT, &store, &made->credential_, nullptr,
                            nullptr) == GSS_S_COMPLETE;
  gss_release_name(&ignored, &name);
  if (has_key) return made;
  OM_uint32 position = 0;
  gss_buffer_desc why = {};
  gss_display_status(&ignored, reason, GSS_C_MECH_CODE, GSS_C_NO_OID, &position,
                     &why);
  return absl::InvalidArgumentError(
      absl::StrCat("expected a key of ", principal, " in ", options.keytab,
                   " (`klist -k` lists them): ", TakeText(why)));
}

Kerberos::~Kerberos() {
  OM_uint32 ignored = 0;
  gss_release_cred(&ignored, &credential_);
}

absl::StatusOr<std::string> Kerberos::UserOf(std::string client) const {
  OM_uint32 ignored = 0;
  gss_buffer_desc given = {client.size(), client.data()};
  gss_name_t imported = GSS_C_NO_NAME;
  gss_name_t full = GSS_C_NO_NAME;
  gss_buffer_desc text = {};  // stays empty if a step fails
  gss_import_name(&ignored, &given, GSS_KRB5_NT_PRINCIPAL_NAME, &imported);
  gss_canonicalize_name(&ignored, imported, gss_mech_krb5, &full);
  gss_display_name(&ignored, full, &text, nullptr);
  gss_release_name(&ignored, &imported);
  gss_release_name(&ignored, &full);
  const std::string principal = TakeText(text);
  auto [name, realm] = SplitAtRealm(principal);
  // Otherwise two principals could get one name.
  if (absl::StrContains(principal, '\\') || name.empty() ||
      (options_.removes_realm &&
       realm != SplitAtRealm(options_.principal).second)) {
    return absl::UnauthenticatedError(
        absl::StrCat("the principal ", principal,
                     " has no short name: it has escaped characters, or is of "
                     "another realm than the service"));
  }
  if (options_.removes_host) name = name.substr(0, name.find('/'));
  return options_.removes_realm ? name : absl::StrCat(name, "@", realm);
}

}  // namespace quorate::zookeeper
