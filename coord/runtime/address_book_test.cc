#include "coord/runtime/address_book.h"

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/runtime/resolve.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/no_threads.h"

namespace quorate {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class AddressBookTest : public testing::Test {
 protected:
  using Answer = absl::StatusOr<AddressBook::Addresses>;
  static constexpr int64_t kLongMs = 60'000;
  static constexpr char kName[] = "m1.example:7400";

  // Outlives the test, as a look-up may.
  struct NameServer {
    std::shared_future<Answer> next;
    std::atomic<int> queries = 0;
  };

  // Starts a look-up, which goes on until Reply().
  void Ask() {
    reply_ = {};
    server_->next = reply_.get_future().share();
    // The book starts none while the one before it is in flight.
    const int before = server_->queries;
    while (server_->queries == before) {
      book_.LookUp(kName, /*max_age_ms=*/0);
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }
  void Reply(Answer answer) { reply_.set_value(std::move(answer)); }
  void Learn(const std::string& address) {
    Ask();
    Reply(AddressBook::Addresses{address});
    while (book_.Known(kName) != AddressBook::Addresses{address}) {
      std::this_thread::yield();
    }
  }

  std::promise<Answer> reply_;
  const std::shared_ptr<NameServer> server_ = std::make_shared<NameServer>();
  AddressBook book_{[server = server_](const std::string&) {
    const std::shared_future<Answer> answer = server->next;
    ++server->queries;
    return answer.get();
  }};
};

TEST_F(AddressBookTest, ALookUpOutlivesItsCallersAndIsShared) {
  Ask();
  for (int i = 0; i < 3; ++i) {
    const absl::Status status = book_.Await(kName, 1).status();
    EXPECT_TRUE(absl::IsDeadlineExceeded(status));
    EXPECT_THAT(std::string(status.message()), HasSubstr("m1.example"));
  }
  EXPECT_EQ(server_->queries, 1);
  Reply(AddressBook::Addresses{"10.0.0.1:7400"});
  EXPECT_THAT(*book_.Await(kName, kLongMs), ElementsAre("10.0.0.1:7400"));
}

TEST_F(AddressBookTest, TheLastAnswerOutlastsSilenceAndFailure) {
  Learn("10.0.0.1:7400");
  Learn("10.0.0.2:7400");
  Ask();
  EXPECT_THAT(*book_.Await(kName, INT64_MAX), ElementsAre("10.0.0.2:7400"));
  Reply(absl::UnavailableError("no name server gave an answer"));
  EXPECT_THAT(*book_.Await(kName, kLongMs), ElementsAre("10.0.0.2:7400"));
}

TEST_F(AddressBookTest, OnlyACallerThatAsksForItKeepsADeletedName) {
  Learn("10.0.0.1:7400");
  // A name server that fails afterwards does not bring the name back.
  for (const absl::Status& answer :
       {AsUnknownName(absl::UnavailableError("unknown")),
        absl::UnavailableError("no answer")}) {
    Ask();
    Reply(answer);
    while (!book_.Known(kName).empty()) std::this_thread::yield();
    EXPECT_EQ(book_.Await(kName, kLongMs).status(), answer);
    EXPECT_THAT(*book_.Await(kName, kLongMs, DeletedName::kKeepsAddress),
                ElementsAre("10.0.0.1:7400"));
  }
  Learn("10.0.0.2:7400");
}

TEST(AddressBookLocalhostTest, NoNameServerCanDeleteIt) {
  AddressBook book([](const std::string&) {
    return AsUnknownName(absl::UnavailableError("unknown"));
  });
  EXPECT_TRUE(book.Await("localhost:1", INT64_MAX).ok());
}

TEST_F(AddressBookTest, ALookUpWithoutAThreadFailsAndChangesNothing) {
  Learn("10.0.0.1:7400");
  {
    const NoThreads no_threads;
    book_.LookUp(kName, /*max_age_ms=*/0);
    EXPECT_THAT(*book_.Await(kName, kLongMs), ElementsAre("10.0.0.1:7400"));
    EXPECT_THAT(
        std::string(book_.Await("m2.example:1", kLongMs).status().message()),
        HasSubstr("m2.example failed: cannot start a thread"));
  }
  sigset_t blocked;
  pthread_sigmask(SIG_SETMASK, nullptr, &blocked);
  EXPECT_EQ(sigismember(&blocked, SIGTERM), 0);
  Learn("10.0.0.2:7400");
}

TEST_F(AddressBookTest, WithoutAnAddressTheFailureIsReturned) {
  Learn("10.0.0.1:7400");
  book_.Forget(kName);
  Ask();
  Reply(absl::UnavailableError("the name is unknown"));
  EXPECT_EQ(book_.Await(kName, kLongMs).status(),
            absl::UnavailableError("the name is unknown"));
}

TEST_F(AddressBookTest, OnlyHostNamesAreLookedUp) {
  for (const char* endpoint : {"10.0.0.1:1", "[::1]:1", "unix:/run/socket",
                               "dns:///m1.example:1", "m1.example"}) {
    EXPECT_THAT(*book_.Await(endpoint, kLongMs), IsEmpty()) << endpoint;
  }
  EXPECT_EQ(server_->queries, 0);
}

TEST(AddressBookSizeTest, TheNumberOfNamesIsBounded) {
  AddressBook book(
      [](const std::string&) { return AddressBook::Addresses{"10.0.0.1:1"}; });
  const auto name = [](size_t i) { return absl::StrCat("m", i, ":1"); };
  size_t known = 0;
  for (size_t i = 0; i <= AddressBook::kMaxNames; ++i) {
    ASSERT_TRUE(book.Await(name(i), INT64_MAX).ok());
  }
  for (size_t i = 0; i <= AddressBook::kMaxNames; ++i) {
    known += book.Known(name(i)).size();
  }
  EXPECT_EQ(known, AddressBook::kMaxNames);
  EXPECT_THAT(book.Known(name(AddressBook::kMaxNames)), testing::SizeIs(1));
}

TEST(EachServerAmongTest, OneAddressOfEachFamilyIsOneServer) {
  EXPECT_THAT(EachServerAmong({"[::1]:1", "10.0.0.1:1"}), IsEmpty());
  EXPECT_THAT(EachServerAmong({"10.0.0.2:1", "[::1]:1", "10.0.0.1:1"}),
              ElementsAre("10.0.0.1:1", "10.0.0.2:1"));
}

}  // namespace
}  // namespace quorate
