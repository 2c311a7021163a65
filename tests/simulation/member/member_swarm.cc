// Runs many seeds of whole members and their clients, and tells what it ran
// (see swarm_main.h).
//
//   bazel run -c opt //tests/simulation/member:member_swarm -- --seeds=1000
//   bazel run -c opt //tests/simulation/member:member_swarm -- --seed=17
//
// Add --trace to see all that happens.

#include <cstdint>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "tests/simulation/common/swarm_main.h"
#include "tests/simulation/common/trace.h"
#include "tests/simulation/member/ensemble_options.h"
#include "tests/simulation/member/run_ensemble.h"

namespace quorate::simulation {
namespace {

struct WholeMembers {
  static constexpr char kName[] = "member_swarm";

  static EnsembleOptions OptionsOf(uint64_t seed) {
    return DrawEnsembleOptions(seed);
  }
  static EnsembleResult Run(const EnsembleOptions& options, Trace::Sink sink) {
    return RunEnsemble(options, std::move(sink));
  }
  static std::string ReplayCommand(uint64_t seed) {
    return absl::StrCat(
        "bazel run -c opt //tests/simulation/member:member_swarm -- --seed=",
        seed, " --trace");
  }
  static absl::Status CheckFlags() { return absl::OkStatus(); }
};

}  // namespace
}  // namespace quorate::simulation

int main(int argc, char** argv) {
  using namespace quorate::simulation;  // NOLINT
  return Swarm<WholeMembers>::Main(argc, argv);
}
