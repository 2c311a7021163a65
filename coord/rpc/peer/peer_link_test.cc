#include "coord/rpc/peer/peer_link.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/bytes.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/leader/transfer_window.h"
#include "coord/consensus/state/message.h"
#include "coord/host/host.h"
#include "coord/rpc/context.h"
#include "coord/rpc/server_options.h"
#include "gtest/gtest.h"

namespace quorate::rpc {
namespace {

class NoReplica final : public ReplicaHost, public SnapshotSource {
 public:
  void Post(Work) override {}
  absl::StatusOr<Bytes> ReadSnapshot(consensus::Zxid, uint64_t,
                                     uint64_t) override {
    return Bytes();
  }
};

// Which of 100 pieces wait if the link can write none of them.
std::vector<size_t> WaitingPieces(PeerMethod method) {
  NoReplica host;
  server::Logger logger(server::LogLevel::kError, server::LogFormat::kText);
  Gatekeeper gatekeeper(nullptr, logger);
  const auto context = std::make_shared<Context>(ServerOptions(), host, host,
                                                 gatekeeper, logger);
  const auto link = PeerLink::Make(context, "nowhere:1", method);
  std::vector<std::weak_ptr<const absl::string_view>> pieces;
  for (size_t i = 0; i < 100; ++i) {
    consensus::SnapshotChunk chunk;
    chunk.data = MakeBytes("a piece");
    pieces.push_back(chunk.data);
    consensus::Envelope envelope;
    envelope.message = std::move(chunk);
    // The first one asks for a Flush(), which does not come.
    EXPECT_EQ(link->Keep(std::move(envelope)), i == 0);
  }
  std::vector<size_t> waiting;
  for (size_t i = 0; i < pieces.size(); ++i) {
    if (!pieces[i].expired()) waiting.push_back(i);
  }
  return waiting;
}

TEST(PeerLinkTest, OfASnapshotOnlyTheNewestWindowWaits) {
  const std::vector<size_t> waiting = WaitingPieces(PeerMethod::kSnapshots);
  ASSERT_EQ(waiting.size(), consensus::TransferWindow::kMaxChunks);
  EXPECT_EQ(waiting.back(), 99u);
  EXPECT_EQ(WaitingPieces(PeerMethod::kMessages).size(), 100u);
}

}  // namespace
}  // namespace quorate::rpc
