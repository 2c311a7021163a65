#include "tools/subtree/subtree_json.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/client/types.h"
#include "coord/runtime/json.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"
#include "coord/tree/txn/txn.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/common/whole_number.h"

namespace quorate::tools {
namespace {

using client::CreateMode;

absl::Status Expected(absl::string_view what, const Json& found) {
  constexpr size_t kShownBytes = 80;
  return UsageError(absl::StrCat("expected ", what, ", found ",
                                 found.dump().substr(0, kShownBytes)));
}

// The text form cannot hold every ACL: a certificate's subject has commas.
Json AclToJson(const client::Acl& acl) {
  const std::string text = FormatAcl(acl);
  return ParseAcl(text).value_or(client::Acl()) == acl ? Json(text)
                                                       : AclJson(acl);
}

absl::Status ReadAclList(const Json& list, client::Acl& acl) {
  if (list.empty()) return Expected("at least one entry", list);
  for (const Json& entry : list) {
    int64_t permissions = 0;
    try {
      permissions = WholeNumberOf(entry["permissions"]).value_or(-1);
      acl.push_back({.permissions = static_cast<uint32_t>(permissions),
                     .scheme = entry["scheme"].get<std::string>(),
                     .id = entry["id"].get<std::string>()});
    } catch (const Json::Error&) {
      return Expected("an object with scheme, id and permissions", entry);
    }
    if (!std::in_range<uint32_t>(permissions)) {
      return Expected("permissions as a bit set, such as 31", entry);
    }
  }
  return absl::OkStatus();
}

struct CounterKey {
  const char* key;
  int32_t client::Restoration::* field;
};
constexpr CounterKey kCounterKeys[] = {
    {"version", &client::Restoration::version},
    {"acl_version", &client::Restoration::aversion},
    {"sequence", &client::Restoration::sequence}};

client::Restoration& SavedFacts(client::Create& znode) {
  if (!znode.restoration) znode.restoration = client::Restoration();
  return *znode.restoration;
}

absl::Status ReadCounter(const Json& value, int32_t& counter) {
  const std::optional<int64_t> number = WholeNumberOf(value);
  // Counters wrap around, as ZooKeeper's do, so they can be negative.
  if (!number || !std::in_range<int32_t>(*number))
    return Expected("a whole number of 32 bits", value);
  counter = static_cast<int32_t>(*number);
  return absl::OkStatus();
}

absl::Status ReadField(const std::string& key, const Json& value,
                       client::Create& znode) {
  for (const CounterKey& counter : kCounterKeys) {
    if (key == counter.key)
      return ReadCounter(value, SavedFacts(znode).*counter.field);
  }
  if (key == "data" && value.is_null()) {
    SavedFacts(znode).null_data = true;
    return absl::OkStatus();
  }
  if (key == "container") {
    if (!value.is_boolean()) return Expected("true or false", value);
    if (value.get<bool>()) znode.mode = CreateMode::kContainer;
    return absl::OkStatus();
  }
  if (key == "ttl_ms") {
    znode.mode = CreateMode::kPersistentWithTtl;
    znode.ttl_ms = WholeNumberOf(value).value_or(0);
    return tree::IsValidTtl(znode.ttl_ms)
               ? absl::OkStatus()
               : Expected("a positive whole number", value);
  }
  if (key != "path" && key != "acl" && key != "data" && key != "data_base64") {
    return UsageError(
        "unknown key; expected path, data, data_base64, acl, container, "
        "ttl_ms, "
        "version, acl_version or sequence");
  }
  if (key == "acl" && value.is_array()) return ReadAclList(value, znode.acl);
  if (!value.is_string()) return Expected("a string", value);
  std::string text = value.get<std::string>();
  if (key == "path") {
    znode.path = std::move(text);
  } else if (key == "acl") {
    ASSIGN_OR_RETURN(znode.acl, ParseAcl(text));
  } else if (key == "data") {
    znode.data = std::move(text);
  } else if (!absl::Base64Unescape(text, &znode.data)) {
    return Expected("base64", value);
  }
  return absl::OkStatus();
}

absl::StatusOr<client::Create> ReadZnode(const Json& json) {
  if (!json.is_object()) return Expected("an object", json);
  client::Create znode;
  for (const auto& [key, value] : json.items()) {
    if (const absl::Status read = ReadField(key, value, znode); !read.ok()) {
      return UsageError(
          absl::StrCat("\"", Printable(key, 80), "\": ", read.message()));
    }
  }
  if (!json.contains("path")) return Expected("the key \"path\"", json);
  RETURN_IF_ERROR(CheckPath(znode.path));
  for (const auto& [one, other] :
       {std::pair("data", "data_base64"), std::pair("container", "ttl_ms")}) {
    if (json.contains(one) && json.contains(other)) {
      return UsageError(
          absl::StrCat("give \"", one, "\" or \"", other, "\", not both"));
    }
  }
  if (znode.path.size() + znode.data.size() > tree::kMaxDataBytes) {
    return UsageError(absl::StrCat("expected at most ", tree::kMaxDataBytes,
                                   " bytes of path and data"));
  }
  return znode;
}

absl::Status CheckIsOneTree(const Subtree& sorted) {
  std::set<absl::string_view> paths;
  for (const client::Create& znode : sorted) {
    const absl::string_view parent = tree::ParentPath(znode.path);
    if (paths.contains(znode.path)) {
      return UsageError(znode.path + " is listed twice");
    }
    if (!paths.empty() && !paths.contains(parent)) {
      return UsageError(absl::StrCat("expected one subtree, but ", parent,
                                     ", the parent of ", znode.path,
                                     ", is not listed"));
    }
    paths.insert(znode.path);
  }
  return absl::OkStatus();
}

}  // namespace

Json AclJson(const client::Acl& acl) {
  Json entries = Json::array();
  for (const client::AclEntry& entry : acl) {
    entries.push_back({{"scheme", entry.scheme},
                       {"id", entry.id},
                       {"permissions", entry.permissions}});
  }
  return entries;
}

int32_t SequenceOf(const client::Stat& stat) {
  // cversion counts each child's creation, and each deletion.
  return static_cast<int32_t>((static_cast<uint32_t>(stat.cversion) +
                               static_cast<uint32_t>(stat.num_children)) /
                              2);
}

void SortSubtree(Subtree& subtree) {
  std::ranges::sort(subtree, tree::PathLess(), &client::Create::path);
}

std::string FormatSubtree(const Subtree& subtree, bool one_line) {
  std::string text = R"({"format":1,"znodes":[)";
  for (const client::Create& znode : subtree) {
    Json json = {{"path", znode.path}};
    SetDataJson(znode.data, json);
    const client::Restoration saved =
        znode.restoration.value_or(client::Restoration());
    if (saved.null_data) json["data"] = nullptr;
    if (!znode.acl.empty()) json["acl"] = AclToJson(znode.acl);
    if (znode.mode == CreateMode::kContainer) json["container"] = true;
    if (znode.ttl_ms != 0) json["ttl_ms"] = znode.ttl_ms;
    for (const CounterKey& counter : kCounterKeys) {
      if (saved.*counter.field != 0) json[counter.key] = saved.*counter.field;
    }
    absl::StrAppend(&text, &znode == subtree.data() ? "" : ",",
                    one_line ? "" : "\n", json.dump());
  }
  absl::StrAppend(&text, one_line ? "" : "\n", "]}\n");
  return text;
}

absl::StatusOr<Subtree> ParseSubtree(absl::string_view text) {
  ASSIGN_OR_RETURN(const Json json,
                   Json::Parse(text, Json::DuplicateKeys::kReject));
  if (!json.is_object() || json.size() != 2 || !json.contains("format") ||
      !json.contains("znodes")) {
    return Expected(R"(an object with the keys "format" and "znodes")", json);
  }
  if (WholeNumberOf(json["format"]) != 1)
    return Expected("format 1", json["format"]);
  if (!json["znodes"].is_array() || json["znodes"].empty()) {
    return Expected("a list of at least one znode", json["znodes"]);
  }
  Subtree subtree;
  for (const Json& element : json["znodes"]) {
    absl::StatusOr<client::Create> znode = ReadZnode(element);
    if (!znode.ok()) {
      return UsageError(absl::StrCat("znode number ", subtree.size() + 1, ": ",
                                     znode.status().message()));
    }
    subtree.push_back(*std::move(znode));
  }
  SortSubtree(subtree);
  RETURN_IF_ERROR(CheckIsOneTree(subtree));
  return subtree;
}

}  // namespace quorate::tools
