#include "tools/kubernetes/release.h"

#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/json.h"

namespace quorate::tools::kubernetes {
namespace {

constexpr char kCore[] = "api/v1";
using Keys = std::initializer_list<const char*>;

// Returns null if one of the keys is missing.
Json FieldOf(const Json& object, Keys keys) {
  const Json* field = &object;
  for (const char* key : keys) {
    field = field->is_object() ? field->find(key) : nullptr;
    if (field == nullptr) return {};
  }
  return *field;
}

std::string TextOf(const Json& object, Keys keys) {
  const Json field = FieldOf(object, keys);
  return field.is_string() ? field.get<std::string>() : "";
}

std::vector<std::string> WordsOf(const Json& object, Keys keys) {
  return absl::StrSplit(TextOf(object, keys), ' ', absl::SkipEmpty());
}

bool IsBeingDeleted(const Json& object) {
  return !TextOf(object, {"metadata", "deletionTimestamp"}).empty();
}

std::string RevisionOf(const Json& pod) {
  return TextOf(pod, {"metadata", "labels", "controller-revision-hash"});
}

bool RunsMember(const Json& pod) {
  for (const Json& container : FieldOf(pod, {"status", "containerStatuses"})) {
    if (TextOf(container, {"name"}) == "coordd")
      return !FieldOf(container, {"state", "running"}).is_null();
  }
  return false;
}

// Returns the infinite future unless the pod was told to stop.
absl::Time EndOfGracePeriod(const Json& pod) {
  absl::Time end;
  return absl::ParseTime(absl::RFC3339_full,
                         TextOf(pod, {"metadata", "deletionTimestamp"}), &end,
                         nullptr)
             ? end
             : absl::InfiniteFuture();
}

}  // namespace

absl::StatusOr<Wanted> Release::ReadWanted() {
  ASSIGN_OR_RETURN(const Json set,
                   api_.Send("GET", "apis/apps/v1",
                             "statefulsets/" + pod_.stateful_set, {}));
  const Json replicas = FieldOf(set, {"spec", "replicas"});
  Wanted wanted;
  if (replicas.is_number_unsigned() && !IsBeingDeleted(set))
    wanted.replicas = replicas.get<int>();
  wanted.limits = WordsOf(set, {"metadata", "annotations", "quorate/limits"});
  if (FieldOf(set, {"metadata", "generation"}) ==
      FieldOf(set, {"status", "observedGeneration"})) {
    wanted.revision = TextOf(set, {"status", "updateRevision"});
  }
  return wanted;
}

absl::StatusOr<std::optional<FoundingRecord>> Release::ReadRecord() {
  const absl::StatusOr<Json> map =
      api_.Send("GET", kCore, "configmaps/" + RecordName(), {});
  if (absl::IsNotFound(map.status())) return std::optional<FoundingRecord>();
  RETURN_IF_ERROR(map.status());
  return FoundingRecord{
      .ensemble = TextOf(*map, {"data", "ensemble"}),
      .replaced = WordsOf(*map, {"data", "replaced"}),
      .rescue = TextOf(*map, {"metadata", "annotations", "quorate/rescue"}),
      .version = TextOf(*map, {"metadata", "resourceVersion"}),
      .is_new = TextOf(*map, {"data", "new"}) == "true"};
}

absl::Status Release::WriteRecord(const FoundingRecord& record) {
  Json map = {{"apiVersion", "v1"}, {"kind", "ConfigMap"}};
  map["metadata"]["name"] = RecordName();
  // With the release's instance label, Argo CD would prune it.
  map["metadata"]["labels"]["app.kubernetes.io/name"] = "quorate";
  map["data"]["ensemble"] = record.ensemble;
  map["data"]["replaced"] = absl::StrJoin(record.replaced, " ");
  if (record.is_new) map["data"]["new"] = "true";
  if (record.version.empty())
    return api_.Send("POST", kCore, "configmaps", map).status();
  map["metadata"]["resourceVersion"] = record.version;
  return api_.Send("PUT", kCore, "configmaps/" + RecordName(), map).status();
}

absl::StatusOr<bool> Release::OpenToClients(int voters) {
  ASSIGN_OR_RETURN(std::optional<FoundingRecord> record, ReadRecord());
  if (!record || !record->is_new) return true;
  ASSIGN_OR_RETURN(const Wanted wanted, ReadWanted());
  // Writing the record would withdraw an order to rescue.
  if ((voters < 2 && wanted.replicas != 1) || !record->rescue.empty())
    return false;
  record->is_new = false;
  RETURN_IF_ERROR(WriteRecord(*record));
  return true;
}

absl::StatusOr<absl::Time> Release::ReadDeletionTime(int ordinal) {
  ASSIGN_OR_RETURN(const Json pod,
                   api_.Send("GET", kCore, "pods/" + pod_.NameOf(ordinal), {}));
  const Json grace = FieldOf(pod, {"metadata", "deletionGracePeriodSeconds"});
  return EndOfGracePeriod(pod) -
         absl::Seconds(grace.is_number_unsigned() ? grace.get<int>() : 0);
}

bool Release::StopsSoon(int ordinal, absl::Time now) {
  // The chart's grace period is half a minute longer than the wait.
  constexpr absl::Duration kLastPartOfGracePeriod = absl::Minutes(1);
  const absl::StatusOr<Json> pod =
      api_.Send("GET", kCore, "pods/" + pod_.NameOf(ordinal), {});
  return pod.ok() && now >= EndOfGracePeriod(*pod) - kLastPartOfGracePeriod;
}

absl::StatusOr<std::vector<std::string>> Release::DeleteStuckPods() {
  const auto path_of = [&](int ordinal) {
    return "pods/" + pod_.NameOf(ordinal);
  };
  std::vector<std::string> deleted;
  ASSIGN_OR_RETURN(const Wanted wanted, ReadWanted());
  ASSIGN_OR_RETURN(const Json own,
                   api_.Send("GET", kCore, path_of(pod_.ordinal), {}));
  if (RevisionOf(own) != wanted.revision) return deleted;
  ASSIGN_OR_RETURN(const auto record, ReadRecord());
  for (int ordinal = 0; ordinal < wanted.replicas; ++ordinal) {
    const auto pod = api_.Send("GET", kCore, path_of(ordinal), {});
    if (!pod.ok() || RevisionOf(*pod) == wanted.revision ||
        IsBeingDeleted(*pod) || (record && RunsMember(*pod))) {
      continue;
    }
    Json options;
    options["preconditions"]["uid"] = TextOf(*pod, {"metadata", "uid"});
    if (api_.Send("DELETE", kCore, path_of(ordinal), options).ok())
      deleted.push_back(pod_.NameOf(ordinal));
  }
  return deleted;
}

}  // namespace quorate::tools::kubernetes
