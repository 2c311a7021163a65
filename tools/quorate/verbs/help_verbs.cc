// help, version

#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/command_line.h"
#include "coord/version/version.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/overview.h"
#include "tools/quorate/verbs/rule_help.h"
#include "tools/quorate/verbs/usage_hints.h"
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {

void AddHelpVerbs(CommandLine& line, Context& context) {
  auto command = std::make_shared<std::vector<std::string>>();
  line.AddVerb("help",
               "list the commands, or explain a command or a membership rule")
      .OptionalPositional("COMMAND", command.get(),
                          "the command to explain; or all, rules, or rule N")
      .Example("quorate help member add")
      .Example("quorate help all")
      .Example("quorate help rules")
      .Example("quorate help rule 14")
      .Does([command, &line, &context] {
        std::vector<std::string> words = *command;
        if (!words.empty() && (words[0] == "rule" || words[0] == "rules")) {
          return PrintRuleHelp(context.console(),
                               {words.begin() + 1, words.end()});
        }
        const bool wants_all = words == std::vector<std::string>{"all"};
        if (wants_all) words.clear();
        // With --help, the parser would skip an unknown word. This runs
        // nothing.
        const absl::Status known = line.Parse(words).status();
        if (!UnknownWordIn(known).empty()) return WithUsageHint(known);
        words.emplace_back("--help");
        RETURN_IF_ERROR(line.Parse(words).status());
        context.console().out
            << (wants_all || context.in_shell() ? FullHelp(line)
                                                : ShortHelp(line));
        return absl::OkStatus();
      });
  line.AddVerb("version", "print the version of this program")
      .Example("quorate version")
      .Does([&context] {
        context.console().Print(
            {{"version", Release()}, {"commit", SourceCommit()}},
            VersionLine("quorate"));
        return absl::OkStatus();
      });
}

}  // namespace quorate::tools
