// SessionDriver over a stream whose other end is a member played by the test.

#include "coord/client/session_driver.h"

#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "absl/synchronization/notification.h"
#include "coord/client/session.h"
#include "coord/client/stream.h"
#include "coord/client/types.h"
#include "coord/runtime/address_book.h"
#include "coord/runtime/resolve.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/coord.pb.h"
#include "tests/support/no_threads.h"

namespace quorate::client {
namespace {

namespace v1 = coord::v1;

// A connection to a member that welcomes whoever comes, and says yes to all.
class YesStream final : public Stream {
 public:
  YesStream(std::shared_ptr<StreamListener> listener,
            std::function<void()> on_ping)
      : listener_(std::move(listener)), on_ping_(std::move(on_ping)) {}
  ~YesStream() override { thread_.join(); }

  static std::shared_ptr<Stream> Open(std::shared_ptr<StreamListener> listener,
                                      std::function<void()> on_ping) {
    const auto stream =
        std::make_shared<YesStream>(std::move(listener), std::move(on_ping));
    stream->thread_ = std::thread([self = stream]() mutable {
      YesStream& member = *self;
      member.Serve();
      member.listener_->OnDone(absl::OkStatus(), std::move(self));
    });
    return stream;
  }

  bool CanWrite() const override {
    absl::MutexLock lock(&mutex_);
    return !written_;
  }
  void Write(v1::ClientFrame frame) override {
    absl::MutexLock lock(&mutex_);
    frame_ = std::move(frame);
    written_ = true;
  }
  void Read() override {}
  void Cancel() override {
    absl::MutexLock lock(&mutex_);
    cancelled_ = true;
  }

 private:
  void Serve() {
    for (;;) {
      v1::ClientFrame frame;
      {
        absl::MutexLock lock(&mutex_);
        const auto has_news = [this]() ABSL_NO_THREAD_SAFETY_ANALYSIS {
          return written_ || cancelled_;
        };
        mutex_.Await(absl::Condition(&has_news));
        if (cancelled_) return;
        frame = std::move(frame_);
        written_ = false;
      }
      const v1::ServerFrame answer = Answer(frame);
      listener_->OnFrame(answer);
      listener_->OnWritten();
    }
  }

  v1::ServerFrame Answer(const v1::ClientFrame& frame) {
    v1::ServerFrame answer;
    if (frame.has_hello()) {
      v1::Welcome* welcome = answer.add_messages()->mutable_welcome();
      welcome->set_ensemble_id("0123456789abcdef");
      welcome->set_session_id(5);
      welcome->set_timeout_ms(frame.hello().timeout_ms());
    }
    for (const v1::Request& request : frame.requests()) {
      answer.add_messages()->mutable_reply()->set_tag(request.tag());
      if (request.has_ping()) on_ping_();
    }
    return answer;
  }

  const std::shared_ptr<StreamListener> listener_;
  const std::function<void()> on_ping_;
  std::thread thread_;
  mutable absl::Mutex mutex_;
  v1::ClientFrame frame_ ABSL_GUARDED_BY(mutex_);
  bool written_ ABSL_GUARDED_BY(mutex_) = false;
  bool cancelled_ ABSL_GUARDED_BY(mutex_) = false;
};

TEST(SessionDriver, ANameWithoutAnAnswerDoesNotHoldUpAKnownAddress) {
  std::promise<void> test_ends;
  AddressBook book(
      [silence = test_ends.get_future().share()](const std::string&) {
        silence.wait();
        return absl::UnavailableError("too late");
      });
  SessionOptions options;
  options.endpoints = {"a:1", "b:1", "c:1", "d:1", "e:1", "10.0.0.1:1"};
  options.timeout_ms = 3'600'000;  // so an attempt may take ten minutes
  const auto driver = std::make_shared<SessionDriver>(
      options,
      [](const std::string&, std::shared_ptr<StreamListener> listener) {
        return YesStream::Open(std::move(listener), [] {});
      },
      &book);
  driver->Start();
  EXPECT_EQ(driver->WaitUntilOpen(), absl::OkStatus());
  EXPECT_EQ(driver->endpoint(), "10.0.0.1:1");
  driver->Stop();
}

TEST(SessionDriver, OnlyASessionWithAPinUsesTheAddressOfADeletedName) {
  AddressBook book([is_first = std::make_shared<bool>(true)](const std::string&)
                       -> absl::StatusOr<AddressBook::Addresses> {
    if (std::exchange(*is_first, false))
      return AddressBook::Addresses{"10.0.0.1:1"};
    return AsUnknownName(absl::UnavailableError("the name is unknown"));
  });
  ASSERT_TRUE(book.Await("gone:1", INT64_MAX).ok());
  while (!book.Known("gone:1").empty()) book.LookUp("gone:1", /*max_age_ms=*/0);
  for (const bool has_pin : {false, true}) {
    SessionOptions options;
    options.endpoints = {"gone:1"};
    options.call_timeout_ms = has_pin ? 60'000 : 200;
    if (has_pin) options.pin.ensemble_id = "0123456789abcdef";
    const auto driver = std::make_shared<SessionDriver>(
        options,
        [](const std::string&, std::shared_ptr<StreamListener> listener) {
          return YesStream::Open(std::move(listener), [] {});
        },
        &book);
    driver->Start();
    EXPECT_EQ(driver->WaitUntilOpen().ok(), has_pin);
    driver->Stop();
  }
}

TEST(SessionDriver, ASessionThatGetsNoThreadIsAnError) {
  SessionOptions options;
  options.endpoints = {"127.0.0.1:1"};
  const NoThreads no_threads;
  EXPECT_TRUE(absl::IsResourceExhausted(Session::Open(options).status()));
}

TEST(SessionDriver, KeepsTheSessionWhileACallbackTakesItsTime) {
  absl::Mutex mutex;
  int pings = 0;
  SessionOptions options;
  options.endpoints = {"member:1"};
  options.timeout_ms = 3'000;
  const auto driver = std::make_shared<SessionDriver>(
      options, [&](const std::string& /*endpoint*/,
                   std::shared_ptr<StreamListener> listener) {
        return YesStream::Open(std::move(listener), [&] {
          absl::MutexLock lock(&mutex);
          ++pings;
        });
      });
  driver->Start();
  ASSERT_TRUE(driver->WaitUntilOpen().ok());
  absl::Notification called_back;
  driver->Read(Sync{}, Consistency::kLinearizable,
               [&](const absl::StatusOr<Answer>& /*answer*/) {
                 absl::MutexLock lock(&mutex);
                 const auto has_pinged = [&, before = pings] {
                   return pings > before;
                 };
                 mutex.Await(absl::Condition(&has_pinged));
                 called_back.Notify();
               });
  called_back.WaitForNotification();
  driver->Stop();
}

}  // namespace
}  // namespace quorate::client
