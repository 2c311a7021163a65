#include "coord/zookeeper/sasl_users.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/text_file.h"
#include "coord/zookeeper/protocol/login.h"

namespace quorate::zookeeper {
namespace {

constexpr size_t kMaxUsersFileBytes = size_t{1} << 20;
constexpr int64_t kPollMs = 1'000;

absl::StatusOr<SaslUsers> ParseSaslUsers(absl::string_view text) {
  SaslUsers users;
  int number = 0;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    ++number;
    const absl::string_view stripped = absl::StripAsciiWhitespace(line);
    if (stripped.empty() || stripped.front() == '#') continue;
    const auto error = [number](absl::string_view reason) {
      return absl::InvalidArgumentError(
          absl::StrCat("line ", number, ": ", reason));
    };
    const std::pair<absl::string_view, absl::string_view> entry =
        absl::StrSplit(stripped, absl::MaxSplits(':', 1));
    const auto& [user, password] = entry;
    if (user.empty() || password.empty() || absl::StrContains(line, '\0') ||
        !IsText(line)) {
      return error("expected user:password, in UTF-8");
    }
    if (absl::ascii_isspace(user.back()) ||
        absl::ascii_isspace(password.front())) {
      return error("expected user:password; found a space beside the colon");
    }
    if (!users.emplace(user, password).second)
      return error("this user is listed twice");
  }
  if (users.empty()) {
    return absl::InvalidArgumentError(
        "expected lines of user:password; found none");
  }
  return users;
}

}  // namespace

absl::StatusOr<SaslUsers> ReadSaslUsers(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text,
                   ReadTextFile(path, kMaxUsersFileBytes));
  absl::StatusOr<SaslUsers> users = ParseSaslUsers(text);
  if (users.ok()) return users;
  return absl::InvalidArgumentError(
      absl::StrCat(path, ": ", users.status().message()));
}

SaslUsersFile::SaslUsersFile(std::string path, SaslUsers users,
                             server::Logger& logger)
    : path_(std::move(path)),
      logger_(logger),
      users_(std::make_shared<SaslUsers>(std::move(users))) {
  timer_.After(kPollMs, [this] { Poll(); });
}

std::shared_ptr<SaslUsers> SaslUsersFile::users() const {
  const std::scoped_lock lock(mutex_);
  return users_;
}

void SaslUsersFile::Poll() {
  absl::StatusOr<SaslUsers> read = ReadSaslUsers(path_);
  if (read.ok() && *read != *users()) {
    const std::scoped_lock lock(mutex_);
    users_ = std::make_shared<SaslUsers>(*read);
    logger_.Log(server::LogLevel::kInfo, "loaded new SASL users",
                {{"users", read->size()}});
  } else if (!read.ok() && read.status() != last_read_) {
    logger_.Log(
        server::LogLevel::kWarn,
        "the SASL users file cannot be used; keeping the previous users",
        {{"why", read.status().message()}});
  }
  last_read_ = read.status();
  timer_.After(kPollMs, [this] { Poll(); });
}

}  // namespace quorate::zookeeper
