// Holder: a client in a process of its own, so that it can die as clients die.
//
// It opens a session, creates one ephemeral znode, and writes to it now and
// then. What it does it tells on standard output, a line each, at once; times
// are those of clock.h.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_HOLDER_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_HOLDER_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/tls/files.h"
#include "tests/faults/checkers/ephemerals.h"

namespace quorate::faults {

// The verb of this program that runs a holder.
inline constexpr char kHoldVerb[] = "hold";

struct HolderOptions {
  std::vector<std::string> endpoints = {};
  std::string path = {};
  int64_t timeout_ms = 4'000;
  TlsFiles tls = {};
};

// Until SIGTERM, which closes the session, or until the session is over. An
// error: nobody has opened one.
absl::Status Hold(const HolderOptions& options);

// What a holder has told; `text` may end in the middle of a line. Its call
// belongs to client `number`.
struct HolderTale {
  std::vector<EphemeralSession> sessions = {};  // at most one
  std::vector<EphemeralOperation> operations = {};
};
HolderTale ReadTale(absl::string_view text, const std::string& path,
                    int number);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_HOLDER_H_
