// Reporter: the log of a loop, which leaves out what it has just said.

#ifndef QUORATE_TOOLS_KUBERNETES_REPORTER_H_
#define QUORATE_TOOLS_KUBERNETES_REPORTER_H_

#include <string>

#include "tools/common/console.h"

namespace quorate::tools::kubernetes {

class Reporter {
 public:
  // `console` must outlive it.
  explicit Reporter(const Console& console) : console_(console) {}

  // An empty text is not printed, but lets the previous one be printed again.
  void Report(const std::string& text) {
    if (text != last_ && !text.empty())
      console_.Print({{"message", text}}, text);
    last_ = text;
  }

 private:
  const Console& console_;
  std::string last_;
};

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_REPORTER_H_
