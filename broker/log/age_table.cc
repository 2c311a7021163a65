#include "broker/log/age_table.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace quorate::broker {

void AgeTable::AdvanceTo(int64_t now_ms) {
  // Threads read the clock before they lock the log, so a call can be late.
  const int64_t elapsed_ms = now_ms - now_ms_.value_or(now_ms);
  if (elapsed_ms < 0) return;
  now_ms_ = now_ms;
  for (AgeMark& mark : marks_) mark.age_ms += elapsed_ms;
}

void AgeTable::Add(AgeMark mark) {
  if (mark.end_offset <= (marks_.empty() ? 0 : marks_.back().end_offset))
    return;
  // An age from a file or from the network must not overflow as it grows.
  mark.age_ms = std::clamp<int64_t>(mark.age_ms, 0, int64_t{1} << 60);
  while (!marks_.empty() && marks_.back().age_ms <= mark.age_ms) {
    marks_.pop_back();
  }
  marks_.push_back(mark);
  if (marks_.size() <= kMaxMarks) return;
  // The records of a removed mark take the next one's age, which is lower.
  const auto error_ms = [this](size_t i) {
    return marks_[i - 1].age_ms - marks_[i + 1].age_ms;
  };
  size_t best = 1;
  for (size_t i = 2; i + 1 < marks_.size(); ++i) {
    if (error_ms(i) < error_ms(best)) best = i;
  }
  marks_.erase(marks_.begin() + static_cast<ptrdiff_t>(best));
}

void AgeTable::TruncateTo(int64_t end_offset) {
  const std::optional<AgeMark> cut = MarkOf(end_offset);
  if (!cut) return;
  std::erase_if(marks_, [&](const AgeMark& mark) {
    return mark.end_offset > end_offset;
  });
  Add({end_offset, cut->age_ms});
}

void AgeTable::ForgetUpTo(int64_t offset) {
  std::erase_if(marks_,
                [&](const AgeMark& mark) { return mark.end_offset <= offset; });
}

int64_t AgeTable::EndOfAge(int64_t age_ms) const {
  int64_t end = 0;
  for (const AgeMark& mark : marks_) {
    if (mark.age_ms >= age_ms) end = mark.end_offset;
  }
  return end;
}

std::optional<AgeMark> AgeTable::MarkOf(int64_t offset) const {
  for (const AgeMark& mark : marks_) {
    if (mark.end_offset > offset) return mark;
  }
  return std::nullopt;
}

AgeMark AgeTable::SpanFrom(int64_t offset, int64_t end_offset,
                           int64_t error_ms) const {
  const auto age_of = [this](int64_t at) {
    return MarkOf(at).value_or(AgeMark()).age_ms;
  };
  const int64_t min_age_ms = age_of(offset) - error_ms;
  if (min_age_ms > 0) end_offset = std::min(end_offset, EndOfAge(min_age_ms));
  return {end_offset, age_of(end_offset - 1)};
}

}  // namespace quorate::broker
