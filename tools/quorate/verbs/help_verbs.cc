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
#include "tools/quorate/verbs/verbs.h"

namespace quorate::tools {

void AddHelpVerbs(CommandLine& line, Context& context) {
  auto command = std::make_shared<std::vector<std::string>>();
  line.AddVerb("help", "list the commands, or explain one")
      .OptionalPositional("COMMAND", command.get(), "the command to explain")
      .Example("quorate help member add")
      .Does([command, &line, &context] {
        command->emplace_back("--help");
        RETURN_IF_ERROR(line.Parse(std::vector(*command)).status());
        context.console().out << GroupCommands(line.help());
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
