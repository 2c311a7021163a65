// All workloads. Each has a file, which it shares with its ZooKeeper variant.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_ALL_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_ALL_H_

#include <memory>
#include <string>
#include <vector>

#include "tests/faults/workloads/workload.h"

namespace quorate::faults {

std::unique_ptr<Workload> MakeRegisters(Setting setting);
std::unique_ptr<Workload> MakeMultis(Setting setting);
std::unique_ptr<Workload> MakeSequentialNames(Setting setting);
std::unique_ptr<Workload> MakeEphemerals(Setting setting);
std::unique_ptr<Workload> MakeLocks(Setting setting);
std::unique_ptr<Workload> MakeWatches(Setting setting);
std::unique_ptr<Workload> MakeNeverBack(Setting setting);
std::unique_ptr<Workload> MakeMembership(Setting setting);
std::unique_ptr<Workload> MakeBrokerLog(Setting setting);
std::unique_ptr<Workload> MakeGroups(Setting setting);
std::unique_ptr<Workload> MakeProcessing(Setting setting);
std::unique_ptr<Workload> MakeCommands(Setting setting);
std::unique_ptr<Workload> MakeZooKeeperRegisters(Setting setting);
std::unique_ptr<Workload> MakeZooKeeperSequentialNames(Setting setting);
std::unique_ptr<Workload> MakeZooKeeperMultis(Setting setting);
std::unique_ptr<Workload> MakeZooKeeperEphemerals(Setting setting);
std::unique_ptr<Workload> MakeZooKeeperWatches(Setting setting);
std::unique_ptr<Workload> MakeZooKeeperHerd(Setting setting);
std::unique_ptr<Workload> MakeZooKeeperStalls(Setting setting);

struct WorkloadKind {
  std::string name = {};  // as on the command line
  std::string what = {};  // for people
  bool needs_brokers = false;
  std::unique_ptr<Workload> (*make)(Setting setting) = nullptr;
  bool only_if_named = false;
};

const std::vector<WorkloadKind>& AllWorkloads();

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_ALL_H_
