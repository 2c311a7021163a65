// cluster.json, which says what a directory's local cluster is.

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/base/check.h"
#include "tests/fuzz/fuzz.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/exit_code.h"
#include "tools/common/failure.h"

namespace quorate::fuzz {
namespace {

using tools::ClusterFile;

void CheckCluster(ClusterFile cluster) {
  QUORATE_CHECK(!cluster.Present().empty());
  for (const tools::ClusterMember& member : cluster.members) {
    QUORATE_CHECK(cluster.Find(member.id) == &member);
    QUORATE_CHECK(member.process.pid >= 0);
  }
  const std::string text = tools::FormatCluster(cluster);
  const absl::StatusOr<ClusterFile> again = tools::ParseCluster(text, "path");
  QUORATE_CHECK(again.ok() && *again == cluster);
}

std::vector<std::string> Seeds() {
  ClusterFile cluster;
  cluster.coordd = "/usr/bin/coordd";
  cluster.flags = {"--log-level=debug", "--x"};
  cluster.founded = true;
  for (uint64_t id = 1; id <= 3; ++id) {
    cluster.members.push_back(
        {.id = id,
         .address = "127.0.0.1:2000" + std::to_string(id),
         .metrics = "127.0.0.1:3000",
         .joins = id == 3,
         .process = {.pid = 4711, .start_ticks = 123, .boot_id = "boot"},
         .retired = id == 2});
  }
  return {tools::FormatCluster(cluster), "{\"format\": 2}", "[]",
          "{\"format\": 1, \"members\": {}}"};
}

void TestInput(absl::string_view input) {
  const absl::StatusOr<tools::ClusterFile> cluster =
      tools::ParseCluster(input, "path");
  if (cluster.ok()) {
    CheckCluster(*cluster);
    return;
  }
  QUORATE_CHECK(tools::ExitCodeOf(cluster.status()) == tools::ExitCode::kLocal);
}

const Target kTarget("cluster_file", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
