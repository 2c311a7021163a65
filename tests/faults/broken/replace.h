// QUORATE_REPLACE: declares `real`, the function of that mangled name, and
// `broken`, which all other files of a broken program call in its stead.
//
// The linker does that (--wrap, see BUILD), and finds no `real` if the name
// does not fit any more. A method is a function whose first argument is the
// object. `broken` is retained even if unused, or a wrong name would link.

#ifndef QUORATE_TESTS_FAULTS_BROKEN_REPLACE_H_
#define QUORATE_TESTS_FAULTS_BROKEN_REPLACE_H_

#include "absl/base/options.h"

#define QUORATE_QUOTE(name) #name
#define QUORATE_EXPAND_AND_QUOTE(name) QUORATE_QUOTE(name)
// Abseil's namespace in a mangled name. It differs between releases of Debian.
#define QUORATE_ABSL \
  "N4absl7" QUORATE_EXPAND_AND_QUOTE(ABSL_OPTION_INLINE_NAMESPACE_NAME)

#define QUORATE_REPLACE(mangled, result, real, broken, ...)      \
  result real(__VA_ARGS__) __asm__("__real_" mangled);           \
  [[gnu::used, gnu::retain]] result broken(__VA_ARGS__) __asm__( \
      "__wrap_" mangled)

#endif  // QUORATE_TESTS_FAULTS_BROKEN_REPLACE_H_
