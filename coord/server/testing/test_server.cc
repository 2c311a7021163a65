#include "coord/server/testing/test_server.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "httplib.h"

namespace quorate::server {

std::string TestServer::address() const {
  return absl::StrCat("127.0.0.1:", port_);
}

void TestServer::Run(std::vector<std::string> flags,
                     std::vector<std::string> environment) {
  Kill();
  flags.insert(flags.begin(), {"--dir", directory_});
  process_ = std::make_unique<CoorddProcess>(program_, std::move(flags),
                                             std::move(environment));
}

void TestServer::Serve(std::vector<std::string> flags,
                       std::vector<std::string> environment) {
  flags.insert(
      flags.begin(),
      {"--listen", absl::StrCat(listen_host_, ":", port_), "--advertise",
       address(), "--metrics", absl::StrCat("127.0.0.1:", http_port_)});
  Run(std::move(flags), std::move(environment));
}

std::pair<int, std::string> TestServer::Http(const std::string& path) const {
  httplib::Client client("127.0.0.1", http_port_);
  // The server may be paused, and newer releases wait five minutes by default.
  client.set_read_timeout(/*sec=*/5);
  const auto answer = client.Get(path);
  if (!answer) return {-1, ""};
  return {answer->status, answer->body};
}

bool TestServer::WaitUntilReady() const {
  return Eventually([this] { return Http("/readyz").first == 200; });
}

int64_t TestServer::Metric(const std::string& name_and_labels) const {
  const std::string page = Http("/metrics").second;
  for (absl::string_view line : absl::StrSplit(page, '\n')) {
    int64_t value = 0;
    if (absl::ConsumePrefix(&line, name_and_labels + " ") &&
        absl::SimpleAtoi(line, &value))
      return value;
  }
  return -1;
}

}  // namespace quorate::server
