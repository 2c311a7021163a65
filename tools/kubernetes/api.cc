#include "tools/kubernetes/api.h"

#include <httplib.h>

#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools::kubernetes {
namespace {

constexpr char kAccount[] = "/var/run/secrets/kubernetes.io/serviceaccount/";
constexpr int kTimeoutSeconds = 5;

absl::StatusOr<std::string> ReadAccountFile(const char* name) {
  constexpr size_t kMaxBytes = size_t{1} << 20;
  ASSIGN_OR_RETURN(const std::string text,
                   ReadFile(absl::StrCat(kAccount, name), kMaxBytes));
  return std::string(absl::StripAsciiWhitespace(text));
}

absl::StatusCode CodeOfHttp(int status) {
  if (status == 404) return absl::StatusCode::kNotFound;
  if (status == 409) return absl::StatusCode::kAborted;
  if (status == 401 || status == 403)
    return absl::StatusCode::kPermissionDenied;
  return absl::StatusCode::kUnavailable;
}

class HttpsApi : public Api {
 public:
  HttpsApi(const std::string& host, int port, std::string name_space)
      : client_(host, port), namespace_(std::move(name_space)) {
    client_.set_ca_cert_path(absl::StrCat(kAccount, "ca.crt").c_str());
    client_.enable_server_certificate_verification(true);
    client_.set_keep_alive(true);
    client_.set_connection_timeout(kTimeoutSeconds);
    client_.set_read_timeout(kTimeoutSeconds);
    client_.set_write_timeout(kTimeoutSeconds);
  }

  absl::StatusOr<Json> Send(const std::string& method, const std::string& group,
                            const std::string& resource,
                            const Json& body) override {
    // The kubelet renews the token.
    ASSIGN_OR_RETURN(const std::string token, ReadAccountFile("token"));
    httplib::Request request;
    request.method = method;
    request.path =
        absl::StrCat("/", group, "/namespaces/", namespace_, "/", resource);
    request.set_header("Authorization", "Bearer " + token);
    if (!body.is_null()) {
      request.body = body.dump();
      request.set_header("Content-Type", "application/json");
    }
    const httplib::Result result = client_.send(request);
    const std::string what = absl::StrCat(method, " ", request.path, ": ");
    if (!result) {
      return absl::UnavailableError(
          absl::StrCat(what, "the Kubernetes API server does not answer (",
                       httplib::to_string(result.error()),
                       "); check that network policies let this pod reach it"));
    }
    if (result->status / 100 == 2) return Json::Parse(result->body);
    return absl::Status(CodeOfHttp(result->status),
                        absl::StrCat(what, Printable(result->body, 400)));
  }

 private:
  httplib::SSLClient client_;
  const std::string namespace_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Api>> ConnectFromPod() {
  const char* host = std::getenv("KUBERNETES_SERVICE_HOST");
  const char* port_text = std::getenv("KUBERNETES_SERVICE_PORT");
  int port = 0;
  if (host == nullptr || port_text == nullptr ||
      !absl::SimpleAtoi(port_text, &port)) {
    return UsageError(
        "expected to run in a pod of the Helm chart; found no "
        "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT");
  }
  ASSIGN_OR_RETURN(std::string name_space, ReadAccountFile("namespace"));
  // OpenSSL may write to a connection that the server has closed.
  std::signal(SIGPIPE, SIG_IGN);
  return std::make_unique<HttpsApi>(host, port, std::move(name_space));
}

}  // namespace quorate::tools::kubernetes
