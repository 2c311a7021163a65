// ClientBreakage: what is wrong on purpose with the clients of a workload, so
// that its checker has something to find. Broken members and brokers are in
// tests/faults/broken.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_CLIENT_BREAKAGE_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_CLIENT_BREAKAGE_H_

namespace quorate::faults {

enum class ClientBreakage {
  kNone,
  kOldTokens,     // what a lock guards takes every fencing token
  kHastyCommits,  // members of a group commit more than they have read
  kLoneEffects,   // an effect is stored outside the transaction
  kShortReads,    // `quorate consume` stops after ten records
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_CLIENT_BREAKAGE_H_
