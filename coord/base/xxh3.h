// Declares xxHash's functions. On x86, its dispatcher replaces them by ones
// that use the processor's widest vector instructions, with the same results.

#ifndef QUORATE_COORD_BASE_XXH3_H_
#define QUORATE_COORD_BASE_XXH3_H_

#include <xxhash.h>
#if defined(__x86_64__) && __has_include(<xxh_x86dispatch.h>)
#include <xxh_x86dispatch.h>
#endif

#endif  // QUORATE_COORD_BASE_XXH3_H_
