#include "tools/common/drill_flags.h"

#include <memory>

#include "absl/strings/str_cat.h"

namespace quorate::tools {
namespace {

constexpr char kCommonHelp[] =
    " Exits with code 6 if a claim was not observed. Runs in a temporary "
    "directory, or in --dir, which must be empty.";

}  // namespace

void AddDrillCommands(Verb& parent,
                      const std::function<absl::Status(DrillOptions)>& run) {
  const auto options = std::make_shared<DrillOptions>();
  const auto add = [&](const std::string& name, const std::string& help) {
    return parent.AddVerb(name, help + kCommonHelp)
        .Option("--seed", Number{&options->seed}, "N",
                "seed for the order and timing of the steps (default: random)")
        .Option(
            "--coordd", &options->coordd, "PATH",
            "the coordd to run (default: QUORATE_COORDD, or beside quorate)")
        .Flag("--keep", &options->keep,
              "keep the servers' data directories and logs")
        .Does([options, name, run] {
          options->drill = name;
          return run(*options);
        });
  };
  add("outage",
      "Reproduce GitHub's outage of 2020 with brokers, producers and a "
      "consumer, in three acts: the outage, the recovery, and the same mistake "
      "with the membership rules on.")
      .Option("--input", &options->input, "FILE",
              "text file whose lines are produced and must each be processed "
              "exactly once (default: the text of the GPL)")
      .Option("--out", &options->out, "DIR",
              "write the report to DIR/outage.html and DIR/outage.json")
      .Option(
          "--brokerd", &options->brokerd, "PATH",
          "the brokerd to run (default: QUORATE_BROKERD, or beside quorate)")
      .Flag("--verbose", &options->verbose,
            "print every event, and every claim with its measurements")
      .Example("quorate drill outage --out report")
      .Example("quorate drill outage --input /etc/services --seed 7");
  add("split-brain",
      "Add four members to an ensemble of three on eleven schedules: first "
      "with static member lists, which split the ensemble and lose "
      "acknowledged "
      "writes, then with the membership rules, which prevent both.")
      .Option("--schedule", &options->schedules, "NAME,...",
              absl::StrCat("schedules to run, in this order (default: all): ",
                           kScheduleNames))
      .Option("--against", Choice{&options->against, {"zookeeper"}}, "WHAT",
              "zookeeper: also run each schedule on the installed ZooKeeper "
              "(Debian package libzookeeper-java)")
      .Example("quorate drill split-brain --schedule quick,rolling --seed 7")
      .Example("quorate drill split-brain --against zookeeper")
      .Example(
          "quorate drill split-brain --schedule old-down --dir demo-drill "
          "--keep");
}

std::vector<std::string> ArgumentsOf(const DrillOptions& options) {
  std::vector<std::string> arguments = {options.drill};
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) arguments.push_back(absl::StrCat(flag, "=", value));
  };
  if (options.seed) add("--seed", absl::StrCat(*options.seed));
  add("--coordd", options.coordd);
  add("--input", options.input);
  add("--out", options.out);
  add("--brokerd", options.brokerd);
  add("--against", options.against);
  add("--dir", options.directory);
  // An empty name is passed on too, so that the drill rejects it.
  for (const std::string& names : options.schedules) {
    arguments.insert(arguments.end(), {"--schedule", names});
  }
  if (options.keep) arguments.emplace_back("--keep");
  if (options.verbose) arguments.emplace_back("--verbose");
  if (options.json) arguments.emplace_back("--json");
  return arguments;
}

}  // namespace quorate::tools
