#include "tools/quorate/verbs/tree/ensure_znode.h"

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "coord/base/status_macros.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/types.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

absl::Status EnsureZnode(Context& context, const std::string& path,
                         const std::string& data) {
  return client::Ensured(
      context.Write(client::Create{.path = path, .data = data}).status(), [&] {
        return context.ReadAs<client::Stat>(client::Exists{path}).status();
      });
}

absl::Status EnsureParents(Context& context, const std::string& path) {
  for (size_t end = path.find('/', 1); end != std::string::npos;
       end = path.find('/', end + 1)) {
    RETURN_IF_ERROR(EnsureZnode(context, path.substr(0, end), ""));
  }
  return absl::OkStatus();
}

}  // namespace quorate::tools
