// PeerNetwork: carries both kinds of messages between members, badly if told
// so. Messages go to an address; links are directed and named by the indices of
// the members. A message is lost if its link is cut when it leaves or arrives.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_PEER_NETWORK_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_PEER_NETWORK_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/consensus/state/message.h"
#include "coord/replica/peer_message.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/common/links.h"
#include "tests/simulation/member/world.h"

namespace quorate::simulation {

using PeerPayload = std::variant<consensus::Envelope, replica::PeerEnvelope>;

class PeerNetwork {
 public:
  using Receiver = std::function<void(int to, const PeerPayload&)>;

  // Member `to` finds nobody at `address` any more.
  using Loser = std::function<void(int to, const std::string& address)>;

  PeerNetwork(EnsembleWorld& world, Receiver receiver, Loser loser)
      : world_(world),
        receiver_(std::move(receiver)),
        loser_(std::move(loser)) {}

  void SetOptions(const NetworkOptions& options) { options_ = options; }
  const NetworkOptions& options() const { return options_; }

  // `address` is that of member `index`, for ever.
  void Register(const std::string& address, int index);
  void Send(int from, PeerPayload payload);

  // The process at `address` has died: most of the others notice.
  void Died(const std::string& address);

  void Cut(int from, int to) { Link(from, to).cut = true; }
  bool IsCut(int from, int to) { return Link(from, to).cut; }
  void HealCuts();
  // Messages wait so long in a router, and a cut spares those that are there.
  void Congest(int from, int to, Micros wait) { Link(from, to).wait = wait; }

 private:
  struct LinkState {
    bool cut = false;
    Micros wait = 0;
    Micros last_due = 0;
  };

  LinkState& Link(int from, int to);
  void Launch(int from, int to, PeerPayload payload);

  EnsembleWorld& world_;
  Receiver receiver_;
  Loser loser_;
  NetworkOptions options_;
  std::map<std::string, int> addresses_;
  std::vector<std::vector<LinkState>> links_;  // [from][to]
};

std::string Describe(const PeerPayload& payload);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_PEER_NETWORK_H_
