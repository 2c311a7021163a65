#include "tests/faults/links/namespace_links.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <fstream>
#include <map>
#include <memory>
#include <string>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/check.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

// Every node has an address in two networks: links are faulted in the first.
constexpr int kLinked = 1;
constexpr int kDirect = 2;
// Each has all ports to itself.
constexpr int kPort = 7400;
constexpr int kZooKeeperPort = 2181;

std::string AddressIn(int network, Node node) {
  return node == kClients
             ? absl::StrCat("10.", network, ".255.254")
             : absl::StrCat("10.", network, ".", node / 256, ".", node % 256);
}

// Adds both addresses of a node to a device.
std::string AddAddresses(Node node, absl::string_view device) {
  return absl::StrCat("address add ", AddressIn(kLinked, node), "/16 dev ",
                      device, "\naddress add ", AddressIn(kDirect, node),
                      "/16 dev ", device, "\n");
}

int OpenOwnNamespace() {
  const int fd = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
  QUORATE_CHECK(fd >= 0);
  return fd;
}

// Runs a command with this input in a network namespace. Local: it failed; the
// message is what it printed.
absl::Status Run(int ns, const std::string& command, const std::string& input) {
  std::string output;
  int code = -1;
  // The caller stays where it is.
  std::thread([&] {
    QUORATE_CHECK(setns(ns, CLONE_NEWNET) == 0);
    // Where Debian has them, which is in nobody's path but root's.
    const std::string line =
        absl::StrCat("PATH=$PATH:/usr/sbin:/sbin ", command, " 2>&1 << 'END'\n",
                     input, "END\n");
    FILE* pipe = popen(line.c_str(), "r");
    if (pipe == nullptr) return;
    for (int next = 0; (next = fgetc(pipe)) != EOF;) {
      output.push_back(static_cast<char>(next));
    }
    code = pclose(pipe);
  }).join();
  if (WIFEXITED(code) && WEXITSTATUS(code) == 0) return absl::OkStatus();
  return tools::LocalError(absl::StrCat(
      command,
      " failed (Debian's iproute2 and nftables are needed): ", output));
}

absl::Status EnterNamespace() {
  if (unshare(CLONE_NEWNET) == 0) return absl::OkStatus();
  const uid_t user = getuid();
  const gid_t group = getgid();
  if (errno != EPERM || unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0) {
    return tools::SystemError(
        "this machine allows no network namespaces; run as root", errno);
  }
  // Programs that root starts may set up the network.
  std::ofstream("/proc/self/setgroups") << "deny";
  std::ofstream("/proc/self/uid_map") << "0 " << user << " 1";
  std::ofstream("/proc/self/gid_map") << "0 " << group << " 1";
  return absl::OkStatus();
}

class NamespaceLinks final : public Links {
 public:
  // In the namespace of this thread.
  NamespaceLinks() : namespaces_({{kClients, OpenOwnNamespace()}}) {}
  ~NamespaceLinks() override {
    for (const auto& [node, ns] : namespaces_) close(ns);
  }

  // What the nodes will be connected to. Fails if anything that is needed later
  // does not work.
  absl::Status MakeBridge() {
    const absl::Status status =
        Run(NamespaceOf(kClients), "ip -batch -",
            absl::StrCat("link set lo up\n"
                         "link add links type bridge\n"
                         "link set links up\n",
                         AddAddresses(kClients, "links")));
    return status.ok() ? Set(kClients, kClients, {}) : status;
  }

  absl::StatusOr<Place> AddNode(Node node) override;
  absl::Status StartIn(Node node,
                       absl::FunctionRef<absl::Status()> start) override;
  absl::Status Set(Node from, Node to, const LinkState& state) override;
  absl::Status Reset(Node one, Node other) override;
  absl::Status Misdirect(Node, Node) override {
    return absl::FailedPreconditionError("links of the kernel have no names");
  }
  absl::StatusOr<std::string> Readdress(Node) override {
    return absl::FailedPreconditionError(
        "links of the kernel have fixed addresses");
  }
  absl::Status Heal() override;

 private:
  int NamespaceOf(Node node) const {
    const absl::MutexLock lock(&mutex_);
    return namespaces_.at(node);
  }
  // Makes the rules at one end what `links_` says.
  absl::Status SetRules(Node to) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  mutable absl::Mutex mutex_;
  std::map<Node, int> namespaces_ ABSL_GUARDED_BY(mutex_);
  // By the end that bytes go to, then by where they come from.
  std::map<Node, std::map<Node, LinkState>> links_ ABSL_GUARDED_BY(mutex_);
};

absl::StatusOr<Links::Place> NamespaceLinks::AddNode(Node node) {
  QUORATE_CHECK(node > kClients && node <= kLastNode);
  int ns = -1;
  std::thread([&] {
    if (unshare(CLONE_NEWNET) == 0) ns = OpenOwnNamespace();
  }).join();
  if (ns < 0) return tools::LocalError("cannot make a network namespace");
  {
    const absl::MutexLock lock(&mutex_);
    QUORATE_CHECK(namespaces_.emplace(node, ns).second);
  }
  const std::string device = absl::StrCat("node", node);
  absl::Status status = Run(
      NamespaceOf(kClients), "ip -batch -",
      absl::StrCat("link add ", device,
                   " type veth peer name links netns /proc/", getpid(), "/fd/",
                   ns, "\nlink set ", device, " master links up\n"));
  if (!status.ok()) return status;
  status = Run(ns, "ip -batch -",
               absl::StrCat("link set lo up\nlink set links up\n",
                            AddAddresses(node, "links")));
  if (!status.ok()) return status;
  return Place{.listen = absl::StrCat("0.0.0.0:", kPort),
               .direct = absl::StrCat(AddressIn(kDirect, node), ":", kPort),
               .advertise = absl::StrCat(AddressIn(kLinked, node), ":", kPort),
               .zookeeper_listen = absl::StrCat("0.0.0.0:", kZooKeeperPort),
               .zookeeper_advertise =
                   absl::StrCat(AddressIn(kLinked, node), ":", kZooKeeperPort)};
}

absl::Status NamespaceLinks::StartIn(Node node,
                                     absl::FunctionRef<absl::Status()> start) {
  // By this very thread, as processes may end with the thread that has started
  // them.
  QUORATE_CHECK(setns(NamespaceOf(node), CLONE_NEWNET) == 0);
  absl::Status status = start();
  QUORATE_CHECK(setns(NamespaceOf(kClients), CLONE_NEWNET) == 0);
  return status;
}

absl::Status NamespaceLinks::SetRules(Node to) {
  std::string rules =
      "table ip links {}\n"
      "delete table ip links\n"
      "table ip links {\n"
      "chain input {\n"
      "type filter hook input priority 0;\n";
  for (const auto& [from, state] : links_[to]) {
    const std::string source =
        absl::StrCat("ip saddr ", AddressIn(kLinked, from), " ");
    if (state.cut) absl::StrAppend(&rules, source, "drop\n");
    if (state.loss_per_million > 0) {
      absl::StrAppend(&rules, source, "numgen random mod 1000000 < ",
                      state.loss_per_million, " drop\n");
    }
    if (state.bytes_per_second > 0) {
      absl::StrAppend(&rules, source, "limit rate over ",
                      state.bytes_per_second, " bytes/second drop\n");
    }
  }
  absl::StrAppend(&rules, "}\n}\n");
  return Run(namespaces_.at(to), "nft -f -", rules);
}

absl::Status NamespaceLinks::Set(Node from, Node to, const LinkState& state) {
  const LinkState late = {.latency_ms = state.latency_ms,
                          .jitter_ms = state.jitter_ms};
  if (state == late && state != LinkState()) {
    return absl::FailedPreconditionError("links of the kernel have no latency");
  }
  const absl::MutexLock lock(&mutex_);
  links_[to][from] = state;
  return SetRules(to);
}

absl::Status NamespaceLinks::Heal() {
  const absl::MutexLock lock(&mutex_);
  absl::Status status;
  for (auto& [to, links] : links_) {
    links.clear();
    status.Update(SetRules(to));
  }
  return status;
}

absl::Status NamespaceLinks::Reset(Node one, Node other) {
  return Run(NamespaceOf(one),
             "ss --kill --tcp dst " + AddressIn(kLinked, other), "");
}

}  // namespace

absl::StatusOr<std::unique_ptr<Links>> MakeNamespaceLinks() {
  absl::Status status = EnterNamespace();
  if (!status.ok()) return status;
  auto links = std::make_unique<NamespaceLinks>();
  status = links->MakeBridge();
  if (!status.ok()) return status;
  return links;
}

}  // namespace quorate::faults
