// quorate-drill: the program behind `quorate drill`.

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "tools/common/console.h"
#include "tools/common/drill_flags.h"
#include "tools/common/error_stream_lock.h"
#include "tools/common/failure.h"
#include "tools/common/standard_output.h"
#include "tools/common/terminal_filter.h"
#include "tools/drill/outage/outage.h"
#include "tools/drill/split_brain/drill.h"

namespace quorate::tools {
namespace {

absl::Status Run(const Console& console, const std::string& program,
                 const std::vector<std::string>& arguments) {
  std::string directory;
  bool json = false;
  CommandLine line(
      "quorate-drill",
      "Runs Quorate's drills. `quorate drill` calls this program.");
  line.global()
      .Flag("--json", &json, "print results and errors as JSON")
      .Option("--dir", &directory, "DIR", "empty directory to run in");
  AddDrillCommands(line.global(), [&](DrillOptions options) {
    options.directory = directory;
    return options.drill == "outage"
               ? RunOutageDrill(console, program, options)
               : RunSplitBrainDrill(console, program, options);
  });
  ASSIGN_OR_RETURN(const Action action, line.Parse(arguments));
  if (action) return action();
  if (line.help().empty()) {
    return UsageError("name a drill, outage or split-brain; see --help");
  }
  console.out << line.help();
  return absl::OkStatus();
}

int Main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const ErrorStreamLock err_lock(std::cerr);
  const TerminalFilter out_filter(std::cout, isatty(STDOUT_FILENO) != 0);
  const TerminalFilter err_filter(std::cerr, isatty(STDERR_FILENO) != 0);
  const Console console{.out = std::cout,
                        .err = std::cerr,
                        .json = std::ranges::count(arguments, "--json") > 0,
                        .out_is_terminal = isatty(STDOUT_FILENO) != 0 &&
                                           std::getenv("NO_COLOR") == nullptr,
                        .err_is_terminal = isatty(STDERR_FILENO) != 0};
  const absl::Status status =
      FinishOutput(std::cout, Run(console, argv[0], arguments));
  PrintFailure(console, status);
  return static_cast<int>(ExitCodeOf(status));
}

}  // namespace
}  // namespace quorate::tools

int main(int argc, char** argv) {
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  return quorate::tools::Main(argc, argv);
}
