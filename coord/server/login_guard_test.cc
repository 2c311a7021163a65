#include "coord/server/login_guard.h"

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "absl/strings/str_cat.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/options.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/server/settings.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

using Methods = std::set<std::string>;

// These neither show nor change znodes or sessions. Any other RPC must be
// reserved in login_guard.cc.
Methods HarmlessMethods() {
  return {"Admin/CanStop", "Admin/ChangeState",  "Admin/Init",
          "Admin/Members", "Admin/Resume",       "Admin/Retire",
          "Admin/Status",  "Admin/TakeSnapshot", "Admin/TransferLeadership"};
}

// It reads the protos themselves, so that it also finds a service in a new
// file.
Methods DeclaredMethods() {
  Methods methods;
  for (const auto& file :
       std::filesystem::directory_iterator("proto/coord/v1")) {
    if (file.path().extension() != ".proto") continue;
    std::ifstream proto(file.path());
    std::string service;
    for (std::string line; std::getline(proto, line);) {
      std::string keyword;
      std::string name;
      std::istringstream(line) >> keyword >> name;
      name = name.substr(0, name.find_first_of("({"));
      if (keyword == "service") service = name;
      if (keyword == "rpc") methods.insert(absl::StrCat(service, "/", name));
    }
  }
  return methods;
}

// Returns what a client without a certificate may call on a member without TLS.
Methods OpenMethods(bool clients_only, const consensus::Options& flags) {
  std::ostringstream log;
  Logger logger(LogLevel::kInfo, LogFormat::kText, log);
  Gatekeeper gatekeeper(nullptr, logger);
  Settings settings;
  settings.zookeeper_clients_only = clients_only;
  const consensus::CoreState core(flags, consensus::DurableState(), /*seed=*/1);
  GuardMemberPort(settings, flags, core, gatekeeper);
  Methods open;
  for (const std::string& method : DeclaredMethods()) {
    Remote client = {.address = "127.0.0.1:1"};
    if (gatekeeper.Admit("/quorate.coord.v1." + method, client).ok())
      open.insert(method);
  }
  return open;
}

TEST(LoginGuardTest, ALoneMemberReservesEveryRpcThatIsNotHarmless) {
  EXPECT_THAT(OpenMethods(/*clients_only=*/true, consensus::Options()),
              testing::ContainerEq(HarmlessMethods()));
}

TEST(LoginGuardTest, AnEnsembleAlsoLeavesOpenWhatItsMembersNeed) {
  consensus::Options flags;
  flags.seeds = {"other:7400"};
  Methods expected = HarmlessMethods();
  expected.insert(
      {"Admin/ChangeMembership", "Peer/Messages", "Peer/Snapshots"});
  EXPECT_THAT(OpenMethods(/*clients_only=*/true, flags),
              testing::ContainerEq(expected));
}

TEST(LoginGuardTest, NothingIsReservedWithoutTheFlag) {
  const Methods open =
      OpenMethods(/*clients_only=*/false, consensus::Options());
  EXPECT_TRUE(open.contains("Coord/Call"));
  EXPECT_EQ(open, DeclaredMethods());
}

}  // namespace
}  // namespace quorate::server
