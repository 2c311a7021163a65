#include "tools/quorate/verbs/tree/subtree_acls.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "coord/credential/digest.h"
#include "coord/runtime/tls/credentials.h"
#include "coord/tree/path.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/pipeline.h"

namespace quorate::tools {
namespace {

// The znodes of one depth.
using AclLevel = std::vector<std::string>;

// Adds the children of `parents` to `children`, and returns the parents that
// the caller may not list.
absl::StatusOr<AclLevel> ListAclLevel(const Pipeline& pipeline,
                                      const AclLevel& parents,
                                      AclLevel& children) {
  AclLevel hidden;
  const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> found) {
    if (client::IsError(found.status(), "NoAuth")) {
      hidden.push_back(parents[i]);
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
  return hidden;
}

// Returns `acl` with `auth` replaced by the caller's logins.
absl::StatusOr<client::Acl> WithLogins(Context& context,
                                       const client::Acl& acl) {
  client::Acl entries;
  for (const client::AclEntry& entry : acl) {
    if (entry.scheme != "auth") {
      entries.push_back(entry);
      continue;
    }
    for (const std::string& login : context.options().auth) {
      entries.push_back(
          {entry.permissions, "digest",
           DigestId(absl::StripPrefix(login, "digest:")).value_or("")});
    }
    ASSIGN_OR_RETURN(const auto tls, TlsSource::Open(context.options().Tls()));
    if (tls == nullptr) continue;
    const auto credentials = tls->current();
    for (const std::string& id : credentials->principal().acl_ids)
      entries.push_back({entry.permissions, "x509", id});
  }
  return entries;
}

// Returns what `acl` allows those whom `user` names. A caller without the admin
// permission sees "USER:x" for every digest, which matches no password.
uint32_t PermissionsOf(const client::AclEntry& user, const client::Acl& acl) {
  uint32_t permissions = 0;
  for (const client::AclEntry& entry : acl) {
    if (entry.scheme == "world" ||
        (entry.scheme == user.scheme && entry.id == user.id))
      permissions |= entry.permissions;
  }
  return permissions;
}

// Leaves out a digest's hash.
std::string NameOfUser(const client::AclEntry& user) {
  return Printable(absl::StrCat(user.scheme, ":",
                                user.scheme == "digest"
                                    ? user.id.substr(0, user.id.find(':'))
                                    : user.id));
}

using AclCheck = absl::FunctionRef<absl::Status(const std::string& path,
                                                const client::Acl& acl)>;

// Checks the ACL of each descendant that the caller can see. Returns the first
// znode that it may not list, or an empty string.
absl::StatusOr<std::string> CheckAclsBelow(Context& context,
                                           const std::string& path,
                                           AclCheck check) {
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  const Pipeline pipeline(*session, context.timeout());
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

}  // namespace

absl::Status CheckNoPrivateOpenedBelow(Context& context,
                                       const std::string& path,
                                       const client::Acl& acl) {
  ASSIGN_OR_RETURN(const client::Acl wanted, WithLogins(context, acl));
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  ASSIGN_OR_RETURN(const client::AclAndStat top, session->GetAcl(path));
  const auto check = [&](const std::string& below, const client::Acl& has) {
    if (std::ranges::is_permutation(has, top.acl)) return absl::OkStatus();
    for (const client::AclEntry& user : wanted) {
      if ((user.permissions & ~PermissionsOf(user, has)) == 0) continue;
      return UsageError(absl::StrCat(
          "nothing was changed, because ", Printable(below),
          " has another ACL than ", Printable(path), ", and ", NameOfUser(user),
          " could gain permissions there; pass --force to allow that, or to "
          "finish an interrupted run"));
    }
    return absl::OkStatus();
  };
  ASSIGN_OR_RETURN(const std::string first_hidden,
                   CheckAclsBelow(context, path, check));
  // If the change lets the caller list a descendant, `check` has refused it.
  if (first_hidden != path) return absl::OkStatus();
  return UsageError(absl::StrCat(
      "nothing was changed, because you may not list ", Printable(path),
      "; pass --force to replace the ACLs below it without a check"));
}

absl::Status CheckNoOtherReaderBelow(Context& context, const std::string& path,
                                     const client::Acl& acl) {
  ASSIGN_OR_RETURN(const client::Acl wanted, WithLogins(context, acl));
  const auto may_read = [&](const client::AclEntry& user) {
    return (PermissionsOf(user, wanted) & client::kRead) != 0;
  };
  if (may_read({client::kRead, "world", "anyone"})) return absl::OkStatus();
  const auto check = [&](const std::string& below, const client::Acl& has) {
    for (const client::AclEntry& user : has) {
      if ((user.permissions & client::kRead) == 0 || may_read(user)) continue;
      return UsageError(absl::StrCat(
          "nothing was changed, because ", NameOfUser(user),
          " could still read ", Printable(below),
          "; pass --recursive to set the ACL of all descendants too, or --only "
          "to leave them as they are"));
    }
    return absl::OkStatus();
  };
  ASSIGN_OR_RETURN(const std::string first_hidden,
                   CheckAclsBelow(context, path, check));
  if (!first_hidden.empty()) {
    context.console().Warn(absl::StrCat(
        "you may not list ", Printable(first_hidden),
        ", so znodes there may stay readable to users whom this ACL shuts "
        "out"));
  }
  return absl::OkStatus();
}

absl::StatusOr<SubtreeAclResult> SetSubtreeAcl(Context& context,
                                               const std::string& path,
                                               const client::Acl& acl) {
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  const Pipeline pipeline(*session, context.timeout());
  SubtreeAclResult result;
  absl::Status refusal;
  // Parents come first, so that a znode that is created meanwhile inherits the
  // new ACL. That ACL may shut the caller out, or let it in, so each level is
  // listed both before and after its change.
  for (AclLevel level = {path}; !level.empty();) {
    AclLevel next;
    ASSIGN_OR_RETURN(const AclLevel before,
                     ListAclLevel(pipeline, level, next));
    const auto take = [&](size_t i, absl::StatusOr<client::WriteResult> set) {
      if (level[i] == path) {
        if (set.ok()) result.top = *set;
        return set.status();
      }
      if (set.ok()) ++result.descendants;
      if (client::IsError(set.status(), "NoAuth")) {
        refusal.Update(set.status());
      } else if (!client::IsError(set.status(), "NoNode")) {
        return set.status();
      }
      return absl::OkStatus();
    };
    RETURN_IF_ERROR(pipeline.Write(
        level.size(),
        [&](size_t i) { return client::SetAcl{.path = level[i], .acl = acl}; },
        take));
    ASSIGN_OR_RETURN(const AclLevel after, ListAclLevel(pipeline, level, next));
    for (const std::string& hidden : after) {
      if (!std::ranges::binary_search(before, hidden)) continue;
      refusal.Update(KindError(absl::StatusCode::kPermissionDenied, "NoAuth",
                               "you may not list " + Printable(hidden)));
    }
    std::ranges::sort(next);
    next.erase(std::unique(next.begin(), next.end()), next.end());
    level = std::move(next);
  }
  if (refusal.ok()) return result;
  return WithHint(refusal,
                  "only a part of the subtree has the new ACL; repeat the "
                  "command as a user who may read and administer the rest");
}

}  // namespace quorate::tools
