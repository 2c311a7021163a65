// The numbers of ZooKeeper's client protocol, as of release 3.8.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_OPCODES_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_OPCODES_H_

#include <cstddef>
#include <cstdint>

namespace quorate::zookeeper {

enum class Opcode : int32_t {
  kCloseSession = -11,
  kError = -1,  // only in the results of a multi
  kCreate = 1,
  kDelete = 2,
  kExists = 3,
  kGetData = 4,
  kSetData = 5,
  kGetAcl = 6,
  kSetAcl = 7,
  kGetChildren = 8,
  kSync = 9,
  kPing = 11,
  kGetChildren2 = 12,
  kCheck = 13,  // only in a multi
  kMulti = 14,
  kCreate2 = 15,
  kReconfig = 16,
  kCheckWatches = 17,
  kRemoveWatches = 18,
  kCreateContainer = 19,
  kCreateTtl = 21,
  kMultiRead = 22,
  kAuth = 100,
  kSetWatches = 101,
  kSasl = 102,
  kGetEphemerals = 103,
  kGetAllChildrenNumber = 104,
  kSetWatches2 = 105,
  kAddWatch = 106,
  kWhoAmI = 107,
};

struct NamedOpcode {
  Opcode opcode;
  const char* name;
};

// The requests that a client may send, with ZooKeeper's names for them.
inline constexpr NamedOpcode kRequestOpcodes[] = {
    {Opcode::kGetData, "getData"},
    {Opcode::kSetData, "setData"},
    {Opcode::kExists, "exists"},
    {Opcode::kPing, "ping"},
    {Opcode::kMulti, "multi"},
    {Opcode::kCreate, "create"},
    {Opcode::kCreate2, "create2"},
    {Opcode::kCreateContainer, "createContainer"},
    {Opcode::kCreateTtl, "createTTL"},
    {Opcode::kDelete, "delete"},
    {Opcode::kGetChildren, "getChildren"},
    {Opcode::kGetChildren2, "getChildren2"},
    {Opcode::kGetAcl, "getACL"},
    {Opcode::kSetAcl, "setACL"},
    {Opcode::kSync, "sync"},
    {Opcode::kMultiRead, "multiRead"},
    {Opcode::kGetEphemerals, "getEphemerals"},
    {Opcode::kGetAllChildrenNumber, "getAllChildrenNumber"},
    {Opcode::kAddWatch, "addWatch"},
    {Opcode::kCheckWatches, "checkWatches"},
    {Opcode::kRemoveWatches, "removeWatches"},
    {Opcode::kSetWatches, "setWatches"},
    {Opcode::kSetWatches2, "setWatches2"},
    {Opcode::kAuth, "auth"},
    {Opcode::kSasl, "sasl"},
    {Opcode::kWhoAmI, "whoAmI"},
    {Opcode::kReconfig, "reconfig"},
    {Opcode::kCloseSession, "closeSession"},
};

// Error codes in addition to those of coord/tree/error.h.
inline constexpr int32_t kAuthFailed = -115;
inline constexpr int32_t kSessionClosedRequireAuth = -124;
inline constexpr int32_t kReconfigDisabled = -123;

// ZooKeeper's default for jute.maxbuffer.
inline constexpr size_t kMaxFrameBytes = 0xfffff;

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_OPCODES_H_
