#include "coord/rpc/snapshot_stream.h"

#include <grpcpp/support/byte_buffer.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/bytes.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/replica/error.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/replica.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/rpc/codec/error.h"
#include "coord/rpc/codec/ids_codec.h"
#include "coord/rpc/grpc_status.h"
#include "coord/rpc/one_request_call.h"
#include "proto/coord/v1/admin.pb.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace quorate::rpc {

namespace v1 = coord::v1;

namespace {

constexpr uint64_t kPieceBytes = 1 << 20;

struct FreeState {
  void operator()(XXH3_state_t* state) const { XXH3_freeState(state); }
};

// Head, pieces and sum go out one after the other: each is read or made only
// when the one before was written.
class SnapshotStream final : public OneRequestCall {
 public:
  using Ptr = std::shared_ptr<SnapshotStream>;

  static void Start(std::shared_ptr<Context> context,
                    std::unique_ptr<Parts> parts) {
    auto stream =
        std::make_shared<SnapshotStream>(std::move(context), std::move(parts));
    stream->self_ = stream;
    stream->ReadRequest();
  }

  SnapshotStream(std::shared_ptr<Context> context, std::unique_ptr<Parts> parts)
      : OneRequestCall(context->awaited, std::move(parts)),
        context_(std::move(context)),
        sum_(XXH3_createState()) {
    XXH3_64bits_reset(sum_.get());
  }

  void End(const absl::Status& status) ABSL_LOCKS_EXCLUDED(mutex_) {
    absl::MutexLock lock(&mutex_);
    if (finished_) return;
    finished_ = true;
    Finish(ToGrpcStatus(status));
  }

 private:
  // Ends the stream also if the host destroys it without having run it.
  struct Work {
    Ptr stream;
    bool ran = false;

    ~Work() {
      if (ran) return;
      stream->End(replica::Error(replica::ErrorKind::kStopped,
                                 "this member is stopping"));
    }
  };

  // It asks for nothing: there is nothing to choose.
  void OnRequest(grpc::ByteBuffer&) override {
    auto work = std::make_shared<Work>();
    work->stream = self_;
    context_->inbox.Post([work](replica::Replica& replica) {
      work->ran = true;
      work->stream->Begin(replica);
    });
  }
  void OnNoRequest() override {
    End(MalformedError("a call has one request; found none"));
  }

  // On the replica's thread, which then hands over to the disk's.
  void Begin(replica::Replica& replica) {
    const auto& newest = replica.core().snapshot();
    if (!newest) {
      return End(absl::NotFoundError(
          "this member has no snapshot yet; take one first"));
    }
    meta_ = *newest;
    replica.BeginSave(meta_.zxid);
    is_kept_ = true;
    v1::SnapshotPart::Head& head = *part_.mutable_head();
    head.set_zxid(meta_.zxid.value());
    head.set_size_bytes(meta_.size_bytes);
    head.set_ensemble_id(
        EncodeEnsembleId(replica.core().hard_state().ensemble));
    head.set_meta(replica::EncodeSnapshotMeta(meta_));
    Write();
  }

  void OnWriteDone(bool ok) override {
    if (!ok) return End(absl::CancelledError("the caller has given up"));
    context_->disk.Run([stream = self_] { stream->Next(); });
  }

  void OnCancel() override {
    End(absl::CancelledError("the caller has given up"));
  }
  // What was asked for last may not have begun yet: it does before this.
  void OnDone() override {
    const std::shared_ptr<Context> context = context_;  // outlives this stream
    context->inbox.Post([stream = std::move(self_)](replica::Replica& replica) {
      if (stream->is_kept_) replica.EndSave(stream->meta_.zxid);
    });
  }

  // On the disk's thread.
  void Next() {
    part_.Clear();
    if (sum_sent_) return End(absl::OkStatus());
    const uint64_t length = std::min(kPieceBytes, meta_.size_bytes - offset_);
    if (length == 0) {
      part_.set_xxh3(XXH3_64bits_digest(sum_.get()));
      sum_sent_ = true;
      return Write();
    }
    const absl::StatusOr<Bytes> piece =
        context_->snapshots.ReadSnapshot(meta_.zxid, offset_, length);
    if (absl::IsNotFound(piece.status())) {
      return End(absl::UnavailableError(
          "a newer snapshot has replaced the one that was being saved; try "
          "again"));
    }
    if (!piece.ok()) return End(piece.status());
    XXH3_64bits_update(sum_.get(), (*piece)->data(), (*piece)->size());
    offset_ += length;
    part_.set_data((*piece)->data(), (*piece)->size());
    Write();
  }

  void Write() ABSL_LOCKS_EXCLUDED(mutex_) {
    grpc::ByteBuffer bytes;
    const absl::Status fits = SerializeToBuffer(part_, bytes);
    if (!fits.ok()) return End(fits);
    absl::MutexLock lock(&mutex_);
    // Afterwards the stream may have gone.
    if (!finished_) StartWrite(bytes);
  }

  const std::shared_ptr<Context> context_;
  Ptr self_;  // until OnDone()

  // Used by one after the other.
  consensus::SnapshotMeta meta_;
  uint64_t offset_ = 0;
  bool sum_sent_ = false;
  bool is_kept_ = false;  // the snapshot, for this stream
  const std::unique_ptr<XXH3_state_t, FreeState> sum_;
  v1::SnapshotPart part_;

  absl::Mutex mutex_;
  bool finished_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace

void StartSnapshotStream(std::shared_ptr<Context> context,
                         std::unique_ptr<ServerCall::Parts> parts) {
  SnapshotStream::Start(std::move(context), std::move(parts));
}

}  // namespace quorate::rpc
