// JSON lines: histories as text, to keep them with a failure.
//
// One object a line, {"list": {...}}: the list of the history that it belongs
// to, and its fields.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_JSON_LINES_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_JSON_LINES_H_

#include <string>

namespace quorate::faults {

// `History` is one of the histories in this folder.
template <typename History>
std::string ToJson(const History& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_JSON_LINES_H_
