// With libFuzzer, which brings its own main(): TARGET --seeds=FOLDER writes the
// target's seeds there, a file each, and ends. The name under which the program
// is called selects the target, because libFuzzer starts it again by that name.

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "coord/runtime/grpc/log.h"
#include "tests/fuzz/fuzz.h"

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

namespace quorate::fuzz {
namespace {

const Target* chosen = nullptr;

int WriteSeeds(absl::string_view folder) {
  const std::vector<std::string> seeds = chosen->seeds();
  for (size_t i = 0; i < seeds.size(); ++i) {
    const std::string path = absl::StrCat(folder, "/seed-", i);
    std::ofstream file(path, std::ios::binary);
    file << seeds[i];
    if (!file.flush()) {
      std::fprintf(stderr, "cannot write %s\n", path.c_str());
      return 1;
    }
  }
  return 0;
}

}  // namespace
}  // namespace quorate::fuzz

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  quorate::DiscardGrpcLog();
  const absl::string_view program = (*argv)[0];
  quorate::fuzz::chosen =
      &quorate::fuzz::FindTarget(program.substr(program.rfind('/') + 1));
  for (int i = 1; i < *argc; ++i) {
    absl::string_view word = (*argv)[i];
    if (absl::ConsumePrefix(&word, "--seeds=")) {
      std::exit(quorate::fuzz::WriteSeeds(word));
    }
  }
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  quorate::fuzz::chosen->test_input(
      {reinterpret_cast<const char*>(data), size});
  return 0;
}
