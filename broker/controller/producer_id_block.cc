#include "broker/controller/producer_id_block.h"

#include "absl/strings/str_cat.h"
#include "broker/image/znodes.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/types.h"

namespace quorate::broker {

std::optional<uint64_t> ProducerIdBlock::Take() {
  const std::scoped_lock lock(mutex_);
  if (next_ == end_) return std::nullopt;
  return next_++;
}

absl::Status ProducerIdBlock::Refill(client::Session& session) {
  if (const std::scoped_lock lock(mutex_); next_ != end_) {
    return absl::OkStatus();
  }
  for (;;) {
    ASSIGN_OR_RETURN(const client::Data counter,
                     session.GetData(kProducerIdsPath));
    ASSIGN_OR_RETURN(const int64_t block,
                     ParseCounter(kProducerIdsPath, counter.data));
    const auto written = session.Write(client::SetData{
        kProducerIdsPath, absl::StrCat(block + 1), counter.stat.version});
    // Another broker has reserved this block first.
    if (client::IsError(written.status(), "BadVersion")) continue;
    RETURN_IF_ERROR(written.status());
    const std::scoped_lock lock(mutex_);
    next_ = static_cast<uint64_t>(block) * kProducerIdBlock + 1;
    end_ = next_ + kProducerIdBlock;
    return absl::OkStatus();
  }
}

}  // namespace quorate::broker
