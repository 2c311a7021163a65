#include "tools/image/protected_root.h"

#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include "coord/base/status_macros.h"
#include "coord/base/zxid.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/acl.h"
#include "coord/tree/format.h"
#include "coord/tree/path.h"
#include "coord/tree/state_machine.h"
#include "coord/zookeeper/export/data_files.h"

namespace quorate::tools::image {

absl::Status WriteProtectedRoot(const std::set<std::string>& users,
                                const std::string& directory) {
  tree::Acl acl;
  acl.reserve(users.size());
  for (const std::string& user : users)
    acl.push_back({tree::kAllPermissions, {"sasl", user}});
  auto znodes = std::make_unique<tree::Tree>();
  for (const char* path :
       {tree::kRootPath, tree::kSystemPath, tree::kQuotaPath})
    znodes->SetAcl(path, acl, /*version=*/1);
  const consensus::Zxid zxid(1, 0);
  const tree::StateMachine state(zxid, std::move(znodes), tree::SessionTable(),
                                 tree::kNewestFormat);

  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
  const auto files = storage::MakePosixFileSystem();
  const std::string inner = directory + "/version-2";
  RETURN_IF_ERROR(files->CreateDirectory(directory));
  RETURN_IF_ERROR(files->CreateDirectory(inner));
  return zookeeper::exporter::WriteDataFiles(
      *files, inner, state, {zxid, zxid.epoch()},
      [](auto...) { return absl::OkStatus(); });
}

}  // namespace quorate::tools::image
