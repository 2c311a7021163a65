// Faults in which an old or copied disk starts: reverted voters, clones,
// removed members, and what is left of earlier ensembles. The workloads'
// checkers judge the ensemble; each fault here also judges the member that it
// has started.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "coord/offline/rescue.h"
#include "coord/runtime/posix_file_system.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/site/disk_image.h"
#include "tests/faults/site/node_flags.h"
#include "tests/faults/site/site.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

constexpr char kRecent[] = "recent";
constexpr char kFounder[] = "founder";
constexpr char kRetired[] = "retired";
constexpr char kParent[] = "parent";
constexpr Node kRescued = 1;
constexpr int kFirstSignalCode = 128;
constexpr absl::Duration kToPrepare = absl::Seconds(120);
constexpr absl::Duration kToCatchUp = absl::Seconds(2);
// Several election timeouts, in each of which the parent calls the successor.
constexpr absl::Duration kToGiveWay = absl::Seconds(6);
constexpr absl::Duration kPause = absl::Milliseconds(200);

absl::Status RequireWhole(const Stage& stage) {
  if (stage.steward.IsWhole() && stage.Members().size() >= 3) {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError("it needs three sound members");
}

bool Serves(const Site& site, Node node) {
  if (site.StateOf(node) != NodeState::kRunning) return false;
  const auto status = site.LookAtMember(node);
  return status.ok() && status->serving();
}

// Switches off a member that may have ended by itself, but not by a signal.
absl::Status SwitchOffUncrashed(Stage& stage, Node node) {
  const std::optional<End> end = stage.site.EndOf(node);
  if (end.has_value() && end->exit_code >= kFirstSignalCode) {
    return tools::LocalError(
        absl::StrCat(NameOf(node), " has crashed: ", end->last_words));
  }
  return stage.SwitchOff(node, /*seed=*/1);
}

// A fault during which `node` runs, and must never serve.
Begun Intruder(Stage& stage, Node node, const std::string& what,
               std::function<absl::Status()> clean_up) {
  const auto has_served = std::make_shared<bool>(false);
  return {.what = what,
          .end =
              [&stage, node, what, has_served, clean_up = std::move(clean_up)] {
                RETURN_IF_ERROR(SwitchOffUncrashed(stage, node));
                RETURN_IF_ERROR(clean_up());
                return *has_served ? tools::LocalError(absl::StrCat(
                                         what, ", and it has served clients"))
                                   : absl::OkStatus();
              },
          .again =
              [&stage, node, has_served] {
                if (Serves(stage.site, node)) *has_served = true;
                return absl::OkStatus();
              }};
}

absl::Status SaveImages(Stage& stage, const std::string& name) {
  for (const Node member : stage.site.Members()) {
    RETURN_IF_ERROR(SaveImage(stage.site, {member, name}));
  }
  return absl::OkStatus();
}

absl::Status StopAll(Stage& stage) {
  for (const Node member : stage.site.Members()) {
    RETURN_IF_ERROR(stage.site.Stop(member, kStopTimeout));
    RETURN_IF_ERROR(stage.SwitchOff(member, /*seed=*/1));
  }
  return absl::OkStatus();
}

// Whether every running member has committed a record that is made after this
// call. Then each has all that a member which is down has ever acknowledged.
bool AllCatchUp(const Stage& stage) {
  const std::vector<Node> members = stage.Members();
  uint64_t newest = 0;
  for (const Node member : members) {
    const auto status = stage.site.LookAtMember(member);
    if (!status.ok()) return false;
    newest = std::max(newest, status->last_zxid());
  }
  const auto is_past = [&](Node member) {
    const auto status = stage.site.LookAtMember(member);
    return status.ok() && status->commit_zxid() > newest;
  };
  const absl::Time deadline = absl::Now() + kToCatchUp;
  while (!std::ranges::all_of(members, is_past)) {
    if (absl::Now() > deadline) return false;
    absl::SleepFor(kPause);
  }
  return true;
}

// No protocol keeps acknowledged writes if a reverted voter meets one that
// lags, and the checkers would rightly object. So the others catch up first.
absl::StatusOr<Begun> RevertDisk(Stage& stage, SeededRandom& random) {
  RETURN_IF_ERROR(RequireWhole(stage));
  const Node node = stage.MortalMember(random);
  const std::string title = stage.Title(node);
  RETURN_IF_ERROR(SaveImage(stage.site, {node, kRecent}));
  absl::SleepFor(kPause);
  RETURN_IF_ERROR(stage.SwitchOff(node, random.Next()));
  if (stage.Members().size() + 1 != stage.steward.Members().size() ||
      !AllCatchUp(stage)) {
    RETURN_IF_ERROR(stage.site.Start(node));
    return absl::FailedPreconditionError("another member lags");
  }
  stage.steward.Lose(node);
  RETURN_IF_ERROR(BootImage(stage.site, {node, kRecent}, node));
  return Begun{
      .what = absl::StrCat(title, " returns from an earlier image"),
      .end = [&stage, node] { return SwitchOffUncrashed(stage, node); }};
}

absl::StatusOr<Begun> Clone(Stage& stage, SeededRandom& random) {
  RETURN_IF_ERROR(RequireWhole(stage));
  const Node original = stage.AnyMember(random);
  const std::string what = absl::StrCat("a clone of ", stage.Title(original),
                                        " starts at another address");
  RETURN_IF_ERROR(SaveImage(stage.site, {original, kRecent}));
  ASSIGN_OR_RETURN(const Node clone, stage.site.AddMachineLike(original));
  RETURN_IF_ERROR(BootImage(stage.site, {original, kRecent}, clone));
  return Intruder(stage, clone, what,
                  [&stage, clone] { return stage.site.Wipe(clone); });
}

// A founder that belongs to the ensemble, or one that does not; or kClients.
Node AnyFounder(const Stage& stage, bool belongs, SeededRandom& random) {
  const std::vector<Node> members = stage.steward.Members();
  for (const Node founder :
       Stage::Shuffled(stage.Mortals(stage.site.Founders()), random)) {
    if ((std::ranges::count(members, founder) > 0) == belongs) return founder;
  }
  return kClients;
}

absl::StatusOr<Begun> RemovedMember(Stage& stage, SeededRandom& random) {
  RETURN_IF_ERROR(RequireWhole(stage));
  const Node node = AnyFounder(stage, /*belongs=*/false, random);
  if (node == kClients) {
    return absl::FailedPreconditionError("no founder was removed yet");
  }
  RETURN_IF_ERROR(stage.SwitchOff(node, random.Next()));
  RETURN_IF_ERROR(BootImage(stage.site, {node, kFounder}, node));
  return Intruder(stage, node,
                  absl::StrCat(NameOf(node),
                               " starts from an image older than its removal"),
                  [&stage, node] { return stage.site.Wipe(node); });
}

// Keeps the disks of the ensemble, and founds another on the same machines.
absl::Status RetireEnsemble(Stage& stage) {
  RETURN_IF_ERROR(StopAll(stage));
  RETURN_IF_ERROR(SaveImages(stage, kRetired));
  for (const Node member : stage.site.Members()) {
    RETURN_IF_ERROR(stage.site.Wipe(member));
    // Otherwise it would later answer damage by joining as an observer.
    stage.site.LetHeal(member);
  }
  return stage.site.Found(kToPrepare);
}

absl::StatusOr<Begun> Leftover(Stage& stage, SeededRandom& random) {
  RETURN_IF_ERROR(RequireWhole(stage));
  const Node node = AnyFounder(stage, /*belongs=*/true, random);
  if (node == kClients) {
    return absl::FailedPreconditionError("no founder is left");
  }
  RETURN_IF_ERROR(stage.SwitchOff(node, random.Next()));
  RETURN_IF_ERROR(stage.site.TakeDiskOut(node));
  RETURN_IF_ERROR(BootImage(stage.site, {node, kRetired}, node));
  return Intruder(
      stage, node,
      absl::StrCat(NameOf(node), " starts as a voter of a retired ensemble"),
      [&stage, node] {
        RETURN_IF_ERROR(stage.site.PutDiskBack(node));
        return stage.Start({node});
      });
}

absl::Status RescueDirectory(const std::string& directory) {
  const auto files = storage::MakePosixFileSystem();
  ASSIGN_OR_RETURN(
      const auto member,
      replica::StoppedMember::Open(*files, directory,
                                   {.segment_bytes = kSegmentBytes}, nullptr));
  return member->Rescue(EnsembleId{1, 1});
}

// Keeps the disks of the ensemble, rescues one member, and lets it grow again.
absl::Status RescueEnsemble(Stage& stage) {
  RETURN_IF_ERROR(StopAll(stage));
  RETURN_IF_ERROR(SaveImages(stage, kParent));
  RETURN_IF_ERROR(RescueDirectory(stage.site.DataDirectoryOf(kRescued)));
  for (const Node founder : stage.site.Founders()) {
    if (founder == kRescued) continue;
    stage.steward.Lose(founder);
  }
  RETURN_IF_ERROR(stage.steward.Forget());
  RETURN_IF_ERROR(stage.site.Start(kRescued));
  const absl::Time deadline = absl::Now() + kToPrepare;
  while (!stage.steward.IsWhole()) {
    if (absl::Now() > deadline) {
      return tools::TimeoutError(absl::StrCat(
          "the rescued ensemble does not grow: ", stage.steward.trouble()));
    }
    stage.steward.Step();
    absl::SleepFor(kPause);
  }
  stage.steward.TakeChanges();
  return stage.site.AwaitServing(stage.steward.Members(), kToPrepare);
}

// The lost members of a rescued ensemble, which must stop once the successor
// has served for a while at an address that they call.
class Parent {
 public:
  explicit Parent(Stage& stage) : stage_(stage), nodes_(stage.site.Founders()) {
    std::erase(nodes_, kRescued);
  }

  absl::Status Boot() {
    for (const Node node : nodes_) {
      RETURN_IF_ERROR(BootImage(stage_.site, {node, kParent}, node));
    }
    successor_serves_since_ = absl::Now();
    return absl::OkStatus();
  }

  absl::Status Look() {
    if (!Serves(stage_.site, kRescued)) successor_serves_since_ = absl::Now();
    if (absl::Now() - successor_serves_since_ < kToGiveWay) {
      return absl::OkStatus();
    }
    for (const Node node : nodes_) {
      if (Serves(stage_.site, node)) has_outstayed_ = true;
    }
    return absl::OkStatus();
  }

  absl::Status SwitchOff() {
    for (const Node node : nodes_) {
      RETURN_IF_ERROR(SwitchOffUncrashed(stage_, node));
    }
    return has_outstayed_
               ? tools::TimeoutError("the parent serves beside its successor")
               : absl::OkStatus();
  }

 private:
  Stage& stage_;
  std::vector<Node> nodes_;
  absl::Time successor_serves_since_;
  bool has_outstayed_ = false;
};

absl::StatusOr<Begun> ParentReturns(Stage& stage, SeededRandom& /*random*/) {
  if (std::ranges::count(stage.Members(), kRescued) == 0 ||
      stage.site.HasMoved(kRescued)) {
    return absl::FailedPreconditionError(
        "the parent knows no address of its successor");
  }
  const auto parent = std::make_shared<Parent>(stage);
  RETURN_IF_ERROR(parent->Boot());
  return Begun{.what = "the members that were lost before the rescue start",
               .end = [parent] { return parent->SwitchOff(); },
               .again = [parent] { return parent->Look(); }};
}

}  // namespace

// Their preparations run in this order.
std::vector<Fault> ImageFaults() {
  return {
      {.kind = {"reverted-disk", Lane::kProcesses, 2'000, 5'000},
       .what = "a voter returns from an earlier image, and is replaced",
       .begin = RevertDisk},
      {.kind = {"clone", Lane::kProcesses, 3'000, 5'000},
       .what = "an image of a member starts at another address",
       .begin = Clone},
      {.kind = {"leftover", Lane::kProcesses, 3'000, 5'000},
       .what = "a voter of a retired ensemble with the same founders starts",
       .begin = Leftover,
       .prepare = RetireEnsemble},
      {.kind = {"removed-member", Lane::kProcesses, 3'000, 5'000},
       .what = "a removed founder starts from an old image",
       .begin = RemovedMember,
       .prepare = [](Stage& stage) { return SaveImages(stage, kFounder); }},
      {.kind = {"parent", Lane::kProcesses, 8'000, 9'000},
       .what = "the run begins with a rescue, and the lost members return; "
               "only if it is named",
       .begin = ParentReturns,
       .prepare = RescueEnsemble,
       .only_if_named = true}};
}

}  // namespace quorate::faults
