// Site: members and brokers as processes of this machine, joined by links.
//
// Everything stands below one directory: member-N/data and broker-N/data, with
// a log beside each that is never shortened. No process outlives the site, nor
// this program, nor the thread that has started it.
//
// All that starts or stops anything is to be called from the one thread that
// has made the site; what is const, from any thread. Errors are Local, and name
// the node, unless said otherwise.

#ifndef QUORATE_TESTS_FAULTS_SITE_SITE_H_
#define QUORATE_TESTS_FAULTS_SITE_SITE_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "broker/image/cluster_image.h"
#include "coord/runtime/tls/files.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/preload/control.h"
#include "tools/cluster/process.h"

namespace quorate::faults {

struct SiteOptions {
  std::string directory;  // is there, and empty
  std::string coordd;     // the program
  std::string brokerd;    // likewise; may be empty without brokers
  int members = 3;        // founders
  int brokers = 0;
  std::string libfaulty;  // the library that Control needs
  bool tls = false;
};

enum class NodeState {
  kRunning,
  kPaused,
  kStopped,  // by Stop() or Kill(), or never started
  kEnded,    // by itself: see EndOf()
};

// How a process has ended by itself.
struct End {
  int exit_code = 0;       // 128 + N: by signal N
  std::string last_words;  // the last line of its log
};

class Site {
 public:
  // Nodes 1 to `members`, and the brokers. None runs yet.
  static absl::StatusOr<std::unique_ptr<Site>> Make(
      SiteOptions options, std::unique_ptr<Links> links);
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;

  // Starts the members, founds their ensemble, and returns when all serve.
  // Timeout: they did not within `patience`; says who. Also fails like
  // CheckLibraryLoaded().
  absl::Status Found(absl::Duration patience);
  // Formats the brokers and starts them; returns likewise.
  absl::Status OpenBrokers(absl::Duration patience);
  // Local: a node runs without libfaulty.so. Call it while the nodes serve: one
  // that has only just started may not have loaded the library yet.
  absl::Status CheckLibraryLoaded() const;
  // Waits until each of the nodes serves: members clients, and brokers with a
  // controller that they know. Timeout: as above. Local: one has ended, or has
  // stopped for good.
  absl::Status AwaitServing(const std::vector<Node>& nodes,
                            absl::Duration patience) const;
  // Local: one of these members runs, but a rule has stopped it. Only an
  // operator could make it serve again, so waiting is useless.
  absl::Status CheckNoneStopped(const std::vector<Node>& nodes) const;

  // One more member, which asks the others to be admitted, and is promoted by
  // their leader once the rules allow it. Returns when its process runs, so
  // that a burst of them is a loop.
  absl::StatusOr<Node> Join();
  // A machine at a new address, with the id, the certificate and the flags of
  // `member`. It is not started, and is never among Members().
  absl::StatusOr<Node> AddMachineLike(Node member);

  // Starts a node again, on what its directory holds. REQUIRES: it is stopped
  // or has ended. Returns when its process runs.
  absl::Status Start(Node node);
  // Asks it to end, as an operator does, and kills it if it has not within
  // `patience`. Does nothing to a node that does not run. Local: it crashed.
  absl::Status Stop(Node node, absl::Duration patience);
  // SIGKILL, SIGSTOP, SIGCONT; each returns when it has taken effect, and does
  // nothing to a node that does not run.
  absl::Status Kill(Node node);
  absl::Status Pause(Node node);
  absl::Status Resume(Node node);
  // Gives a member a new address, which it advertises from its next start on.
  // Fails like Links::Readdress.
  absl::Status Readdress(Node member);
  // Its disk is empty. REQUIRES: it does not run.
  absl::Status Wipe(Node node);
  // Gives it an empty disk, and later its own again. REQUIRES: it does not run.
  absl::Status TakeDiskOut(Node node);
  absl::Status PutDiskBack(Node node);
  // After Wipe(): it starts with the flags that users have, so the leader gives
  // it its vote back. Otherwise it is an observer.
  void LetHeal(Node node);
  // From now on it exits if it finds its files damaged, instead of healing.
  void ExpectDamage(Node node);
  // It will never be started again, and is no longer among Members().
  // REQUIRES: it does not run.
  void Forget(Node member);

  // --- From any thread

  Links& links() const;
  // Disk and clock of a node, whether it runs or not.
  Control& ControlOf(Node node) const;
  std::vector<Node> Members() const;   // joined ones too, until Forget()
  std::vector<Node> Founders() const;  // whatever became of them
  std::vector<Node> Brokers() const;
  bool HasMoved(Node member) const;  // see Readdress()
  NodeState StateOf(Node node) const;
  // Nothing unless it is kEnded.
  std::optional<End> EndOf(Node node) const;
  int PidOf(Node node) const;  // 0: does not run

  // "HOST:PORT" over the links, for clients and for each other.
  std::string AddressOf(Node node) const;
  std::string ZooKeeperAddressOf(Node member) const;
  // Without members that have ended, which may have been removed.
  std::vector<std::string> MemberEndpoints() const;
  std::vector<std::string> ZooKeeperEndpoints() const;
  std::vector<std::string> BrokerEndpoints() const;
  // "HOST:PORT" past all links, for who only looks.
  std::string DirectAddressOf(Node node) const;
  std::string MetricsAddressOf(Node broker) const;  // likewise
  // What a member says of itself, and a broker of its cluster, asked past all
  // links. Any error: it does not answer within three seconds.
  absl::StatusOr<coord::v1::StatusResponse> LookAtMember(Node member) const;
  absl::StatusOr<broker::ClusterImage> LookAtBroker(Node broker) const;

  // The operator's certificate, which all clients use; empty without TLS.
  TlsFiles ClientTls() const { return TlsOf("operator:test"); }

  std::string DataDirectoryOf(Node node) const;
  std::string LogPathOf(Node node) const;

 private:
  struct Entry {
    Node runs_as;  // itself, or what AddMachineLike() was given
    Links::Place place;
    std::unique_ptr<Control> control;
    std::vector<std::string> flags;  // beside those that change
    // The latest one, whatever became of it; nullptr if it was never started.
    std::shared_ptr<tools::ChildProcess> process = nullptr;
    bool may_end = true;  // nobody is surprised if it is gone
    bool is_forgotten = false;
    bool has_moved = false;
    // The checkers know a node by one id, so its later ids must never vote.
    bool has_lost_disk = false;
    bool may_be_damaged = false;
  };

  Site(SiteOptions options, std::unique_ptr<Links> links)
      : options_(std::move(options)),
        links_(std::move(links)),
        last_member_(options_.members) {}

  TlsFiles TlsOf(const std::string& name) const;
  absl::Status Add(Node node, bool is_forgotten = false);
  void SetLostDisk(Node node, bool is_lost);
  Node RunsAs(Node node) const;
  tools::StartOptions OptionsOf(Node node,
                                std::vector<std::string> flags) const;
  absl::Status FormatBroker(Node node);
  // Its process, of which nobody is surprised any more if it is gone.
  std::shared_ptr<tools::ChildProcess> Release(Node node);
  absl::Status CheckServing(Node node) const;
  absl::Status OrderFounding(absl::Duration patience) const;

  std::string HomeOf(Node node) const;
  std::vector<Node> NodesBetween(Node first, Node last) const;
  Links::Place PlaceOf(Node node) const;
  std::vector<std::string> MemberAddresses(
      std::string Links::Place::* address) const;
  std::shared_ptr<tools::ChildProcess> ProcessOf(Node node) const;

  const SiteOptions options_;
  const std::unique_ptr<Links> links_;
  Node last_member_;  // numbers are never used again
  mutable absl::Mutex mutex_;
  // Grows, and never shrinks.
  std::map<Node, Entry> entries_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_SITE_SITE_H_
