#include "tools/quorate/verbs/tree/topic_guard.h"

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
    "To get topics back with their records, stop the members, and only "
    "then the brokers. Keep their "
    "directories. Then run `quorate snapshot from-log` with --before, `quorate "
    "snapshot restore` and `quorate broker adopt`; see docs/recovery.md. "
    "Records that `topic delete` has erased do not return";

bool IsZnodeOfTopic(const std::string& path, const std::string& data) {
  return tree::IsAtOrBelow(path, broker::kTopicsPath) &&
         (broker::ParseConfig(path, data).ok() ||
          broker::ParsePartition(path, data, /*version=*/0).ok());
}

}  // namespace

void TopicGuard::NoteCreation(const client::Create& znode) {
  if (created_.empty() && IsZnodeOfTopic(znode.path, znode.data))
    created_ = znode.path;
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

absl::Status TopicGuard::Refuse(const char* alternative) const {
  const std::string harm =
      altered_.empty()
          ? absl::StrCat(Printable(created_),
                         " belongs to a topic of the brokers, which would "
                         "return without its records")
          : absl::StrCat(Printable(altered_),
                         " belongs to a topic of the brokers, which can lose "
                         "its records if that znode is overwritten");
  return WithHint(KindError(absl::StatusCode::kFailedPrecondition,
                            "BrokerTopics", "nothing was changed: " + harm),
                  absl::StrCat(alternative, ". ", kHowToKeepRecords));
}

absl::Status TopicGuard::CheckUndo() const {
  if (created_.empty() && altered_.empty()) return absl::OkStatus();
  return Refuse(
      "undo other subtrees one by one, or pass --to PATH for a copy, from "
      "which `quorate set` can repair an edited znode");
}

absl::Status TopicGuard::CheckImport(Context& context) const {
  constexpr char kAlternative[] =
      "export and import other subtrees one by one, or pass --to PATH for a "
      "copy";
  if (!altered_.empty()) return Refuse(kAlternative);
  if (created_.empty()) return absl::OkStatus();
  if (!resumes_import_) {
    ASSIGN_OR_RETURN(client::Session * session, context.Session());
    absl::Status root = session->Exists(broker::kRootPath).status();
    if (root.ok()) return Refuse(kAlternative);
    if (!client::IsError(root, "NoNode")) return root;
  }
  context.console().Warn(absl::StrCat(
      "the brokers' topics are imported as new, empty topics, and a broker "
      "that has their old logs will set those aside. ",
      kHowToKeepRecords));
  return absl::OkStatus();
}

}  // namespace quorate::tools
