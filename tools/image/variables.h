// Reads the variables of the official, Bitnami's and Confluent's ZooKeeper
// images, as the zoo.cfg and the JVM flags that those images make of them.
//
// Pure.

#ifndef QUORATE_TOOLS_IMAGE_VARIABLES_H_
#define QUORATE_TOOLS_IMAGE_VARIABLES_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/zookeeper/java_syntax.h"

namespace quorate::tools::image {

using Environment = std::map<std::string, std::string>;

// Returns "" for a variable that is not set.
std::string ValueOf(const Environment& environment, const std::string& name);

enum class Vendor : uint8_t { kOfficial, kBitnami, kConfluent };

struct Variables {
  bool is_empty = true;               // no variable is meant for ZooKeeper
  Vendor vendor = Vendor::kOfficial;  // whose defaults apply
  zk::Properties zoo_cfg;  // has directories only if variables name them
  zk::Properties jvm_flags;
  std::string id;
  std::string jaas;  // the text of a JAAS file, or ""
  // The names that mean nothing here, and those of them that may keep somebody
  // out.
  std::vector<std::string> ignored;
  std::vector<std::string> lost_guards;
};

// Usage: a variable is malformed.
absl::StatusOr<Variables> ReadVariables(const Environment& environment);

// Whether a variable of this name neither has an effect nor may guard anything.
bool IsIgnored(const std::string& name);

}  // namespace quorate::tools::image

#endif  // QUORATE_TOOLS_IMAGE_VARIABLES_H_
