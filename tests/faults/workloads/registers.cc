// Registers: clients read and write the same few znodes, by version too.

#include "tests/faults/checkers/registers.h"

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/client/error.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/outcome.h"
#include "tests/faults/workloads/session_workload.h"
#include "tests/faults/workloads/workload.h"
#include "tests/faults/workloads/zookeeper_session.h"

namespace quorate::faults {
namespace {

constexpr uint64_t kPaths = 3;
// Then they go on with others, so that no znode's history grows too long for
// the search.
constexpr Micros kPathsLast = 12'000'000;

RegisterAnswer AnswerOf(const absl::Status& status) {
  if (client::IsError(status, "NoNode")) return RegisterAnswer::kNoNode;
  if (client::IsError(status, "NodeExists")) return RegisterAnswer::kNodeExists;
  if (client::IsError(status, "BadVersion")) return RegisterAnswer::kBadVersion;
  return RegisterAnswer::kDone;
}

client::Write WriteOf(const RegisterOperation& operation) {
  switch (operation.action) {
    case RegisterAction::kCreate:
      return client::Create{.path = operation.path, .data = operation.value};
    case RegisterAction::kDelete:
      return client::Delete{.path = operation.path,
                            .version = operation.expected_version};
    default:
      return client::SetData{.path = operation.path,
                             .data = operation.value,
                             .version = operation.expected_version};
  }
}

// Carries `operation` out; what is answered goes into it.
absl::Status Do(client::Session& session, RegisterOperation& operation) {
  if (operation.action == RegisterAction::kRead) {
    const absl::StatusOr<client::Data> read = session.GetData(operation.path);
    if (!read.ok()) return read.status();
    operation.value = read->data;
    operation.version = read->stat.version;
    return absl::OkStatus();
  }
  const absl::StatusOr<client::WriteResult> done =
      session.Write(WriteOf(operation));
  if (!done.ok()) return done.status();
  if (done->stat.has_value()) operation.version = done->stat->version;
  return absl::OkStatus();
}

class Registers : public SessionWorkload<RegisterHistory, ZooKeeperSession> {
 public:
  explicit Registers(Setting given)
      : SessionWorkload(std::move(given), 4, 12, Readers::kAtEachMember) {}

  Verdict Check(const Circumstances& /*circumstances*/) override {
    return CheckRegisters(records_);
  }

 protected:
  absl::Status Furnish(client::Session& /*session*/) override {
    return absl::OkStatus();
  }

  RegisterOperation Choose(Client& client) {
    const uint64_t dice = client.is_reader() ? 0 : client.random.Below(100);
    RegisterOperation operation = {
        .path = absl::StrCat(root(), "/", (Now() - began()) / kPathsLast, "-",
                             client.random.Below(kPaths)),
        .action = dice < 45   ? RegisterAction::kRead
                  : dice < 85 ? RegisterAction::kSet
                  : dice < 94 ? RegisterAction::kCreate
                              : RegisterAction::kDelete};
    if (operation.action == RegisterAction::kRead) return operation;
    if (operation.action != RegisterAction::kDelete) {
      operation.value =
          absl::StrCat(client.number, ".", client.records.operations.size());
    }
    if (operation.action != RegisterAction::kCreate && dice % 2 == 0) {
      // The version that this client has seen last, which others may have
      // changed meanwhile.
      operation.expected_version = 0;
      for (const RegisterOperation& seen : client.records.operations) {
        if (seen.path == operation.path && seen.version >= 0) {
          operation.expected_version = seen.version;
        }
      }
    }
    return operation;
  }

  void Turn(client::Session& session, Client& client) override {
    RegisterOperation operation = Choose(client);
    operation.call = Call::By(client.number, Now());
    const absl::Status status = Do(session, operation);
    operation.answer = AnswerOf(status);
    Record(client, std::move(operation), OutcomeOf(status));
  }

  void Record(Client& client, RegisterOperation operation, Outcome outcome) {
    End(client, operation.call, outcome);
    // A read that was not answered says nothing.
    if (outcome == Outcome::kOk || operation.action != RegisterAction::kRead) {
      client.records.operations.push_back(std::move(operation));
    }
  }

  void Collect(Client& client) override {
    Append(std::move(client.records.operations), records_.operations);
  }

  absl::Status ReadAll(client::Session& session) override {
    std::set<std::string> paths;
    for (const RegisterOperation& operation : records_.operations) {
      paths.insert(operation.path);
    }
    const int number = NewClient();
    for (const std::string& path : paths) {
      RegisterOperation read = {.call = Call::By(number, Now()), .path = path};
      const absl::Status status = Do(session, read);
      if (OutcomeOf(status) != Outcome::kOk) return status;
      read.answer = AnswerOf(status);
      read.call.End(Outcome::kOk, Now());
      records_.operations.push_back(std::move(read));
    }
    return absl::OkStatus();
  }
};

// The same operations from ZooKeeper's C client. The last reads stay native.
class ZooKeeperRegisters final : public Registers {
 public:
  using Registers::Registers;

 private:
  void TakeTurn(Client& client) override {
    ZooKeeperSession& session = client.memory;
    if (!session.Connect(setting().site, tally_, client.member)) return;
    RegisterOperation operation = Choose(client);
    operation.call = Call::By(client.number, Now());
    const ZooKeeperReply reply = session.Do(operation);
    operation.answer = reply.answer;
    operation.version = reply.version;
    if (operation.action == RegisterAction::kRead) operation.value = reply.text;
    Record(client, std::move(operation), reply.outcome);
  }
};

}  // namespace

std::unique_ptr<Workload> MakeZooKeeperRegisters(Setting setting) {
  return absl::make_unique<ZooKeeperRegisters>(std::move(setting));
}

std::unique_ptr<Workload> MakeRegisters(Setting setting) {
  return absl::make_unique<Registers>(std::move(setting));
}

}  // namespace quorate::faults
