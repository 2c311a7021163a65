#include "tools/bench/load_flags.h"

#include <cstdint>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "tools/bench/load.h"
#include "tools/bench/load_op.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr double kMaxSkew = 10;
constexpr int64_t kMaxDataBytes = 1 << 20;
constexpr absl::Duration kMinSessionTimeout = absl::Seconds(1);
constexpr absl::Duration kMaxSessionTimeout = absl::Minutes(10);

}  // namespace

void AddLoadFlags(Verb& verb, LoadFlags& flags) {
  LoadOptions& load = flags.load;
  verb.Option("--op", Choice{&load.op_name, LoadOpNames()}, "OP",
              "set, create, get-local, get-linearizable (or get), exists, "
              "multi, mixed (1 set per 9 gets), watch-fanout, session-churn or "
              "idle (default set)")
      .Option("--sessions", Number{&load.sessions, 1, 100'000}, "S",
              "number of client sessions (default 4)")
      .Option("--outstanding", Number{&load.outstanding, 1, 1000}, "O",
              "requests in flight per session (default 16)")
      .Option(
          "--rate", Number{&flags.rate, 1, 10'000'000}, "R",
          "send R requests per second and measure latency from each request's "
          "scheduled start (default: send the next request when one completes)")
      .Option("--duration", &load.duration, "TIME",
              "how long to measure (default 10s)")
      .Option("--warm-up", TimeOrZero{&load.warm_up}, "TIME",
              "how long to run the load before measuring; 0 for no warm-up "
              "(default 1s)")
      .Option("--size", Number{&load.size_bytes, 0, kMaxDataBytes}, "BYTES",
              "size of the data written (default 128)")
      .Option("--keys", Number{&load.keys, 1, 1'000'000}, "N",
              "number of znodes to write and read (default 1000)")
      .Option("--skew", &flags.skew, "S",
              "Zipf exponent of the key distribution: 0 (default) is uniform, "
              "0.99 is highly skewed")
      .Option("--multi-size", Number{&load.multi_size, 1, 1000}, "N",
              "set operations per multi (default 10)")
      .Option("--threads", Number{&load.threads, 1, 64}, "T",
              "threads of the load generator (default 1)")
      .Option("--sessions-per-connection",
              Number{&flags.sessions_per_connection, 1, 900}, "N",
              "sessions of one thread that share a connection (default 1, as "
              "if each client had its own machine)")
      .Option("--session-timeout", &flags.session_timeout, "TIME",
              "1s to 10m; each session pings three times per timeout (default "
              "10s, longer above 10,000 sessions)")
      .Option("--save", &flags.save, "FILE", "also write the result as JSON");
}

absl::Status FinishLoadFlags(LoadFlags& flags) {
  LoadOptions& load = flags.load;
  if (!absl::SimpleAtod(flags.skew, &load.skew) ||
      !(load.skew >= 0 && load.skew <= kMaxSkew)) {
    return UsageError(absl::StrCat("--skew: expected a number from 0 to ",
                                   kMaxSkew, ", found \"", flags.skew, "\""));
  }
  const absl::Duration timeout =
      flags.session_timeout.value_or(kMinSessionTimeout);
  if (timeout < kMinSessionTimeout || timeout > kMaxSessionTimeout) {
    return UsageError(
        absl::StrCat("--session-timeout: expected 1s to 10m, found ",
                     absl::FormatDuration(timeout)));
  }
  load.rate = static_cast<double>(flags.rate);
  const absl::Status valid = CheckLoad(load).status();
  if (!valid.ok() || flags.save.empty()) return valid;
  RETURN_IF_ERROR(CheckNotDash("--save", flags.save));
  return CheckCanWrite(flags.save);
}

}  // namespace quorate::tools
