// TerminalFilter: keeps other people's bytes from steering the terminal.
//
// While it lives, a stream that leads to a terminal shows control characters
// other than newline and tab, and bytes that are not UTF-8, as escapes such as
// \x1b. It filters the stream, so that no command can forget to. It keeps no
// state between writes, so it is as thread-safe as the stream.

#ifndef QUORATE_TOOLS_COMMON_TERMINAL_FILTER_H_
#define QUORATE_TOOLS_COMMON_TERMINAL_FILTER_H_

#include <ostream>
#include <streambuf>
#include <string>

#include "absl/strings/string_view.h"

namespace quorate::tools {

class TerminalFilter final : private std::streambuf {
 public:
  // Does nothing unless `is_terminal`. `stream` must outlive it.
  TerminalFilter(std::ostream& stream, bool is_terminal);
  TerminalFilter(const TerminalFilter&) = delete;
  TerminalFilter& operator=(const TerminalFilter&) = delete;
  ~TerminalFilter() override;

  // Marks one of the program's own control sequences, so that it passes the
  // filters. Write the result in one piece, and only to a terminal.
  static std::string Trusted(absl::string_view sequence);

 private:
  std::streamsize xsputn(const char* bytes, std::streamsize size) override;
  int_type overflow(int_type byte) override;
  int sync() override { return terminal_->pubsync(); }

  std::ostream& stream_;
  std::streambuf* const terminal_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_TERMINAL_FILTER_H_
