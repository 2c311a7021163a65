#include "tools/provision/apply.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ostream>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/runtime/json.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/atomic_file.h"
#include "tools/common/cancellation.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/provision/contact.h"
#include "tools/provision/declaration.h"
#include "tools/provision/forecast.h"
#include "tools/provision/machine.h"
#include "tools/provision/provisioner.h"
#include "tools/provision/report.h"

namespace quorate::tools {
namespace {

constexpr size_t kMaxFileBytes = 1 << 20;

absl::StatusOr<EnsembleContact> ContactOf(EnsembleContact::Options options,
                                          const Declaration& declaration) {
  const std::string& pinned = options.ensemble_id;
  if (!pinned.empty() && !declaration.ensemble_id.empty() &&
      declaration.ensemble_id != pinned) {
    return PinnedError(absl::StrCat(
        "this client belongs to ensemble ", FormatId(pinned),
        ", but the declaration names ", FormatId(declaration.ensemble_id)));
  }
  for (const DeclaredMember& member : declaration.members) {
    options.others.push_back(member.address);
  }
  if (pinned.empty()) options.ensemble_id = declaration.ensemble_id;
  options.timeout_ms =
      std::min(options.timeout_ms, EnsembleContact::kCallTimeoutMs);
  options.stop = CancellationToken();
  return EnsembleContact(std::move(options));
}

}  // namespace

absl::StatusOr<Declaration> LoadDeclaration(const std::string& file) {
  const absl::StatusOr<std::string> text = ReadText(file, kMaxFileBytes);
  if (!text.ok()) return text.status();
  return ParseDeclaration(*text, file == "-" ? "standard input" : file);
}

absl::Status DryRun(const Console& console, const Declaration& declaration,
                    const EnsembleContact::Options& contact) {
  absl::StatusOr<EnsembleContact> ensemble = ContactOf(contact, declaration);
  if (!ensemble.ok()) return ensemble.status();
  const absl::StatusOr<Forecast> forecast =
      WithProgress(console, "asking the members",
                   [&] { return PlanProvision(*ensemble, declaration); });
  if (!forecast.ok()) return forecast.status();
  PrintForecast(console, *forecast);
  return forecast->blocked
             ? PlainRefusal(console, StatusOfStep(*forecast->blocked))
             : absl::OkStatus();
}

absl::Status ApplyDeclaration(const Console& console,
                              const Declaration& declaration,
                              const ApplyOptions& options) {
  absl::StatusOr<EnsembleContact> ensemble =
      ContactOf(options.contact, declaration);
  if (!ensemble.ok()) return ensemble.status();
  ProvisionReport report(console);
  const absl::StatusOr<coord::v1::MembersResponse> members =
      Provision(*ensemble, declaration, options.provision, report);
  report.Quiet();
  if (!members.ok()) return PlainRefusal(console, members.status());
  report.Finish(*members);
  return absl::OkStatus();
}

void RemarkIfEven(const Console& console, size_t voters) {
  if (voters % 2 != 0) return;
  console.Remark(absl::StrCat("remark: ", voters,
                              " voters survive no more failures than ",
                              voters - 1));
}

Declaration DeclarationOf(const coord::v1::MembersResponse& members) {
  Declaration declaration;
  declaration.ensemble_id = members.ensemble_id();
  for (const Machine& machine : MachinesOf(members)) {
    if (machine.leaving) continue;
    declaration.members.push_back(
        {.id = machine.id, .address = machine.address, .voter = machine.voter});
  }
  return declaration;
}

absl::Status RunExport(const Console& console,
                       const EnsembleContact::Options& contact) {
  absl::StatusOr<EnsembleContact> ensemble = ContactOf(contact, Declaration());
  if (!ensemble.ok()) return ensemble.status();
  const absl::StatusOr<coord::v1::MembersResponse> members = WithProgress(
      console, "waiting for the leader", [&] { return ensemble->Look(); });
  if (!members.ok()) return members.status();
  const std::string text = FormatDeclaration(DeclarationOf(*members));

  console.out << (console.json ? Dump(Json::Parse(text).value()) + "\n" : text)
              << std::flush;
  return absl::OkStatus();
}

}  // namespace quorate::tools
