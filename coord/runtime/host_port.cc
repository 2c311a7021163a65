#include "coord/runtime/host_port.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"

namespace quorate::server {
namespace {

constexpr size_t kMaxHostBytes = 255;

absl::Status Bad(absl::string_view text, absl::string_view why) {
  return absl::InvalidArgumentError(
      absl::StrCat("expected HOST:PORT, such as 10.0.0.1:7400 or [::1]:7400; "
                   "found \"",
                   text, "\": ", why));
}

bool IsHostByte(char byte, bool bracketed) {
  if (bracketed) return byte > ' ' && byte < 0x7f && byte != '[';
  return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
         (byte >= '0' && byte <= '9') || byte == '.' || byte == '-' ||
         byte == '_';
}

absl::string_view StripScheme(absl::string_view text) {
  for (const absl::string_view scheme :
       {"http://", "grpc://", "tcp://", "plaintext://", "dns:///",
        "dns:", "ipv4:", "ipv6:"}) {
    // In "dns:7400", "dns" is the host.
    if (absl::StartsWithIgnoreCase(text, scheme) &&
        absl::StrContains(text.substr(scheme.size()), ':')) {
      return absl::StripSuffix(text.substr(scheme.size()), "/");
    }
  }
  return text;
}

}  // namespace

bool HostPort::IsWildcard() const { return host == "0.0.0.0" || host == "::"; }

bool HostPort::IsLoopback() const {
  return host == "localhost" || host == "::1" ||
         (absl::StartsWith(host, "127.") &&
          host.find_first_not_of("0123456789.") == std::string::npos);
}

std::string HostPort::ToString() const {
  return host.find(':') == std::string::npos
             ? absl::StrCat(host, ":", port)
             : absl::StrCat("[", host, "]:", port);
}

absl::StatusOr<HostPort> ParseHostPort(absl::string_view text) {
  const bool bracketed = !text.empty() && text.front() == '[';
  const size_t colon = bracketed ? text.find("]:") : text.rfind(':');
  if (colon == absl::string_view::npos) return Bad(text, "no \":PORT\"");
  const absl::string_view host =
      bracketed ? text.substr(1, colon - 1) : text.substr(0, colon);
  const absl::string_view port = text.substr(colon + (bracketed ? 2 : 1));
  if (host.empty()) return Bad(text, "no host");
  if (host.size() > kMaxHostBytes) return Bad(text, "the host is too long");
  if (bracketed && host.find(':') == absl::string_view::npos) {
    return Bad(text, "only an IPv6 address may be in brackets");
  }
  for (const char byte : host) {
    if (!IsHostByte(byte, bracketed)) {
      return Bad(text, "the host contains an invalid character");
    }
  }
  uint32_t number = 0;
  // Digits only: SimpleAtoi would allow signs and blanks.
  if (port.find_first_not_of("0123456789") != absl::string_view::npos ||
      !absl::SimpleAtoi(port, &number) || number > UINT16_MAX) {
    return Bad(text, "the port is not a number from 0 to 65535");
  }
  return HostPort{std::string(host), static_cast<uint16_t>(number)};
}

std::vector<std::string> SplitList(absl::string_view text) {
  return absl::StrSplit(text, absl::ByAnyChar(", \t\r\n"), absl::SkipEmpty());
}

absl::StatusOr<std::string> ParseEndpoint(absl::string_view text) {
  const absl::string_view address = StripScheme(text);
  if (absl::StrContains(address, "://")) {
    return Bad(text,
               "omit the scheme; TLS is turned on by --tls-cert, --tls-key and "
               "--tls-ca");
  }
  if (absl::StrContains(address, ';')) {
    return Bad(text, "separate addresses with commas");
  }
  ASSIGN_OR_RETURN(const HostPort parsed, ParseHostPort(address));
  if (parsed.port == 0) return Bad(text, "the port must not be 0");
  return std::string(address);
}

absl::StatusOr<std::vector<std::string>> ParseEndpoints(
    absl::string_view text) {
  std::vector<std::string> endpoints = SplitList(text);
  if (endpoints.empty()) return Bad(text, "the list is empty");
  for (std::string& endpoint : endpoints) {
    ASSIGN_OR_RETURN(endpoint, ParseEndpoint(endpoint));
  }
  return endpoints;
}

}  // namespace quorate::server
