// Runs many seeds of the simulation and tells what it ran (see swarm_main.h).
//
//   bazel run -c opt //tests/simulation/core:swarm -- --seeds=1000
//   bazel run -c opt //tests/simulation/core:swarm -- --minutes=30
//   bazel run -c opt //tests/simulation/core:swarm -- --seed=17 --trace

#include <cstdint>
#include <string>
#include <utility>

#include "absl/flags/flag.h"
#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "tests/simulation/common/swarm_main.h"
#include "tests/simulation/common/trace.h"
#include "tests/simulation/core/run_seed.h"
#include "tests/simulation/core/swarm_options.h"

ABSL_FLAG(uint32_t, safety_seconds, 60,
          "simulated seconds of the safety phase, 1 to 100000");

namespace quorate::simulation {
namespace {

struct Cores {
  static constexpr char kName[] = "swarm";

  static SwarmOptions OptionsOf(uint64_t seed) {
    SwarmOptions options = DrawSwarmOptions(seed);
    options.safety_phase = absl::GetFlag(FLAGS_safety_seconds) * kSecond;
    return options;
  }
  static SeedResult Run(const SwarmOptions& options, Trace::Sink sink) {
    return RunSeed(options, std::move(sink));
  }
  static std::string ReplayCommand(uint64_t seed) {
    std::string command = absl::StrFormat(
        "bazel run -c opt //tests/simulation/core:swarm -- --seed=%d --trace",
        seed);
    const uint32_t safety = absl::GetFlag(FLAGS_safety_seconds);
    if (safety != 60) {
      command += absl::StrFormat(" --safety-seconds=%d", safety);
    }
    return command;
  }
  static absl::Status CheckFlags() {
    const uint32_t safety = absl::GetFlag(FLAGS_safety_seconds);
    if (safety >= 1 && safety <= 100'000) return absl::OkStatus();
    return absl::InvalidArgumentError(
        "--safety-seconds must be from 1 to 100000");
  }
};

}  // namespace
}  // namespace quorate::simulation

int main(int argc, char** argv) {
  using namespace quorate::simulation;  // NOLINT
  return Swarm<Cores>::Main(argc, argv);
}
