#include "tools/subtree/pipeline.h"

#include <cstddef>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tools/common/cancellation.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

// So many requests of the largest size fit into a session's queue.
constexpr size_t kMaxInFlight = 200;

template <typename Result, typename Send>
absl::Status Run(size_t count, absl::Duration timeout, const Send& send,
                 const Pipeline::Take<Result>& take) {
  using Answer = absl::StatusOr<Result>;
  std::deque<std::future<Answer>> in_flight;
  for (size_t index = 0; index < count; ++index) {
    RETURN_IF_ERROR(CheckNotCancelled());
    while (in_flight.size() < kMaxInFlight &&
           index + in_flight.size() < count) {
      auto promise = std::make_shared<std::promise<Answer>>();
      in_flight.push_back(promise->get_future());
      send(index + in_flight.size() - 1,
           [promise](Answer answer) { promise->set_value(std::move(answer)); });
    }
    if (in_flight.front().wait_for(absl::ToChronoNanoseconds(timeout)) !=
        std::future_status::ready) {
      return TimeoutError(absl::StrCat("the ensemble did not answer within ",
                                       absl::FormatDuration(timeout)));
    }
    RETURN_IF_ERROR(take(index, in_flight.front().get()));
    in_flight.pop_front();
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status Pipeline::Write(size_t count,
                             const std::function<client::Write(size_t)>& make,
                             const Take<client::WriteResult>& take) const {
  const auto send = [&](size_t index, auto done) {
    session_.AsyncWrite(make(index), std::move(done));
  };
  return Run<client::WriteResult>(count, timeout_, send, take);
}

absl::Status Pipeline::Read(size_t count,
                            const std::function<client::Read(size_t)>& make,
                            const Take<client::ReadResult>& take) const {
  const auto send = [&](size_t index, auto done) {
    session_.AsyncRead(make(index), client::Consistency::kLinearizable,
                       std::move(done));
  };
  return Run<client::ReadResult>(count, timeout_, send, take);
}

}  // namespace quorate::tools
