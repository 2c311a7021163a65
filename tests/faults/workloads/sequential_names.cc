// Sequential names: clients create sequential znodes side by side, and list
// them.

#include "tests/faults/checkers/sequential_names.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/session_order.h"
#include "tests/faults/workloads/session_workload.h"
#include "tests/faults/workloads/workload.h"
#include "tests/faults/workloads/zookeeper_session.h"

namespace quorate::faults {
namespace {

constexpr uint64_t kParents = 2;
constexpr int kPipelineDepth = 4;

class SequentialNames
    : public SessionWorkload<SequentialHistory, ZooKeeperSession> {
 public:
  explicit SequentialNames(Setting given)
      : SessionWorkload(std::move(given), 3, 4) {}

  Verdict Check(const Circumstances& /*circumstances*/) override {
    return CheckSequentialNames(records_);
  }

 protected:
  std::string ParentOf(uint64_t i) const {
    return absl::StrCat(root(), "/", i);
  }

  absl::Status Furnish(client::Session& session) override {
    for (uint64_t i = 0; i < kParents; ++i) {
      const absl::Status made =
          session.Write(client::Create{.path = ParentOf(i)}).status();
      if (!made.ok()) return made;
    }
    return absl::OkStatus();
  }

  void Turn(client::Session& session, Client& client) override {
    const std::string parent = ParentOf(client.random.Below(kParents));
    if (client.random.Below(8) == 0) {
      SequentialListing listing = {.call = Call::By(client.number, Now()),
                                   .parent = parent};
      absl::StatusOr<client::Children> children = session.GetChildren(parent);
      End(client, listing.call, children.status());
      if (!children.ok()) return;
      listing.names = std::move(children->names);
      client.records.listings.push_back(std::move(listing));
      return;
    }
    // Of one counter, whatever they are called.
    SequentialCreate create = {
        .call = Call::By(client.number, Now()),
        .asked = absl::StrCat(
            parent, client.random.Below(2) == 0 ? "/job-" : "/work-")};
    const absl::StatusOr<client::WriteResult> done = session.Write(
        client::Create{.path = create.asked,
                       .mode = client::CreateMode::kPersistentSequential});
    End(client, create.call, done.status());
    if (done.ok()) create.given = done->path;
    client.records.creates.push_back(std::move(create));
  }

  void Collect(Client& client) override {
    Append(std::move(client.records.creates), records_.creates);
    Append(std::move(client.records.listings), records_.listings);
  }

  absl::Status ReadAll(client::Session& session) override {
    const int number = NewClient();
    for (uint64_t i = 0; i < kParents; ++i) {
      SequentialListing listing = {.call = Call::By(number, Now()),
                                   .parent = ParentOf(i)};
      absl::StatusOr<client::Children> children =
          session.GetChildren(listing.parent);
      if (!children.ok()) return children.status();
      listing.call.End(Outcome::kOk, Now());
      listing.names = std::move(children->names);
      records_.listings.push_back(std::move(listing));
    }
    return absl::OkStatus();
  }
};

// Pipelined creates from ZooKeeper's C client. Only the last reads list them.
class ZooKeeperSequentialNames final : public SequentialNames {
 public:
  using SequentialNames::SequentialNames;

  Verdict Check(const Circumstances& circumstances) override {
    Verdict verdict = SequentialNames::Check(circumstances);
    for (const SequentialListing& listing : records_.listings) {
      if (verdict.ok()) verdict = CheckSessionOrder(listing);
    }
    return verdict;
  }

 private:
  void TakeTurn(Client& client) override {
    ZooKeeperSession& session = client.memory;
    if (!session.Connect(setting().site, tally_)) return;
    const std::string parent = ParentOf(client.random.Below(kParents));
    std::vector<SequentialCreate>& creates = client.records.creates;
    auto next = creates.size();
    std::vector<ZooKeeperSession::Pending> pipeline;
    for (int i = 0; i < kPipelineDepth; ++i) {
      creates.push_back(
          {.call = Call::By(client.number, Now()),
           .asked = absl::StrCat(parent, "/", absl::Hex(session.id()), "_",
                                 creates.size(), "_")});
      pipeline.push_back(session.CreateSequential(creates.back().asked));
    }
    for (ZooKeeperSession::Pending& pending : pipeline) {
      SequentialCreate& create = creates[next++];
      const ZooKeeperReply reply = session.Await(std::move(pending));
      End(client, create.call, reply.outcome);
      create.given = reply.text;
    }
  }
};

}  // namespace

std::unique_ptr<Workload> MakeZooKeeperSequentialNames(Setting setting) {
  return absl::make_unique<ZooKeeperSequentialNames>(std::move(setting));
}

std::unique_ptr<Workload> MakeSequentialNames(Setting setting) {
  return absl::make_unique<SequentialNames>(std::move(setting));
}

}  // namespace quorate::faults
