#include "tools/quorate/verbs/tree/value_watch.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/thread_limit.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

// A change of the ACL fires no event, but can make the member withhold them.
constexpr int64_t kReadAgainMs = 5'000;
constexpr int64_t kMissingZnode = -1;

bool IsWorthWaiting(const absl::Status& status) {
  return ExitCodeOf(status) == ExitCode::kUnreachable ||
         KindOf(status) == "SessionExpired" || KindOf(status) == "Overloaded";
}

const char* DescribeChangeTo(client::SessionState state) {
  if (state == client::SessionState::kConnected) return "connected again";
  return state == client::SessionState::kConnecting
             ? "lost the connection; the value may be out of date"
             : "the session has expired; opening a new one";
}

}  // namespace

ValueWatch::~ValueWatch() {
  if (watch_ && context_.in_shell())
    session_->RemoveWatch(*watch_).IgnoreError();
}

absl::StatusOr<bool> ValueWatch::PrintNext(absl::Duration timeout) {
  const client::SessionState state = session_->state();
  if (std::exchange(reported_state_, state) != state)
    context_.console().Warn(DescribeChangeTo(state));
  absl::Status status;
  if (reading_.valid()) {
    if (reading_.wait_for(absl::ToChronoMilliseconds(timeout)) !=
        std::future_status::ready) {
      return false;
    }
    absl::StatusOr<bool> printed = Print(reading_.get());
    if (printed.ok()) return printed;
    status = printed.status();
    next_read_ms_ = 0;
  } else if (state == client::SessionState::kConnected) {
    if (MonotonicMs() >= next_read_ms_) status = StartReading();
    if (reading_.valid()) return false;
  } else if (state != client::SessionState::kConnecting) {
    status = ReplaceSession();
  }
  if (!status.ok() && !IsWorthWaiting(status)) return status;
  // One read covers all events that have come.
  for (auto event = events_->Pop(timeout); event;
       event = events_->Pop(absl::ZeroDuration())) {
    next_read_ms_ = 0;
    if (event->type == client::EventType::kGap)
      context_.console().Warn("changes were missed; reading the value again");
  }
  return false;
}

// It opens the session in the background, so that a signal need not wait.
absl::Status ValueWatch::ReplaceSession() {
  if (!opening_.valid()) {
    context_
        .ForgetDestination();  // A local cluster may have other members now.
    ASSIGN_OR_RETURN(client::SessionOptions options,
                     context_.NewSessionOptions());
    options.pin = session_->pin();
    // By now, all members that the user has named may have been replaced.
    for (const std::string& voter : session_->voters()) {
      if (!options.only_endpoints &&
          std::ranges::count(options.endpoints, voter) == 0) {
        options.endpoints.push_back(voter);
      }
    }
    std::packaged_task<Opened()> open(
        [options] { return client::Session::Open(options); });
    opening_ = open.get_future();
    return TryToStartThread([&] { std::thread(std::move(open)).detach(); });
  }
  if (opening_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return absl::OkStatus();
  ASSIGN_OR_RETURN(own_session_, opening_.get());
  session_ = own_session_.get();
  watch_.reset();
  next_read_ms_ = 0;
  return absl::OkStatus();
}

// A silent member must not delay a signal, or the report of the outage.
absl::Status ValueWatch::StartReading() {
  if (!watch_) {
    ASSIGN_OR_RETURN(
        watch_, session_->AddWatch(
                    path_, client::WatchKind::kPersistent,
                    [events = events_](auto& event) { events->Push(event); }));
  }
  next_read_ms_ = MonotonicMs() + kReadAgainMs;
  const auto answer =
      std::make_shared<std::promise<absl::StatusOr<client::ReadResult>>>();
  reading_ = answer->get_future();
  session_->AsyncRead(client::GetData{path_},
                      client::Consistency::kLinearizable,
                      [answer](absl::StatusOr<client::ReadResult> read) {
                        answer->set_value(std::move(read));
                      });
  return absl::OkStatus();
}

absl::StatusOr<bool> ValueWatch::Print(
    const absl::StatusOr<client::ReadResult>& read) {
  if (KindOf(read.status()) != "NoNode") RETURN_IF_ERROR(read.status());
  const auto* data = read.ok() ? &std::get<client::Data>(*read) : nullptr;
  const int64_t zxid =
      data != nullptr ? static_cast<int64_t>(data->stat.mzxid) : kMissingZnode;
  const std::optional<int64_t> before = std::exchange(printed_, zxid);
  if (before == zxid) return false;
  const Console& console = context_.console();
  if (data == nullptr) {
    console.Warn(absl::StrCat(Printable(path_),
                              before ? " was deleted" : " does not exist",
                              "; waiting for it to be created"));
    if (console.json)
      console.Print(
          {{"event", before ? "deleted" : "missing"}, {"path", path_}});
    return false;
  }
  Json json = {{"event", "value"},
               {"path", path_},
               {"zxid", FormatZxid(data->stat.mzxid)}};
  SetDataJson(data->data, json);
  console.Print(json, absl::StripSuffix(data->data, "\n"));
  return true;
}

}  // namespace quorate::tools
