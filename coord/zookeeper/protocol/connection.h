// Connection: one client of the ZooKeeper port, without its socket.
//
// Bytes from the client become inputs of the replica, and the replica's
// messages become bytes for the client. Every request is passed to the replica,
// which answers in order, so one queue pairs requests with replies.
//
// The protocol cannot ask a client to retry. A connection therefore stops
// reading before the replica would refuse anything, and closes if it refuses
// nevertheless. Not thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_CONNECTION_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/consensus/membership/limits.h"
#include "coord/replica/client_message.h"
#include "coord/replica/clients/waiting_line.h"
#include "coord/replica/replica.h"
#include "coord/zookeeper/protocol/login.h"
#include "coord/zookeeper/protocol/output_queue.h"
#include "coord/zookeeper/protocol/requests.h"
#include "coord/zookeeper/protocol/stats.h"

namespace quorate::zookeeper {

struct ReplicaInput {
  struct Disconnect {};
  struct KeepAlive {};
  struct Sent {
    size_t bytes;
  };

  replica::ConnectionId connection;
  std::variant<Disconnect, replica::Hello, replica::ClientRequest, KeepAlive,
               Sent>
      input;

  void MoveInto(replica::Replica& replica);
};

// What the connections of one port share.
struct ConnectionContext {
  // The port is full while all unanswered requests together take more memory.
  size_t max_outstanding_bytes = size_t{64} << 20;
  // The same for large frames that have begun to arrive.
  size_t max_arriving_bytes = size_t{128} << 20;

  bool IsFull() const {
    return stats.outstanding_bytes >= max_outstanding_bytes;
  }
  // Returns a connection that has waited for capacity, and can Read() now.
  std::optional<replica::ConnectionId> NextWaiting() const;
  int64_t now_ms() const { return now_us / 1000; }

  LoginOptions login;
  std::function<uint64_t()> random_bits;  // for session passwords
  bool derives_passwords = false;
  int64_t now_us = 0;
  size_t max_frame_bytes = consensus::kDefaultZnodeBytes;
  std::vector<ReplicaInput> inputs;  // for the port to pass on, in order
  // Called with the client's address when a reconfig request is refused.
  std::function<void(const std::string&)> on_reconfig = [](const auto&) {};
  Stats stats;
  uint64_t arriving_bytes = 0;
  replica::WaitingLine waiting;
};

class Connection {
 public:
  enum class State : uint8_t {
    kNew,
    kWord,     // the client has sent word() instead of a handshake
    kOpening,  // waits for the session
    kServing,
    kDraining,  // reads no further request, and closes after the last reply
    kClosed,    // only output() remains to be sent
  };

  // `context` must outlive the connection.
  Connection(replica::ConnectionId id, const std::string& ip,
             ConnectionContext& context)
      : id_(id), context_(context), login_(context.login, ip) {}
  ~Connection() { Close(absl::OkStatus()); }

  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Processes the whole frames at the start of `input` for as long as there is
  // capacity, and returns how many bytes it has used.
  size_t Read(absl::string_view input);
  // Whether the last Read() has left a frame for lack of capacity. Receive no
  // more until another Read() gets past it.
  bool is_stalled() const { return is_stalled_; }
  // How much of the large frame that is arriving may be received, or 0.
  size_t reserved_bytes() const { return reserved_bytes_; }
  // The client has closed its side. Requests that were read are still executed.
  void EndOfInput();

  // Call it before the first Read().
  void AddCertificate(const std::string& subject) {
    login_.AddCertificate(subject);
  }

  // Likewise. Operators see this "host:port".
  void SetAddress(const std::string& address) { address_ = address; }

  // Likewise. The client is closed with `reason` unless it only asks "ruok".
  void Refuse(const absl::Status& reason) { refusal_ = reason; }
  const absl::Status& refusal() const { return refusal_; }

  void Deliver(const replica::ServerMessage& message);
  // `reason` is OK if there is nothing to report to an operator.
  void Close(const absl::Status& reason);

  // The caller reports what it sends of this with OnSent().
  OutputQueue& output() { return output_; }
  void OnSent(size_t bytes);
  // The client has shown a sign of life other than a request.
  void KeepAlive(bool has_taken_bytes);

  // Closes those of the port's `connections` that hold memory for which others
  // wait, with `abort`, which must call Close(). Call it regularly while
  // `context.waiting` is blocked.
  static void Reclaim(
      ConnectionContext& context,
      absl::Span<const Connection* const> connections,
      absl::FunctionRef<void(replica::ConnectionId, const absl::Status&)>
          abort);

  State state() const { return state_; }
  const absl::Status& close_reason() const { return close_reason_; }
  // Why a login has failed, or which required login was missing; otherwise OK.
  const absl::Status& login_failure() const { return login_failure_; }
  const std::string& word() const { return word_; }
  size_t outstanding() const { return pending_.size(); }
  const ClientStats& stats() const { return stats_; }
  void ResetStats() {
    stats_.received = stats_.sent = 0;
    stats_.latency = {};
  }

 private:
  struct Pending {
    // Absent if the client expects no reply: for an added identity.
    std::optional<ReplyForm> form;
    size_t bytes = 0;
    bool is_read = false;
    bool is_write = false;
    int64_t received_us = 0;
  };

  // Returns whether a frame may be processed, or else received further.
  // Both sizes include the frame's length field.
  bool MayTake(size_t frame_bytes, size_t arrived_bytes);
  bool Reserve(size_t frame_bytes, size_t arrived_bytes);
  void ReleaseReservation();
  void ReadHandshake(absl::string_view frame);
  void ReadRequest(absl::string_view frame);
  RequestBody Decode(JuteReader& in, ReplyForm& form);
  void Submit(std::optional<ReplyForm> form, RequestBody body);
  void OnReply(const replica::Reply& reply);
  void OnGoodbye(const absl::Status& status);
  void AnswerExpired();
  void Reject(absl::string_view reason);
  void Drain(const absl::Status& reason);
  void PopPending();
  void CountSent();

  const replica::ConnectionId id_;
  ConnectionContext& context_;
  Login login_;
  size_t identities_submitted_ = 0;

  State state_ = State::kNew;
  bool is_stalled_ = false;
  size_t reserved_bytes_ = 0;
  size_t arrived_bytes_ = 0;  // of the frame that has reserved memory
  // When the client last sent a part of that frame, or took bytes.
  int64_t progress_ms_ = 0;
  bool opens_session_ = false;  // instead of resuming one
  bool has_read_only_ = false;
  bool is_read_only_ = false;
  std::string address_;
  std::string password_;
  std::string word_;
  absl::Status close_reason_;
  absl::Status refusal_;
  absl::Status login_failure_;
  EnsembleId ensemble_;

  std::deque<Pending> pending_;
  size_t max_pending_ = 0;
  size_t pending_reads_ = 0;
  size_t pending_bytes_ = 0;

  OutputQueue output_;
  ClientStats stats_;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_CONNECTION_H_
