#include "tests/faults/workloads/all.h"

#include <vector>

namespace quorate::faults {

const std::vector<WorkloadKind>& AllWorkloads() {
  static const auto* const all = new std::vector<WorkloadKind>{
      {"registers", "linearizable reads, sets and deletes by version", false,
       MakeRegisters},
      {"multi", "several znodes written and read at one moment", false,
       MakeMultis},
      {"sequential", "sequential names, unique and in order", false,
       MakeSequentialNames},
      {"ephemerals", "ephemerals live as long as their sessions", false,
       MakeEphemerals},
      {"locks", "locks whose holders show fencing tokens", false, MakeLocks},
      {"watches", "every change told once, in order, over reconnects", false,
       MakeWatches},
      {"never-back", "local reads that never go back in time", false,
       MakeNeverBack},
      {"membership", "one leader able to commit, one change at a time", false,
       MakeMembership},
      {"broker-log", "acknowledged messages, dead letters and their replay",
       true, MakeBrokerLog},
      {"groups", "consumer groups that miss nothing", true, MakeGroups},
      {"processing",
       "each message has its effect once, though processors crash", true,
       MakeProcessing},
      {.name = "commands",
       .what = "what new runs of quorate print and exit with (only if named)",
       .needs_brokers = true,
       .make = MakeCommands,
       .only_if_named = true},
      {"zookeeper-registers", "registers through ZooKeeper's C client", false,
       MakeZooKeeperRegisters},
      {"zookeeper-sequential",
       "pipelined creates of ZooKeeper's C client, in session order", false,
       MakeZooKeeperSequentialNames},
      {"zookeeper-multi", "multis of ZooKeeper's C client", false,
       MakeZooKeeperMultis},
      {"zookeeper-ephemerals", "ephemerals of ZooKeeper's C client", false,
       MakeZooKeeperEphemerals},
      {"zookeeper-watches",
       "ZooKeeper's C client is notified before it reads a change", false,
       MakeZooKeeperWatches},
      {"zookeeper-herd", "a hundred such clients, and a znode of 200 kB", false,
       MakeZooKeeperHerd},
      {"zookeeper-stalls",
       "prompt answers and timely ends beside frozen, slow and dying clients",
       false, MakeZooKeeperStalls}};
  return *all;
}

}  // namespace quorate::faults
