// Stages of our own members: with lists, and with membership rules.

#ifndef QUORATE_TOOLS_DRILL_COORDD_STAGE_H_
#define QUORATE_TOOLS_DRILL_COORDD_STAGE_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "tools/drill/patience.h"
#include "tools/drill/schedule.h"
#include "tools/drill/stage.h"
#include "tools/drill/timeline.h"

namespace quorate::tools {

// With Mode::kLists each member believes the list that it was started with.
//
// With Mode::kRules the rules' times are as short as they may be. Old members
// are founders; a list of seven at them is another list of founders. Newcomers
// ask whom they are told of to be admitted.
//
// `coordd` has no symbolic links in it. `patience` and `timeline` must outlive
// the stage. Local: no ports.
absl::StatusOr<std::unique_ptr<Stage>> MakeCoorddStage(
    Mode mode, const std::string& directory, const std::string& coordd,
    const Patience& patience, Timeline& timeline);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_COORDD_STAGE_H_
