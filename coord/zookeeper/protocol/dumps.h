// The four-letter words that list sessions and watches.
//
// Anybody may ask, so they name only znodes that anybody may list. They run on
// the replica's thread, so their length is bounded.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_DUMPS_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_DUMPS_H_

#include <string>

#include "absl/strings/string_view.h"
#include "coord/replica/replica.h"

namespace quorate::zookeeper {

// Whether `word` is "dump", "wchc" or "wchp".
bool NamesZnodes(absl::string_view word);

// Returns the replica's part of the answer. REQUIRES: NamesZnodes(word).
std::string DumpFor(absl::string_view word, const replica::Replica& replica);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_DUMPS_H_
