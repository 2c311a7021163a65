// Disks fill up, fail, rot, are wiped and copied back.

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "coord/base/zxid.h"
#include "tests/scenarios/player/arguments.h"
#include "tests/scenarios/player/commands.h"
#include "tests/scenarios/player/stage.h"
#include "tests/simulation/core/cluster.h"
#include "tests/simulation/core/member.h"

namespace quorate::scenarios {
namespace {

// The name by which a script means this address, or else `fallback`.
std::string NameAt(Stage& stage, const std::string& address,
                   const std::string& fallback) {
  if (stage.AddressOf(fallback) == address) return fallback;
  for (int i = 0; i < stage.cluster().size(); ++i) {
    if (stage.AddressOf(stage.Name(i)) == address) return stage.Name(i);
  }
  return fallback;
}

// The line that starts this member's machine with its flags and a new id.
std::string LineWithNewId(Stage& stage, int member) {
  constexpr uint64_t kStep = 10'000'000;
  const simulation::MemberSpec& spec = stage.cluster().member(member).spec();
  uint64_t id = spec.id.value + kStep;
  while (stage.Find(absl::StrCat(id)) >= 0) id += kStep;
  std::string line = absl::StrCat(spec.manifest ? "founder " : "join ", id,
                                  " at ", spec.address);
  if (!spec.seeds.empty()) line += spec.manifest ? " seed" : " seeds";
  for (const std::string& seed : spec.seeds)
    absl::StrAppend(&line, " ", NameAt(stage, seed, "NAME"));
  if (!spec.manifest) return line;
  line += " of";
  for (const auto& [founder, address] : spec.manifest->founders) {
    absl::StrAppend(&line, " ",
                    NameAt(stage, address, absl::StrCat(founder.value)));
  }
  return line;
}

// coordd chooses the new id outside the consensus core, which is all that runs
// here. So a simulated member that is started again keeps its id, and stops.
void NoteNewId(Stage& stage, int member, const char* condition) {
  stage.note =
      absl::StrCat("note: a real member would take a new id at its next start",
                   condition, ".\nTo play that, keep ", stage.Name(member),
                   " down, and write: ", LineWithNewId(stage, member));
}

absl::Status Wipe(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  stage.Anonymous("");  // gives the disk its name while it is there
  stage.cluster().Wipe(member);
  NoteNewId(stage, member, "");
  return absl::OkStatus();
}

absl::Status SaveDisk(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  stage.saved_disks[member] = stage.cluster().SaveDisk(member);
  return absl::OkStatus();
}

absl::Status CopyBack(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  const auto saved = stage.saved_disks.find(member);
  if (saved == stage.saved_disks.end()) {
    return absl::FailedPreconditionError("its disk was not saved before");
  }
  stage.cluster().CopyBack(member, saved->second);
  return absl::OkStatus();
}

absl::Status FillDisk(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  stage.cluster().SetDiskFull(member, true);
  return absl::OkStatus();
}

absl::Status FreeDisk(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  stage.cluster().SetDiskFull(member, false);
  return absl::OkStatus();
}

absl::Status FailSync(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  stage.cluster().FailNextSync(member);
  return absl::OkStatus();
}

absl::Status SlowDisk(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  const uint64_t factor = arguments.Number("how many times slower");
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  if (factor < 1 || factor > 1'000'000) {
    return absl::InvalidArgumentError("a disk is 1 to 1000000 times slower");
  }
  stage.cluster().SetDiskSlowness(member, static_cast<int>(factor));
  return absl::OkStatus();
}

absl::Status Rot(Stage& stage, Arguments& arguments, std::string&) {
  const int member = arguments.Member();
  const consensus::Zxid zxid = arguments.Zxid();
  if (absl::Status bad = arguments.Finish(); !bad.ok()) return bad;
  if (!stage.cluster().RotRecord(member, zxid)) {
    return absl::FailedPreconditionError(
        absl::StrCat("there is no record ", ToString(zxid), " on its disk"));
  }
  NoteNewId(stage, member, ", if the others have a quorum");
  return absl::OkStatus();
}

constexpr Command kCommands[] = {
    {"wipe", "MEMBER", Wipe},
    {"save-disk", "MEMBER", SaveDisk},
    {"copy-back", "MEMBER", CopyBack},
    {"fill-disk", "MEMBER", FillDisk},
    {"free-disk", "MEMBER", FreeDisk},
    {"fail-sync", "MEMBER", FailSync},
    {"slow-disk", "MEMBER FACTOR", SlowDisk},
    {"rot", "MEMBER ZXID", Rot},
};

}  // namespace

absl::Span<const Command> DiskCommands() { return kCommands; }

}  // namespace quorate::scenarios
