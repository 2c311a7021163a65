// libfaulty.so in a small program, which does what the tests tell it.

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/check.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/preload/control.h"
#include "tests/faults/preload/undo_format.h"

namespace quorate::faults {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string Runfile(const std::string& path) {
  return absl::StrCat(std::getenv("TEST_SRCDIR"), "/",
                      std::getenv("TEST_WORKSPACE"), "/tests/faults/preload/",
                      path);
}

class Library : public testing::Test {
 protected:
  Library() {
    std::string pattern = absl::StrCat(testing::TempDir(), "/library-XXXXXX");
    QUORATE_CHECK(mkdtemp(pattern.data()) != nullptr);
    folder_ = pattern;
    data_ = absl::StrCat(folder_, "/data");
    QUORATE_CHECK(mkdir(data_.c_str(), 0700) == 0);
    absl::StatusOr<std::unique_ptr<Control>> made =
        Control::Make(absl::StrCat(folder_, "/control"));
    QUORATE_CHECK(made.ok());
    control_ = *std::move(made);
  }

  // Runs the program; "$" in a step stands for the data directory. Its lines.
  std::vector<std::string> Run(const std::vector<std::string>& steps) {
    const std::vector<std::string> variables =
        control_->Environment({Runfile("libfaulty.so"), data_, "127.0.1.7"});
    std::string command = absl::StrCat("env ", absl::StrJoin(variables, " "),
                                       " ", Runfile("test_program"));
    for (const std::string& step : steps) {
      absl::StrAppend(&command, " '",
                      absl::StrJoin(absl::StrSplit(step, '$'), data_ + "/"),
                      "'");
    }
    FILE* const pipe = popen(command.c_str(), "r");
    QUORATE_CHECK(pipe != nullptr);
    std::string output;
    for (int c = fgetc(pipe); c != EOF; c = fgetc(pipe)) {
      output.push_back(static_cast<char>(c));
    }
    pclose(pipe);
    return absl::StrSplit(output, '\n', absl::SkipEmpty());
  }

  // "-": there is no such file.
  std::string Contents(const std::string& name) const {
    std::ifstream file(absl::StrCat(data_, "/", name), std::ios::binary);
    if (!file) return "-";
    std::ostringstream text;
    text << file.rdbuf();
    return text.str();
  }

  Loss Lose(uint64_t seed) {
    const absl::StatusOr<Loss> loss = control_->LoseUnsynced(seed);
    EXPECT_TRUE(loss.ok()) << loss.status();
    return loss.ok() ? *loss : Loss();
  }

  std::string folder_;
  std::string data_;
  std::unique_ptr<Control> control_;
};

TEST_F(Library, WithoutFaultsNothingIsDifferent) {
  EXPECT_THAT(Run({"create $a", "write $a 0 old", "sync $a", "rename $a $b",
                   "sync-directory $", "create $c", "remove $c", "free $"}),
              ElementsAre("ok", "ok", "ok", "ok", "ok", "ok", "ok", "some"));
  EXPECT_EQ(Contents("b"), "old");
  EXPECT_EQ(Contents("a"), "-");
}

TEST_F(Library, SyncsAndWritesFailAsOftenAsTold) {
  control_->FailSyncs(EIO, 1);
  control_->FailWrites(EIO, 2);
  EXPECT_THAT(Run({"create $a", "write $a 0 x", "write $a 0 x", "write $a 0 x",
                   "sync $a", "sync $a"}),
              ElementsAre("ok", HasSubstr("Input/output error"),
                          HasSubstr("Input/output error"), "ok",
                          HasSubstr("Input/output error"), "ok"));
  EXPECT_EQ(control_->struck().syncs_failed, 1u);
  EXPECT_EQ(control_->struck().writes_failed, 2u);
}

TEST_F(Library, AFullDiskTakesOnlyWhatNeedsNoRoom) {
  Run({"create $a", "write $a 0 1234"});
  control_->SetDiskFull(true);
  EXPECT_THAT(Run({"open $a", "write $a 0 ab", "write $a 3 ab", "grow $a 4096",
                   "free $"}),
              ElementsAre("ok", "ok", HasSubstr("No space left"),
                          HasSubstr("No space left"), "none"));
  EXPECT_EQ(Contents("a"), "ab34");
  control_->Heal();
  EXPECT_THAT(Run({"open $a", "write $a 3 ab"}), ElementsAre("ok", "ok"));
}

TEST_F(Library, OtherDirectoriesHaveNoFaults) {
  control_->FailWrites(EIO);
  const std::string other = absl::StrCat(folder_, "/other");
  EXPECT_THAT(Run({"create " + other, "write " + other + " 0 x"}),
              ElementsAre("ok", "ok"));
}

TEST_F(Library, WhatWasNotSyncedIsLost) {
  Run({"create $a", "write $a 0 first", "sync $a", "sync-directory $",
       "write $a 0 other", "write $a 5 more", "create $b", "die"});
  EXPECT_EQ(Contents("a"), "othermore");
  const Loss loss = Lose(0);
  EXPECT_EQ(loss.sectors, 2u);
  EXPECT_EQ(loss.names, 1u);
  EXPECT_EQ(Contents("a"), "first");
  EXPECT_EQ(Contents("b"), "-");
  // Once.
  EXPECT_EQ(Lose(0).sectors, 0u);
}

TEST_F(Library, ADirectoryMayReuseTheInodeOfADeletedFile) {
  Run({"create $a", "sync-directory $", "write $a 0 x", "die"});
  // The file system chooses inodes, so the record is written here.
  struct stat directory = {};
  ASSERT_EQ(stat(data_.c_str(), &directory), 0);
  const UndoRecord write = {.inode = directory.st_ino, .length = 1};
  std::ofstream(absl::StrCat(folder_, "/control", kUndoSuffix), std::ios::app)
      .write(reinterpret_cast<const char*>(&write), sizeof(write));
  EXPECT_EQ(Lose(0).sectors, 1u);
  EXPECT_EQ(Contents("a"), "");
}

TEST_F(Library, WhatWasSyncedIsNeverLost) {
  for (uint64_t seed = 0; seed < 8; ++seed) {
    const std::string name = absl::StrCat("a", seed);
    Run({"create $" + name, "grow $" + name + " 2048",
         "write $" + name + " 600 kept", "sync $" + name, "sync-directory $",
         "write $" + name + " 0 later", "write $" + name + " 1500 later",
         "die"});
    Lose(seed);
    const std::string found = Contents(name);
    ASSERT_EQ(found.size(), 2048u) << "seed " << seed;
    EXPECT_EQ(found.substr(600, 4), "kept") << "seed " << seed;
  }
}

TEST_F(Library, SectorsAreLostByThemselves) {
  bool some = false;
  for (uint64_t seed = 1; seed < 40 && !some; ++seed) {
    const std::string name = absl::StrCat("a", seed);
    Run({"create $" + name, "grow $" + name + " 1024", "sync $" + name,
         "sync-directory $", "write $" + name + " 510 abcd", "die"});
    Lose(seed);
    const std::string found = Contents(name).substr(510, 4);
    some =
        found == std::string("ab\0\0", 4) || found == std::string("\0\0cd", 4);
  }
  EXPECT_TRUE(some);
}

TEST_F(Library, NamesComeBack) {
  Run({"create $a", "write $a 0 old", "sync $a", "create $b", "write $b 0 new",
       "sync $b", "create $c", "sync-directory $", "rename $b $a", "remove $c",
       "die"});
  EXPECT_EQ(Contents("a"), "new");
  EXPECT_EQ(Lose(0).names, 2u);
  EXPECT_EQ(Contents("a"), "old");
  EXPECT_EQ(Contents("b"), "new");
  EXPECT_EQ(Contents("c"), "");
}

TEST_F(Library, ASyncThatFailedIsNotMadeGoodByTheNext) {
  Run({"create $a", "write $a 0 old", "sync $a", "sync-directory $"});
  control_->FailSyncs(EIO, 1);
  EXPECT_THAT(Run({"open $a", "write $a 0 new", "sync $a", "sync $a", "die"}),
              ElementsAre("ok", "ok", HasSubstr("Input/output"), "ok"));
  Lose(0);
  EXPECT_EQ(Contents("a"), "old");
}

TEST_F(Library, ARestartMakesNothingDurable) {
  Run({"create $a", "write $a 0 old", "sync $a", "sync-directory $",
       "write $a 0 new", "die"});
  Run({"open $a", "die"});
  Lose(0);
  EXPECT_EQ(Contents("a"), "old");
  Run({"open $a", "write $a 0 new", "die"});
  Run({"open $a", "sync $a", "die"});
  Lose(0);
  EXPECT_EQ(Contents("a"), "new");
}

TEST_F(Library, TheClockIsSetAndWaitsAgreeWithIt) {
  for (const absl::Duration offset :
       {absl::ZeroDuration(), absl::Hours(5), -absl::Hours(5)}) {
    control_->SetClockOffset(offset);
    const int64_t before = absl::ToUnixSeconds(absl::Now() + offset);
    const std::vector<std::string> lines = Run({"time", "wait"});
    const int64_t after = absl::ToUnixSeconds(absl::Now() + offset);
    ASSERT_EQ(lines.size(), 2u);
    const int64_t shown = std::stoll(lines[0]);
    EXPECT_GE(shown, before);
    EXPECT_LE(shown, after);
    // The least of all waits was no shorter; that they ended is the rest.
    EXPECT_GE(std::stoll(lines[1]), 499) << offset;
  }
}

TEST_F(Library, TheClockDriftsAndKeepsWhatItHasGained) {
  control_->SetClockDrift(absl::Hours(1));
  // In the few milliseconds that this takes.
  const std::vector<std::string> during = Run({"time"});
  control_->SetClockDrift(absl::ZeroDuration());
  const int64_t now = absl::ToUnixSeconds(absl::Now());
  const std::vector<std::string> later = Run({"time"});
  ASSERT_EQ(during.size(), 1u);
  ASSERT_EQ(later.size(), 1u);
  EXPECT_GT(std::stoll(during[0]), now);
  EXPECT_GE(std::stoll(later[0]), std::stoll(during[0]));
}

TEST_F(Library, ConnectionsComeFromTheProcessesOwnAddress) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(address);
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  ASSERT_EQ(bind(listener, generic, size), 0);
  ASSERT_EQ(listen(listener, 5), 0);
  ASSERT_EQ(getsockname(listener, generic, &size), 0);
  for (const char* verb : {"connect ", "connect6 "}) {
    EXPECT_THAT(Run({absl::StrCat(verb, ntohs(address.sin_port))}),
                ElementsAre("ok"));
    sockaddr_in peer = {};
    size = sizeof(peer);
    const int fd = accept(listener, reinterpret_cast<sockaddr*>(&peer), &size);
    ASSERT_GE(fd, 0);
    EXPECT_STREQ(inet_ntoa(peer.sin_addr), "127.0.1.7");
    close(fd);
  }
  close(listener);
}

}  // namespace
}  // namespace quorate::faults
