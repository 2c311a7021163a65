#include "tools/subtree/subtree_acls.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/tree/path.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/subtree/acl_rules.h"
#include "tools/subtree/pipeline.h"

namespace quorate::tools {
namespace {

// The znodes of one depth.
using AclLevel = std::vector<std::string>;

// Adds the children of `parents` to `children`, and returns the parents that
// the caller may not list, unless it can see that they have no children.
absl::StatusOr<AclLevel> ListAclLevel(const Pipeline& pipeline,
                                      const AclLevel& parents,
                                      AclLevel& children) {
  AclLevel denied;
  const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> found) {
    if (client::IsError(found.status(), "NoAuth")) {
      denied.push_back(parents[i]);
    } else if (found.ok()) {
      for (const std::string& name : std::get<client::Children>(*found).names) {
        std::string path = tree::JoinPath(parents[i], name);
        if (path != tree::kSystemPath && path != broker::kRootPath)
          children.push_back(std::move(path));
      }
    } else if (!client::IsError(found.status(), "NoNode")) {
      return found.status();
    }
    return absl::OkStatus();
  };
  RETURN_IF_ERROR(pipeline.Read(
      parents.size(), [&](size_t i) { return client::GetChildren{parents[i]}; },
      take));
  AclLevel hidden;
  const auto count = [&](size_t i, absl::StatusOr<client::ReadResult> found) {
    if (client::IsError(found.status(), "NoNode")) return absl::OkStatus();
    if (!found.ok() && !client::IsError(found.status(), "NoAuth"))
      return found.status();
    if (!found.ok() ||
        std::get<client::AclAndStat>(*found).stat.num_children > 0)
      hidden.push_back(denied[i]);
    return absl::OkStatus();
  };
  RETURN_IF_ERROR(pipeline.Read(
      denied.size(), [&](size_t i) { return client::GetAcl{denied[i]}; },
      count));
  return hidden;
}

// Leaves out a digest's hash.
std::string NameOfUser(const client::AclEntry& user) {
  return Printable(absl::StrCat(user.scheme, ":",
                                user.scheme == "digest"
                                    ? user.id.substr(0, user.id.find(':'))
                                    : user.id));
}

absl::string_view FirstPermissionOf(const client::AclEntry& user) {
  if ((user.permissions & client::kRead) != 0) return "read";
  if ((user.permissions & client::kWrite) != 0) return "write";
  if ((user.permissions & client::kCreate) != 0) return "create children of";
  if ((user.permissions & client::kDelete) != 0) return "delete children of";
  return "change the ACL of";
}

using AclCheck = absl::FunctionRef<absl::Status(const std::string& path,
                                                const client::Acl& acl)>;

// Checks the ACL of each descendant that the caller can see. Returns the first
// znode that it may not list, or an empty string.
absl::StatusOr<std::string> CheckAclsBelow(const Pipeline& pipeline,
                                           const std::string& path,
                                           AclCheck check) {
  std::string first_hidden;
  for (AclLevel level = {path}; !level.empty();) {
    AclLevel next;
    ASSIGN_OR_RETURN(const AclLevel hidden,
                     ListAclLevel(pipeline, level, next));
    if (first_hidden.empty() && !hidden.empty()) first_hidden = hidden.front();
    const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> found) {
      if (found.ok())
        return check(next[i], std::get<client::AclAndStat>(*found).acl);
      // The listing of the next level notices a NoAuth.
      return client::IsError(found.status(), "NoNode") ||
                     client::IsError(found.status(), "NoAuth")
                 ? absl::OkStatus()
                 : found.status();
    };
    RETURN_IF_ERROR(pipeline.Read(
        next.size(), [&](size_t i) { return client::GetAcl{next[i]}; }, take));
    level = std::move(next);
  }
  return first_hidden;
}

// Returns `refuse(why)` if a client could keep a permission below `path` that
// `change` takes away, or if the caller cannot check that.
absl::Status RefuseKeptPermissions(
    const Pipeline& pipeline, const std::string& path, const AclChange& change,
    absl::FunctionRef<absl::Status(absl::string_view why)> refuse) {
  if (!TakesAway(change)) return absl::OkStatus();
  const auto check = [&](const std::string& below, const client::Acl& has) {
    const auto user = FindKeptPermission(change, has);
    if (!user) return absl::OkStatus();
    return refuse(absl::StrCat(NameOfUser(*user), " could still ",
                               FirstPermissionOf(*user), " ",
                               Printable(below)));
  };
  ASSIGN_OR_RETURN(const std::string first_hidden,
                   CheckAclsBelow(pipeline, path, check));
  if (first_hidden.empty()) return absl::OkStatus();
  return refuse(absl::StrCat(
      "you may not list ", Printable(first_hidden),
      ", where users could keep the permissions that this ACL takes away"));
}

// Replaces the ACLs of descendants, and remembers the first that it leaves out.
class DescendantAclWriter {
 public:
  // The arguments must outlive it.
  DescendantAclWriter(const Pipeline& pipeline, const client::Acl& acl,
                      const std::optional<AclChange>& checked)
      : pipeline_(pipeline), acl_(acl), checked_(checked) {}

  absl::Status Replace(const AclLevel& level) {
    // An ACL's version does not show that its znode was deleted and created
    // again, so the write must follow the read closely.
    constexpr size_t kBatch = 500;
    for (size_t at = 0; at < level.size(); at += kBatch) {
      const auto batch =
          std::span(level).subspan(at, std::min(kBatch, level.size() - at));
      RETURN_IF_ERROR(ReplaceBatch({batch.begin(), batch.end()}));
    }
    return absl::OkStatus();
  }

  void NoteDenial(const absl::Status& denial) {
    refusal_.Update(
        WithHint(denial,
                 "only a part of the subtree has the new ACL; repeat the "
                 "command as a user who may read and administer the rest"));
  }

  size_t replaced() const { return replaced_; }
  const absl::Status& refusal() const { return refusal_; }

 private:
  struct Target {
    std::string path;
    std::optional<client::Stat> judged;  // empty: any ACL may be replaced
  };

  absl::Status ReplaceBatch(AclLevel paths) {
    constexpr int kMaxAttempts = 5;
    for (int i = 0; i < kMaxAttempts && !paths.empty(); ++i) {
      ASSIGN_OR_RETURN(const std::vector<Target> targets, Judge(paths));
      ASSIGN_OR_RETURN(paths, Write(targets));
    }
    if (!paths.empty())
      NoteChange(paths.front(), "was left out, because its ACL keeps changing");
    return absl::OkStatus();
  }

  absl::StatusOr<std::vector<Target>> Judge(const AclLevel& paths) {
    std::vector<Target> targets;
    if (!checked_) {
      for (const std::string& path : paths) targets.push_back({path, {}});
      return targets;
    }
    const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> found) {
      if (!found.ok()) return Tolerate(found.status());
      const auto& [has, stat] = std::get<client::AclAndStat>(*found);
      if (const auto user = FindGainedPermission(*checked_, has)) {
        NoteChange(
            paths[i],
            absl::StrCat("was left out, because it now has an ACL of its "
                         "own, and ",
                         NameOfUser(*user), " would gain permissions"));
      } else {
        targets.push_back({paths[i], stat});
      }
      return absl::OkStatus();
    };
    RETURN_IF_ERROR(pipeline_.Read(
        paths.size(), [&](size_t i) { return client::GetAcl{paths[i]}; },
        take));
    return targets;
  }

  // Returns the paths whose ACLs have changed since they were judged.
  absl::StatusOr<AclLevel> Write(const std::vector<Target>& targets) {
    AclLevel changed;
    const auto make = [&](size_t i) {
      const auto& [path, judged] = targets[i];
      return client::SetAcl{path, acl_,
                            judged ? judged->aversion : client::kAnyVersion};
    };
    const auto take = [&](size_t i, absl::StatusOr<client::WriteResult> set) {
      const auto& [path, judged] = targets[i];
      if (client::IsError(set.status(), "BadVersion")) {
        changed.push_back(path);
        return absl::OkStatus();
      }
      if (!set.ok()) return Tolerate(set.status());
      ++replaced_;
      if (judged && set->stat && set->stat->czxid != judged->czxid) {
        // The user must learn of this rather than of an earlier refusal.
        refusal_ = absl::OkStatus();
        NoteChange(path,
                   "was created again meanwhile, and has got the new ACL "
                   "without a check");
      }
      return absl::OkStatus();
    };
    RETURN_IF_ERROR(pipeline_.Write(targets.size(), make, take));
    return changed;
  }

  // Returns OK for the errors that concern only one znode.
  absl::Status Tolerate(const absl::Status& error) {
    if (client::IsError(error, "NoAuth")) {
      NoteDenial(error);
    } else if (!client::IsError(error, "NoNode")) {
      return error;
    }
    return absl::OkStatus();
  }

  void NoteChange(const std::string& path, absl::string_view what) {
    refusal_.Update(
        WithHint(KindError(absl::StatusCode::kAborted, "SubtreeChanged",
                           absl::StrCat(Printable(path), " ", what)),
                 "check it with quorate acl get. Other znodes may have been "
                 "left out too; --force replaces every ACL"));
  }

  const Pipeline& pipeline_;
  const client::Acl& acl_;
  const std::optional<AclChange>& checked_;
  size_t replaced_ = 0;
  absl::Status refusal_;
};

}  // namespace

absl::Status CheckNoPermissionKeptBelow(const Pipeline& pipeline,
                                        const std::string& path,
                                        const AclChange& change) {
  return RefuseKeptPermissions(
      pipeline, path, change, [](absl::string_view why) {
        return UsageError(absl::StrCat("nothing was changed, because ", why,
                                       "; pass --recursive to set the ACL of "
                                       "all descendants too, or --only "
                                       "to leave them as they are"));
      });
}

absl::Status CheckChildrenCreatedMeanwhile(const Pipeline& pipeline,
                                           const std::string& path,
                                           const AclChange& change,
                                           const client::Stat& checked,
                                           const client::Stat& written) {
  if (written.pzxid == checked.pzxid || written.num_children == 0)
    return absl::OkStatus();
  const absl::Status found =
      RefuseKeptPermissions(pipeline, path, change, [](absl::string_view why) {
        return KindError(absl::StatusCode::kAborted, "SubtreeChanged",
                         std::string(why));
      });
  if (found.ok()) return found;
  return WithHint(
      WithMessage(found,
                  absl::StrCat(Printable(path),
                               " has the new ACL, but a child that was "
                               "created meanwhile may have the old one: ",
                               found.message())),
      "repeat the command with --recursive, as a user who may read and "
      "administer the subtree");
}

absl::Status CheckNoPrivateOpenedBelow(const Pipeline& pipeline,
                                       const std::string& path,
                                       const AclChange& change) {
  const auto check = [&](const std::string& below, const client::Acl& has) {
    const auto user = FindGainedPermission(change, has);
    if (!user) return absl::OkStatus();
    return UsageError(absl::StrCat(
        "nothing was changed, because ", Printable(below),
        " has another ACL than ", Printable(path), ", and ", NameOfUser(*user),
        " could gain permissions there; pass --force to allow that, or to "
        "finish an interrupted run"));
  };
  ASSIGN_OR_RETURN(const std::string first_hidden,
                   CheckAclsBelow(pipeline, path, check));
  // If the change lets the caller list a descendant, `check` has refused it.
  if (first_hidden != path) return absl::OkStatus();
  return UsageError(absl::StrCat(
      "nothing was changed, because you may not list ", Printable(path),
      "; pass --force to replace the ACLs below it without a check"));
}

absl::StatusOr<SubtreeAclResult> SetSubtreeAcl(
    const Pipeline& pipeline, const std::string& path, const client::Acl& acl,
    const std::optional<AclChange>& checked) {
  SubtreeAclResult result;
  const auto set_top = [&] {
    return pipeline.Write(
        1, [&](size_t) { return client::SetAcl{.path = path, .acl = acl}; },
        [&](size_t, absl::StatusOr<client::WriteResult> set) {
          if (set.ok()) result.top = *set;
          return set.status();
        });
  };
  DescendantAclWriter writer(pipeline, acl, checked);
  // Parents come first, so that a znode that is created meanwhile inherits the
  // new ACL. That ACL may shut the caller out, or let it in, so each level is
  // listed both before and after its change.
  for (AclLevel level = {path}; !level.empty();) {
    AclLevel next;
    ASSIGN_OR_RETURN(const AclLevel before,
                     ListAclLevel(pipeline, level, next));
    RETURN_IF_ERROR(level.front() == path ? set_top() : writer.Replace(level));
    ASSIGN_OR_RETURN(const AclLevel after, ListAclLevel(pipeline, level, next));
    for (const std::string& hidden : after) {
      if (!std::ranges::binary_search(before, hidden)) continue;
      writer.NoteDenial(KindError(absl::StatusCode::kPermissionDenied, "NoAuth",
                                  "you may not list " + Printable(hidden)));
    }
    std::ranges::sort(next);
    next.erase(std::unique(next.begin(), next.end()), next.end());
    level = std::move(next);
  }
  RETURN_IF_ERROR(writer.refusal());
  result.descendants = writer.replaced();
  return result;
}

}  // namespace quorate::tools
