#include <iterator>
#include <vector>

#include "tests/faults/nemesis/fault.h"

namespace quorate::faults {

const std::vector<Fault>& AllFaults() {
  static const auto* const all = [] {
    auto* faults = new std::vector<Fault>();
    for (const auto& some :
         {LinkFaults, ProcessFaults, DiskFaults, ClockFaults, MemberFaults,
          JointFaults, ImageFaults, BrokerLogFaults, BrokerOutages}) {
      std::vector<Fault> more = some();
      faults->insert(faults->end(), std::make_move_iterator(more.begin()),
                     std::make_move_iterator(more.end()));
    }
    return faults;
  }();
  return *all;
}

}  // namespace quorate::faults
