// LineEditor: lines typed at a terminal, with history and completion (libedit).
//
// At most one at a time, on the main thread. Create it before any other thread
// starts, because it blocks SIGWINCH and SIGCONT for all of them. A child
// process must unblock them.

#ifndef QUORATE_TOOLS_QUORATE_SHELL_LINE_EDITOR_H_
#define QUORATE_TOOLS_QUORATE_SHELL_LINE_EDITOR_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate::tools {

class LineEditor {
 public:
  // Returns the words that begin with the last of `words`, which may be empty.
  using Completer =
      std::function<std::vector<std::string>(const std::vector<std::string>&)>;

  // Loads the last 1000 lines of the history, and cuts its file if that has
  // many more; "" or a file that cannot be read: starts with none.
  LineEditor(std::string history_path, Completer completer);
  LineEditor(const LineEditor&) = delete;
  LineEditor& operator=(const LineEditor&) = delete;
  ~LineEditor();

  // The next line; nothing at the end of input. Ctrl-C clears what was typed.
  // The line is in the history's file when this returns: other shells use the
  // same one, and a terminal may be closed at any time.
  // Returns a Local error if the terminal cannot be read.
  absl::StatusOr<std::optional<std::string>> Read(const std::string& prompt);
  // The last line was typed with characters that the locale does not know, and
  // has "?" in their place: it must not be run.
  bool WasMisread() const;

 private:
  void Remember(const std::string& line) const;

  const std::string history_path_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_SHELL_LINE_EDITOR_H_
