#include "coord/runtime/command_line.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "CLI/CLI.hpp"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/cord.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "coord/runtime/config_file.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/text_file.h"
#include "coord/runtime/units.h"

namespace quorate {

struct Verb::Parsed {
  Action action;  // of the verb that was given
  std::vector<std::string> notes;
};

namespace {

constexpr char kUnknownWordPayload[] = "quorate.UnknownWord";
// CLI11 shows no group for a positional argument, so this only marks it.
constexpr char kForeignGroup[] = "Foreign";
constexpr char kDashesAdvice[] =
    "; to pass it to the command, put -- before the command";
constexpr char kValueAdvice[] = "; if it is a value, put -- before it";

absl::Status UnknownWordError(const std::string& word,
                              const std::string& message) {
  absl::Status status = absl::InvalidArgumentError(message);
  status.SetPayload(kUnknownWordPayload, absl::Cord(word));
  return status;
}

// Thrown to CLI11, which hands it on to Parse().
[[noreturn]] void Refuse(const std::string& name, const std::string& expected,
                         const std::string& found) {
  throw CLI::ValidationError(
      name, absl::StrCat("expected ", expected, ", found \"", found, "\""));
}

// CLI11 drops the word "++" and takes "[a,b]" apart, and its release 2.4 adds a
// second value to "{}". A zero byte at the end hides such words from it.
std::string Shield(const std::string& word) {
  const bool is_special = word == "++" || word.ends_with(']') ||
                          word.ends_with("{}") || word.ends_with('\0');
  return is_special ? word + '\0' : word;
}
std::string Unshield(const std::string& word) {
  return word.ends_with('\0') ? word.substr(0, word.size() - 1) : word;
}

std::string EmptyValueError(const std::string& option) {
  return absl::StrCat(option,
                      ": the value is empty; give one, or omit the option");
}

int64_t ParseNumber(const std::string& name, Unit unit, const Number& number,
                    const std::string& text) {
  std::optional<int64_t> value = ParseQuantity(text, unit);
  if (int64_t other = 0;
      !value && !number.digits_only && absl::SimpleAtoi(text, &other)) {
    value = other;
  }
  if (value && *value >= number.min && *value <= number.max) return *value;
  const bool unbounded = number.max == std::numeric_limits<int64_t>::max();
  Refuse(name,
         absl::StrCat(DescribeQuantity(unit),
                      unbounded ? ", at least " : " from ", number.min,
                      unbounded ? "" : absl::StrCat(" to ", number.max)),
         text);
}

// Stores one value.
struct Store {
  const std::string& name;
  const Unit unit;
  const std::string& text;
  std::vector<std::string>& notes;

  absl::Duration Time() const {
    const std::optional<absl::Duration> time = ParseTime(text);
    if (!time) Refuse(name, "a time such as 300ms, 10s, 5m or 7d", text);
    if (!absl::ascii_isalpha(text.back()) && *time != absl::ZeroDuration()) {
      notes.push_back(absl::StrCat(name, " ", text,
                                   " has no unit and is taken as seconds: ",
                                   absl::FormatDuration(*time)));
    }
    return *time;
  }
  absl::Duration TimeAboveZero() const {
    const absl::Duration time = Time();
    if (time == absl::ZeroDuration()) Refuse(name, "a time above zero", text);
    return time;
  }

  void operator()(std::string* value) const { *value = text; }
  void operator()(std::optional<std::string>* value) const { *value = text; }
  void operator()(std::vector<std::string>* value) const {
    value->push_back(text);
  }
  void operator()(const Number& number) const {
    const int64_t parsed = ParseNumber(name, unit, number, text);
    std::visit(
        [parsed]<typename T>(T* value) { *value = static_cast<T>(parsed); },
        number.value);
  }
  void operator()(const Choice& choice) const {
    if (std::find(choice.words.begin(), choice.words.end(), text) ==
        choice.words.end()) {
      Refuse(name, absl::StrCat("one of ", absl::StrJoin(choice.words, ", ")),
             text);
    }
    *choice.value = text;
  }
  void operator()(absl::Duration* value) const { *value = TimeAboveZero(); }
  void operator()(std::optional<absl::Duration>* value) const {
    *value = TimeAboveZero();
  }
  void operator()(const TimeOrZero& time) const {
    const absl::Duration parsed = Time();
    std::visit([parsed](auto* value) { *value = parsed; }, time.value);
  }
};

bool TakesMany(const Target& target) {
  return std::holds_alternative<std::vector<std::string>*>(target);
}

CLI::Option* AddOption(CLI::App* app, const std::string& cli_name, Unit unit,
                       const Target& target, const std::string& help,
                       std::vector<std::string>* notes) {
  const bool positional = !absl::StartsWith(cli_name, "-");
  const std::string shown = cli_name.substr(cli_name.rfind(',') + 1);
  CLI::Option* option = app->add_option(
      cli_name,
      [=](const CLI::results_t& results) {
        for (const std::string& text : results) {
          if (text.empty() && !positional) {
            throw CLI::ValidationError(EmptyValueError(shown));
          }
          std::visit(Store{shown, unit, Unshield(text), *notes}, target);
        }
        return true;
      },
      help);
  option->type_size(1);
  if (TakesMany(target)) {
    option->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    option->expected(1, positional ? CLI::detail::expected_max_vector_size : 1);
  } else {
    option->expected(1);
  }
  option->allow_extra_args(positional && TakesMany(target));
  return option;
}

// How many letters to change to make `a` of `b`.
size_t EditDistance(const std::string& a, const std::string& b) {
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (size_t i = 0; i < a.size(); ++i) {
    size_t diagonal = std::exchange(row[0], i + 1);
    for (size_t j = 0; j < b.size(); ++j) {
      const size_t replaced = diagonal + (a[i] == b[j] ? 0 : 1);
      diagonal = row[j + 1];
      row[j + 1] = std::min({replaced, row[j] + 1, row[j + 1] + 1});
    }
  }
  return row.back();
}

// nullptr if there is none of this name.
const CLI::App* FindVerb(const CLI::App& app, const std::string& name) {
  for (const CLI::App* verb : app.get_subcommands({})) {
    if (verb->get_name() == name) return verb;
  }
  return nullptr;
}

std::vector<std::string> NamesOf(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* verb : app.get_subcommands({})) {
    names.push_back(verb->get_name());
  }
  return names;
}

// Commands and options with these names can destroy or remove something for
// good, so a user has to spell them correctly.
constexpr absl::string_view kNeverSuggested[] = {
    "delete",      "deleteall", "drop",    "end",     "go-back",
    "remove",      "replace",   "rescue",  "reset",   "restore",
    "retire",      "shrink",    "--all",   "--force", "--overwrite",
    "--recursive", "--rejoin",  "--remove"};

// Returns "; did you mean get or set?", or nothing.
std::string Suggestion(const std::vector<std::string>& names,
                       const std::string& word) {
  std::vector<std::string> best;
  size_t best_distance = std::min<size_t>(3, word.size());
  for (const std::string& name : names) {
    const size_t distance = EditDistance(name, word);
    if (distance < best_distance) {
      best = {name};
      best_distance = distance;
    } else if (distance == best_distance && !best.empty()) {
      best.push_back(name);
    }
  }
  const auto is_destructive = [](const std::string& name) {
    return std::ranges::count(kNeverSuggested, name) > 0;
  };
  if (best.empty() || std::ranges::any_of(best, is_destructive)) return "";
  return absl::StrCat("; did you mean ", absl::StrJoin(best, " or "), "?");
}

bool IsRepeatable(const CLI::Option& option) {
  return option.get_expected_min() > 0 &&
         option.get_multi_option_policy() == CLI::MultiOptionPolicy::TakeAll;
}

// Throws CLI::Error if the option does not take the entry's values.
void SetFromFile(CLI::Option& option, const ConfigEntry& entry) {
  const std::string joined = absl::StrJoin(entry.values, ",");
  std::vector<std::string> values = {joined};
  if (option.get_expected_min() == 0 && entry.values.empty()) {
    values = {"true"};
  } else if (IsRepeatable(option)) {
    values = server::SplitList(joined);
  } else if (entry.values.size() > 1 &&
             !absl::StrContains(option.get_option_text(), ",...")) {
    Refuse(entry.name, "one value", joined);
  }
  // Otherwise the values of earlier lines would be stored again.
  option.clear();
  for (const std::string& value : values) option.add_result(Shield(value));
  if (!values.empty()) option.run_callback();
}

// Sets the options that the command line has not set. Throws CLI::Error.
void ReadConfigFile(CLI::App& app, const std::string& path) {
  constexpr size_t kMaxBytes = 1 << 20;
  if (path.empty()) throw CLI::ValidationError(EmptyValueError("--config"));
  if (const absl::Status named = CheckFileName(path); !named.ok())
    throw CLI::ValidationError("--config", std::string(named.message()));
  const absl::StatusOr<std::string> text = ReadTextFile(path, kMaxBytes);
  if (!text.ok()) {
    throw CLI::ValidationError(std::string(text.status().message()));
  }
  const absl::StatusOr<std::vector<ConfigEntry>> entries =
      ParseConfigFile(*text);
  if (!entries.ok()) {
    throw CLI::ValidationError(path, std::string(entries.status().message()));
  }
  std::vector<std::string> names;
  std::set<const CLI::Option*> on_command_line;
  for (const CLI::Option* option : app.get_options()) {
    names.push_back(option->get_single_name());
    if (!option->empty()) on_command_line.insert(option);
  }
  std::map<std::string, int> first_lines;
  for (const ConfigEntry& entry : *entries) {
    const std::string where = absl::StrCat(path, ": line ", entry.line);
    CLI::Option* option = app.get_option_no_throw("--" + entry.name);
    if (option == nullptr || !option->get_configurable()) {
      throw CLI::ValidationError(
          where, absl::StrCat("unknown option \"", entry.name, "\"",
                              option ? "" : Suggestion(names, entry.name)));
    }
    const auto [first, is_first] = first_lines.emplace(entry.name, entry.line);
    if (!is_first && !IsRepeatable(*option)) {
      throw CLI::ValidationError(
          where, absl::StrCat(entry.name, " is already set in line ",
                              first->second, "; remove one of the two"));
    }
    if (on_command_line.contains(option)) continue;
    try {
      SetFromFile(*option, entry);
    } catch (const CLI::Error& error) {
      throw CLI::ValidationError(where, error.what());
    }
  }
}

// The verb that the words led to so far.
const CLI::App& Reached(const CLI::App& root) {
  const CLI::App* app = &root;
  while (!app->get_subcommands().empty()) app = app->get_subcommands().front();
  return *app;
}

std::string FullName(const CLI::App& app) {
  if (app.get_parent() == nullptr) return app.get_name();
  return absl::StrCat(FullName(*app.get_parent()), " ", app.get_name());
}

const CLI::Option* ForeignCommandOf(const CLI::App& verb) {
  const CLI::Option* option = verb.get_option_no_throw("COMMAND");
  return option != nullptr && option->get_group() == kForeignGroup ? option
                                                                   : nullptr;
}

bool HasForeignCommand(const CLI::App& verb) {
  const CLI::Option* command = ForeignCommandOf(verb);
  return command != nullptr && !command->empty();
}

// The option of the verb or of a parent, or nullptr.
const CLI::Option* FindOption(const CLI::App* verb, const std::string& name) {
  for (; verb != nullptr; verb = verb->get_parent()) {
    if (const CLI::Option* option = verb->get_option_no_throw(name))
      return option;
  }
  return nullptr;
}

bool TakesValue(const CLI::App* verb, const std::string& word) {
  const CLI::Option* option = FindOption(verb, word);
  return option != nullptr && option->get_expected_min() > 0;
}

// CLI11 takes the h of "-host db1" for an option, and the e of "-e x" too.
// Returns the first word that only begins like options, or "". A value that is
// joined to a short option must be a number, as in -v5.
std::string FindFalseOption(const CLI::App& verb,
                            const std::vector<std::string>& arguments) {
  bool is_value = false;
  for (const std::string& word : arguments) {
    if (std::exchange(is_value, false) || !word.starts_with('-')) continue;
    if (word == "--") break;
    if (word.starts_with("--help=")) return word;
    if (word.starts_with("--") || word == "-help") {
      is_value = TakesValue(&verb, word);
      continue;
    }
    for (size_t i = 1; i < word.size(); ++i) {
      const std::string name = {'-', word[i]};
      if (FindOption(&verb, name) == nullptr) {
        if (i == 1) break;  // CLI11 leaves such a word whole.
        return word;
      }
      if (!TakesValue(&verb, name)) continue;
      is_value = i + 1 == word.size();
      if (!is_value && !absl::StrContains("0123456789+-=", word[i + 1]))
        return word;
      break;
    }
  }
  return "";
}

// `advice` is empty, or begins with "; ".
absl::Status UnknownOptionError(const CLI::App& verb, const std::string& option,
                                const std::string& advice) {
  const std::string text =
      absl::StrCat(FullName(verb), ": unknown option ", option);
  if (HasForeignCommand(verb))
    return absl::InvalidArgumentError(text + kDashesAdvice);
  return UnknownWordError(
      option, absl::StrCat(text, advice, "; see ", FullName(verb), " --help"));
}

std::vector<const CLI::Option*> PositionalsOf(const CLI::App& verb) {
  return verb.get_options(
      [](const CLI::Option* option) { return option->get_positional(); });
}

}  // namespace

Verb& Verb::Positional(const std::string& name, const Target& target,
                       const std::string& help) {
  AddOption(app_, name, Unit::kNone, target, help, &parsed_->notes)->required();
  return *this;
}

Verb& Verb::OptionalPositional(const std::string& name, Target target,
                               const std::string& help) {
  CLI::Option* option =
      AddOption(app_, name, Unit::kNone, target, help, &parsed_->notes);
  // Such a target could not tell an empty argument from none.
  if (std::string** text = std::get_if<std::string*>(&target);
      text != nullptr && (*text)->empty()) {
    option->check([](const std::string& word) {
      return std::string(word.empty() ? "the value is empty" : "");
    });
  }
  return *this;
}

Verb& Verb::ForeignCommand(std::vector<std::string>* words,
                           const std::string& help) {
  AddOption(app_, "COMMAND", Unit::kNone, words, help, &parsed_->notes)
      ->group(kForeignGroup);
  return *this;
}

Verb& Verb::Option(const std::string& names, const Target& target,
                   const std::string& value_name, const std::string& help) {
  const Unit unit = value_name == "BYTES" ? Unit::kBytes : UnitOfName(names);
  AddOption(app_, names, unit, target, help, &parsed_->notes)
      ->option_text(value_name);
  return *this;
}

Verb& Verb::Flag(const std::string& names, bool* target,
                 const std::string& help, bool negatable) {
  app_->add_flag(names, *target, help)->disable_flag_override(!negatable);
  return *this;
}

Verb& Verb::Flag(const std::string& names, std::optional<bool>* target,
                 const std::string& help) {
  // CLI11 would set a bound optional to false if the flag is absent.
  const auto set = [target](int64_t count) { *target = count > 0; };
  app_->add_flag_function(names, set, help)->take_last();
  return *this;
}

Verb& Verb::Require(const std::string& name) {
  CLI::Option* option = app_->get_option(name);
  option->required()->option_text(option->get_option_text() + " REQUIRED");
  return *this;
}

Verb& Verb::Needs(const std::string& name, const std::string& other) {
  app_->get_option(name)->needs(app_->get_option(other));
  return *this;
}

Verb& Verb::Excludes(const std::string& name, const std::string& other) {
  app_->get_option(name)->excludes(app_->get_option(other));
  return *this;
}

Verb& Verb::Alias(const std::string& name) {
  app_->alias(name);
  return *this;
}

Verb& Verb::Example(const std::string& example) {
  const std::string footer = app_->get_footer();
  app_->footer(
      absl::StrCat(footer.empty() ? "Examples:" : footer, "\n  ", example));
  return *this;
}

Verb& Verb::Does(Action action) {
  app_->callback([parsed = parsed_, action = std::move(action)] {
    parsed->action = action;
  });
  return *this;
}

Verb Verb::AddVerb(const std::string& name, const std::string& help) {
  CLI::App* verb = app_->add_subcommand(name, help);
  verb->fallthrough();
  app_->require_subcommand(app_->get_parent() == nullptr ? 0 : 1, 1);
  return Verb(verb, parsed_);
}

CommandLine::CommandLine(const std::string& name,
                         const std::string& description)
    : app_(std::make_unique<CLI::App>(description, name)),
      root_(new Verb(app_.get(), std::make_shared<Verb::Parsed>())) {
  app_->option_defaults()->always_capture_default(false);
  app_->get_formatter()->column_width(34);
}

CommandLine::~CommandLine() = default;

void CommandLine::SetFooter(const std::string& footer) { app_->footer(footer); }

void CommandLine::AddVersionFlag(const std::string& text) {
  app_->set_version_flag("--version", text, "Print the version and exit");
}

void CommandLine::AddConfigOption(const std::string& help) {
  const auto read = [app = app_.get()](const CLI::results_t& paths) {
    ReadConfigFile(*app, Unshield(paths.front()));
    return true;
  };
  app_->add_option("--config", read, help)
      ->option_text("FILE")
      ->configurable(false);
}

Verb CommandLine::AddVerb(const std::string& name, const std::string& help) {
  return root_->AddVerb(name, help);
}

absl::StatusOr<Action> CommandLine::Parse(
    const std::vector<std::string>& arguments) {
  help_.clear();
  arguments_ = arguments;
  *root_->parsed_ = {};
  // After "--name=", CLI11 would take the next word for the value.
  for (const std::string& word : arguments) {
    if (word == "--") break;
    if (word.starts_with("--") && word.find('=') == word.size() - 1) {
      return absl::InvalidArgumentError(
          EmptyValueError(word.substr(0, word.size() - 1)));
    }
  }
  // CLI11 takes the last word first.
  std::vector<std::string> words(arguments.size());
  std::transform(arguments.rbegin(), arguments.rend(), words.begin(), Shield);
  absl::Status status;
  bool wants_help = false;
  try {
    app_->parse(std::move(words));
  } catch (const CLI::CallForHelp&) {
    wants_help = true;
  } catch (const CLI::CallForVersion& version) {
    help_ = absl::StrCat(version.what(), "\n");
    return Action();
  } catch (const CLI::Error& error) {
    status = Explain(error.get_exit_code(), error.what());
  }
  const CLI::App& verb = Reached(*app_);
  if (const auto word = FindFalseOption(verb, arguments); !word.empty()) {
    return UnknownOptionError(verb, word,
                              PositionalsOf(verb).empty() ? "" : kValueAdvice);
  }
  if (!status.ok()) return status;
  // In `-- $COMMAND`, an unset variable would select another behaviour.
  if (ForeignCommandOf(verb) != nullptr && !HasForeignCommand(verb) &&
      arguments.back() == "--") {
    return absl::InvalidArgumentError(
        absl::StrCat(FullName(verb), ": expected a command after --"));
  }
  if (!wants_help) return root_->parsed_->action;
  // The caller of `lock /a df -h` would take success for the command's.
  if (HasForeignCommand(verb)) {
    return absl::InvalidArgumentError(
        absl::StrCat(FullName(verb), " takes -h or --help as its own option",
                     kDashesAdvice));
  }
  const CLI::App* group = verb.get_parent();
  help_ = verb.help(group == nullptr ? "" : FullName(*group));
  return Action();
}

std::optional<ProgramHelp> CommandLine::program_help() const {
  const CLI::App* app = app_.get();
  if (help_.empty() || &Reached(*app) != app) return std::nullopt;
  const auto& format = dynamic_cast<CLI::Formatter&>(*app->get_formatter());
  ProgramHelp help;
  help.introduction =
      format.make_description(app) + format.make_usage(app, app->get_name());
  help.options = format.make_groups(app, CLI::AppFormatMode::Normal);
  for (const CLI::App* verb : app->get_subcommands({})) {
    help.verbs[verb->get_name()] = {verb->get_display_name(true),
                                    verb->get_description()};
  }
  return help;
}

const std::vector<std::string>& CommandLine::notes() const {
  return root_->parsed_->notes;
}

std::vector<std::string> CommandLine::warnings() const {
  const CLI::App& verb = Reached(*app_);
  const CLI::Option* command = ForeignCommandOf(verb);
  if (command == nullptr) return {};
  // Walks back from the end, until it has passed all words of the command.
  size_t remaining = command->count();
  const auto dashes = std::ranges::find(arguments_, "--");
  std::vector<std::string> warnings;
  for (auto word = arguments_.end();
       remaining > 0 && --word != arguments_.begin();) {
    if (word >= dashes) {
      if (word != dashes) --remaining;
      continue;
    }
    const bool is_value =
        word[-1].starts_with('-') && TakesValue(&verb, word[-1]);
    if (is_value) continue;
    if (*word == Unshield(command->results()[remaining - 1])) {
      --remaining;
      continue;
    }
    warnings.insert(warnings.begin(),
                    absl::StrCat(FullName(verb), " takes ",
                                 word->substr(0, word->find('=')),
                                 " as its own option", kDashesAdvice));
  }
  return warnings;
}

std::string UnknownWordIn(const absl::Status& status) {
  return std::string(
      status.GetPayload(kUnknownWordPayload).value_or(absl::Cord()));
}

absl::Status CommandLine::Explain(int code, const std::string& what) const {
  // CLI11 skips a mistyped first word, and may find a command in a later one.
  const std::optional<std::string> first = FirstWord(arguments_);
  const bool is_mistyped =
      first &&
      std::ranges::none_of(app_->get_subcommands(), [&](const CLI::App* given) {
        return given->check_name(*first);
      });
  const CLI::App& verb = is_mistyped ? *app_ : Reached(*app_);
  const std::vector<std::string> names = NamesOf(verb);
  const std::string help = absl::StrCat("; see ", FullName(verb), " --help");
  std::vector<std::string> extras = app_->remaining(true);
  // CLI11 counts the "--" before a foreign command among them.
  if (HasForeignCommand(verb)) std::erase(extras, "--");
  const std::string word = extras.empty() ? "" : Unshield(extras.front());
  if (absl::StartsWith(word, "-") && word.size() > 1) {
    const std::string option = word.substr(0, word.find('='));
    const std::vector<std::string> path = absl::StrSplit(FullName(verb), ' ');
    std::string advice = Suggestion(OptionNames(path), option);
    if (std::ranges::any_of(PositionalsOf(verb), &CLI::Option::empty))
      advice += kValueAdvice;
    return UnknownOptionError(verb, option, advice);
  }
  if (!word.empty() && !names.empty()) {
    std::string advice = Suggestion(names, word);
    if (advice.empty() && verb.get_parent() != nullptr) {
      advice = "; expected one of " + absl::StrJoin(names, ", ");
    }
    return UnknownWordError(
        word, absl::StrCat("unknown command \"", word, "\"", advice, help));
  }
  if (code == static_cast<int>(CLI::ExitCodes::ExtrasError)) {
    return absl::InvalidArgumentError(absl::StrCat(
        FullName(verb), ": unexpected argument \"", word, "\"", help));
  }
  if (code == static_cast<int>(CLI::ExitCodes::RequiredError) &&
      !names.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat(FullName(verb), ": expected one of these commands: ",
                     absl::StrJoin(names, ", "), help));
  }
  return absl::InvalidArgumentError(absl::StrCat(
      FullName(verb), ": ", absl::StripAsciiWhitespace(what), help));
}

std::optional<std::string> CommandLine::FirstWord(
    const std::vector<std::string>& arguments) const {
  bool is_value = false;
  for (const std::string& word : arguments) {
    if (std::exchange(is_value, false)) continue;
    if (!word.starts_with('-')) return word;
    if (FindOption(app_.get(), word.substr(0, word.find('='))) == nullptr)
      break;
    is_value = TakesValue(app_.get(), word);
  }
  return std::nullopt;
}

std::vector<std::string> CommandLine::VerbNames(
    const std::vector<std::string>& group) const {
  const CLI::App* app = app_.get();
  for (const std::string& name : group) {
    app = FindVerb(*app, name);
    if (app == nullptr) return {};
  }
  return NamesOf(*app);
}

std::vector<std::string> CommandLine::OptionNames(
    const std::vector<std::string>& verb) const {
  const CLI::App* app = app_.get();
  for (const std::string& name : verb) {
    if (name == app_->get_name()) continue;
    app = FindVerb(*app, name);
    if (app == nullptr) return {};
  }
  std::vector<std::string> names;
  for (; app != nullptr; app = app->get_parent()) {
    for (const CLI::Option* option : app->get_options()) {
      for (const std::string& name : option->get_lnames()) {
        names.push_back("--" + name);
      }
    }
  }
  return names;
}

}  // namespace quorate
