// DueNodes: containers and TTL nodes whose time has come.
//
// A container is due once it has had children and has none, a TTL node without
// children once its data are as old as its TTL. The leader looks for them now
// and then and asks DeleteContainerRequest for each; that one checks again.
//
// An import or undo restores a container with its counter of children, and only
// then creates them. So DueNodes() spares a container whose children have not
// changed since the txn that created it, until a minute after its last write.

#ifndef QUORATE_COORD_TREE_DUE_NODES_H_
#define QUORATE_COORD_TREE_DUE_NODES_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "coord/tree/state_machine.h"

namespace quorate::tree {

// For a znode without children. `creations` as Znode::creations().
bool IsDue(int64_t ephemeral_owner, int32_t creations, int64_t mtime_ms,
           int64_t now_ms);

// Looks at the next `max` containers and TTL nodes behind the path `position`,
// in the order of paths, and gives those that are due. `position` is moved to
// the last one that was looked at, or becomes "", the beginning, when none are
// left. `now_ms`: since the epoch, as in Request::time_ms. A long path counts
// as several (txn/work.h).
std::vector<std::string> DueNodes(const StateMachine& state, int64_t now_ms,
                                  size_t max, std::string& position);

// Looks at the same nodes as DueNodes() does from `position`. Returns the
// containers that have had neither children nor data, and were created no later
// than `until_ms`.
std::vector<std::string> UnusedContainers(const StateMachine& state,
                                          int64_t until_ms, size_t max,
                                          std::string position);

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_DUE_NODES_H_
