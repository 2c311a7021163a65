#include "broker/image/znodes.h"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "coord/runtime/json.h"

namespace quorate::broker {
namespace {

const char* RemedyFor(absl::string_view path) {
  if (path == kControllerPath || absl::StartsWith(path, kBrokersPath)) {
    return "remove this znode with quorate delete, and a broker creates it "
           "again";
  }
  if (path == kControllerEpochPath || path == kProducerIdsPath) {
    return "use quorate set to give it a number above any that it has had";
  }
  return "if it was edited, put its former data back with quorate set";
}

absl::Status Damaged(absl::string_view path, absl::string_view expected,
                     absl::string_view found) {
  return absl::DataLossError(absl::StrCat(
      path, ": expected ", expected, "; found '",
      absl::CHexEscape(found.substr(0, 200)), "'; ", RemedyFor(path)));
}

// Reads the keys of one object; the first error stays.
class Reader {
 public:
  // `newer`: a key that may be there, too; older versions did not write it.
  Reader(absl::string_view path, absl::string_view data, size_t keys,
         const char* newer = nullptr)
      : path_(path), data_(data), json_(Json::Parse(data).value_or(Json())) {
    if (newer != nullptr && json_.contains(newer)) ++keys;
    if (!json_.is_object() || json_.size() != keys) {
      Fail(absl::StrCat("an object of ", keys, " keys"));
    }
  }

  int64_t Number(const char* key, int64_t low,
                 int64_t high = std::numeric_limits<int64_t>::max()) {
    const Json* json = Get(key);
    if (json == nullptr) return 0;
    return NumberOf(*json, key, low, high);
  }
  int32_t Number32(const char* key, int32_t low) {
    return static_cast<int32_t>(
        Number(key, low, std::numeric_limits<int32_t>::max()));
  }
  std::string Text(const char* key) {
    const Json* json = Get(key);
    return json == nullptr ? "" : TextOf(*json, key);
  }
  // None if the key is not there.
  std::vector<std::string> Texts(const char* key) {
    std::vector<std::string> texts;
    if (!json_.contains(key)) return texts;
    for (const Json& text : List(key)) texts.push_back(TextOf(text, key));
    return texts;
  }
  std::vector<BrokerId> Ids(const char* key) {
    std::vector<BrokerId> ids;
    for (const Json& id : List(key)) {
      ids.push_back(static_cast<BrokerId>(
          NumberOf(id, key, 1, std::numeric_limits<BrokerId>::max())));
    }
    return ids;
  }
  void Fail(absl::string_view expected) {
    if (status_.ok()) status_ = Damaged(path_, expected, data_);
  }
  const absl::Status& status() const { return status_; }

 private:
  const Json* Get(const char* key) {
    if (!status_.ok()) return nullptr;
    if (const Json* found = json_.find(key)) return found;
    Fail(absl::StrCat("the key \"", key, "\""));
    return nullptr;
  }
  // Empty after an error.
  Json List(const char* key) {
    const Json* json = Get(key);
    if (json != nullptr && json->is_array()) return *json;
    Fail(absl::StrCat("a list at \"", key, "\""));
    return Json::array();
  }
  std::string TextOf(const Json& json, const char* key) {
    if (json.is_string() && !json.get<std::string>().empty()) {
      return json.get<std::string>();
    }
    Fail(absl::StrCat("a text at \"", key, "\""));
    return "";
  }
  int64_t NumberOf(const Json& json, const char* key, int64_t low,
                   int64_t high) {
    // An unsigned one may be too large for int64_t.
    const bool fits =
        json.is_number_integer() &&
        (!json.is_number_unsigned() ||
         json.get<uint64_t>() <= uint64_t{std::numeric_limits<int64_t>::max()});
    const int64_t value = fits ? json.get<int64_t>() : 0;
    if (!fits || value < low || value > high) {
      Fail(absl::StrCat("a whole number from ", low, " on at \"", key, "\""));
    }
    return value;
  }

  const absl::string_view path_;
  const absl::string_view data_;
  const Json json_;
  absl::Status status_;
};

}  // namespace

std::string BrokerPath(BrokerId id) {
  return absl::StrCat(kBrokersPath, "/", id);
}
std::string TopicPath(absl::string_view topic) {
  return absl::StrCat(kTopicsPath, "/", topic);
}
std::string PartitionPath(absl::string_view topic, int32_t partition) {
  return absl::StrCat(kTopicsPath, "/", topic, "/", partition);
}
std::string EligiblePath(uint64_t topic_id, int32_t partition) {
  return absl::StrCat(kEligiblePath, "/", topic_id, "-", partition);
}

absl::Status CheckRootData(absl::string_view data) {
  Reader reader(kRootPath, data, 1);
  const int64_t format = reader.Number("format", 1);
  if (reader.status().ok() && format != 1) {
    reader.Fail("format 1, the only one that this program supports");
  }
  return reader.status();
}

std::string FormatRegistration(const Registration& registration) {
  return Json({{"address", registration.address},
               {"directory", registration.directory}})
      .dump();
}

absl::StatusOr<Registration> ParseRegistration(absl::string_view path,
                                               absl::string_view data) {
  Reader reader(path, data, 2);
  Registration registration;
  registration.address = reader.Text("address");
  registration.directory = reader.Text("directory");
  if (!reader.status().ok()) return reader.status();
  return registration;
}

std::string FormatOffice(const Office& office) {
  return Json({{"broker", office.broker}, {"epoch", office.epoch}}).dump();
}

absl::StatusOr<Office> ParseOffice(absl::string_view data) {
  Reader reader(kControllerPath, data, 2);
  Office office;
  office.broker = reader.Number32("broker", 1);
  office.epoch = reader.Number("epoch", 1);
  if (!reader.status().ok()) return reader.status();
  return office;
}

absl::StatusOr<int64_t> ParseCounter(absl::string_view path,
                                     absl::string_view data) {
  int64_t value = 0;
  // One text for each number: no sign, no space, no leading zeros.
  if (absl::SimpleAtoi(data, &value) && value >= 0 &&
      data == absl::StrCat(value)) {
    return value;
  }
  return Damaged(path, "a decimal number", data);
}

std::string FormatConfig(const TopicConfig& config) {
  return Json({{"replication_factor", config.replication_factor},
               {"min_insync_replicas", config.min_insync_replicas},
               {"retention_bytes", config.retention_bytes},
               {"retention_ms", config.retention_ms},
               {"segment_bytes", config.segment_bytes},
               {"max_batch_bytes", config.max_batch_bytes}})
      .dump();
}

absl::StatusOr<TopicConfig> ParseConfig(absl::string_view path,
                                        absl::string_view data) {
  Reader reader(path, data, 6);
  TopicConfig config;
  config.replication_factor = reader.Number32("replication_factor", 1);
  config.min_insync_replicas = reader.Number32("min_insync_replicas", 1);
  config.retention_bytes = reader.Number("retention_bytes", 0);
  config.retention_ms = reader.Number("retention_ms", 0);
  config.segment_bytes = reader.Number("segment_bytes", 1);
  config.max_batch_bytes = reader.Number32("max_batch_bytes", 1);
  if (reader.status().ok()) {
    const absl::Status sound = CheckConfig(config);
    if (!sound.ok()) reader.Fail(sound.message());
  }
  if (!reader.status().ok()) return reader.status();
  return config;
}

std::string FormatPartition(const PartitionState& state) {
  return Json({{"replicas", state.replicas},
               {"leader", state.leader},
               {"leader_epoch", state.leader_epoch},
               {"isr", state.isr},
               {"isr_directories", state.isr_directories}})
      .dump();
}

absl::StatusOr<PartitionState> ParsePartition(absl::string_view path,
                                              absl::string_view data,
                                              int32_t version) {
  Reader reader(path, data, 4, /*newer=*/"isr_directories");
  PartitionState state;
  state.replicas = reader.Ids("replicas");
  state.leader = reader.Number32("leader", kNoBroker);
  state.leader_epoch = reader.Number32("leader_epoch", 0);
  state.isr = reader.Ids("isr");
  state.isr_directories = reader.Texts("isr_directories");
  state.version = version;
  if (reader.status().ok()) {
    const absl::Status sound = CheckPartition(state);
    if (!sound.ok()) reader.Fail(sound.message());
  }
  if (!state.isr_directories.empty() &&
      state.isr_directories.size() != state.isr.size()) {
    reader.Fail("one directory for each in-sync replica");
  }
  if (!reader.status().ok()) return reader.status();
  return state;
}

std::string FormatEligible(const PartitionState& state) {
  return Json({{"leader_epoch", state.leader_epoch},
               {"eligible", state.eligible},
               {"directories", state.eligible_directories},
               {"may_lag", state.eligible_may_lag ? 1 : 0}})
      .dump();
}

absl::StatusOr<PartitionState> ParseEligible(absl::string_view path,
                                             absl::string_view data,
                                             PartitionState state) {
  Reader reader(path, data, 4);
  reader.Number("leader_epoch", state.leader_epoch, state.leader_epoch);
  state.eligible = reader.Ids("eligible");
  state.eligible_directories = reader.Texts("directories");
  state.eligible_may_lag = reader.Number("may_lag", 0, 1) == 1;
  if (state.eligible.empty() ||
      state.eligible.size() != state.eligible_directories.size() ||
      !CheckPartition(state).ok()) {
    reader.Fail("replicas that are not in sync, each with its directory");
  }
  if (!reader.status().ok()) return reader.status();
  return state;
}

}  // namespace quorate::broker
