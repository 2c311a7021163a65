// Lets a CPU-bound test run a sample of its rounds under a sanitizer.
//
// Use these functions only in a core test, or in one that its BUILD file lists
// as `optimised`: tools/test also runs those in full, without a sanitizer.
// .bazelrc sets the size of the sample. To run all rounds under a sanitizer:
//
//   bazel test --config=asan --test_env=QUORATE_ROUND_STRIDE=1 LABEL

#ifndef QUORATE_TESTS_SUPPORT_ROUNDS_H_
#define QUORATE_TESTS_SUPPORT_ROUNDS_H_

namespace quorate {

// Returns N if only one round in N is to run: QUORATE_ROUND_STRIDE, or 1.
// Stops the program if that variable is not a positive number.
int RoundStride();

// Returns how many of `all` rounds are to run, rounded up.
int Rounds(int all);

}  // namespace quorate

#endif  // QUORATE_TESTS_SUPPORT_ROUNDS_H_
