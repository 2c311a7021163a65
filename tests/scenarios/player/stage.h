// Stage: where a scenario plays: a simulated cluster without chance, the names
// of its members, the messages that are kept from arriving, the clients.
//
// The cluster is made when the first member comes; before that the settings can
// be changed.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_STAGE_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_STAGE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/bytes.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/client_pin.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/message.h"
#include "tests/scenarios/player/event_log.h"
#include "tests/scenarios/player/harm_judge.h"
#include "tests/scenarios/player/recorder.h"
#include "tests/scenarios/player/recording.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/core/cluster.h"
#include "tests/simulation/core/disk.h"
#include "tests/simulation/core/member.h"

namespace quorate::scenarios {

class Stage {
 public:
  // With a `recording`, the stage has a Recorder that fills it.
  explicit Stage(Recording* recording = nullptr);
  Stage(const Stage&) = delete;
  Stage& operator=(const Stage&) = delete;

  // --- Settings, until there is a member ------------------------------------
  bool IsSet() const { return cluster_ != nullptr; }
  simulation::ClusterOptions& options() { return options_; }
  consensus::Limits& limits() { return limits_; }

  simulation::Cluster& cluster();

  // --- Members
  // ------------------------------------------------------------------ -1:
  // nobody has that name.
  int Find(absl::string_view name) const;
  const std::string& Name(int index) const { return names_[index]; }
  // Where a member of this name listens, or would by default.
  std::string AddressOf(const std::string& name) const;
  void SetAddress(const std::string& name, std::string address) {
    addresses_[name] = std::move(address);
  }
  // Adds a member; `spec` needs neither id nor address. InvalidArgument: the
  // name is no name, or taken.
  absl::StatusOr<int> Add(const std::string& name, simulation::MemberSpec spec);
  // The manifest of founders with these names, who may not be there yet.
  absl::StatusOr<consensus::Manifest> ManifestOf(
      const std::vector<std::string>& names) const;
  // Replaces the member's seeds.
  void SetSeeds(const std::vector<std::string>& names,
                simulation::MemberSpec& spec) const;
  // In a run without rule 2, turns the founders or seeds into a static list.
  void ApplyStaticList(simulation::MemberSpec& spec);
  // Who leads for the operator: the leader of the highest epoch; -1: nobody.
  int Leader() { return cluster().Leader(); }
  // Whether the member's state includes a write of `text`, which may have
  // reached it in a snapshot.
  bool HasApplied(int index, const std::string& text);

  // --- Messages kept from arriving
  // ----------------------------------------------
  struct MessageRule {
    std::string kind;  // first word of its description; empty: any
    int from = -1;     // -1: any
    int to = -1;
    bool hold = false;  // keep it for Release(); else it is lost
    int line = 0;
  };
  void AddRule(MessageRule rule);
  // The lines whose rules have not matched any message yet.
  const std::set<int>& idle_rules() const { return idle_rules_; }
  void ClearRules() { rules_.clear(); }
  void StopHolding() {
    std::erase_if(rules_, [](const MessageRule& rule) { return rule.hold; });
  }
  void StopDropping() {
    std::erase_if(rules_, [](const MessageRule& rule) { return !rule.hold; });
  }
  // Lets nobody but `index` campaign with success; -1: all may again.
  void OnlyCandidate(int index) { only_candidate_ = index; }
  // Puts the rules in force again after the cluster was healed.
  void FilterMessages();
  // Sends what was held, in the order of arrival. Returns how many.
  size_t Release();

  // --- Time
  // ---------------------------------------------------------------------
  // As Cluster::RunUntil(), and lets the judge try writes meanwhile.
  bool RunUntil(absl::FunctionRef<bool()> done, simulation::Micros limit);

  // --- Requests and their recording ------------------------------------------
  // Notes the answer to the latest request; no refusal means that it was taken.
  void NoteAnswer(std::optional<consensus::Refusal> refusal);
  void NoteStatus(const absl::Status& status);
  // Notes why a member did not start.
  void NoteFailedStart(int index, const absl::Status& status);
  const std::optional<consensus::Refusal>& last_refusal() const {
    return last_refusal_;
  }
  // Returns nullptr unless the run is recorded.
  HarmJudge* judge() { return recorder_ ? &recorder_->judge() : nullptr; }
  // Shows the present state to the judge and the timeline.
  void Sample() {
    if (recorder_ != nullptr) recorder_->Sample();
  }

  // --- Words
  // --------------------------------------------------------------------
  EventLog& events() { return events_; }
  // Replaces ensemble ids and incarnations, which are random, by names: "E1",
  // "disk-2", and "disk-2b" for the second disk of 2.
  std::string Anonymous(const std::string& text);

  std::map<std::string, consensus::ClientPin> clients;
  std::map<int, simulation::Disk> saved_disks;
  std::set<std::string> proposed_texts;
  // The address of each member that has joined. A replay knows them in advance.
  std::map<MemberId, std::string> joiners;
  int current_line = 0;
  std::string note;          // for PlayedLine::note of the current line
  uint64_t last_change = 0;  // id of the newest change that was accepted
  // The lines of this step's stored output that no `await` has used yet.
  std::multiset<std::string> stored_output;

 private:
  struct AppliedRecord {
    uint64_t hash_before = 0;
    Bytes payload;
  };

  bool Keeps(int from, int to, const consensus::Envelope& envelope);
  void LearnIncarnations();
  bool HasStaticLists() const {
    return recording_ != nullptr && NeedsStaticLists(recording_->without);
  }

  Recording* const recording_;
  simulation::ClusterOptions options_;
  consensus::Limits limits_;
  std::unique_ptr<simulation::Cluster> cluster_;
  std::unique_ptr<Recorder> recorder_;
  std::optional<consensus::Refusal> last_refusal_;
  std::vector<std::string> names_;  // by index
  std::map<std::string, std::string> addresses_;
  // What any member has applied, by the hash of the resulting state.
  std::map<uint64_t, AppliedRecord> applied_;
  std::vector<MessageRule> rules_;
  std::set<int> idle_rules_;
  int only_candidate_ = -1;
  std::vector<std::pair<int, consensus::Envelope>> held_;
  EventLog events_;
  std::map<std::string, std::string> ensembles_;     // by hexadecimal id
  std::map<std::string, std::string> incarnations_;  // likewise
  std::map<int, int> disks_seen_;                    // by index
};

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_STAGE_H_
