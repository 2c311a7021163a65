// CommandLine: verbs with their arguments, declared; parsed by CLI11.
//
//   CommandLine line("quorate", "...");
//   auto path = std::make_shared<std::string>();
//   line.AddVerb("get", "print the data of a znode")
//       .Positional("PATH", path.get(), "the znode")
//       .Example("quorate get /config")
//       .Does([path] { return Get(*path); });
//   absl::StatusOr<Action> action = line.Parse({"get", "/config"});
//
// CLI11 is behind this header because it is slow to compile, and because its
// errors are made the same everywhere: InvalidArgument, with what was expected
// and what was found. Not thread-safe. What the options point to must live
// until the parsed action has run.

#ifndef QUORATE_COORD_RUNTIME_COMMAND_LINE_H_
#define QUORATE_COORD_RUNTIME_COMMAND_LINE_H_

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace CLI {
class App;
}  // namespace CLI

namespace quorate {

using Action = std::function<absl::Status()>;

// A whole number within bounds. If the option's name ends in "-ms" or "bytes",
// or its value is called BYTES, it may be written as a time or a size.
struct Number {
  std::variant<int64_t*, std::optional<int64_t>*, int32_t*, uint64_t*> value;
  int64_t min = 0;
  int64_t max = std::numeric_limits<int64_t>::max();
  bool digits_only = false;  // reject a sign and white space
};

// One of a few words.
struct Choice {
  std::string* value;
  std::vector<std::string> words;
};

// A time that may be zero, as none of the others.
struct TimeOrZero {
  std::variant<absl::Duration*, std::optional<absl::Duration>*> value;
};

// Where the value of an option or argument goes. A vector takes many. A time is
// one of units.h, and above zero. The value of an option is never empty.
using Target =
    std::variant<std::string*, std::optional<std::string>*,
                 std::vector<std::string>*, Number, Choice, absl::Duration*,
                 std::optional<absl::Duration>*, TimeOrZero>;

// A verb that is being declared; a handle, valid as long as its CommandLine.
class Verb {
 public:
  // Has to be given.
  Verb& Positional(const std::string& name, const Target& target,
                   const std::string& help);
  // May be left out; only behind those that must be given.
  Verb& OptionalPositional(const std::string& name, Target target,
                           const std::string& help);
  // The words of another program's command, as the last, optional argument. An
  // option among them is still ours unless it follows "--"; see warnings().
  Verb& ForeignCommand(std::vector<std::string>* words,
                       const std::string& help);
  // `--name VALUE`.
  Verb& Option(const std::string& names, const Target& target,
               const std::string& value_name, const std::string& help);
  // With `negatable`, --name=false is accepted too.
  Verb& Flag(const std::string& names, bool* target, const std::string& help,
             bool negatable = false);
  // A negatable flag whose default depends on other flags.
  Verb& Flag(const std::string& names, std::optional<bool>* target,
             const std::string& help);
  // Constraints between options that have been added, named as in "--dir".
  Verb& Require(const std::string& name);
  Verb& Needs(const std::string& name, const std::string& other);
  Verb& Excludes(const std::string& name, const std::string& other);
  // Another name for this command.
  Verb& Alias(const std::string& name);
  // A command that works as it stands; at least one for every verb.
  Verb& Example(const std::string& example);
  Verb& Does(Action action);

  // A verb of this group; a group does nothing by itself.
  Verb AddVerb(const std::string& name, const std::string& help);

 private:
  friend class CommandLine;
  struct Parsed;
  Verb(CLI::App* app, std::shared_ptr<Parsed> parsed)
      : app_(app), parsed_(std::move(parsed)) {}

  CLI::App* app_;
  std::shared_ptr<Parsed> parsed_;
};

struct ProgramHelp {
  struct Entry {
    std::string names;  // with the aliases
    std::string summary;
  };
  std::string introduction;  // the description and the usage
  std::string options;
  std::map<std::string, Entry> verbs;
};

class CommandLine {
 public:
  CommandLine(const std::string& name, const std::string& description);
  CommandLine(const CommandLine&) = delete;
  CommandLine& operator=(const CommandLine&) = delete;
  ~CommandLine();

  // The options before (or behind) any verb.
  Verb& global() { return *root_; }
  // Sets the text at the end of the help.
  void SetFooter(const std::string& footer);
  // Adds --version, which makes help() return `text`.
  void AddVersionFlag(const std::string& text);
  // Adds `--config FILE`: further options, in the syntax of config_file.h. The
  // command line takes precedence.
  void AddConfigOption(const std::string& help);

  Verb AddVerb(const std::string& name, const std::string& help);

  // Stores the values and returns what to do: the verb's action; an empty one
  // if there is no verb. Errors: see above. If help was asked for, the action
  // is empty and help() is not.
  absl::StatusOr<Action> Parse(const std::vector<std::string>& arguments);
  const std::string& help() const { return help_; }
  // The parts of help(), if that is the program's own and not a verb's.
  std::optional<ProgramHelp> program_help() const;
  // What the user should hear about the last Parse(): the unit that each time
  // without one was given.
  const std::vector<std::string>& notes() const;
  // One for each option that the last Parse() took out of a ForeignCommand().
  std::vector<std::string> warnings() const;

  // Returns the word of `arguments` that follows the global options, where a
  // verb is expected. There is none if an unknown option comes first.
  std::optional<std::string> FirstWord(
      const std::vector<std::string>& arguments) const;

  // Names of the verbs below `group`, such as {} or {"member"}, in the order in
  // which they were added; empty if there is no such group.
  std::vector<std::string> VerbNames(
      const std::vector<std::string>& group) const;
  // Names of the options of a verb, such as "--version".
  std::vector<std::string> OptionNames(
      const std::vector<std::string>& verb) const;

 private:
  absl::Status Explain(int code, const std::string& what) const;

  std::unique_ptr<CLI::App> app_;
  std::unique_ptr<Verb> root_;
  std::vector<std::string> arguments_;
  std::string help_;
};

// Returns the command or option that Parse() did not know, if `status` is that
// error. Otherwise returns an empty string.
std::string UnknownWordIn(const absl::Status& status);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_COMMAND_LINE_H_
