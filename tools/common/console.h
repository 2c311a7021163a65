// Console: where a verb prints, and for whom.
//
// Results go to `out`; errors, progress and remarks go to `err`. With `json`
// both carry JSON only, one value a line. Colours only on a terminal.
//
// Only the main thread may use `out`. Any thread may use `err`, provided that
// the program holds an ErrorStreamLock on it.

#ifndef QUORATE_TOOLS_COMMON_CONSOLE_H_
#define QUORATE_TOOLS_COMMON_CONSOLE_H_

#include <memory>
#include <ostream>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/runtime/json.h"

namespace quorate::tools {

enum class Colour { kBold, kRed, kGreen, kYellow };

struct Console {
  std::ostream& out;
  std::ostream& err;
  bool json = false;
  bool out_is_terminal = false;
  bool err_is_terminal = false;
  // No progress is shown, because `err` may be merged into binary data later.
  bool is_quiet = false;
  // Ends each command that is printed for the user to run, so that it goes
  // where the running one went. It is empty, or begins with a space.
  std::string destination_flags = {};
  int script_line = 0;  // the number of the line that runs; 0 outside a script

  // `text`, in `colour` if `out` is a terminal.
  std::string Paint(Colour colour, absl::string_view text) const;

  // A remark for people; nothing with `json`.
  void Remark(absl::string_view text) const;

  // A warning on `err`; with `json` as {"warning": text}.
  void Warn(absl::string_view text) const;

  // Prints one line of JSON to `out` and flushes it.
  void Print(const Json& value) const;
  // Prints a result as one line: `value` with `json`, otherwise `text`.
  void Print(const Json& value, absl::string_view text) const;
};

// Tells on `err` what is being waited for, once that has taken two seconds: on
// a terminal as one line that counts the seconds and goes away at the end, else
// as a line whenever the text changes. Silent with `json`. Thread-safe.
//
// A remark or a warning erases the line first. A result does not, because it
// may reach the terminal through a pipe: destroy the Progress before you print
// one.
class Progress {
 public:
  // `console` must outlive it.
  Progress(const Console& console, absl::string_view text);
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  ~Progress();

  void Update(absl::string_view text);

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

// Returns `call()`, and shows `text` as a Progress while it runs.
template <typename Call>
auto WithProgress(const Console& console, absl::string_view text,
                  const Call& call) {
  const Progress progress(console, text);
  return call();
}

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_CONSOLE_H_
