#include "coord/runtime/server_flags.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"
#include "coord/version/version.h"

namespace quorate::server {
namespace {

absl::StatusOr<HostPort> ParseAddress(absl::string_view flag,
                                      const std::string& text) {
  absl::StatusOr<HostPort> address = ParseHostPort(text);
  if (!address.ok()) return FlagError(flag, address.status().message());
  return address;
}

bool IsConnectable(const HostPort& address) {
  return !address.IsWildcard() && address.port != 0;
}

}  // namespace

absl::Status FlagError(absl::string_view flag, absl::string_view reason) {
  return absl::InvalidArgumentError(absl::StrCat(flag, ": ", reason));
}

ServerFlags::ServerFlags(const std::string& program,
                         const std::string& description,
                         const std::string& footer)
    : program_(program), line_(program, description) {
  line_.SetFooter(footer);
  line_.AddVersionFlag(VersionLine(program));
}

Verb& ServerFlags::AddNumber(const std::string& name, Number number,
                             const std::string& help) {
  number.digits_only = true;
  const int64_t preset = std::visit(
      [](auto* value) { return std::optional<int64_t>(*value).value_or(0); },
      number.value);
  return flags().Option(
      name, number, preset <= 0 ? "N" : absl::StrCat("N [", preset, "]"), help);
}

void ServerFlags::AddAddresses(std::string* listen) {
  flags()
      .Option("--listen", listen, absl::StrCat("HOST:PORT [", *listen, "]"),
              "Address on which to accept connections from clients and other "
              "servers.")
      .Option("--advertise", &advertise_, "HOST:PORT",
              "Address that clients and other servers use to reach this "
              "server. Defaults to --listen.")
      .Option("--metrics", &metrics_, "HOST:PORT [off]",
              "Serve /metrics, /livez and /readyz over HTTP on this address. "
              "off or 0 disables them.");
}

void ServerFlags::AddLogging() {
  flags()
      .Option("--log-level",
              Choice{&log_level_, {"trace", "debug", "info", "warn", "error"}},
              "trace|debug|info|warn|error [info]", "Lowest level to log.")
      .Option("--log-format", Choice{&log_format_, {"text", "json"}},
              "text|json [text]",
              "Log to stderr as key=value pairs or as one JSON object per "
              "line.");
}

absl::Status ServerFlags::ParseAndFinish(
    int argc, const char* const* argv,
    const std::function<absl::Status()>& finish) {
  absl::Status status =
      line_.Parse({argv + std::min(argc, 1), argv + argc}).status();
  if (status.ok() && line_.help().empty()) status = finish();
  if (status.ok()) return status;
  // main() prints the program's name. A configuration file may put line breaks
  // into the message.
  const std::string see_help = absl::StrCat("; see ", program_, " --help");
  const absl::string_view reason = absl::StripSuffix(
      absl::StripPrefix(status.message(), program_ + ": "), see_help);
  return absl::InvalidArgumentError(absl::StrReplaceAll(reason, {{"\n", " "}}) +
                                    see_help);
}

absl::StatusOr<std::string> ServerFlags::AdvertisedAddress(
    const std::string& listen) const {
  ASSIGN_OR_RETURN(const HostPort bound, ParseAddress("--listen", listen));
  if (advertise_.empty()) {
    if (IsConnectable(bound)) return listen;
    return FlagError("--advertise",
                     absl::StrCat("required, because other hosts cannot "
                                  "connect to the --listen address ",
                                  listen));
  }
  ASSIGN_OR_RETURN(const HostPort advertised,
                   ParseAddress("--advertise", advertise_));
  if (IsConnectable(advertised)) return advertise_;
  return FlagError(
      "--advertise",
      "expected an address that other hosts can reach; found " + advertise_);
}

absl::StatusOr<std::string> ServerFlags::MetricsAddress() const {
  if (metrics_.empty() || metrics_ == "0" || metrics_ == "off") return "";
  RETURN_IF_ERROR(ParseAddress("--metrics", metrics_).status());
  return metrics_;
}

}  // namespace quorate::server
