#include "tools/quorate/verbs/tree/subtree_import.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/session.h"
#include "coord/credential/digest.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/text.h"
#include "tools/quorate/verbs/tree/pipeline.h"

namespace quorate::tools {
namespace {

constexpr char kNoAuthAdvice[] =
    "log in with --auth as a user whom the ACL allows. This tool cannot log in "
    "by SASL, so below such ACLs act as a super user: run `echo -n "
    "super:PASSWORD | openssl sha1 -binary | base64`, restart the members one "
    "by one with --super-users digest:super:OUTPUT, and repeat this command "
    "with --auth digest:super:PASSWORD";

absl::Status WithLoginAdvice(const absl::Status& status) {
  return client::IsError(status, "NoAuth") ? WithHint(status, kNoAuthAdvice)
                                           : status;
}

// Members of earlier releases make the write, but ignore the counters.
bool LacksCounters(const client::Write& write,
                   const client::WriteResult& result) {
  std::optional<client::Restoration> saved;
  if (const auto* create = std::get_if<client::Create>(&write))
    saved = create->restoration;
  if (const auto* set = std::get_if<client::SetData>(&write))
    saved = set->restoration;
  return saved && result.stat &&
         (result.stat->version < saved->version ||
          SequenceOf(*result.stat) < saved->sequence);
}

}  // namespace

absl::Status MoveSubtree(Subtree& subtree, const std::string& root) {
  const std::string from = subtree.front().path;
  for (client::Create& znode : subtree) {
    const absl::string_view below =
        absl::StripPrefix(absl::StripPrefix(znode.path, from), "/");
    znode.path = below.empty() ? root : tree::JoinPath(root, below);
    RETURN_IF_ERROR(CheckPath(znode.path));
  }
  return absl::OkStatus();
}

bool SubtreeImport::NeedsLogin(size_t index) const {
  const client::Create& znode = subtree_[index];
  const bool has_children =
      index + 1 < subtree_.size() &&
      tree::IsAtOrBelow(subtree_[index + 1].path, znode.path);
  return has_children && !znode.acl.empty() &&
         std::ranges::none_of(znode.acl, [](const client::AclEntry& entry) {
           return (entry.permissions & client::kCreate) != 0 &&
                  (entry.scheme == "world" || entry.scheme == "auth");
         });
}

client::Acl SubtreeImport::AclWithLogin(client::Acl acl) const {
  if (acl.size() == tree::kMaxAclEntries) acl.pop_back();
  acl.push_back({.permissions = tree::kAllPermissions,
                 .scheme = "digest",
                 .id = login_id_});
  return acl;
}

void SubtreeImport::PlanMissing(size_t index) {
  client::Create znode = subtree_[index];
  const std::string parent(tree::ParentPath(znode.path));
  if (done_.contains(znode.path) || absent_.contains(parent)) {
    absent_.insert(znode.path);
    return;
  }
  created_.push_back(znode.path);
  client::Restoration saved = znode.restoration.value_or(client::Restoration());
  if (saved.sequence != 0) counting_.insert(znode.path);
  saved.counted_by_parent = counting_.contains(parent);
  if (NeedsLogin(index)) {
    acls_.push_back({.path = znode.path, .acl = znode.acl});
    znode.acl = AclWithLogin(std::move(znode.acl));
    // Setting the real ACL raises it again.
    saved.aversion =
        static_cast<int32_t>(static_cast<uint32_t>(saved.aversion) - 1);
  }
  if (saved != client::Restoration()) znode.restoration = saved;
  writes_.emplace_back(std::move(znode));
}

void SubtreeImport::PlanExisting(const client::Create& znode,
                                 const client::Data& data,
                                 const client::Acl& acl) {
  const client::Restoration saved =
      znode.restoration.value_or(client::Restoration());
  const int32_t sequence = SequenceOf(data.stat);
  const bool is_unfinished =
      !login_id_.empty() && acl == AclWithLogin(znode.acl);
  const bool is_done = done_.contains(znode.path);
  // A child that its parent does not count lowers the parent's cversion. So
  // that happens only below a znode that this import has created.
  if ((is_done || is_unfinished) && saved.sequence != 0 &&
      sequence <= saved.sequence)
    counting_.insert(znode.path);
  const bool is_behind =
      sequence < saved.sequence || data.stat.version < saved.version ||
      (!is_unfinished && data.stat.aversion < saved.aversion);
  // A file without counters is too old to tell null data from empty data.
  const bool other_data =
      !is_done && (data.data != znode.data ||
                   (znode.restoration && data.null_data != saved.null_data));
  const bool other_acl =
      !is_done && !is_unfinished && !znode.acl.empty() && acl != znode.acl;
  if (other_data || other_acl) changed_.push_back(znode.path);
  if (other_acl || is_unfinished)
    acls_.push_back({.path = znode.path, .acl = znode.acl});
  if (other_data) {
    client::SetData set{znode.path, znode.data};
    if (saved.null_data || is_behind) set.restoration = saved;
    writes_.emplace_back(std::move(set));
  } else if (is_behind) {
    // Else a version or a sequential name would be used again.
    client::SetData set{znode.path, data.data, data.stat.version};
    set.restoration = client::Restoration{saved.version, saved.aversion,
                                          saved.sequence, data.null_data};
    writes_.emplace_back(std::move(set));
  }
}

absl::Status SubtreeImport::PlanZnode(
    size_t index, const absl::StatusOr<client::ReadResult>& data,
    const absl::StatusOr<client::ReadResult>& acl) {
  if (client::IsError(data.status(), "NoNode")) {
    PlanMissing(index);
    return absl::OkStatus();
  }
  const client::Create& znode = subtree_[index];
  if (done_.contains(znode.path) && client::IsError(data.status(), "NoAuth")) {
    if (znode.restoration && znode.restoration->sequence != 0)
      counting_.insert(znode.path);
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(data.status());
  RETURN_IF_ERROR(acl.status());
  PlanExisting(znode, std::get<client::Data>(*data),
               std::get<client::AclAndStat>(*acl).acl);
  return absl::OkStatus();
}

absl::Status SubtreeImport::Plan() {
  ASSIGN_OR_RETURN(client::Session * session, context_.Session());
  const Progress progress(context_.console(),
                          "comparing with the existing znodes");
  for (size_t i = 0; i < subtree_.size() && login_id_.empty(); ++i) {
    if (!NeedsLogin(i)) continue;
    login_ = GetImportLogin();
    ASSIGN_OR_RETURN(login_id_, DigestId(login_.credential));
    RETURN_IF_ERROR(session->AddCredential({"digest", login_.credential}));
  }
  const auto make = [&](size_t i) -> client::Read {
    if (i % 2 == 0) return client::GetData{subtree_[i / 2].path};
    return client::GetAcl{subtree_[i / 2].path};
  };
  absl::StatusOr<client::ReadResult> data;
  const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> found) {
    if (i % 2 == 1) return PlanZnode(i / 2, data, found);
    data = std::move(found);
    return absl::OkStatus();
  };
  RETURN_IF_ERROR(WithLoginAdvice(Pipeline(*session, context_.timeout())
                                      .Read(2 * subtree_.size(), make, take)));
  writes_.insert(writes_.end(), acls_.rbegin(), acls_.rend());
  return absl::OkStatus();
}

absl::Status SubtreeImport::Apply(bool overwrite) {
  if (!changed_.empty() && !overwrite) {
    return WithHint(
        KindError(
            absl::StatusCode::kAlreadyExists, "NodeExists",
            absl::StrCat(
                "nothing was changed: ", changed_.front(),
                " exists with other data or another ACL (znodes that differ: ",
                changed_.size(), ")")),
        "pass --overwrite to replace them, or --to PATH to put the subtree "
        "elsewhere");
  }
  ASSIGN_OR_RETURN(client::Session * session, context_.Session());
  RETURN_IF_ERROR(WithLoginAdvice(
      client::EnsurePath(*session, tree::ParentPath(subtree_.front().path))));
  Progress progress(context_.console(), "writing");
  const Interrupt interrupt;
  bool lacks_counters = false;
  const auto take = [&](size_t i,
                        const absl::StatusOr<client::WriteResult>& result) {
    progress.Update(
        absl::StrCat("made ", i, " of ", writes_.size(), " writes"));
    if (result.ok()) lacks_counters |= LacksCounters(writes_[i], *result);
    return interrupt.HasCome()
               ? KindError(absl::StatusCode::kAborted, "Interrupted",
                           "the import was interrupted")
               : result.status();
  };
  const absl::Status status =
      Pipeline(*session, context_.timeout())
          .Write(writes_.size(), [&](size_t i) { return writes_[i]; }, take);
  if (lacks_counters) {
    context_.console().Warn(
        "versions, sequence counters and null data were not restored, because "
        "not every member is known to run release 0.4.0 or later. Once all are "
        "upgraded and in contact, run this command again to restore the "
        "sequence counters");
  }
  if (status.ok()) return status;
  const bool needs_auth = !login_id_.empty() && !login_.is_stored;
  return WithHint(
      status, absl::StrCat("the import is incomplete; ",
                           client::IsError(status, "NoAuth")
                               ? kNoAuthAdvice
                               : "remove the cause, and run the command again",
                           needs_auth ? ", with --overwrite --auth digest:" +
                                            login_.credential
                                      : ""));
}

}  // namespace quorate::tools
