// History: the latest elections, changes and refusals that this member has
// seen, in words. Use it on the replica's thread.

#ifndef QUORATE_COORD_SERVER_STATUS_HISTORY_H_
#define QUORATE_COORD_SERVER_STATUS_HISTORY_H_

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "coord/consensus/state/output.h"
#include "coord/runtime/json.h"

namespace quorate::server {

class History {
 public:
  void Add(const std::vector<consensus::Event>& events);
  // Newest first.
  Json ToJson() const;

 private:
  struct Entry {
    const char* kind;
    std::string text;
    int64_t time_ms = 0;
    uint64_t count = 1;  // of the same entry in a row
  };

  std::deque<Entry> entries_;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_STATUS_HISTORY_H_
