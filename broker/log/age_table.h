// AgeTable: lower bounds for how long the records of a log have been stored.
//
// Retention goes by these ages. They grow with the monotonic clock while the
// broker runs, so neither a wall clock nor a producer's timestamp affects them.
// The table must fit into the checkpoint, so it understates an age by up to a
// twelfth of the highest one. Pure, and not thread-safe.

#ifndef QUORATE_BROKER_LOG_AGE_TABLE_H_
#define QUORATE_BROKER_LOG_AGE_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace quorate::broker {

// All records below `end_offset`, where a batch ends, are at least so old.
struct AgeMark {
  int64_t end_offset = 0;
  int64_t age_ms = 0;

  bool operator==(const AgeMark&) const = default;
};

class AgeTable {
 public:
  static constexpr size_t kMaxMarks = 26;

  // Adds the time since the previous call to all ages. The first call only
  // starts the clock, which may have another origin in each process.
  void AdvanceTo(int64_t now_ms);
  // Ignores a mark that does not end above the last one.
  void Add(AgeMark mark);
  // Forgets the ages of the records at and above `end_offset`.
  void TruncateTo(int64_t end_offset);
  // Forgets the marks that end at or below `offset`.
  void ForgetUpTo(int64_t offset);

  // Returns where the records end that are at least so old, or 0 if none is.
  int64_t EndOfAge(int64_t age_ms) const;
  // Returns the first mark that covers the record at `offset`.
  std::optional<AgeMark> MarkOf(int64_t offset) const;
  // Returns how far a copy of the records from `offset` to `end_offset` may go,
  // and one age for all of it. That understates no age by over `error_ms`.
  AgeMark SpanFrom(int64_t offset, int64_t end_offset, int64_t error_ms) const;
  const std::vector<AgeMark>& marks() const { return marks_; }

 private:
  std::vector<AgeMark> marks_;  // offsets rise, and ages fall
  std::optional<int64_t> now_ms_;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_LOG_AGE_TABLE_H_
