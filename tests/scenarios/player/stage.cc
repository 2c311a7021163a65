#include "tests/scenarios/player/stage.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/options.h"
#include "tests/scenarios/player/arguments.h"
#include "tests/scenarios/player/event_log.h"
#include "tests/simulation/common/trace.h"
#include "tests/simulation/core/cluster.h"
#include "tests/simulation/core/member.h"

namespace quorate::scenarios {
namespace {

using consensus::Envelope;
using simulation::Cluster;
using simulation::MemberSpec;

bool IsCampaign(const consensus::Message& message) {
  return std::holds_alternative<consensus::PreVote>(message) ||
         std::holds_alternative<consensus::Vote>(message);
}

}  // namespace

Stage::Stage(Recording* recording)
    : recording_(recording),
      events_([this](int index) { return Name(index); },
              [](uint64_t id) { return ToString(MemberId{id}); },
              [this](int index, uint64_t version) -> std::string {
                const consensus::CoreState& core = cluster().core(index);
                if (!core.IsLeader()) return "";
                const consensus::Configuration& newest = core.configuration();
                return newest.version() == version ? newest.Describe()
                                                   : absl::StrCat("v", version);
              }) {}

Cluster& Stage::cluster() {
  if (cluster_ == nullptr) {
    cluster_ = std::make_unique<Cluster>(options_);
    if (recording_ != nullptr)
      recorder_ = std::make_unique<Recorder>(*recording_, *cluster_, options_);
    cluster_->SetTrace([this](const simulation::TraceLine& line) {
      events_.Note(line);
      if (recorder_ != nullptr) recorder_->OnTrace(line);
    });
    FilterMessages();
  }
  return *cluster_;
}

void Stage::FilterMessages() {
  cluster().network().SetFilter(
      [this](int from, int to, const Envelope& envelope) {
        return Keeps(from, to, envelope);
      });
}

// --- Members -----------------------------------------------------------------

int Stage::Find(absl::string_view name) const {
  const auto found = std::find(names_.begin(), names_.end(), name);
  return found == names_.end() ? -1 : static_cast<int>(found - names_.begin());
}

std::string Stage::AddressOf(const std::string& name) const {
  const auto known = addresses_.find(name);
  return known != addresses_.end() ? known->second
                                   : absl::StrCat("m", name, ":1");
}

absl::StatusOr<int> Stage::Add(const std::string& name, MemberSpec spec) {
  const std::optional<MemberId> id = Arguments::IdOf(name);
  if (!id.has_value()) {
    return absl::InvalidArgumentError(absl::StrCat(
        name, " is no name for a member; use its id, or id and letter: 3, 3b"));
  }
  if (Find(name) >= 0) {
    return absl::InvalidArgumentError(
        absl::StrCat("there is a member ", name, " already"));
  }
  spec.id = *id;
  spec.address = AddressOf(name);
  names_.push_back(name);
  if (!spec.manifest) joiners.emplace(spec.id, spec.address);
  ApplyStaticList(spec);
  const int index = cluster().Add(std::move(spec));
  if (recorder_ != nullptr) recorder_->OnMemberAdded(name);
  cluster().member(index).ObserveApplying(
      [this, index](const simulation::AppliedState& before,
                    const consensus::Record& record) {
        simulation::AppliedState after = before;
        after.Apply(record);
        applied_.try_emplace(after.hash,
                             AppliedRecord{before.hash, record.payload});
        if (recorder_ != nullptr) recorder_->OnApply(index, before, record);
      });
  return index;
}

bool Stage::HasApplied(int index, const std::string& text) {
  for (auto record = applied_.find(cluster().member(index).applied().hash);
       record != applied_.end();
       record = applied_.find(record->second.hash_before)) {
    const Bytes& payload = record->second.payload;
    if (payload != nullptr && *payload == text) return true;
  }
  return false;
}

void Stage::SetSeeds(const std::vector<std::string>& names,
                     MemberSpec& spec) const {
  spec.seeds.clear();
  spec.static_members.clear();
  for (const std::string& name : names) {
    spec.seeds.push_back(AddressOf(name));
    const std::optional<MemberId> id = Arguments::IdOf(name);
    if (HasStaticLists() && id)
      spec.static_members.push_back({*id, AddressOf(name)});
  }
}

// A founder lists the founders. A joiner lists its seeds, all members so far
// and all later joiners, as if the operator had written one list for them all.
void Stage::ApplyStaticList(MemberSpec& spec) {
  if (!HasStaticLists()) return;
  std::map<MemberId, std::string> listed;
  if (spec.manifest) {
    spec.static_members = spec.manifest->founders;
  } else if (!spec.seeds.empty()) {
    listed = joiners;
    for (int i = 0; i < cluster().size(); ++i) {
      const MemberSpec& other = cluster().member(i).spec();
      listed[other.id] = other.address;
    }
  }
  for (const auto& [id, address] : spec.static_members) listed[id] = address;
  listed[spec.id] = spec.address;
  spec = {.id = spec.id, .address = spec.address};
  for (const auto& [id, address] : listed)
    spec.static_members.push_back({id, address});
}

absl::StatusOr<consensus::Manifest> Stage::ManifestOf(
    const std::vector<std::string>& names) const {
  consensus::Manifest manifest;
  manifest.limits = limits_;
  for (const std::string& name : names) {
    const std::optional<MemberId> id = Arguments::IdOf(name);
    if (!id.has_value()) {
      return absl::InvalidArgumentError(
          absl::StrCat(name, " is no name for a member"));
    }
    manifest.founders.push_back({*id, AddressOf(name)});
  }
  std::sort(manifest.founders.begin(), manifest.founders.end(),
            [](const auto& a, const auto& b) { return a.id < b.id; });
  return manifest;
}

// --- Messages ----------------------------------------------------------------

void Stage::AddRule(MessageRule rule) {
  rule.line = current_line;
  idle_rules_.insert(rule.line);
  rules_.push_back(std::move(rule));
}

bool Stage::Keeps(int from, int to, const Envelope& envelope) {
  // With static lists, a PreVote also asks whether the others follow a leader.
  const bool may_ask =
      HasStaticLists() && Leader() == only_candidate_ &&
      std::holds_alternative<consensus::PreVote>(envelope.message);
  if (only_candidate_ >= 0 && from != only_candidate_ && !may_ask &&
      IsCampaign(envelope.message)) {
    return true;
  }
  for (const MessageRule& rule : rules_) {
    if (rule.from >= 0 && rule.from != from) continue;
    if (rule.to >= 0 && rule.to != to) continue;
    const std::string text = consensus::Describe(envelope.message);
    const bool matches = rule.kind.empty() || text == rule.kind ||
                         absl::StartsWith(text, absl::StrCat(rule.kind, " "));
    if (!matches) continue;
    idle_rules_.erase(rule.line);
    if (rule.hold) held_.emplace_back(from, envelope);
    return true;
  }
  return false;
}

size_t Stage::Release() {
  const auto held = std::exchange(held_, {});
  for (const auto& [from, envelope] : held) cluster().Inject(from, envelope);
  return held.size();
}

// --- Time --------------------------------------------------------------------

bool Stage::RunUntil(absl::FunctionRef<bool()> done, simulation::Micros limit) {
  if (judge() == nullptr) return cluster().RunUntil(done, limit);
  if (done()) return true;
  judge()->TryWrite();
  return cluster().RunUntil(
      [&] {
        judge()->TryWriteIfDue();
        return done();
      },
      limit);
}

// --- Requests and their recording --------------------------------------------

void Stage::NoteAnswer(std::optional<consensus::Refusal> refusal) {
  if (recorder_ != nullptr && refusal) recorder_->OnRefusal(*refusal);
  last_refusal_ = std::move(refusal);
}

void Stage::NoteStatus(const absl::Status& status) {
  last_refusal_.reset();
  if (!status.ok())
    last_refusal_.emplace().reason = std::string(status.message());
}

void Stage::NoteFailedStart(int index, const absl::Status& status) {
  if (recorder_ != nullptr && absl::IsDataLoss(status))
    recorder_->OnDamagedDisk(index);
}

// --- Words -------------------------------------------------------------------

void Stage::LearnIncarnations() {
  for (int index = 0; index < static_cast<int>(names_.size()); ++index) {
    const Incarnation incarnation =
        cluster().member(index).disk().durable().hard_state.incarnation;
    if (incarnation.IsNone()) continue;
    std::string& name = incarnations_[ToString(incarnation)];
    if (!name.empty()) continue;
    const int number = disks_seen_[index]++;
    name = absl::StrCat("disk-", names_[index]);
    if (number > 0) name.push_back(static_cast<char>('a' + number));
  }
}

std::string Stage::Anonymous(const std::string& text) {
  if (IsSet()) LearnIncarnations();
  std::string result;
  for (size_t at = 0; at < text.size();) {
    size_t end = at;
    while (end < text.size() &&
           std::isxdigit(static_cast<unsigned char>(text[end]))) {
      ++end;
    }
    const std::string run = text.substr(at, end - at);
    if (run.size() == 32) {
      std::string& name = ensembles_[run];
      if (name.empty()) name = absl::StrCat("E", ensembles_.size());
      result += name;
    } else if (run.size() == 16 && incarnations_.contains(run)) {
      result += incarnations_[run];
    } else {
      result += run;
    }
    if (end == at) result.push_back(text[end++]);
    at = end;
  }
  return result;
}

}  // namespace quorate::scenarios
