#include "tools/quorate/verbs/tree/subtree_acls.h"

#include <algorithm>
#include <cstddef>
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

// The entries of `acl` that may read, with `auth` replaced by the caller.
absl::StatusOr<client::Acl> ReadersOfAcl(Context& context,
                                         const client::Acl& acl) {
  client::Acl readers;
  for (const client::AclEntry& entry : acl) {
    if ((entry.permissions & client::kRead) == 0) continue;
    readers.push_back(entry);
    if (entry.scheme != "auth") continue;
    for (const std::string& login : context.options().auth) {
      readers.push_back(
          {client::kRead, "digest",
           DigestId(absl::StripPrefix(login, "digest:")).value_or("")});
    }
    ASSIGN_OR_RETURN(const auto tls, TlsSource::Open(context.options().Tls()));
    if (tls == nullptr) continue;
    const auto credentials = tls->current();
    for (const std::string& id : credentials->principal().acl_ids)
      readers.push_back({client::kRead, "x509", id});
  }
  return readers;
}

// A caller without the admin permission sees "USER:x" for every digest.
bool IsMasked(const client::AclEntry& entry) {
  return entry.scheme == "digest" && entry.id.ends_with(":x");
}

bool IsAmongReaders(const client::AclEntry& entry, const client::Acl& readers) {
  return std::ranges::any_of(readers, [&](const client::AclEntry& reader) {
    return reader.scheme == entry.scheme &&
           (IsMasked(entry)
                ? reader.id.starts_with(entry.id.substr(0, entry.id.size() - 1))
                : reader.id == entry.id);
  });
}

absl::Status CheckReadersOf(const std::string& path, const client::Acl& acl,
                            const client::Acl& readers) {
  for (const client::AclEntry& entry : acl) {
    if ((entry.permissions & client::kRead) == 0 ||
        IsAmongReaders(entry, readers))
      continue;
    const std::string id = entry.scheme == "digest"
                               ? entry.id.substr(0, entry.id.find(':'))
                               : entry.id;
    return UsageError(absl::StrCat(
        "nothing was changed, because ",
        Printable(absl::StrCat(entry.scheme, ":", id)), " could still read ",
        Printable(path),
        "; pass --recursive to set the ACL of all descendants too, or --only "
        "to leave them as they are"));
  }
  return absl::OkStatus();
}

// Whether `wider` lets somebody read whom `narrower` does not name.
bool HasOtherReader(const client::Acl& wider, client::Acl narrower) {
  const auto may_not_read = [](const client::AclEntry& entry) {
    return (entry.permissions & client::kRead) == 0;
  };
  std::erase_if(narrower, may_not_read);
  if (std::ranges::count(narrower, "world", &client::AclEntry::scheme) > 0)
    return false;
  return std::ranges::any_of(wider, [&](const client::AclEntry& entry) {
    return !may_not_read(entry) && entry.scheme != "auth" &&
           !IsAmongReaders(entry, narrower);
  });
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
  ASSIGN_OR_RETURN(const client::Acl readers, ReadersOfAcl(context, acl));
  ASSIGN_OR_RETURN(client::Session * session, context.Session());
  ASSIGN_OR_RETURN(const client::AclAndStat top, session->GetAcl(path));
  const auto check = [&](const std::string& below, const client::Acl& has) {
    // The caller cannot change an ACL that is masked.
    if (std::ranges::any_of(has, IsMasked) || !HasOtherReader(top.acl, has) ||
        !HasOtherReader(readers, has)) {
      return absl::OkStatus();
    }
    return UsageError(
        absl::StrCat("nothing was changed, because ", Printable(below),
                     " is more private than ", Printable(path),
                     ", and would get new readers; pass --force to allow that, "
                     "or set the ACLs of the other znodes one by one"));
  };
  return CheckAclsBelow(context, path, check).status();
}

absl::Status CheckNoOtherReaderBelow(Context& context, const std::string& path,
                                     const client::Acl& acl) {
  ASSIGN_OR_RETURN(const client::Acl readers, ReadersOfAcl(context, acl));
  if (std::ranges::count(readers, "world", &client::AclEntry::scheme) > 0)
    return absl::OkStatus();
  const auto check = [&](const std::string& below, const client::Acl& has) {
    return CheckReadersOf(below, has, readers);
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
