#include "tools/subtree/topic_guard.h"

#include <limits>

#include "absl/strings/str_cat.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/tree/path.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

constexpr char kHowToKeepRecords[] =
    "To get topics back with their records, keep the brokers' directories, and "
    "follow \"The brokers' znodes were deleted\" in docs/recovery.md before "
    "you stop anything. `quorate broker salvage` loses the groups' offsets and "
    "the topics' settings. A restore with `quorate broker adopt DATA_DIR --ids "
    "ALL_BROKER_IDS` keeps those, but discards every application's later "
    "writes to the ensemble. "
    "Records that `topic delete` has erased do not return";

bool IsZnodeOfTopic(const std::string& path, const std::string& data) {
  return tree::IsAtOrBelow(path, broker::kTopicsPath) &&
         (broker::ParseConfig(path, data).ok() ||
          broker::ParsePartition(path, data, /*version=*/0).ok());
}

}  // namespace

absl::Status CheckBrokersCanSpare(
    const std::string& path,
    absl::FunctionRef<absl::StatusOr<client::Data>(const std::string&)>
        get_data) {
  const bool is_initial =
      path == broker::kRootPath || path == broker::kTopicsPath ||
      path == broker::kBrokersPath || path == broker::kGroupsPath ||
      path == broker::kControllerEpochPath || path == broker::kProducerIdsPath;
  if (!is_initial && !tree::IsAtOrBelow(path, broker::kTopicsPath))
    return absl::OkStatus();
  const auto found = get_data(is_initial ? broker::kRootPath : path);
  // The deletion itself says whether the znode exists, and may be deleted.
  if (client::IsError(found.status(), "NoNode") ||
      client::IsError(found.status(), "NoAuth")) {
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(found.status());
  if (is_initial ? !broker::CheckRootData(found->data).ok()
                 : !IsZnodeOfTopic(path, found->data)) {
    return absl::OkStatus();
  }
  return WithHint(
      KindError(absl::StatusCode::kFailedPrecondition, "BrokerTopics",
                absl::StrCat("nothing was deleted: the brokers would stop, or "
                             "lose records, without ",
                             Printable(path))),
      "delete a topic with `quorate topic delete NAME`; if these brokers are "
      "gone for good, or docs/recovery.md says so, pass --force");
}

void TopicGuard::NoteCreation(const client::Create& znode) {
  const std::string& path = znode.path;
  if (!IsZnodeOfTopic(path, znode.data)) return;
  const bool is_topic = broker::ParseConfig(path, znode.data).ok();
  created_[is_topic ? path : path.substr(0, path.rfind('/'))].push_back(path);
}

void TopicGuard::NoteExisting(const client::Create& znode,
                              const client::Data& found, bool is_written) {
  if (znode.path == broker::kControllerEpochPath)
    resumes_import_ = !is_written && found.stat.mzxid == found.stat.czxid;
  if (is_written && altered_.empty() &&
      (IsZnodeOfTopic(znode.path, znode.data) ||
       IsZnodeOfTopic(znode.path, found.data))) {
    altered_ = znode.path;
  }
}

absl::StatusOr<std::string> TopicGuard::FindOfLostTopic(
    client::Session& session, client::Zxid moment) const {
  for (const auto& [topic, created] : created_) {
    const absl::StatusOr<client::Data> found = session.GetData(topic);
    if (client::IsError(found.status(), "NoNode")) return created.front();
    RETURN_IF_ERROR(found.status());
    if (!broker::ParseConfig(topic, found->data).ok() ||
        found->stat.czxid > moment) {
      return created.front();
    }
  }
  return "";
}

absl::Status TopicGuard::RefusePartitions() const {
  if (created_.empty() || resumes_import_) return absl::OkStatus();
  const std::string path = Printable(created_.begin()->second.front());
  const std::string command = absl::StrCat("quorate undo ", path, " DATA_DIR");
  return WithHint(
      AdvisingCommand(
          KindError(
              absl::StatusCode::kFailedPrecondition, "BrokerTopics",
              absl::StrCat("nothing was changed: ", path,
                           " is a partition of a live topic, which can lose "
                           "records if its leader or in-sync replicas have "
                           "changed since the export")),
          command),
      absl::StrCat("`", command, "` restores its last state. ",
                   kHowToKeepRecords));
}

absl::Status TopicGuard::Refuse(const std::string& created,
                                const char* alternative) const {
  const std::string harm =
      altered_.empty()
          ? absl::StrCat(Printable(created),
                         " belongs to a topic of the brokers, which would "
                         "return without its records")
          : absl::StrCat(Printable(altered_),
                         " belongs to a topic of the brokers, which can lose "
                         "its records if that znode is overwritten");
  return WithHint(KindError(absl::StatusCode::kFailedPrecondition,
                            "BrokerTopics", "nothing was changed: " + harm),
                  absl::StrCat(alternative, ". ", kHowToKeepRecords));
}

absl::Status TopicGuard::CheckUndo(client::Session& session,
                                   client::Zxid moment) const {
  ASSIGN_OR_RETURN(const std::string created, FindOfLostTopic(session, moment));
  if (created.empty() && altered_.empty()) return absl::OkStatus();
  return Refuse(
      created,
      "undo other subtrees one by one, or pass --to PATH for a copy, from "
      "which `quorate set` can repair an edited znode");
}

absl::Status TopicGuard::CheckImport(client::Session& session,
                                     const Console& console) const {
  constexpr char kAlternative[] =
      "export and import other subtrees one by one, or pass --to PATH for a "
      "copy";
  // An export does not record when it was made.
  ASSIGN_OR_RETURN(
      const std::string created,
      FindOfLostTopic(session, std::numeric_limits<client::Zxid>::max()));
  if (!altered_.empty()) return Refuse(created, kAlternative);
  if (created.empty()) return RefusePartitions();
  if (!resumes_import_) {
    absl::Status root = session.Exists(broker::kRootPath).status();
    if (root.ok()) return Refuse(created, kAlternative);
    if (!client::IsError(root, "NoNode")) return root;
  }
  console.Warn(absl::StrCat(
      "the brokers' topics are imported as new, empty topics, and a broker "
      "that has their old logs will set those aside. ",
      kHowToKeepRecords));
  return absl::OkStatus();
}

}  // namespace quorate::tools
