// SwarmMain: the program that runs many seeds of a simulation and tells what it
// ran. For one source file of a program: it defines the flags.
//
// `World` is the simulation:
//   static constexpr char kName[];       // of the program
//   static Options OptionsOf(uint64_t seed);
//   static Result Run(const Options& options, Trace::Sink sink);
//   static std::string ReplayCommand(uint64_t seed);
//   static absl::Status CheckFlags();    // those of the program alone
//
// Exit code 0: no violation; 1: a violation, printed with the command that
// replays it; 2: a bad command line.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_SWARM_MAIN_H_
#define QUORATE_TESTS_SIMULATION_COMMON_SWARM_MAIN_H_

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "absl/flags/flag.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/base/check.h"
#include "tests/simulation/common/command_line.h"
#include "tests/simulation/common/trace.h"

ABSL_FLAG(uint64_t, seeds, 100, "how many seeds to run");
ABSL_FLAG(uint64_t, first_seed, 1, "the first of them");
ABSL_FLAG(uint64_t, minutes, 0,
          "run for so many real minutes instead of a number of seeds");
ABSL_FLAG(uint64_t, seed, 0, "run this seed alone");
ABSL_FLAG(bool, trace, false,
          "with --seed: print every message, request, event and fault");
ABSL_FLAG(uint32_t, jobs, 0, "threads; 0: as many as there are cores");
ABSL_FLAG(uint32_t, repeat_every, 50,
          "run each so-manieth seed twice and compare the fingerprints; "
          "0: none");

namespace quorate::simulation {

// All seeds on all threads, and what came of them.
template <typename World>
class Swarm {
 public:
  // Returns the exit code.
  static int Main(int argc, char** argv) {
    for (int i = 1; i < argc; ++i) {
      if (std::strcmp(argv[i], "--help") != 0) continue;
      std::printf(
          "%s%s", DescribeFlags("simulation/swarm_main.h").c_str(),
          DescribeFlags(absl::StrCat("/", World::kName, ".cc")).c_str());
      return 0;
    }
    absl::Status status = SetFlags(argc, argv);
    if (status.ok()) status = World::CheckFlags();
    if (status.ok()) status = CheckFlags();
    if (!status.ok()) {
      std::fprintf(stderr, "%s: %s\n", World::kName,
                   std::string(status.message()).c_str());
      return 2;
    }
    SetCheckFailureHandler(OnCheckFailure);
    std::signal(SIGSEGV, OnSignal);
    std::signal(SIGABRT, OnSignal);
    const uint64_t seed = absl::GetFlag(FLAGS_seed);
    if (seed != 0) return RunOne(seed);
    int jobs = static_cast<int>(absl::GetFlag(FLAGS_jobs));
    if (jobs == 0) jobs = static_cast<int>(std::thread::hardware_concurrency());
    return Swarm().Run(jobs > 0 ? jobs : 1);
  }

 private:
  using RealClock = std::chrono::steady_clock;
  using Options = decltype(World::OptionsOf(0));
  using Result = decltype(World::Run(Options(), nullptr));

  static constexpr std::chrono::seconds kProgressEvery{10};

  Swarm()
      : minutes_(absl::GetFlag(FLAGS_minutes)),
        first_(absl::GetFlag(FLAGS_first_seed)),
        end_(minutes_ > 0 ? std::numeric_limits<uint64_t>::max()
                          : first_ + absl::GetFlag(FLAGS_seeds)),
        next_(first_) {}

  static absl::Status CheckFlags() {
    if (absl::GetFlag(FLAGS_seeds) == 0) {
      return absl::InvalidArgumentError("--seeds must be at least 1");
    }
    if (absl::GetFlag(FLAGS_jobs) > 1024) {
      return absl::InvalidArgumentError("--jobs must be at most 1024");
    }
    if (absl::GetFlag(FLAGS_trace) && absl::GetFlag(FLAGS_seed) == 0) {
      return absl::InvalidArgumentError("--trace needs --seed=S");
    }
    return absl::OkStatus();
  }

  static double SecondsSince(RealClock::time_point start) {
    return std::chrono::duration<double>(RealClock::now() - start).count();
  }

  static void PrintFailure(uint64_t seed, const std::string& what) {
    std::fprintf(stderr, "seed %llu: %s\nreplay: %s\n",
                 static_cast<unsigned long long>(seed), what.c_str(),
                 World::ReplayCommand(seed).c_str());
  }

  static void OnCheckFailure(const char* condition, const char* file,
                             int line) {
    PrintFailure(running_seed_, absl::StrFormat("%s:%d: check failed: %s", file,
                                                line, condition));
    std::fflush(stdout);
    std::_Exit(1);
  }

  static void OnSignal(int signal) {
    PrintFailure(running_seed_,
                 absl::StrFormat("crashed: %s", strsignal(signal)));
    std::_Exit(1);
  }

  static int RunOne(uint64_t seed) {
    const RealClock::time_point start = RealClock::now();
    running_seed_ = seed;
    const Options options = World::OptionsOf(seed);
    Trace::Sink sink;
    if (absl::GetFlag(FLAGS_trace)) {
      std::printf("%s", Describe(options).c_str());
      sink = [](const TraceLine& line) {
        std::printf("%s\n", ToString(line).c_str());
      };
    }
    const Result result = World::Run(options, sink);
    std::printf("%s",
                result.statistics.Describe(SecondsSince(start), 1).c_str());
    std::printf("fingerprint %016llx\n",
                static_cast<unsigned long long>(result.fingerprint));
    std::fflush(stdout);
    for (const auto& violation : result.violations) {
      PrintFailure(seed, violation.check + ": " + violation.text);
    }
    return result.violations.empty() ? 0 : 1;
  }

  int Run(int jobs) {
    std::vector<std::thread> threads;
    for (int i = 0; i < jobs; ++i) {
      threads.emplace_back([this] { Work(); });
    }
    for (std::thread& thread : threads) thread.join();
    std::printf("%s", total_.Describe(SecondsSince(start_), jobs).c_str());
    std::printf(failed_ ? "FAILED\n" : "no violation\n");
    return failed_ ? 1 : 0;
  }

  bool MayGoOn() const {
    return !failed_ &&
           (minutes_ == 0 ||
            SecondsSince(start_) < 60.0 * static_cast<double>(minutes_));
  }

  void Work() {
    while (MayGoOn()) {
      const uint64_t seed = next_++;
      if (seed >= end_) return;
      running_seed_ = seed;
      Result result = World::Run(World::OptionsOf(seed), nullptr);
      const uint32_t every = absl::GetFlag(FLAGS_repeat_every);
      if (every > 0 && seed % every == 0) Repeat(seed, result);
      Take(seed, result);
    }
  }

  void Repeat(uint64_t seed, Result& result) {
    const Result again = World::Run(World::OptionsOf(seed), nullptr);
    ++result.statistics.repeated_seeds;
    result.statistics.simulated_us += again.statistics.simulated_us;
    if (again.fingerprint == result.fingerprint) return;
    result.violations.push_back(
        {"determinism",
         absl::StrFormat("fingerprint %x, and %x when run again",
                         result.fingerprint, again.fingerprint)});
  }

  void Take(uint64_t seed, const Result& result) {
    const std::lock_guard<std::mutex> lock(mutex_);
    total_.Add(result.statistics);
    if (!result.violations.empty()) {
      failed_ = true;
      // The others often follow from the first; a replay shows them all.
      PrintFailure(
          seed, result.violations[0].check + ": " + result.violations[0].text);
    }
    if (RealClock::now() - progress_ < kProgressEvery) return;
    progress_ = RealClock::now();
    std::fprintf(stderr, "%.0f s: %llu seeds\n", SecondsSince(start_),
                 static_cast<unsigned long long>(total_.seeds));
  }

  // The seed that this thread runs, for the last words of a crash.
  static inline thread_local uint64_t running_seed_ = 0;

  const uint64_t minutes_;
  const uint64_t first_;
  const uint64_t end_;
  const RealClock::time_point start_ = RealClock::now();
  std::atomic<uint64_t> next_;
  std::atomic<bool> failed_{false};

  std::mutex mutex_;
  decltype(Result::statistics) total_;       // guarded by mutex_
  RealClock::time_point progress_ = start_;  // guarded by mutex_
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_SWARM_MAIN_H_
