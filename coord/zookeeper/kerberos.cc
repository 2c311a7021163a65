#include "coord/zookeeper/kerberos.h"

#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>

#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/text_file.h"

namespace quorate::zookeeper {
namespace {

std::string TakeText(gss_buffer_desc buffer) {
  const auto* const bytes = static_cast<const char*>(buffer.value);
  std::string text(bytes, bytes + buffer.length);
  OM_uint32 ignored = 0;
  gss_release_buffer(&ignored, &buffer);
  return text;
}

// Adds the default realm if `name` has none. Returns "" if that fails.
std::string FullPrincipal(std::string name) {
  OM_uint32 ignored = 0;
  gss_buffer_desc given = {name.size(), name.data()};
  gss_name_t imported = GSS_C_NO_NAME;
  gss_name_t full = GSS_C_NO_NAME;
  gss_buffer_desc text = {};  // stays empty if a step fails
  gss_import_name(&ignored, &given, GSS_KRB5_NT_PRINCIPAL_NAME, &imported);
  gss_canonicalize_name(&ignored, imported, gss_mech_krb5, &full);
  gss_display_name(&ignored, full, &text, nullptr);
  gss_release_name(&ignored, &imported);
  gss_release_name(&ignored, &full);
  return TakeText(text);
}

std::string RealmOf(const std::string& principal) {
  return principal.substr(principal.rfind('@') + 1);
}

absl::Status AcquireKey(const std::string& path, std::string name, gss_OID type,
                        gss_cred_id_t& credential) {
  gss_buffer_desc text = {name.size(), name.data()};
  gss_key_value_element_desc keytab = {"keytab", path.c_str()};
  const gss_key_value_set_desc store = {1, &keytab};
  gss_name_t imported = GSS_C_NO_NAME;
  OM_uint32 reason = 0;
  OM_uint32 ignored = 0;
  gss_release_cred(&ignored, &credential);
  const bool has_key =
      gss_import_name(&reason, &text, type, &imported) == GSS_S_COMPLETE &&
      gss_acquire_cred_from(&reason, imported, GSS_C_INDEFINITE,
                            gss_mech_set_krb5, GSS_C_ACCEPT, &store,
                            &credential, nullptr, nullptr) == GSS_S_COMPLETE;
  gss_release_name(&ignored, &imported);
  if (has_key) return absl::OkStatus();
  // Kerberos also takes a name with a type, such as FILE:/etc/krb5.keytab.
  const absl::string_view file =
      absl::StripPrefix(absl::StripPrefix(path, "FILE:"), "WRFILE:");
  RETURN_IF_ERROR(CheckFileName(std::string(file)));
  OM_uint32 position = 0;
  gss_buffer_desc why = {};
  gss_display_status(&ignored, reason, GSS_C_MECH_CODE, GSS_C_NO_OID, &position,
                     &why);
  return absl::InvalidArgumentError(
      absl::StrCat("expected a key of ", name, " in ", path,
                   " (`klist -k` lists them): ", TakeText(why)));
}

}  // namespace

absl::StatusOr<std::shared_ptr<const Kerberos>> Kerberos::Open(
    const KerberosOptions& options) {
  const std::string principal = FullPrincipal(options.principal);
  if (principal.empty()) {
    return absl::InvalidArgumentError(absl::StrCat(
        "expected a principal such as zookeeper/HOST@REALM, or a default realm "
        "in krb5.conf; found ",
        options.principal));
  }
  const std::string local = FullPrincipal("user");
  ASSIGN_OR_RETURN(
      KerberosNames names,
      KerberosNames::Parse(options.naming,
                           RealmOf(local.empty() ? principal : local)));
  std::shared_ptr<Kerberos> made(new Kerberos(std::move(names)));
  RETURN_IF_ERROR(AcquireKey(options.keytab, principal,
                             GSS_KRB5_NT_PRINCIPAL_NAME, made->credential_));
  // Java accepts a key whose version number differs from the ticket's. MIT
  // Kerberos does so only if it is given the service without its host.
  if (const size_t slash = principal.find('/'); slash != principal.npos) {
    RETURN_IF_ERROR(AcquireKey(options.keytab, principal.substr(0, slash),
                               GSS_C_NT_HOSTBASED_SERVICE, made->credential_));
  }
  return made;
}

Kerberos::~Kerberos() {
  OM_uint32 ignored = 0;
  gss_release_cred(&ignored, &credential_);
}

absl::StatusOr<std::string> Kerberos::UserOf(const std::string& client) const {
  return names_.NameOf(FullPrincipal(client));
}

}  // namespace quorate::zookeeper
