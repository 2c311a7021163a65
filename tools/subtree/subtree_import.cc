#include "tools/subtree/subtree_import.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/session.h"
#include "coord/credential/digest.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/tree/txn/restored_counters.h"
#include "tools/common/console.h"
#include "tools/common/failure.h"
#include "tools/common/interrupt.h"
#include "tools/common/text.h"
#include "tools/subtree/pipeline.h"

namespace quorate::tools {
namespace {

constexpr char kSuperUserRecipe[] =
    "run `echo -n super:PASSWORD | openssl sha1 -binary | base64`, restart the "
    "members one by one with --super-users digest:super:OUTPUT, and repeat "
    "this command with --auth digest:super:PASSWORD";

std::string NoAuthAdvice() {
  return absl::StrCat(
      "log in with --auth as a user whom the ACL allows. This tool cannot log "
      "in by SASL, so below such ACLs act as a super user: ",
      kSuperUserRecipe);
}

absl::Status WithLoginAdvice(const absl::Status& status) {
  return client::IsError(status, "NoAuth") ? WithHint(status, NoAuthAdvice())
                                           : status;
}

tree::Counters TreeCountersOf(const client::Restoration& saved) {
  return {saved.version, saved.aversion, saved.sequence};
}

bool CreateNeedsSuperUser(const client::Create& create) {
  return create.restoration &&
         tree::NeedsSuperUser(
             tree::InitialCounters(TreeCountersOf(*create.restoration)), {});
}

bool RaiseNeedsSuperUser(const client::Stat& stat,
                         const client::Restoration& saved) {
  // The write that raises the counters counts as a change of the data.
  const tree::Counters present = {
      static_cast<int32_t>(static_cast<uint32_t>(stat.version) + 1),
      stat.aversion, SequenceOf(stat)};
  return tree::NeedsSuperUser(
      tree::RaisedCounters(present, TreeCountersOf(saved)), present);
}

// Divides `count` items into batches of a few megabytes, because a Pipeline
// bounds only the number of requests in flight.
absl::Status ForEachImportBatch(
    size_t count, absl::FunctionRef<client::Create(size_t)> znode_of,
    absl::FunctionRef<absl::Status(size_t first, size_t size)> run) {
  constexpr size_t kBatchBytes = size_t{2} << 20;
  for (size_t first = 0, end = 0; first < count; first = end) {
    for (size_t bytes = 0; end < count && bytes < kBatchBytes; ++end) {
      const client::Create znode = znode_of(end);
      bytes += znode.path.size() + znode.data.size();
    }
    RETURN_IF_ERROR(run(first, end - first));
  }
  return absl::OkStatus();
}

// A closed parent has the import's own login for a while, which its children
// must not inherit. So those without an ACL get the one that the file gives the
// parent. Returns which znodes those are.
std::vector<bool> HandDownClosedAcls(Subtree& subtree) {
  const auto lets_anyone_create = [](const client::AclEntry& entry) {
    return entry.scheme == "world" &&
           (entry.permissions & client::kCreate) != 0;
  };
  std::vector<bool> inherits;
  std::map<absl::string_view, const client::Acl*> closed;
  for (client::Create& znode : subtree) {
    const auto parent = znode.acl.empty() && !closed.empty()
                            ? closed.find(tree::ParentPath(znode.path))
                            : closed.end();
    inherits.push_back(parent != closed.end());
    if (inherits.back()) znode.acl = *parent->second;
    if (!znode.acl.empty() &&
        std::ranges::none_of(znode.acl, lets_anyone_create)) {
      closed[znode.path] = &znode.acl;
    }
  }
  return inherits;
}

}  // namespace

std::string MovedPath(absl::string_view path, absl::string_view from,
                      const std::string& root) {
  const absl::string_view below =
      absl::StripPrefix(absl::StripPrefix(path, from), "/");
  return below.empty() ? root : tree::JoinPath(root, below);
}

absl::Status MoveSubtree(Subtree& subtree, const std::string& root) {
  const std::string from = subtree.front().path;
  for (client::Create& znode : subtree) {
    znode.path = MovedPath(znode.path, from, root);
    RETURN_IF_ERROR(CheckPath(znode.path));
  }
  return absl::OkStatus();
}

void PathCount::Add(const std::string& path) {
  constexpr size_t kKeptPaths = 20;
  if (size_++ < kKeptPaths) first_.push_back(path);
}

ZnodeSource SourceOfSubtree(Subtree subtree) {
  std::vector<bool> inherits = HandDownClosedAcls(subtree);
  const auto znodes = std::make_shared<const Subtree>(std::move(subtree));
  return {.size = znodes->size(),
          .get = [znodes](size_t index) { return (*znodes)[index]; },
          .inherits_acl = [inherits = std::move(inherits)](
                              size_t index) { return inherits[index]; }};
}

bool SubtreeImport::NeedsLogin(size_t index,
                               const client::Create& znode) const {
  const auto lets_create = [](const client::AclEntry& entry) {
    return (entry.permissions & client::kCreate) != 0 &&
           (entry.scheme == "world" || entry.scheme == "auth");
  };
  return !znode.acl.empty() && std::ranges::none_of(znode.acl, lets_create) &&
         index + 1 < source_.size &&
         tree::IsAtOrBelow(source_.get(index + 1).path, znode.path);
}

client::Acl SubtreeImport::AclWithLogin(client::Acl acl) const {
  if (acl.size() == tree::kMaxAclEntries) acl.pop_back();
  acl.push_back({.permissions = tree::kAllPermissions,
                 .scheme = "digest",
                 .id = login_id_});
  return acl;
}

void SubtreeImport::PlanMissing(size_t index, const client::Create& znode,
                                const Level& parent) {
  Level& own = levels_.back();
  own.stays_away = parent.stays_away || source_.is_done(znode.path);
  if (own.stays_away) {
    ++left_out_;
    return;
  }
  created_.Add(znode.path);
  topics_.NoteCreation(znode);
  own.counts_children = znode.restoration && znode.restoration->sequence != 0;
  if (NeedsLogin(index, znode))
    acls_.push_back({.index = index, .kind = Step::Kind::kSetAcl});
  steps_.push_back(
      {.index = index, .counted_by_parent = parent.counts_children});
  if (CreateNeedsSuperUser(std::get<client::Create>(MakeWrite(steps_.back()))))
    for_super_user_.Add(znode.path);
}

void SubtreeImport::PlanExisting(size_t index, const client::Create& znode,
                                 const client::Data& data,
                                 const client::Acl& acl) {
  const client::Restoration saved =
      znode.restoration.value_or(client::Restoration());
  const int32_t sequence = SequenceOf(data.stat);
  const bool is_unfinished =
      !login_id_.empty() && acl == AclWithLogin(znode.acl);
  const bool is_done = source_.is_done(znode.path);
  // A child that its parent does not count lowers the parent's cversion. So
  // that happens only below a znode that this import has created.
  levels_.back().counts_children = (is_done || is_unfinished) &&
                                   saved.sequence != 0 &&
                                   sequence <= saved.sequence;
  const bool is_behind =
      sequence < saved.sequence || data.stat.version < saved.version ||
      (!is_unfinished && data.stat.aversion < saved.aversion);
  // A file without counters is too old to tell null data from empty data.
  const bool other_data =
      !is_done && (data.data != znode.data ||
                   (znode.restoration && data.null_data != saved.null_data));
  const bool other_acl = !is_done && !is_unfinished && !znode.acl.empty() &&
                         !source_.inherits_acl(index) && acl != znode.acl;
  if (other_data || other_acl) changed_.Add(znode.path);
  topics_.NoteExisting(znode, data, other_data || is_behind);
  if (other_acl || is_unfinished)
    acls_.push_back({.index = index, .kind = Step::Kind::kSetAcl});
  const bool sets_counters = is_behind || (other_data && saved.null_data);
  if (sets_counters && RaiseNeedsSuperUser(data.stat, saved))
    for_super_user_.Add(znode.path);
  if (other_data) {
    steps_.push_back({.index = index,
                      .kind = Step::Kind::kOverwrite,
                      .sets_counters = sets_counters});
  } else if (is_behind) {
    // Else a version or a sequential name would be used again.
    steps_.push_back({.index = index,
                      .kind = Step::Kind::kRaiseCounters,
                      .null_data = data.null_data,
                      .version = data.stat.version});
    if (data.data != znode.data) kept_data_[index] = data.data;
  }
}

client::Write SubtreeImport::MakeWrite(const Step& step) const {
  client::Create znode = source_.get(step.index);
  client::Restoration saved = znode.restoration.value_or(client::Restoration());
  if (step.kind == Step::Kind::kSetAcl)
    return client::SetAcl{.path = znode.path, .acl = znode.acl};
  if (step.kind == Step::Kind::kCreate) {
    saved.counted_by_parent = step.counted_by_parent;
    if (NeedsLogin(step.index, znode)) {
      znode.acl = AclWithLogin(std::move(znode.acl));
      // Setting the real ACL raises it again.
      saved.aversion =
          static_cast<int32_t>(static_cast<uint32_t>(saved.aversion) - 1);
    }
    if (saved != client::Restoration()) znode.restoration = saved;
    return znode;
  }
  client::SetData set{znode.path, std::move(znode.data)};
  if (step.kind == Step::Kind::kOverwrite) {
    if (step.sets_counters) set.restoration = saved;
    return set;
  }
  if (const auto kept = kept_data_.find(step.index); kept != kept_data_.end())
    set.data = kept->second;
  set.version = step.version;
  set.restoration = client::Restoration{saved.version, saved.aversion,
                                        saved.sequence, step.null_data};
  return set;
}

absl::Status SubtreeImport::PlanZnode(
    size_t index, const absl::StatusOr<client::ReadResult>& data,
    const absl::StatusOr<client::ReadResult>& acl) {
  const client::Create znode = source_.get(index);
  while (!levels_.empty() &&
         !tree::IsAtOrBelow(znode.path, levels_.back().path))
    levels_.pop_back();
  const bool has_parent =
      !levels_.empty() && levels_.back().path == tree::ParentPath(znode.path);
  const Level parent = has_parent ? levels_.back() : Level();
  levels_.push_back({.path = znode.path});
  if (client::IsError(data.status(), "NoNode")) {
    PlanMissing(index, znode, parent);
    return absl::OkStatus();
  }
  if (source_.is_done(znode.path) && client::IsError(data.status(), "NoAuth")) {
    levels_.back().counts_children =
        znode.restoration && znode.restoration->sequence != 0;
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(data.status());
  RETURN_IF_ERROR(acl.status());
  PlanExisting(index, znode, std::get<client::Data>(*data),
               std::get<client::AclAndStat>(*acl).acl);
  return absl::OkStatus();
}

absl::Status SubtreeImport::Plan() {
  const Progress progress(console_, "comparing with the existing znodes");
  for (size_t i = 0; i < source_.size && login_id_.empty(); ++i) {
    if (!NeedsLogin(i, source_.get(i))) continue;
    login_ = GetImportLogin();
    ASSIGN_OR_RETURN(login_id_, DigestId(login_.credential));
    RETURN_IF_ERROR(session_.AddCredential({"digest", login_.credential}));
  }
  const auto compare = [&](size_t first, size_t size) {
    const auto make = [&](size_t i) -> client::Read {
      std::string path = source_.get(first + i / 2).path;
      if (i % 2 == 0) return client::GetData{std::move(path)};
      return client::GetAcl{std::move(path)};
    };
    absl::StatusOr<client::ReadResult> data;
    const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> found) {
      if (i % 2 == 1) return PlanZnode(first + i / 2, data, found);
      data = std::move(found);
      return absl::OkStatus();
    };
    return Pipeline(session_, timeout_).Read(2 * size, make, take);
  };
  RETURN_IF_ERROR(
      WithLoginAdvice(ForEachImportBatch(source_.size, source_.get, compare)));
  steps_.insert(steps_.end(), acls_.rbegin(), acls_.rend());
  // A client cannot ask whether it is a super user, so this only warns.
  if (for_super_user_.size() > 0) {
    console_.Warn(absl::StrCat(
        "only a super user may restore the counters of ",
        Printable(for_super_user_.first().front()),
        ", because they are close to wrapping around (such znodes: ",
        for_super_user_.size(),
        "). For any other user, the writes stop there. To act as a super "
        "user, ",
        kSuperUserRecipe));
  }
  return absl::OkStatus();
}

absl::Status SubtreeImport::Apply(bool overwrite) {
  if (changed_.size() > 0 && !overwrite) {
    return WithHint(
        KindError(
            absl::StatusCode::kAlreadyExists, "NodeExists",
            absl::StrCat(
                "nothing was changed: ", changed_.first().front(),
                " exists with other data or another ACL (znodes that differ: ",
                changed_.size(), ")")),
        "pass --overwrite to replace them, or --to PATH to put the subtree "
        "elsewhere");
  }
  RETURN_IF_ERROR(WithLoginAdvice(
      client::EnsurePath(session_, tree::ParentPath(source_.get(0).path))));
  Progress progress(console_, "writing");
  const Interrupt interrupt;
  const auto take = [&](size_t i,
                        const absl::StatusOr<client::WriteResult>& result) {
    progress.Update(absl::StrCat("made ", i, " of ", steps_.size(), " writes"));
    return interrupt.HasCome()
               ? KindError(absl::StatusCode::kAborted, "Interrupted",
                           "the import was interrupted")
               : result.status();
  };
  const auto write = [&](size_t first, size_t size) {
    return Pipeline(session_, timeout_)
        .Write(
            size, [&](size_t i) { return MakeWrite(steps_[first + i]); },
            [&](size_t i, const absl::StatusOr<client::WriteResult>& result) {
              return take(first + i, result);
            });
  };
  const absl::Status status = ForEachImportBatch(
      steps_.size(), [&](size_t i) { return source_.get(steps_[i].index); },
      write);
  if (status.ok()) return status;
  const bool needs_auth = !login_id_.empty() && !login_.is_stored;
  return WithHint(
      status, absl::StrCat("the import is incomplete; ",
                           client::IsError(status, "NoAuth")
                               ? NoAuthAdvice()
                               : "remove the cause, and run the command again",
                           needs_auth ? ", with --overwrite --auth digest:" +
                                            login_.credential
                                      : ""));
}

}  // namespace quorate::tools
