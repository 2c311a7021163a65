// StalledClients: clients of the ZooKeeper port that freeze in the middle of a
// large read or write, or read very slowly, and die some seconds later.
//
// Together they want more memory for arriving frames than one member has. Not
// thread-safe.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_STALLED_CLIENTS_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_STALLED_CLIENTS_H_

#include <cstdint>
#include <deque>
#include <string>
#include <utility>

#include "coord/base/seeded_random.h"

namespace quorate::faults {

class StalledClients {
 public:
  // `path` names a large znode.
  StalledClients(std::string path, uint64_t seed)
      : path_(std::move(path)), random_(seed) {}
  StalledClients(const StalledClients&) = delete;
  StalledClients& operator=(const StalledClients&) = delete;
  ~StalledClients() { CloseAll(); }

  // Adds a client of the member at "ADDRESS:PORT", ends the oldest if there are
  // enough, and lets the others go on. Never waits.
  void TakeTurn(const std::string& address);
  void CloseAll();

 private:
  struct Client {
    int socket = -1;
    std::string unsent;
    size_t padding_bytes = 0;  // zeros to send after `unsent`
    bool reads_slowly = false;
  };

  void Add(const std::string& address);

  const std::string path_;
  SeededRandom random_;
  std::deque<Client> clients_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_STALLED_CLIENTS_H_
