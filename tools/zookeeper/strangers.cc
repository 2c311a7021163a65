#include "tools/zookeeper/strangers.h"

#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/client/admin.h"
#include "coord/client/types.h"
#include "tools/zookeeper/probe.h"

namespace quorate::tools::zk {
namespace {

using server::HostPort;

bool Answers(const ProbeTarget& target, const char* word) {
  const std::string answer = Probe::Exchange(target, word);
  return !answer.empty() &&
         !absl::StartsWith(answer, absl::StrCat(word, " is "));
}

// Returns whether ZooKeeper serves strangers on this port.
bool CompareClientPort(const HostPort& before, const HostPort& after,
                       bool uses_tls, Plan& plan) {
  const bool was_served = Probe::OpenSession({before, uses_tls}) != nullptr;
  const bool is_served = Probe::OpenSession({after, uses_tls}) != nullptr;
  const auto verdict = [](bool served) {
    return served ? "serves" : "refuses";
  };
  const std::string port = absl::StrCat("port ", before.port);
  plan.Add(was_served == is_served ? Verdict::kCarried : Verdict::kBreaks, port,
           absl::StrCat("ZooKeeper ", verdict(was_served),
                        " a client without a login, and the member ",
                        verdict(is_served), " it"));
  for (const char* word : {"conf", "cons", "dirs", "dump", "envi", "isro",
                           "mntr", "srvr", "stat", "wchc", "wchp", "wchs"}) {
    const bool was_answered = Answers({before, uses_tls}, word);
    if (was_answered == Answers({after, uses_tls}, word)) continue;
    plan.Add(was_answered ? Verdict::kWarning : Verdict::kBreaks, port,
             absl::StrCat("only ", was_answered ? "ZooKeeper" : "the member",
                          " answers the word ", word));
  }
  return was_served;
}

bool ReadsByGrpc(const HostPort& address) {
  const auto admin =
      client::AdminClient::Create({.endpoints = {address.ToString()}});
  if (!admin.ok()) return false;
  // Anybody may read this znode, whatever the ACL of the root.
  return (*admin)
      ->Read(client::GetData{"/zookeeper/config"}, client::Consistency::kLocal)
      .ok();
}

}  // namespace

void CompareStrangers(const Plan& trial, Plan& plan) {
  bool was_open = false;
  if (plan.plain_port && trial.plain_port) {
    was_open |= CompareClientPort(*plan.plain_port, *trial.plain_port,
                                  /*uses_tls=*/false, plan);
  }
  if (plan.secure_port && trial.secure_port) {
    was_open |= CompareClientPort(*plan.secure_port, *trial.secure_port,
                                  /*uses_tls=*/true, plan);
  }
  const auto report = [&](const std::string& port, bool is_open) {
    plan.Add(is_open && !was_open ? Verdict::kBreaks : Verdict::kCarried, port,
             !is_open   ? "a caller without a login cannot read znodes"
             : was_open ? "a caller without a login can read znodes, as on the "
                          "client port"
                        : "a caller without a login can read znodes, which "
                          "ZooKeeper does not allow");
  };
  report(absl::StrCat("port ", plan.address.port), ReadsByGrpc(trial.address));
}

}  // namespace quorate::tools::zk
