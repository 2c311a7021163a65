#include "tests/faults/checkers/effects.h"

#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/broker_log.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

DescribedCall DescribeEffect(const Effect& effect) {
  return {effect.call, "process message " + effect.message, "effect stored"};
}

}  // namespace

Verdict CheckEffects(const EffectHistory& history) {
  std::set<std::string> logged;
  for (const ReadMessage& message : history.log) logged.insert(message.message);
  std::map<std::string, int> seen;  // its effect, by message
  for (size_t i = 0; i < history.effects.size(); ++i) {
    const std::string& message = history.effects[i].message;
    const int index = static_cast<int>(i);
    if (logged.count(message) == 0) {
      return Illegal(
          absl::StrCat("a processed message was lost: message ", message,
                       " has had an effect, but is not in the log"),
          {index}, {DescribeEffect(history.effects[i])});
    }
    const auto [first, is_new] = seen.emplace(message, index);
    if (!is_new) {
      return WithCalls(
          Illegal(absl::StrCat("a message was processed twice: message ",
                               message, " has had its effect twice"),
                  {first->second, index}),
          history.effects, DescribeEffect);
    }
  }
  for (const ReadMessage& message : history.log) {
    if (seen.count(message.message) != 0) continue;
    return Illegal(
        absl::StrCat("a message was never processed: message ", message.message,
                     ", at offset ", message.offset, " of ", message.topic, "/",
                     message.partition, ", has had no effect"),
        {});
  }
  return {};
}

}  // namespace quorate::faults
