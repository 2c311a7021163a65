// cluster apply and cluster export: an ensemble as a file declares it, and the
// file that declares an ensemble.

#ifndef QUORATE_TOOLS_PROVISION_APPLY_H_
#define QUORATE_TOOLS_PROVISION_APPLY_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/provision/contact.h"
#include "tools/provision/declaration.h"
#include "tools/provision/provisioner.h"

namespace quorate::tools {

struct ApplyOptions {
  // A non-empty ensemble_id is the ensemble to which the caller is pinned.
  EnsembleContact::Options contact;
  ProvisionOptions provision;
};

// Reads standard input if `file` is "-".
absl::StatusOr<Declaration> LoadDeclaration(const std::string& file);

// Returns once the ensemble matches the declaration, or with the reason why it
// cannot.
absl::Status ApplyDeclaration(const Console& console,
                              const Declaration& declaration,
                              const ApplyOptions& options);

// Prints the steps that ApplyDeclaration() would take. Fails if they are
// blocked.
absl::Status DryRun(const Console& console, const Declaration& declaration,
                    const EnsembleContact::Options& contact);

absl::Status RunExport(const Console& console,
                       const EnsembleContact::Options& contact);

// A remark if one voter fewer would survive as many failures.
void RemarkIfEven(const Console& console, size_t voters);

// The ensemble as the leader's answer has it, once a change that is under way
// is done.
Declaration DeclarationOf(const coord::v1::MembersResponse& members);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_APPLY_H_
