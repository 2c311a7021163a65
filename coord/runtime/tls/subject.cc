#include "coord/runtime/tls/subject.h"

#include <arpa/inet.h>
#include <openssl/objects.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/tls/openssl.h"

namespace quorate {
namespace {

// Java prints any other attribute as its object identifier and its bytes.
constexpr std::pair<int, const char*> kJavaKeywords[] = {
    {NID_commonName, "CN"},
    {NID_localityName, "L"},
    {NID_stateOrProvinceName, "ST"},
    {NID_organizationName, "O"},
    {NID_organizationalUnitName, "OU"},
    {NID_countryName, "C"},
    {NID_streetAddress, "STREET"},
    {NID_domainComponent, "DC"},
    {NID_userId, "UID"}};

// Takes bytes that OpenSSL has allocated.
std::string TakeBytes(int size, unsigned char* bytes) {
  std::string text(bytes, bytes + std::max(size, 0));
  OPENSSL_free(bytes);
  return text;
}

std::string ToUtf8(const ASN1_STRING* value) {
  unsigned char* bytes = nullptr;
  const int size = ASN1_STRING_to_UTF8(&bytes, value);
  return TakeBytes(size, bytes);
}

std::string EscapeAsJava(const std::string& value) {
  const size_t first = value.find_first_not_of(" \r");
  const size_t last = value.find_last_not_of(" \r");
  std::string text;
  for (size_t i = 0; i < value.size(); ++i) {
    if (value[i] == '\0') {
      text += "\\00";
      continue;
    }
    if (i < first || i > last || absl::StrContains(",=+<>#;\"\\", value[i]))
      text += '\\';
    text += value[i];
  }
  return text;
}

std::string AttributeAsJava(const X509_NAME_ENTRY* entry) {
  const ASN1_OBJECT* const type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* const value = X509_NAME_ENTRY_get_data(entry);
  for (const auto& [nid, keyword] : kJavaKeywords) {
    if (OBJ_obj2nid(type) == nid)
      return absl::StrCat(keyword, "=", EscapeAsJava(ToUtf8(value)));
  }
  char identifier[128] = "";
  OBJ_obj2txt(identifier, sizeof(identifier), type, /*no_name=*/1);
  unsigned char* bytes = nullptr;
  const int size = i2d_ASN1_PRINTABLE(value, &bytes);
  return absl::StrCat(identifier, "=#",
                      absl::BytesToHexString(TakeBytes(size, bytes)));
}

std::string CommonName(const X509_NAME* subject) {
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  // A CA may have checked only one of several common names.
  if (at < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0)
    return "";
  return ToUtf8(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
}

std::vector<std::string> AlternativeNames(const X509& certificate) {
  const openssl::Owned<GENERAL_NAMES, GENERAL_NAMES_free> all(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
          &certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> names;
  for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
    const GENERAL_NAME& name = *sk_GENERAL_NAME_value(all.get(), i);
    char address[INET6_ADDRSTRLEN];
    if (name.type == GEN_DNS) {
      names.push_back("DNS:" + absl::AsciiStrToLower(ToUtf8(name.d.dNSName)));
    } else if (name.type == GEN_URI) {
      names.push_back("URI:" + ToUtf8(name.d.uniformResourceIdentifier));
    } else if (name.type == GEN_IPADD) {
      const int size = ASN1_STRING_length(name.d.iPAddress);
      if (size != sizeof(in_addr) && size != sizeof(in6_addr)) continue;
      inet_ntop(size == sizeof(in_addr) ? AF_INET : AF_INET6,
                ASN1_STRING_get0_data(name.d.iPAddress), address,
                sizeof(address));
      names.push_back(absl::StrCat("IP:", address));
    }
  }
  return names;
}

}  // namespace

std::string ToJavaForm(const X509_NAME& name) {
  // The attributes of one set are joined by "+", and the sets are reversed.
  std::vector<std::string> sets;
  for (int i = 0; i < X509_NAME_entry_count(&name); ++i) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(&name, i);
    sets.resize(X509_NAME_ENTRY_set(entry) + 1);
    absl::StrAppend(&sets.back(), sets.back().empty() ? "" : "+",
                    AttributeAsJava(entry));
  }
  return absl::StrJoin(sets.rbegin(), sets.rend(), ",");
}

Principal NamedBy(const X509& certificate) {
  const X509_NAME* const subject = X509_get_subject_name(&certificate);
  const std::string common_name = CommonName(subject);
  Principal holder = Principal::Named(common_name, openssl::ToString(*subject));
  holder.names = AlternativeNames(certificate);
  if (!holder.subject.empty()) {
    holder.acl_ids = {ToJavaForm(*subject)};
    // Release 0.2.0 stored OpenSSL's form in ACLs.
    if (holder.acl_ids[0] != holder.subject)
      holder.acl_ids.push_back(holder.subject);
  } else if (!holder.names.empty()) {
    holder.acl_ids = {"SAN=" + EscapeAsJava(holder.names[0])};
  }
  std::erase_if(holder.acl_ids, [](const std::string& id) {
    return id.size() > kMaxSubjectBytes;
  });
  if (!common_name.empty()) {
    holder.names.insert(holder.names.begin(), "CN:" + common_name);
  } else if (!holder.names.empty()) {
    holder.name = holder.names[0];
  }
  return holder;
}

}  // namespace quorate
