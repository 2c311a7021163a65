// TestDriver: drives one core as a server would, with a disk in memory. Each
// input returns what the core has sent, stored and applied because of it.

#ifndef QUORATE_COORD_CONSENSUS_TESTING_TEST_DRIVER_H_
#define QUORATE_COORD_CONSENSUS_TESTING_TEST_DRIVER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/base/bytes.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/testing/test_core.h"

namespace quorate::consensus {

struct Effects {
  // Returns the last message of this kind to member `to`, or to any member.
  template <typename Kind>
  std::optional<Kind> Sent(uint64_t to = 0) const {
    const Kind* last = nullptr;
    for (const Envelope& envelope : messages) {
      const auto* message = std::get_if<Kind>(&envelope.message);
      if (message != nullptr && (to == 0 || envelope.to.value == to))
        last = message;
    }
    if (last == nullptr) return std::nullopt;
    return *last;
  }

  int Count(EventKind kind) const {
    int count = 0;
    for (const Event& event : events) count += event.kind == kind ? 1 : 0;
    return count;
  }

  std::vector<Envelope> messages;
  std::vector<Event> events;
  bool has_written = false;
  std::string appended;  // for example "2:0 2:1"
  std::string applied;   // in the same form
  std::string reads;     // the zxid of each answered read, or "failed"
};

class TestDriver {
 public:
  TestDriver(Options options, DurableState disk)
      : options_(std::move(options)), disk_(std::move(disk)) {
    Restart();
  }

  // For the inputs that have no method here. Call Run() after them.
  Core& core() { return *core_; }
  const CoreState& state() const { return core_->state(); }
  // What would survive a crash.
  const DurableState& disk() const { return disk_; }
  const Heartbeat& last_heartbeat() const { return last_heartbeat_; }

  Effects Receive(const Envelope& envelope) {
    core_->Step(envelope);
    return Run();
  }
  Effects Receive(uint64_t from, Message message, uint64_t stamp = 0) {
    Envelope envelope =
        From(from, state().key().id.value, kEnsemble, std::move(message));
    envelope.stamp = stamp;
    return Receive(envelope);
  }
  Effects Tick(int64_t elapsed_ms) {
    core_->Tick(elapsed_ms);
    return Run();
  }
  // A refused proposal appends nothing.
  Effects Propose() {
    core_->Propose(MakeBytes("x")).IgnoreError();
    return Run();
  }
  Effects Read() {
    core_->RequestRead(/*token=*/1);
    return Run();
  }

  // No write becomes durable until Sync().
  void StallDisk() { is_stalled_ = true; }
  Effects Sync() {
    is_stalled_ = false;
    return Run();
  }
  // Crashes the member, and starts it again.
  void Restart() {
    unsynced_.clear();
    core_.emplace(options_, disk_, /*seed=*/1);
    Sync();
  }

  // Adds the outputs to `effects` until the core has nothing more to do.
  Effects Run(Effects effects = {}) {
    for (;;) {
      Output output = core_->TakeOutput();
      Collect(output, effects);
      if (output.persist_id != 0) unsynced_.push_back(std::move(output));
      if (is_stalled_ || unsynced_.empty()) return effects;
      for (const Output& write : unsynced_) Store(write);
      core_->Persisted(unsynced_.back().persist_id);
      unsynced_.clear();
    }
  }

 private:
  static void AddWord(std::string& text, const std::string& word) {
    if (!text.empty()) text += ' ';
    text += word;
  }

  void Collect(const Output& output, Effects& effects) {
    for (const Envelope& envelope : output.messages) {
      effects.messages.push_back(envelope);
      const auto* heartbeat = std::get_if<Heartbeat>(&envelope.message);
      if (heartbeat != nullptr && !heartbeat->overtakes)
        last_heartbeat_ = *heartbeat;
    }
    for (const Event& event : output.events) effects.events.push_back(event);
    if (output.persist_id != 0) effects.has_written = true;
    for (const Record& record : output.append)
      AddWord(effects.appended, ToString(record.zxid));
    for (const Record& record : output.committed)
      AddWord(effects.applied, ToString(record.zxid));
    for (const ReadResult& read : output.reads)
      AddWord(effects.reads, read.ok ? ToString(read.zxid) : "failed");
  }

  void Store(const Output& write) {
    if (write.hard_state) disk_.hard_state = *write.hard_state;
    if (write.install_snapshot) {
      disk_.snapshot = write.install_snapshot;
      disk_.log_base = write.install_snapshot->zxid;
      disk_.log.clear();
    }
    while (write.truncate_after && !disk_.log.empty() &&
           disk_.log.back().zxid > *write.truncate_after) {
      disk_.log.pop_back();
    }
    for (const Record& record : write.append) disk_.log.push_back(record);
  }

  Options options_;
  DurableState disk_;
  std::optional<Core> core_;  // never empty; a Core cannot be assigned
  bool is_stalled_ = false;
  std::vector<Output> unsynced_;
  Heartbeat last_heartbeat_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_TESTING_TEST_DRIVER_H_
