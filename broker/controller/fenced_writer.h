// FencedWriter: writes znodes for one controller, and decides when that
// controller is deposed.
//
// Every write begins with a check of the version of /broker/controller_epoch.
// Each election changes that version, so the ensemble refuses the writes of a
// former controller even if that broker has not noticed the election.
//
// Not thread-safe.

#ifndef QUORATE_BROKER_CONTROLLER_FENCED_WRITER_H_
#define QUORATE_BROKER_CONTROLLER_FENCED_WRITER_H_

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
  // `session` has won `leadership`, and must outlive the writer.
  FencedWriter(Leadership leadership, client::Session& session);
  FencedWriter(const FencedWriter&) = delete;
  FencedWriter& operator=(const FencedWriter&) = delete;

  const ControllerToken& token() const { return leadership_.token; }
  const Leadership& leadership() const { return leadership_; }
  // Use the session only for reading.
  client::Session& session() const { return session_; }

  // Writes `ops` in one multi. The first op of the result is the epoch's check.
  absl::StatusOr<client::WriteResult> Write(std::vector<client::MultiOp> ops);

  // Reads /broker/controller, and deposes this controller unless it owns that
  // znode. Returns an error if the read fails.
  absl::Status CheckOffice();
  // Deletes /broker/controller, so that another broker can be elected.
  absl::Status StepDown(const char* reason);
  // `reason` must be a literal. The first reason is kept.
  void Depose(const char* reason);

  // Returns null while this broker is still the controller.
  const char* deposed_reason() const;
  bool is_deposed() const { return deposed_reason() != nullptr; }
  bool has_stepped_down() const { return has_stepped_down_; }

 private:
  client::Multi WithFence(std::vector<client::MultiOp> ops) const;

  const Leadership leadership_;
  client::Session& session_;
  const char* deposed_reason_ = nullptr;
  bool has_stepped_down_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_FENCED_WRITER_H_
