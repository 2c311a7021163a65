// ClientWrites: clients that write wherever a leader serves, and remember what
// each ensemble has acknowledged to them.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_CLIENT_WRITES_H_
#define QUORATE_TESTS_SIMULATION_COMMON_CLIENT_WRITES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "coord/base/ids.h"
#include "tests/simulation/common/site.h"

namespace quorate::simulation {

template <typename Machines>
class ClientWrites {
 public:
  ClientWrites(Machines& machines, const Site<Machines>& site)
      : machines_(machines), site_(site) {}

  // Call it after every step of the site.
  void Step() {
    for (const Acknowledgement& each : machines_.TakeAcknowledgements())
      acknowledged_[each.ensemble].push_back(each.write);
    if (site_.now() < write_at_) return;
    write_at_ = site_.now() + kPause;
    for (int index = 0; index < site_.size(); ++index) {
      if (site_.LeaderOf({index}) >= 0) machines_.WriteAsClient(index, ++last_);
    }
  }

  size_t CountOf(EnsembleId ensemble) { return acknowledged_[ensemble].size(); }

  // Returns a write that `ensemble` has acknowledged, and that the applied
  // state of machine `index` lacks.
  std::optional<uint64_t> FindLost(EnsembleId ensemble, int index) {
    const std::set<uint64_t> present = machines_.WritesAt(index);
    for (const uint64_t write : acknowledged_[ensemble]) {
      if (!present.contains(write)) return write;
    }
    return std::nullopt;
  }

 private:
  static constexpr Micros kPause = 250 * kMillisecond;

  Machines& machines_;
  const Site<Machines>& site_;
  std::map<EnsembleId, std::vector<uint64_t>> acknowledged_;
  uint64_t last_ = 0;
  Micros write_at_ = 0;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_CLIENT_WRITES_H_
