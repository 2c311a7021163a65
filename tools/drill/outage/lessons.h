// The four lessons of the incident, each with what this run measured about it.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_LESSONS_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_LESSONS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tools/drill/outage/facts.h"

namespace quorate::tools {

struct Lesson {
  std::string title;
  std::string evidence;  // whole sentences
};

// "1 write", "1,200 writes".
std::string CountOf(int64_t count, const char* noun);

// Returns none unless all three acts were played to their end.
std::vector<Lesson> LessonsOf(const OutageFacts& facts);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_LESSONS_H_
