// Multis: clients write and read several znodes at one moment.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/multi.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/session_workload.h"
#include "tests/faults/workloads/workload.h"
#include "tests/faults/workloads/zookeeper_session.h"

namespace quorate::faults {
namespace {

constexpr uint64_t kZnodes = 3;  // of a group
// Then they go on with another group, so that no history grows too long.
constexpr int64_t kGroupLastsMs = 12'000;

absl::Status Read(client::Session& session, MultiOperation& operation) {
  client::MultiRead read;
  for (const auto& [path, value] : operation.values) {
    read.ops.push_back(client::GetData{path});
  }
  const absl::StatusOr<client::ReadResult> answer =
      session.Read(std::move(read));
  if (!answer.ok()) return answer.status();
  const auto* parts =
      std::get_if<std::vector<client::MultiReadAnswer>>(&*answer);
  if (parts == nullptr || parts->size() != operation.values.size()) {
    return absl::InternalError("a multi-read was answered with something else");
  }
  size_t i = 0;
  for (auto& [path, value] : operation.values) {
    const auto* data = std::get_if<client::Data>(&(*parts)[i++]);
    // They are there from the beginning to the end.
    value = data == nullptr ? "(no such znode)" : data->data;
  }
  return absl::OkStatus();
}

// `spoiled`: its last op cannot fit, so that nothing of it may happen.
absl::Status Write(client::Session& session, const MultiOperation& operation,
                   bool spoiled) {
  client::Multi multi;
  for (const auto& [path, value] : operation.values) {
    multi.ops.push_back(client::SetData{.path = path, .data = value});
  }
  if (spoiled) {
    multi.ops.push_back(client::Check{.path = operation.values.begin()->first,
                                      .version = 1 << 30});
  }
  return session.Write(std::move(multi)).status();
}

class Multis final : public SessionWorkload<MultiHistory, ZooKeeperSession> {
 public:
  // With `uses_zookeeper`, the writes come from ZooKeeper's C client.
  Multis(Setting given, bool uses_zookeeper)
      : SessionWorkload(std::move(given), 3, 8, Readers::kAtEachMember),
        uses_zookeeper_(uses_zookeeper) {}

  Verdict Check(const Circumstances& /*circumstances*/) override {
    return CheckMultis(records_);
  }

 private:
  int64_t Groups() const { return setting().length_ms / kGroupLastsMs + 1; }
  std::string PathOf(int64_t group, uint64_t i) const {
    return absl::StrCat(root(), "/", group, "-", i);
  }

  absl::Status Furnish(client::Session& session) override {
    for (int64_t group = 0; group < Groups(); ++group) {
      client::Multi multi;
      for (uint64_t i = 0; i < kZnodes; ++i) {
        multi.ops.push_back(client::Create{.path = PathOf(group, i)});
      }
      const absl::Status made = session.Write(std::move(multi)).status();
      if (!made.ok()) return made;
    }
    return absl::OkStatus();
  }

  void Turn(client::Session& session, Client& client) override {
    const int64_t group =
        std::min(Groups() - 1, (Now() - began()) / 1'000 / kGroupLastsMs);
    MultiOperation operation = {.group = absl::StrCat(group)};
    operation.writes = !client.is_reader() && client.random.Below(2) == 0;
    const bool spoiled = operation.writes && client.random.Below(5) == 0;
    // All but one of them, or all.
    const uint64_t without = client.random.Below(kZnodes * 2);
    const std::string value =
        absl::StrCat(client.number, ".", client.records.operations.size());
    for (uint64_t i = 0; i < kZnodes; ++i) {
      if (i == without) continue;
      operation.values[PathOf(group, i)] = operation.writes ? value : "";
    }
    operation.call = Call::By(client.number, Now());
    if (uses_zookeeper_ && operation.writes) {
      if (!client.memory.Connect(setting().site, tally_)) return;
      const ZooKeeperReply reply =
          client.memory.SetAll(operation.values, spoiled);
      End(client, operation.call, reply.outcome);
      if (spoiled || reply.answer != RegisterAnswer::kDone)
        operation.call.outcome = Outcome::kFailed;
      return client.records.operations.push_back(std::move(operation));
    }
    const absl::Status status = operation.writes
                                    ? Write(session, operation, spoiled)
                                    : Read(session, operation);
    const Outcome outcome = End(client, operation.call, status);
    // An answer about the state is here a refusal of the whole; and one that
    // cannot fit must not be seen by anybody, whatever the answer was.
    if (spoiled || (outcome == Outcome::kOk && !status.ok())) {
      operation.call.outcome = Outcome::kFailed;
    }
    if (status.ok() || operation.writes) {
      client.records.operations.push_back(std::move(operation));
    }
  }

  void Collect(Client& client) override {
    Append(std::move(client.records.operations), records_.operations);
  }

  absl::Status ReadAll(client::Session& session) override {
    const int number = NewClient();
    for (int64_t group = 0; group < Groups(); ++group) {
      MultiOperation read = {.call = Call::By(number, Now()),
                             .group = absl::StrCat(group)};
      for (uint64_t i = 0; i < kZnodes; ++i) read.values[PathOf(group, i)];
      const absl::Status status = Read(session, read);
      if (!status.ok()) return status;
      read.call.End(Outcome::kOk, Now());
      records_.operations.push_back(std::move(read));
    }
    return absl::OkStatus();
  }

  const bool uses_zookeeper_;
};

}  // namespace

std::unique_ptr<Workload> MakeMultis(Setting setting) {
  return absl::make_unique<Multis>(std::move(setting), false);
}

std::unique_ptr<Workload> MakeZooKeeperMultis(Setting setting) {
  return absl::make_unique<Multis>(std::move(setting), true);
}

}  // namespace quorate::faults
