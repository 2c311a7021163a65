#include "tools/cluster/links.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/preload/side_table.h"
#include "tools/cluster/process.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

constexpr char kPartitionLibrary[] = "libquorate-partition.so";
constexpr char kSideTableName[] = "/partition";

uint16_t PortOfAddress(const std::string& address) {
  const std::string port = address.substr(address.rfind(':') + 1);
  return static_cast<uint16_t>(std::strtoul(port.c_str(), nullptr, 10));
}

// tools/build puts the library beside the programs, and a package into lib. It
// must be the server's own: one that was built with another gRPC crashes it.
std::string FindPartitionLibrary(const std::string& server) {
  for (const char* folder : {"/", "/../lib/quorate/"}) {
    std::string path =
        absl::StrCat(DirectoryOf(server), folder, kPartitionLibrary);
    if (FileExists(path)) return path;
  }
  return "";
}

// LD_PRELOAD splits its value at spaces and colons. A library in such a path is
// therefore loaded through a link in the server's working directory, `home`.
absl::StatusOr<std::string> PreloadablePath(const std::string& library,
                                            const std::string& home) {
  if (library.find_first_of(" :") == std::string::npos) return library;
  const std::string link = absl::StrCat(home, "/", kPartitionLibrary);
  unlink(link.c_str());
  if (symlink(library.c_str(), link.c_str()) != 0) {
    return SystemError(absl::StrCat("cannot create ", link), errno);
  }
  return absl::StrCat("./", kPartitionLibrary);
}

absl::Status WriteSideTable(const std::string& path, const std::string& table) {
  const int fd = open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
  if (fd < 0) return SystemError(absl::StrCat("cannot open ", path), errno);
  const ssize_t written = write(fd, table.data(), table.size());
  const int error = written < 0 ? errno : ENOSPC;
  close(fd);
  if (written == static_cast<ssize_t>(table.size())) return absl::OkStatus();
  return SystemError(absl::StrCat("cannot write ", path), error);
}

// A missing or short file means that nothing is cut.
std::string ReadSideTable(const std::string& directory) {
  std::string table =
      ReadFile(directory + kSideTableName, kSideTableBytes).value_or("");
  table.resize(kSideTableBytes);
  return table;
}

bool HasMappedSideTable(const Process& process) {
  std::ifstream maps(absl::StrCat("/proc/", process.pid, "/maps"));
  for (std::string line; std::getline(maps, line);) {
    if (line.ends_with(kSideTableName)) return true;
  }
  return false;
}

absl::Status CheckCanBeCut(const std::string& name, const Process& process,
                           const std::string& restart) {
  if (StateOf(process) == ProcessState::kGone || HasMappedSideTable(process)) {
    return absl::OkStatus();
  }
  return WithHint(
      LocalError(absl::StrCat(
          name, " cannot be cut off, because it was started without ",
          kPartitionLibrary)),
      absl::StrCat("put that library beside the server's program, as "
                   "tools/build does; then run quorate cluster ",
                   restart));
}

}  // namespace

absl::StatusOr<std::vector<std::string>> PrepareLinks(
    const std::string& directory, const std::string& program,
    const std::string& address, const std::string& home) {
  const std::string library = FindPartitionLibrary(program);
  if (library.empty()) return std::vector<std::string>();
  const std::string path = directory + kSideTableName;
  RETURN_IF_ERROR(WriteSideTable(path, ReadSideTable(directory)));
  ASSIGN_OR_RETURN(const std::string preload, PreloadablePath(library, home));
  const char* others = std::getenv("LD_PRELOAD");
  return std::vector<std::string>{
      absl::StrCat("LD_PRELOAD=", others == nullptr ? "" : others, " ",
                   preload),
      absl::StrCat(kSideTableVariable, "=", path),
      absl::StrCat(kOwnPortVariable, "=", PortOfAddress(address))};
}

absl::Status SetSides(const std::string& directory, const ClusterFile& cluster,
                      const Sides& sides) {
  const std::string path = directory + kSideTableName;
  if (sides.empty() && ReadSides(directory, cluster).empty()) {
    return absl::OkStatus();
  }
  std::string table(kSideTableBytes, '\0');
  for (size_t side = 0; side < sides.size(); ++side) {
    for (const ClusterMember& member : cluster.members) {
      if (std::ranges::count(sides[side].members, member.id) == 0) continue;
      RETURN_IF_ERROR(CheckCanBeCut(absl::StrCat("member ", member.id),
                                    member.process, "rolling-restart"));
      table[PortOfAddress(member.address)] = static_cast<char>(side + 1);
    }
    for (const ClusterBroker& broker : cluster.brokers) {
      if (std::ranges::count(sides[side].brokers, broker.id) == 0) continue;
      const std::string name = BrokerName(broker.id);
      RETURN_IF_ERROR(CheckCanBeCut(name, broker.process, "restart " + name));
      table[PortOfAddress(broker.address)] = static_cast<char>(side + 1);
    }
  }
  return WriteSideTable(path, table);
}

Sides ReadSides(const std::string& directory, const ClusterFile& cluster) {
  const std::string table = ReadSideTable(directory);
  // Index 0 collects the servers that are on no side.
  Sides sides(UINT8_MAX + 1);
  const auto side_of = [&](const std::string& address) -> Side& {
    return sides[static_cast<uint8_t>(table[PortOfAddress(address)])];
  };
  for (const ClusterMember* member : cluster.Present()) {
    side_of(member->address).members.push_back(member->id);
  }
  for (const ClusterBroker& broker : cluster.brokers) {
    side_of(broker.address).brokers.push_back(broker.id);
  }
  sides.erase(sides.begin());
  std::erase(sides, Side());
  return sides;
}

std::string DescribeSides(const Sides& sides) {
  return absl::StrJoin(sides, " and ", [](std::string* out, const Side& side) {
    std::string names = absl::StrJoin(side.members, " ");
    for (const int32_t id : side.brokers) {
      absl::StrAppend(&names, names.empty() ? "" : " ", BrokerName(id));
    }
    absl::StrAppend(out, "{", names, "}");
  });
}

}  // namespace quorate::tools
