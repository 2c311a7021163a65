// TestServer: a member or broker of a test. It keeps its directory and ports
// while its processes come and go, and no process outlives it.

#ifndef QUORATE_COORD_SERVER_TESTING_TEST_SERVER_H_
#define QUORATE_COORD_SERVER_TESTING_TEST_SERVER_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "coord/server/testing/coordd_process.h"

namespace quorate::server {

class TestServer {
 public:
  explicit TestServer(std::string program = kCoorddProgram,
                      std::string listen_host = "127.0.0.1")
      : program_(std::move(program)), listen_host_(std::move(listen_host)) {}

  const std::string& directory() const { return directory_; }
  int port() const { return port_; }
  std::string address() const;
  // REQUIRES: it was started, and not killed since.
  CoorddProcess& process() const { return *process_; }

  // Both kill the previous process, and add --dir to the flags. Serve() also
  // adds the addresses. `environment` has entries of the form NAME=value.
  void Run(std::vector<std::string> flags,
           std::vector<std::string> environment = {});
  void Serve(std::vector<std::string> flags,
             std::vector<std::string> environment = {});
  void Kill() { process_.reset(); }
  bool is_started() const { return process_ != nullptr; }

  // Returns the status code and the body; the code is -1 without an answer.
  std::pair<int, std::string> Http(const std::string& path) const;
  bool WaitUntilReady() const;
  // Returns -1 if the server does not answer, or has no such metric.
  int64_t Metric(const std::string& name_and_labels) const;

 private:
  const std::string program_;
  const std::string listen_host_;
  const std::string directory_ = FreshDirectory();
  const int port_ = FreePort();
  const int http_port_ = FreePort();
  std::unique_ptr<CoorddProcess> process_;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_TESTING_TEST_SERVER_H_
