// Trial: runs the real coordd with a plan's settings, as the user that will run
// it, and with all of its own files in a scratch directory.

#ifndef QUORATE_TOOLS_ZOOKEEPER_TRIAL_H_
#define QUORATE_TOOLS_ZOOKEEPER_TRIAL_H_

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cluster/process.h"
#include "tools/zookeeper/account.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/scratch_directory.h"

namespace quorate::tools::zk {

class Trial {
 public:
  // The scratch directory is created in `parent`, as by ScratchDirectory.
  static absl::StatusOr<Trial> Prepare(const Plan& plan, std::string coordd,
                                       const std::string& parent = "");

  // Its paths are those of the copies. Change its flags before Start().
  Plan& plan() { return plan_; }

  // The process must not outlive this object.
  absl::StatusOr<std::unique_ptr<ChildProcess>> Start(
      const std::vector<std::string>& arguments = {}) const;

 private:
  Trial(Plan plan, std::string coordd,
        std::unique_ptr<ScratchDirectory> scratch)
      : plan_(std::move(plan)),
        owner_(AccountFor(plan_.options.directory)),
        coordd_(std::move(coordd)),
        scratch_(std::move(scratch)) {}

  absl::Status Write(const std::string& path, const std::string& content) const;

  Plan plan_;
  Account owner_;
  std::string coordd_;
  std::unique_ptr<ScratchDirectory> scratch_;
};

// Adds to the plan's findings why `coordd --check` refuses it, if it does.
absl::Status CheckWithCoordd(const std::string& coordd, Plan& plan);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_TRIAL_H_
