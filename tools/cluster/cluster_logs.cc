#include "tools/cluster/cluster_logs.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <fstream>
#include <ios>
#include <optional>
#include <ostream>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tools/cluster/cluster_commands.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/pipe_reader.h"

namespace quorate::tools {
namespace {

// Where the last `lines` lines begin.
std::streamoff StartOfLast(std::ifstream& file, int64_t lines) {
  constexpr std::streamoff kPiece = 64 << 10;
  file.seekg(0, std::ios::end);
  std::streamoff end = file.tellg();
  // The newline at the very end ends the last line, and begins none.
  std::streamoff limit = end - 1;
  std::string piece;
  while (limit > 0) {
    const std::streamoff begin = std::max<std::streamoff>(0, limit - kPiece);
    piece.resize(limit - begin);
    file.seekg(begin);
    file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    for (size_t i = piece.size(); i-- > 0;) {
      if (piece[i] == '\n' && --lines == 0) {
        return begin + static_cast<std::streamoff>(i) + 1;
      }
    }
    limit = begin;
  }
  return 0;
}

// Copies from where the file stands to its end.
void CopyRest(std::ifstream& file, const Console& console) {
  char buffer[64 << 10];
  while (file.read(buffer, sizeof(buffer)) || file.gcount() > 0) {
    console.out.write(buffer, file.gcount());
  }
  console.out << std::flush;
  file.clear();
}

// Copies what is written from now on, by the log's name: a long one gets
// another when its process starts anew. `inode`: of the file that is open.
void Follow(const std::string& path, ino_t inode, std::ifstream& file,
            const Console& console, const Interrupt& interrupt) {
  while (!interrupt.Wait(absl::Milliseconds(100)) && IsStillRead(console.out)) {
    const std::streamoff here = file.tellg();
    struct stat named;
    const bool is_new = stat(path.c_str(), &named) == 0 &&
                        (named.st_ino != inode || named.st_size < here);
    // Also of the old one, which is complete by now.
    CopyRest(file, console);
    if (!is_new) continue;
    inode = named.st_ino;
    file.close();
    file.open(path, std::ios::binary);
  }
}

}  // namespace

absl::Status RunLogs(const ClusterContext& context, const LogOptions& options) {
  if (context.console.json) {
    return UsageError(
        "logs are printed unchanged, so omit --json; for JSON logs, create the "
        "cluster with --coordd-flag --log-format=json");
  }
  ASSIGN_OR_RETURN(const ClusterFile cluster, LoadCluster(context.directory));
  ASSIGN_OR_RETURN(const ClusterNode node,
                   FindNode(context, cluster, options.member));
  const std::string path =
      node.is_broker
          ? BrokerLogPath(context.directory, static_cast<int32_t>(node.id))
          : MemberLogPath(context.directory, node.id);
  std::optional<Interrupt> interrupt;
  if (options.follow) interrupt.emplace();
  struct stat opened = {};
  stat(path.c_str(), &opened);
  std::ifstream file(path, std::ios::binary);
  if (!file) return SystemError(absl::StrCat("cannot read ", path), errno);
  file.seekg(options.lines ? StartOfLast(file, *options.lines) : 0);
  CopyRest(file, context.console);
  if (interrupt) {
    Follow(path, opened.st_ino, file, context.console, *interrupt);
  }
  return absl::OkStatus();
}

}  // namespace quorate::tools
