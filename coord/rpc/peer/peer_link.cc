#include "coord/rpc/peer/peer_link.h"

#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/channel_arguments.h>
#include <grpcpp/support/status.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "coord/consensus/state/leader/transfer_window.h"
#include "coord/replica/replica.h"
#include "coord/replica/writes/txn_bound.h"
#include "coord/rpc/codec/peer_codec.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/peer/batch_buffer.h"
#include "coord/rpc/server_options.h"
#include "coord/runtime/address_book.h"
#include "coord/runtime/grpc/peer_channel.h"
#include "coord/runtime/resolve.h"

namespace quorate::rpc {
namespace {

using Clock = std::chrono::steady_clock;

// About how long a batch becomes, unless one message is longer.
constexpr size_t kBatchBytes = 1 << 20;
// Such a batch ends with the message that goes beyond it. One that a peer does
// not take would break the stream, be sent again, and break it again.
static_assert(2 * kBatchBytes + replica::kMaxTxnBytes <= kMaxMessageBytes);
// A stream that broke is not opened again before this; what is to be sent
// meanwhile is dropped.
constexpr auto kReopenAfter = std::chrono::milliseconds(50);
// When a stream breaks that was open for so long, a new one is tried at once.
// If that breaks sooner, nobody serves there.
constexpr auto kProvenAfter = std::chrono::seconds(2);
// By then a wrong member, or one that denies us, would have ended the stream.
constexpr auto kBackAfter = std::chrono::milliseconds(500);
// By then an attempt to connect would have failed, and ended the stream.
constexpr auto kConnectedAfter = std::chrono::seconds(10);
constexpr auto kIdleAfter = std::chrono::minutes(1);

const char* MethodName(PeerMethod method) {
  return method == PeerMethod::kMessages ? "/quorate.coord.v1.Peer/Messages"
                                         : "/quorate.coord.v1.Peer/Snapshots";
}

class Stream;

// `writing_` is the right to use the stream: its holder writes, or opens it, or
// lets it go.
class Link final : public PeerLink, public std::enable_shared_from_this<Link> {
 public:
  Link(std::shared_ptr<Context> context, std::string address, PeerMethod method)
      : context_(std::move(context)),
        method_(method),
        channel_(std::move(address), ChannelKind::kBetweenMembers,
                 context_->gate.gatekeeper()) {}

  bool Keep(AnyEnvelope envelope) override ABSL_LOCKS_EXCLUDED(mutex_);
  void Flush() override ABSL_LOCKS_EXCLUDED(mutex_);
  void Probe() override ABSL_LOCKS_EXCLUDED(mutex_);
  void KeepOpen() override ABSL_LOCKS_EXCLUDED(mutex_);
  bool IsDown() override ABSL_LOCKS_EXCLUDED(mutex_);
  bool IsConnected() override ABSL_LOCKS_EXCLUDED(mutex_);
  bool IsIdle() override ABSL_LOCKS_EXCLUDED(mutex_);
  void Close() override ABSL_LOCKS_EXCLUDED(mutex_);
  void AwaitClosed() override ABSL_LOCKS_EXCLUDED(mutex_);

  // By the stream.
  void Written(bool ok) ABSL_LOCKS_EXCLUDED(mutex_);
  void Ended(const Stream* stream) ABSL_LOCKS_EXCLUDED(mutex_);
  void Gone(const grpc::Status& why, Clock::duration age)
      ABSL_LOCKS_EXCLUDED(mutex_);

 private:
  struct Kept {
    AnyEnvelope envelope;
    size_t bytes = 0;
  };

  bool IsClosed() const ABSL_SHARED_LOCKS_REQUIRED(mutex_);
  bool CarriesMessages() const ABSL_SHARED_LOCKS_REQUIRED(mutex_);
  // Checks that the stream that was kept open still leads to the right address.
  void Wake() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void DropAll() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void DropOldest() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // What goes into one batch: messages of one sender.
  std::vector<AnyEnvelope> TakeBatch() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Gives `writing_` up, after letting go of a stream that ended.
  void LetGo() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Opens a stream if there is none; its end will tell.
  void ProbeNow() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // The stream to write to; nullptr: not now.
  Stream* OpenStream() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const std::shared_ptr<Context> context_;
  const PeerMethod method_;
  PeerChannel channel_;

  // Of the holder of `writing_`.
  grpc::ByteBuffer out_;
  size_t out_messages_ = 0;

  absl::Mutex mutex_;
  std::deque<Kept> kept_ ABSL_GUARDED_BY(mutex_);
  size_t kept_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  bool writing_ ABSL_GUARDED_BY(mutex_) = false;
  Stream* stream_ ABSL_GUARDED_BY(mutex_) = nullptr;  // held until let go
  bool ended_ ABSL_GUARDED_BY(mutex_) = false;        // the stream is over
  int streams_ ABSL_GUARDED_BY(mutex_) = 0;           // not gone yet
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
  bool probing_ ABSL_GUARDED_BY(mutex_) = false;  // once `writing_` is free
  Clock::time_point used_ ABSL_GUARDED_BY(mutex_) = Clock::now();
  bool was_used_ ABSL_GUARDED_BY(mutex_) = false;
  Clock::time_point woken_ ABSL_GUARDED_BY(mutex_);
  Clock::time_point opened_ ABSL_GUARDED_BY(mutex_);  // the stream
  Clock::time_point open_from_ ABSL_GUARDED_BY(mutex_);
  // Of the stream's first successful write.
  std::optional<Clock::time_point> written_ ABSL_GUARDED_BY(mutex_);
  MemberId peer_ ABSL_GUARDED_BY(mutex_);  // of the last message
  bool has_fallen_back_ ABSL_GUARDED_BY(mutex_) = false;
  bool is_lost_ ABSL_GUARDED_BY(mutex_) = false;
  // Messages may have been lost. The replica learns it once a write succeeds.
  bool has_gap_ ABSL_GUARDED_BY(mutex_) = false;
};

// The stream is held by its link from the beginning until that lets go, and
// deletes itself when all is done.
class Stream final {
 public:
  Stream(std::shared_ptr<Link> link,
         const std::shared_ptr<grpc::Channel>& channel, const char* method,
         grpc::CompletionQueue* queue)
      : link_(std::move(link)), stub_(channel) {
    stream_ = stub_.PrepareCall(&context_, method, queue);
    stream_->StartCall(&start_);
    stream_->Read(&in_, &read_);  // nothing ever comes but the end
  }

  // One at a time, and none after LetGo(). On the loop's thread.
  void Write(const grpc::ByteBuffer& message) {
    open_.fetch_add(1);
    if (started_) {
      stream_->Write(message, &write_);
    } else {
      first_ = message;  // gRPC takes none before the call has begun
    }
  }
  void Cancel() { context_.TryCancel(); }
  void LetGo() { Release(); }

 private:
  template <void (Stream::*kHandle)(bool)>
  struct Operation final : public Loop::Event {
    explicit Operation(Stream& of) : stream(of) {}
    void Ended(bool ok) override { (stream.*kHandle)(ok); }
    Stream& stream;
  };

  void OnStarted(bool) {
    started_ = true;
    if (first_.Valid()) stream_->Write(first_, &write_);
    Release();
  }
  void OnWritten(bool ok) {
    // If it fails the stream is over, and the read ends too.
    failed_ = !ok && !finishing_;
    if (failed_) return;
    link_->Written(ok);
    Release();
  }
  // First it asks why: a link that lets go cancels, which would be the answer.
  void OnRead(bool) {
    finishing_ = true;
    stream_->Finish(&status_, &finish_);
    link_->Ended(this);
    if (failed_) OnWritten(false);
  }
  void OnFinished(bool) {
    link_->Gone(status_, Clock::now() - opened_);
    Release();
  }
  void Release() {
    if (open_.fetch_sub(1) == 1) delete this;
  }

  const std::shared_ptr<Link> link_;
  const Clock::time_point opened_ = Clock::now();
  grpc::ClientContext context_;
  grpc::GenericStub stub_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream_;
  Operation<&Stream::OnStarted> start_{*this};
  Operation<&Stream::OnWritten> write_{*this};
  Operation<&Stream::OnRead> read_{*this};
  Operation<&Stream::OnFinished> finish_{*this};
  grpc::ByteBuffer in_;
  grpc::Status status_;
  bool failed_ = false;  // the write, and the link was not told yet
  bool finishing_ = false;
  bool started_ = false;
  grpc::ByteBuffer first_;  // to be written when it has
  // The link's hold, the beginning and the end of the stream, and the write
  // under way.
  std::atomic<int> open_{3};
};

bool Link::Keep(AnyEnvelope envelope) {
  const size_t bytes = SizeOf(envelope);
  absl::MutexLock lock(&mutex_);
  if (!CarriesMessages()) Wake();
  used_ = Clock::now();
  was_used_ = true;
  peer_ = std::visit([](const auto& one) { return one.to; }, envelope);
  if (closed_) {
    context_->counts.peer_dropped.fetch_add(1);
    return false;
  }
  // Beyond one window, what waits for a stalled link has been repeated since.
  if (method_ == PeerMethod::kSnapshots &&
      kept_.size() == consensus::TransferWindow::kMaxChunks) {
    DropOldest();
  }
  kept_bytes_ += bytes;
  kept_.push_back({.envelope = std::move(envelope), .bytes = bytes});
  while (kept_bytes_ > context_->options.max_peer_bytes && kept_.size() > 1) {
    DropOldest();
  }
  if (writing_) return false;
  writing_ = true;
  return true;
}

void Link::DropOldest() {
  kept_bytes_ -= kept_.front().bytes;
  kept_.pop_front();
  has_gap_ = true;
  context_->counts.peer_dropped.fetch_add(1);
}

void Link::DropAll() {
  while (!kept_.empty()) DropOldest();
}

std::vector<AnyEnvelope> Link::TakeBatch() {
  std::vector<AnyEnvelope> batch;
  size_t bytes = 0;
  while (!kept_.empty() && bytes < kBatchBytes) {
    Kept& next = kept_.front();
    if (!batch.empty() && SenderOf(next.envelope) != SenderOf(batch[0])) break;
    bytes += next.bytes;
    batch.push_back(std::move(next.envelope));
    kept_.pop_front();
  }
  kept_bytes_ -= bytes;
  return batch;
}

void Link::Flush() {
  std::vector<AnyEnvelope> batch;
  Stream* stream = nullptr;
  {
    absl::MutexLock lock(&mutex_);
    if (stream_ != nullptr && channel_.MustLeavePlaintext()) ended_ = true;
    if (closed_ || ended_) DropAll();
    if (kept_.empty()) return LetGo();
    stream = OpenStream();
    if (stream == nullptr) {
      DropAll();
      return LetGo();
    }
    batch = TakeBatch();
  }
  out_messages_ = batch.size();
  context_->counts.peer_dropped +=
      EncodePeerBatch(std::move(batch), context_->options.first_id, out_);
  // `writing_` keeps the stream.
  stream->Write(out_);
}

Stream* Link::OpenStream() {
  if (stream_ != nullptr) return stream_;
  if (Clock::now() < open_from_) return nullptr;
  written_.reset();
  opened_ = Clock::now();
  streams_ += 1;
  stream_ = new Stream(shared_from_this(), channel_.Get(), MethodName(method_),
                       context_->loop.queue());
  return stream_;
}

void Link::LetGo() {
  writing_ = false;
  if (stream_ != nullptr && (ended_ || closed_)) {
    Stream* const stream = std::exchange(stream_, nullptr);
    ended_ = false;
    has_gap_ = true;
    open_from_ = Clock::now() + kReopenAfter;
    stream->Cancel();
    stream->LetGo();
  }
  if (probing_) ProbeNow();
}

void Link::Probe() {
  absl::MutexLock lock(&mutex_);
  ProbeNow();
}

void Link::KeepOpen() {
  {
    absl::MutexLock lock(&mutex_);
    if (writing_ || closed_) return;
    writing_ = probing_ = true;
    // A stream that has carried messages for a while stays, whatever the name
    // says: the wrong member or a silent one would have ended it.
    const bool is_unproven =
        !CarriesMessages() || Clock::now() - woken_ < kConnectedAfter;
    if (stream_ != nullptr && is_unproven && channel_.HasMoved()) {
      ended_ = true;
    } else if (stream_ != nullptr &&
               Clock::now() - opened_ >= kConnectedAfter) {
      channel_.Ended(grpc::Status::OK);
    }
  }
  Flush();
}

void Link::Wake() {
  AddressBook& book = AddressBook::Get();
  if (stream_ == nullptr ||
      book.Known(channel_.address(), DeletedName::kKeepsAddress).empty())
    return;
  woken_ = Clock::now();
  book.LookUp(channel_.address());
  context_->timer.After(AddressBook::kFreshMs, [self = shared_from_this()] {
    self->context_->loop.Add([self] { self->KeepOpen(); });
  });
}

bool Link::CarriesMessages() const {
  return was_used_ && Clock::now() - used_ < kIdleAfter;
}

void Link::ProbeNow() {
  probing_ = writing_;
  if (writing_ || closed_) return;
  open_from_ = Clock::now();
  OpenStream();
}

void Link::Written(bool ok) {
  if (ok) {
    context_->counts.peer_batches_out.fetch_add(1, std::memory_order_relaxed);
    absl::MutexLock lock(&mutex_);
    if (std::exchange(has_gap_, false) && method_ == PeerMethod::kMessages) {
      context_->inbox.Post([address = channel_.address()](replica::Replica& r) {
        r.MessagesLost(address);
      });
    }
    if (is_lost_ && !written_) written_ = Clock::now();
    if (is_lost_ && Clock::now() - *written_ >= kBackAfter) {
      channel_.Ended(grpc::Status::OK);
      is_lost_ = false;
      context_->logger.Log(
          server::LogLevel::kInfo, "reached a peer again",
          {{"member", peer_.value}, {"address", channel_.address()}});
    }
  } else {
    absl::MutexLock lock(&mutex_);
    ended_ = true;
    context_->counts.peer_dropped.fetch_add(out_messages_);
  }
  Flush();
}

void Link::Ended(const Stream* stream) {
  {
    absl::MutexLock lock(&mutex_);
    if (stream != stream_) return;  // let go already
    ended_ = true;
    if (writing_) return;  // its holder will see
    writing_ = true;
  }
  Flush();
}

void Link::Gone(const grpc::Status& why, Clock::duration age) {
  absl::MutexLock lock(&mutex_);
  streams_ -= 1;
  const bool falls_back = channel_.Ended(why);
  if (closed_ || method_ != PeerMethod::kMessages || !CarriesMessages()) return;
  if (falls_back) {
    if (std::exchange(has_fallen_back_, true) && is_lost_) return;
    return context_->logger.Log(server::LogLevel::kWarn,
                                "TLS failed with a peer; trying plaintext",
                                {{"member", peer_.value},
                                 {"address", channel_.address()},
                                 {"why", why.error_message()}});
  }
  // The stream is cancelled when either side leaves plaintext.
  if (why.error_code() != grpc::StatusCode::CANCELLED &&
      !std::exchange(is_lost_, true)) {
    context_->logger.Log(server::LogLevel::kWarn, "cannot reach a peer",
                         {{"member", peer_.value},
                          {"address", channel_.address()},
                          {"why", why.error_message()}});
  }
  if (why.error_code() != grpc::StatusCode::UNAVAILABLE) return;
  if (age < kProvenAfter) {
    context_->inbox.Post([address = channel_.address()](replica::Replica& r) {
      r.PeerGone(address);
    });
    return;
  }
  ProbeNow();
}

bool Link::IsDown() {
  absl::MutexLock lock(&mutex_);
  return is_lost_ && (stream_ == nullptr || !written_.has_value());
}

bool Link::IsConnected() {
  absl::MutexLock lock(&mutex_);
  return stream_ != nullptr && !ended_ && channel_.IsConnected();
}

bool Link::IsIdle() {
  absl::MutexLock lock(&mutex_);
  return kept_.empty() && Clock::now() - used_ >= kIdleAfter;
}

void Link::Close() {
  bool claimed = false;
  {
    absl::MutexLock lock(&mutex_);
    if (closed_) return;
    closed_ = true;
    if (stream_ != nullptr) stream_->Cancel();
    if (!writing_) {
      writing_ = true;
      claimed = true;
    }
  }
  if (claimed) Flush();
}

bool Link::IsClosed() const { return closed_ && !writing_ && streams_ == 0; }

void Link::AwaitClosed() {
  absl::MutexLock lock(&mutex_);
  mutex_.Await(absl::Condition(this, &Link::IsClosed));
}

}  // namespace

std::shared_ptr<PeerLink> PeerLink::Make(std::shared_ptr<Context> context,
                                         std::string address,
                                         PeerMethod method) {
  return std::make_shared<Link>(std::move(context), std::move(address), method);
}

}  // namespace quorate::rpc
