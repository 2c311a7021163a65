// Macros that return an error Status to the caller.
//
//   RETURN_IF_ERROR(file.Sync());
//   ASSIGN_OR_RETURN(const std::string text, ReadFile(path));

#ifndef QUORATE_COORD_BASE_STATUS_MACROS_H_
#define QUORATE_COORD_BASE_STATUS_MACROS_H_

#include <utility>

#include "absl/status/status.h"

#define RETURN_IF_ERROR(expression)                                       \
  do {                                                                    \
    if (absl::Status quorate_status = (expression); !quorate_status.ok()) \
      return quorate_status;                                              \
  } while (false)

// `target` is a variable or a declaration. Expands to several statements.
#define ASSIGN_OR_RETURN(target, expression) \
  QUORATE_ASSIGN_OR_RETURN(QUORATE_RESULT_NAME(__LINE__), target, expression)

#define QUORATE_RESULT_NAME(line) QUORATE_JOIN(quorate_result_, line)
#define QUORATE_JOIN(left, right) left##right
// NOLINTBEGIN(bugprone-macro-parentheses): a declaration cannot have them.
#define QUORATE_ASSIGN_OR_RETURN(result, target, expression) \
  auto result = (expression);                                \
  if (!result.ok()) return std::move(result).status();       \
  target = *std::move(result)
// NOLINTEND(bugprone-macro-parentheses)

#endif  // QUORATE_COORD_BASE_STATUS_MACROS_H_
