#include "tests/support/rounds.h"

#include <cstdio>
#include <cstdlib>

#include "absl/strings/numbers.h"

namespace quorate {

int RoundStride() {
  const char* text = std::getenv("QUORATE_ROUND_STRIDE");
  if (text == nullptr) return 1;
  int stride = 0;
  if (!absl::SimpleAtoi(text, &stride) || stride < 1) {
    std::fprintf(stderr, "QUORATE_ROUND_STRIDE must be positive; found %s\n",
                 text);
    std::abort();
  }
  return stride;
}

int Rounds(int all) { return (all - 1) / RoundStride() + 1; }

}  // namespace quorate
