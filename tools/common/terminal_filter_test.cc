#include "tools/common/terminal_filter.h"

#include <sstream>
#include <string>

#include "gtest/gtest.h"
#include "tools/common/console.h"

namespace quorate::tools {
namespace {

std::string Shown(const std::string& bytes, bool is_terminal) {
  std::ostringstream out;
  const TerminalFilter filter(out, is_terminal);
  out << bytes << '\a';
  return out.str();
}

TEST(TerminalFilterTest, EscapesOnlyOnATerminal) {
  const std::string bytes = "ä\\\t\n\x1b[8m\r\x7f\xc2\x9b\x9b";
  EXPECT_EQ(Shown(bytes, true), "ä\\\t\n\\x1b[8m\\x0d\\u007f\\u009b\\x9b\\x07");
  EXPECT_EQ(Shown(bytes, false), bytes + "\a");
}

TEST(TerminalFilterTest, OnlyOurOwnColoursPass) {
  std::ostringstream out;
  const TerminalFilter filter(out, true);
  const Console console{.out = out, .err = out, .out_is_terminal = true};
  out << console.Paint(Colour::kRed, "\x1b[31m");
  EXPECT_EQ(out.str(), "\x1b[31m\\x1b[31m\x1b[0m");
}

}  // namespace
}  // namespace quorate::tools
