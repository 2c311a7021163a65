#include "coord/server/event_log.h"

#include <cstdint>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/options.h"
#include "coord/consensus/state/output.h"
#include "coord/runtime/logger.h"
#include "gtest/gtest.h"

namespace quorate::server {
namespace {

using consensus::Configuration;
using consensus::Event;
using consensus::EventKind;

int CountLines(const std::string& text) {
  int lines = 0;
  for (const char c : text) lines += c == '\n' ? 1 : 0;
  return lines;
}

TEST(EventLogTest, EveryKindHasALine) {
  for (int kind = 0; kind <= static_cast<int>(EventKind::kStopped); ++kind) {
    std::ostringstream out;
    Logger logger(LogLevel::kInfo, LogFormat::kText, out);
    EventLog log(logger, [] { return int64_t{0}; });
    log.Write({Event{.kind = static_cast<EventKind>(kind),
                     .peer = MemberId{2},
                     .rule = consensus::Rule::kIncarnation,
                     .number = 7,
                     .zxid = consensus::Zxid(3, 1),
                     .reason = "because",
                     .configuration = std::make_shared<Configuration>()}});
    EXPECT_EQ(CountLines(out.str()), 1) << kind;
    EXPECT_EQ(log.count(static_cast<EventKind>(kind)), 1u);
  }
}

TEST(EventLogTest, RefusalsAreLimited) {
  int64_t now_us = 0;
  std::ostringstream out;
  Logger logger(LogLevel::kInfo, LogFormat::kText, out);
  EventLog log(logger, [&] { return now_us; });
  const Event refused{.kind = EventKind::kRefused,
                      .peer = MemberId{2},
                      .rule = consensus::Rule::kEnsembleId,
                      .number = 0,
                      .zxid = consensus::Zxid(),
                      .reason = "expected one, found two"};
  log.Write(std::vector<Event>(1000, refused));
  EXPECT_EQ(CountLines(out.str()), 1) << out.str();
  EXPECT_NE(out.str().find(refused.reason), std::string::npos) << out.str();
  now_us = 60'000'000;
  log.Write({refused});
  EXPECT_EQ(CountLines(out.str()), 2) << out.str();
  EXPECT_NE(out.str().find("more=999"), std::string::npos) << out.str();
}

TEST(EventLogTest, AHealthyJoinLogsNoRefusal) {
  std::ostringstream out;
  Logger logger(LogLevel::kInfo, LogFormat::kText, out);
  EventLog log(logger, [] { return int64_t{0}; });
  log.Write({{EventKind::kRefused, {1}, consensus::Rule::kNoSelfStart, 0, {}}});
  EXPECT_EQ(out.str(), "");
}

TEST(EventLogTest, ReportsTheLossOfALeaderAtOnceAndThenOnceAMinute) {
  int64_t now_us = 0;
  std::ostringstream out;
  Logger logger(LogLevel::kInfo, LogFormat::kText, out);
  EventLog log(logger, [&] { return now_us; });
  const auto follows = [](uint64_t leader) {
    return Event{EventKind::kBecameFollower, {leader}, {}, 1, {}};
  };
  for (; now_us < 90'000'000; now_us += 600'000) log.Write({follows(0)});
  EXPECT_EQ(CountLines(out.str()), 2) << out.str();
  log.Write({follows(2), follows(0)});
  EXPECT_EQ(CountLines(out.str()), 4) << out.str();
}

TEST(EventLogTest, WhoWaitsToBeAdmittedSaysSoOnceAMinute) {
  int64_t now_us = 0;
  std::ostringstream out;
  Logger logger(LogLevel::kWarn, LogFormat::kText, out);
  EventLog log(logger, [&] { return now_us; });
  consensus::Options options;
  options.seeds = {"a:7400", "b:7400"};
  for (; now_us < 120'000'000; now_us += 1'000'000) log.WriteJoining(options);
  EXPECT_EQ(CountLines(out.str()), 2) << out.str();
  EXPECT_NE(out.str().find("asked=\"a:7400,b:7400\""), std::string::npos)
      << out.str();
}

TEST(EventLogTest, AJoinerNamesACallerAtOnce) {
  std::ostringstream out;
  Logger logger(LogLevel::kWarn, LogFormat::kText, out);
  EventLog log(logger, [] { return int64_t{0}; });
  log.WriteJoining({});
  for (int i = 0; i < 2; ++i) log.WriteJoining({}, "ensemble 7 calls");
  EXPECT_EQ(CountLines(out.str()), 2) << out.str();
  EXPECT_NE(out.str().find("ensemble 7 calls"), std::string::npos) << out.str();
}

TEST(EventLogTest, AListedNewcomerNamesItsListAndBothRules) {
  std::ostringstream out;
  Logger logger(LogLevel::kWarn, LogFormat::kText, out);
  consensus::Options options;
  options.address = "b:7400";
  options.manifest.emplace().founders = {{{1}, "a:7400"}, {{2}, "b:7400"}};
  EventLog(logger, [] { return int64_t{0}; }).WriteJoining(options);
  const std::string line = out.str();
  EXPECT_NE(line.find("asked=\"a:7400\""), std::string::npos) << line;
  EXPECT_NE(line.find(consensus::kWhyNewcomersWait), std::string::npos) << line;
  EXPECT_EQ(line.find("--join"), std::string::npos) << line;
}

}  // namespace
}  // namespace quorate::server
