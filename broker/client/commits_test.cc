// A commit stores what was processed, and OK means that it is stored.

#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "broker/client/admin.h"
#include "broker/client/consumer.h"
#include "broker/client/offset_at.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "coord/base/status_macros.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TopicPartition Only() { return {"t", 0}; }

// A partition with 10 records, and a consumer whose group has committed 5.
struct Scene {
  explicit Scene(bool is_member) {
    cluster.AddTopic("t", 1);
    options.client.bootstrap = cluster.Addresses();
    const auto producer = *Producer::Create({.client = options.client});
    for (int i = 0; i < 10; ++i) {
      EXPECT_TRUE(producer->Send({.topic = "t"}, nullptr).ok());
    }
    EXPECT_TRUE(producer->Close(60'000).ok());
    CommitElsewhere(5);
    if (is_member) options.topics = {"t"};
    consumer = *Consumer::Create(options);
    if (!is_member) {
      EXPECT_TRUE(consumer->Assign({{Only(), std::nullopt}}).ok());
    }
    // This batch has the offsets 5 and 6.
    EXPECT_EQ(consumer->Poll(60'000)->size(), 2u);
  }

  void CommitElsewhere(int64_t offset) const {
    const auto admin = *Admin::Create(options.client);
    EXPECT_TRUE(admin->CommitOffsets("g", {{Only(), offset}}, {}).ok());
  }

  FakeCluster cluster{1};
  ConsumerOptions options = {.group = "g", .max_records = 2};
  std::unique_ptr<Consumer> consumer;
};

struct CommitCase {
  const char* name;
  absl::Status (*act)(Scene& scene);
  int64_t stored;
  absl::StatusCode code = absl::StatusCode::kOk;
  bool is_for_members = true;
};

constexpr CommitCase kCommitCases[] = {
    {"Commit", [](Scene& s) { return s.consumer->Commit(); }, 7},
    {"Close", [](Scene& s) { return s.consumer->Close(); }, 7},
    {"ordinary destruction",
     [](Scene& s) {
       s.consumer.reset();
       return absl::OkStatus();
     },
     7},
    {"destruction by an exception",
     [](Scene& s) {
       try {
         const std::unique_ptr<Consumer> owned = std::move(s.consumer);
         throw std::runtime_error("the record was not processed");
       } catch (const std::runtime_error&) {
         EXPECT_EQ(s.cluster.Members("g"), 0);
       }
       return absl::OkStatus();
     },
     5},
    {"Seek",
     [](Scene& s) -> absl::Status {
       RETURN_IF_ERROR(s.consumer->Seek(Only(), 2));
       return s.consumer->Commit();
     },
     2},
    {"SeekTo and Commit",
     [](Scene& s) -> absl::Status {
       RETURN_IF_ERROR(s.consumer->SeekTo(Only(), OffsetAt::kEarliest));
       return s.consumer->Commit();
     },
     0},
    {"SeekTo and Close",
     [](Scene& s) -> absl::Status {
       RETURN_IF_ERROR(s.consumer->SeekTo(Only(), OffsetAt::kEarliest));
       return s.consumer->Close();
     },
     0},
    {"a stale commit",
     [](Scene& s) { return s.consumer->Commit({{Only(), 3}}); }, 5},
    {"Seek after a stale commit",
     [](Scene& s) -> absl::Status {
       RETURN_IF_ERROR(s.consumer->Commit({{Only(), 3}}));
       RETURN_IF_ERROR(s.consumer->Seek(Only(), 3));
       return s.consumer->Commit();
     },
     3},
    {"a stale commit after a committed Seek",
     [](Scene& s) -> absl::Status {
       RETURN_IF_ERROR(s.consumer->Seek(Only(), 2));
       RETURN_IF_ERROR(s.consumer->Commit());
       return s.consumer->Commit({{Only(), 1}});
     },
     2},
    {"SeekTo without a leader",
     [](Scene& s) -> absl::Status {
       s.cluster.Inject(FakeCluster::Method::kListOffsets,
                        {.before = BrokerError(ErrorKind::kNoLeader, "none")});
       RETURN_IF_ERROR(s.consumer->SeekTo(Only(), OffsetAt::kEarliest));
       absl::Status status = s.consumer->Commit();
       EXPECT_TRUE(s.consumer->Assign({}).ok());
       return status;
     },
     5, absl::StatusCode::kDeadlineExceeded, /*is_for_members=*/false},
    {"Assign",
     [](Scene& s) -> absl::Status {
       RETURN_IF_ERROR(s.consumer->Assign({{Only(), 2}}));
       return s.consumer->Commit();
     },
     2, absl::StatusCode::kOk, /*is_for_members=*/false},
    {"Assign, overtaken by another consumer",
     [](Scene& s) -> absl::Status {
       RETURN_IF_ERROR(s.consumer->Assign({{Only(), 6}}));
       s.CommitElsewhere(9);
       return s.consumer->Commit();
     },
     9, absl::StatusCode::kOk, /*is_for_members=*/false},
    {"Seek, overtaken by another consumer",
     [](Scene& s) -> absl::Status {
       s.CommitElsewhere(9);
       RETURN_IF_ERROR(s.consumer->Seek(Only(), 6));
       return s.consumer->Commit();
     },
     9, absl::StatusCode::kAborted, /*is_for_members=*/false},
};

TEST(CommitsTest, TheGroupHasWhatTheConsumerWasTold) {
  for (const CommitCase& each : kCommitCases) {
    for (const bool is_member : {false, true}) {
      if (is_member && !each.is_for_members) continue;
      SCOPED_TRACE(std::string(each.name) + (is_member ? ", as member" : ""));
      Scene scene(is_member);
      const absl::Status status = each.act(scene);
      EXPECT_EQ(status.code(), each.code) << status;
      EXPECT_EQ(scene.cluster.CommittedOffset("g", Only()), each.stored);
    }
  }
}

}  // namespace
}  // namespace quorate::broker
