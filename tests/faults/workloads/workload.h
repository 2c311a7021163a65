// Workload: clients that use the system while faults strike, and remember what
// they were told, so that it can be judged.
//
// In this order, and once each: Prepare(), Start(), Stop(), Finish(), Check(),
// Clear().
// One call at a time; the clients have threads of their own.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_WORKLOAD_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_WORKLOAD_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/client/session.h"
#include "tests/faults/checkers/commands.h"
#include "tests/faults/checkers/ephemerals.h"
#include "tests/faults/checkers/membership.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/client_breakage.h"
#include "tests/faults/workloads/tally.h"

namespace quorate::faults {

struct Setting {
  const Site& site;       // outlives it
  std::string name;       // unique in the ensemble; letters, digits and "-"
  std::string directory;  // for files of its own; is there, and empty
  uint64_t seed = 0;      // of all that its clients choose
  int64_t length_ms = 0;  // from Start() to Stop(), about
  ClientBreakage broken = ClientBreakage::kNone;
  std::string quorate = {};  // the path of the program
  double pace = 1;  // below 1 if it shares the machine with many workloads
};

// What the nemesis knows and no client can.
struct Circumstances {
  std::vector<Unrest> unrest = {};
  std::vector<DoneChange> changes = {};  // of the membership
  std::vector<FaultPeriod> faults = {};
};

class Workload {
 public:
  explicit Workload(Setting setting) : setting_(std::move(setting)) {}
  virtual ~Workload() = default;
  Workload(const Workload&) = delete;
  Workload& operator=(const Workload&) = delete;

  // Makes what it needs, while all is well.
  virtual absl::Status Prepare() = 0;
  // Its clients begin.
  virtual void Start() = 0;
  // They end; returns when they have, which takes as long as a call may.
  virtual void Stop() = 0;
  // Reads what there is in the end, when all is well again. An error: the
  // system did not serve, though it had to.
  virtual absl::Status Finish() = 0;
  virtual Verdict Check(const Circumstances& circumstances) = 0;
  // Removes what it has made, when all is judged; as far as that goes.
  virtual void Clear();
  // As JSON lines; those of the list that Verdict::operations is about first.
  virtual std::string History() const = 0;

  const Tally& tally() const { return tally_; }

 protected:
  const Setting& setting() const { return setting_; }
  // A znode of its own, made by MakeRoot().
  std::string root() const { return absl::StrCat("/faults-", setting_.name); }
  absl::Status MakeRoot();
  // Options for sessions with all members that there are now.
  client::SessionOptions Options() const;
  // Likewise for Finish(), which has more patience.
  client::SessionOptions LastOptions() const;
  // Options for a session that stays with one member.
  client::SessionOptions OptionsAt(Node member) const;
  // Scales a rate, or a number of clients, to this workload's pace.
  double Paced(double full) const { return full * setting_.pace; }
  // A number for a client that was never used.
  int NewClient() { return ++clients_; }

  Tally tally_;

 private:
  const Setting setting_;
  std::atomic<int> clients_ = 0;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_WORKLOAD_H_
