#include "coord/client/recipes/paths.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::client {
namespace {

// Characters of a sequence number, at least; a "-" counts.
constexpr size_t kSequenceWidth = 10;
constexpr int kEnsureAttempts = 4;

absl::Status CreateEachOnPath(Session& session, absl::string_view path) {
  for (size_t end = path.find('/', 1);; end = path.find('/', end + 1)) {
    const std::string each(path.substr(0, end));
    const absl::Status ensured =
        Ensured(session.Write(Create{.path = each}).status(),
                [&] { return session.Exists(each).status(); });
    if (!ensured.ok()) return ensured;
    if (end == absl::string_view::npos) return absl::OkStatus();
  }
}

}  // namespace

std::string ChildPath(absl::string_view directory, absl::string_view name) {
  return directory == "/" ? absl::StrCat("/", name)
                          : absl::StrCat(directory, "/", name);
}

std::string NameOf(absl::string_view path) {
  return std::string(path.substr(path.rfind('/') + 1));
}

std::optional<int32_t> SequenceOf(absl::string_view name) {
  // npos + 1 is 0: nothing but digits.
  const size_t digits = name.find_last_not_of("0123456789") + 1;
  // "lock--000000001": the dash of the prefix, and that of the number.
  const bool negative =
      digits >= 2 && name[digits - 1] == '-' && name[digits - 2] == '-';
  const absl::string_view number = name.substr(negative ? digits - 1 : digits);
  int32_t sequence = 0;
  if (number.size() < kSequenceWidth || !absl::SimpleAtoi(number, &sequence)) {
    return std::nullopt;
  }
  return sequence;
}

bool IsBefore(int32_t a, int32_t b) {
  return static_cast<int32_t>(static_cast<uint32_t>(a) -
                              static_cast<uint32_t>(b)) < 0;
}

absl::Status Ensured(const absl::Status& created,
                     const std::function<absl::Status()>& look) {
  if (IsError(created, "NodeExists")) return absl::OkStatus();
  if (!IsError(created, "NoAuth")) return created;
  // Who may not create is refused before anybody looks whether it is there. A
  // read looks first: without a znode it is NoNode, whoever asks.
  const absl::Status found = look();
  const bool is_there = found.ok() || IsError(found, "NoAuth");
  return is_there ? absl::OkStatus() : created;
}

absl::Status EnsurePath(Session& session, absl::string_view path) {
  absl::Status status = session.Exists(std::string(path)).status();
  // A parent may be an empty container, which the leader deletes at any time.
  for (int i = 0; i < kEnsureAttempts && IsError(status, "NoNode"); ++i) {
    status = CreateEachOnPath(session, path);
  }
  return status;
}

Write IfOwn(Zxid czxid, MultiOp op) {
  std::string path = std::visit([](const auto& each) { return each.path; }, op);
  return Multi{{Check{.path = std::move(path), .czxid = czxid}, std::move(op)}};
}

bool IsGone(const absl::Status& status) {
  return IsError(status, "NoNode") || IsError(status, "BadVersion");
}

absl::StatusOr<WriteResult> CreateEphemeral(Session& session,
                                            const std::string& path,
                                            std::string data) {
  return session.Write(
      Create{.path = path,
             .data = std::move(data),
             .mode = CreateMode::kEphemeral},
      [&session, path](const absl::StatusOr<WriteResult>& created) {
        if (!created.ok()) return;
        session.AsyncWrite(IfOwn(created->zxid, Delete{path}), nullptr);
      });
}

}  // namespace quorate::client
