// FencedWriter: writes znodes for one controller, and decides when that
// controller is deposed.
//
// Every write begins with a check of the version of /broker/controller_epoch.
// Each election changes that version, so the ensemble refuses the writes of a
// former controller even if that broker has not noticed the election.
//
// Thread-safe: the group coordinator writes from its own threads.

#ifndef QUORATE_BROKER_CONTROLLER_FENCED_WRITER_H_
#define QUORATE_BROKER_CONTROLLER_FENCED_WRITER_H_

#include <atomic>
#include <functional>
#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/controller/leadership.h"
#include "broker/image/cluster_image.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::broker {

class FencedWriter {
 public:
  // `session` has won `leadership`, and must outlive the writer. `wake` is
  // called on the session's thread after an AsyncWrite() has failed.
  FencedWriter(Leadership leadership, client::Session& session,
               std::function<void()> wake);
  FencedWriter(const FencedWriter&) = delete;
  FencedWriter& operator=(const FencedWriter&) = delete;

  const ControllerToken& token() const { return leadership_.token; }
  // Use the session only for reading.
  client::Session& session() const { return session_; }

  // Writes `ops` in one multi. The first op of the result is the epoch's check.
  absl::StatusOr<client::WriteResult> Write(std::vector<client::MultiOp> ops);
  void AsyncWrite(std::vector<client::MultiOp> ops,
                  client::Callback<client::WriteResult> done);

  // Reads /broker/controller, and deposes this controller unless it owns that
  // znode. Returns an error if the read fails.
  absl::Status CheckOffice();
  // Deletes /broker/controller, so that another broker can be elected.
  absl::Status StepDown(const char* reason);
  // `reason` must be a literal.
  void Depose(const char* reason);

  // Returns null while this broker is still the controller.
  const char* deposed_reason() const;
  bool is_deposed() const { return deposed_reason() != nullptr; }
  bool has_stepped_down() const { return has_stepped_down_; }

 private:
  // The callbacks of AsyncWrite() share it, because they may outlive the
  // writer.
  struct Verdict {
    void Record(const absl::Status& written);

    std::atomic<const char*> deposed_reason = nullptr;
  };

  client::Multi WithFence(std::vector<client::MultiOp> ops) const;

  const Leadership leadership_;
  client::Session& session_;
  const std::function<void()> wake_;
  const std::shared_ptr<Verdict> verdict_ = std::make_shared<Verdict>();
  std::atomic<bool> has_stepped_down_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_FENCED_WRITER_H_
