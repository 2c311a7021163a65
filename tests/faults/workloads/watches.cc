// Watches: clients change a few znodes and watch them, and lose their
// connections on the way.

#include "tests/faults/checkers/watches.h"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <iterator>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/append.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/session_workload.h"
#include "tests/faults/workloads/workload.h"

namespace quorate::faults {
namespace {

constexpr uint64_t kPaths = 3;
constexpr auto kPatience = std::chrono::seconds(10);
constexpr client::WatchKind kKinds[] = {
    client::WatchKind::kData, client::WatchKind::kChild,
    client::WatchKind::kPersistent, client::WatchKind::kRecursive};

// What the watches of one session have told and its answers have shown, in the
// order of the session's thread.
class Diary {
 public:
  void OnEvent(int watch, const client::Event& event) {
    const std::lock_guard<std::mutex> lock(mutex_);
    news_.push_back({.watch = watch,
                     .type = event.type,
                     .path = event.path,
                     .zxid = event.zxid,
                     .received = Now()});
  }
  void OnAnswer(uint64_t zxid) {
    const std::lock_guard<std::mutex> lock(mutex_);
    for (const int watch : watches_) {
      news_.push_back(
          {.watch = watch, .is_answer = true, .zxid = zxid, .received = Now()});
    }
  }
  // It is set: answers count for it, too.
  void Begin(int watch) {
    const std::lock_guard<std::mutex> lock(mutex_);
    watches_.push_back(watch);
  }
  std::vector<WatchNews> TakeNews() {
    const std::lock_guard<std::mutex> lock(mutex_);
    return std::exchange(news_, {});
  }

 private:
  std::mutex mutex_;
  std::vector<int> watches_;
  std::vector<WatchNews> news_;
};

struct Memory {
  int64_t session = 0;
  std::shared_ptr<Diary> diary = {};  // callbacks may come late
  bool is_watching = false;
};

// The answer to an asynchronous call, after its callback has noted it.
template <typename Result>
class Reply {
 public:
  client::Callback<Result> Callback(
      std::function<void(const Result&)> note) const {
    return [told = told_, note = std::move(note)](absl::StatusOr<Result> done) {
      if (done.ok()) note(*done);
      told->set_value(std::move(done));
    };
  }
  absl::StatusOr<Result> Await() {
    std::future<absl::StatusOr<Result>> future = told_->get_future();
    if (future.wait_for(kPatience) == std::future_status::ready) {
      return future.get();
    }
    return absl::DeadlineExceededError("no answer in time");
  }

 private:
  const std::shared_ptr<std::promise<absl::StatusOr<Result>>> told_ =
      std::make_shared<std::promise<absl::StatusOr<Result>>>();
};

class Watches final : public SessionWorkload<WatchHistory, Memory> {
 public:
  explicit Watches(Setting given)
      : SessionWorkload(std::move(given), 3, 10, Readers::kAtEachMember) {}

  Verdict Check(const Circumstances& /*circumstances*/) override {
    return CheckWatches(records_);
  }

 private:
  std::string parent() const { return absl::StrCat(root(), "/watched"); }

  absl::Status Furnish(client::Session& session) override {
    return session.Write(client::Create{.path = parent()}).status();
  }

  void Turn(client::Session& session, Client& client) override {
    if (client.memory.session != session.id()) BeginDiary(session, client);
    if (client.is_reader()) return WatchAndRead(session, client);
    const uint64_t dice = client.random.Below(100);
    if (dice < 2) {
      EndDiary(session, client);
      client.session.End();
    } else if (dice < 6) {
      session.BreakConnection();
    } else if (dice < 16) {
      const auto kind = kKinds[client.random.Below(std::size(kKinds))];
      const uint64_t which = client.random.Below(kPaths + 1);
      Watch(session, client, kind, which == kPaths ? parent() : PathOf(which));
    } else {
      Change(session, client);
    }
  }

  // A reader watches everything. Its reads are local, so that a member answers
  // them for as long as it can.
  void WatchAndRead(client::Session& session, Client& client) {
    if (!client.memory.is_watching) {
      return Watch(session, client, client::WatchKind::kRecursive, parent());
    }
    const std::shared_ptr<Diary> diary = client.memory.diary;
    Call call = Call::By(client.number, Now());
    Reply<client::ReadResult> answer;
    session.AsyncRead(client::Exists{PathOf(client.random.Below(kPaths))},
                      client::Consistency::kLocal,
                      answer.Callback([diary](const client::ReadResult& read) {
                        diary->OnAnswer(std::get<client::Stat>(read).mzxid);
                      }));
    End(client, call, answer.Await().status());
  }

  void BeginDiary(client::Session& session, Client& client) {
    if (client.memory.diary != nullptr) KeepNews(client);
    client.memory = {session.id(), std::make_shared<Diary>()};
  }

  // The last answer shows whether something was left untold.
  void EndDiary(client::Session& session, Client& client) {
    const std::shared_ptr<Diary> diary = client.memory.diary;
    Reply<client::ReadResult> answer;
    session.AsyncRead(
        client::GetChildren{parent()}, client::Consistency::kLinearizable,
        answer.Callback([diary](const client::ReadResult& read) {
          const auto* children = std::get_if<client::Children>(&read);
          if (children != nullptr) diary->OnAnswer(children->stat.pzxid);
        }));
    (void)answer.Await();
    KeepNews(client);
    client.memory = {};
  }

  static void KeepNews(Client& client) {
    Append(client.memory.diary->TakeNews(), client.records.news);
  }

  void Watch(client::Session& session, Client& client, client::WatchKind kind,
             const std::string& path) {
    const std::shared_ptr<Diary> diary = client.memory.diary;
    WatchSet set = {.call = Call::By(client.number, Now()),
                    .watch = ++watches_,
                    .path = path,
                    .kind = kind};
    const int watch = set.watch;
    const absl::StatusOr<uint64_t> id = session.AddWatch(
        set.path, set.kind, [diary, watch](const client::Event& event) {
          diary->OnEvent(watch, event);
        });
    End(client, set.call, id.status());
    if (id.ok()) diary->Begin(watch);
    client.memory.is_watching |= id.ok();
    client.records.watches.push_back(std::move(set));
  }

  void Change(client::Session& session, Client& client) {
    const std::shared_ptr<Diary> diary = client.memory.diary;
    const uint64_t dice = client.random.Below(10);
    WatchedChange change = {.call = Call::By(client.number, Now()),
                            .path = PathOf(client.random.Below(kPaths)),
                            .type = dice < 6   ? client::EventType::kDataChanged
                                    : dice < 9 ? client::EventType::kCreated
                                               : client::EventType::kDeleted};
    client::Write write = client::SetData{.path = change.path, .data = "x"};
    if (change.type == client::EventType::kCreated) {
      write = client::Create{.path = change.path};
    } else if (change.type == client::EventType::kDeleted) {
      write = client::Delete{.path = change.path};
    }
    Reply<client::WriteResult> answer;
    session.AsyncWrite(
        std::move(write),
        answer.Callback([diary](const client::WriteResult& done) {
          diary->OnAnswer(done.zxid);
        }));
    const absl::StatusOr<client::WriteResult> done = answer.Await();
    End(client, change.call, done.status());
    if (done.ok()) {
      change.zxid = done->zxid;
    } else if (change.call.ok()) {
      change.call.outcome = Outcome::kFailed;  // NoNode, NodeExists
    }
    client.records.changes.push_back(std::move(change));
  }

  std::string PathOf(uint64_t i) const {
    return absl::StrCat(parent(), "/", i);
  }

  void Collect(Client& client) override {
    if (client.memory.diary != nullptr) {
      // A reader's member may be gone for good.
      client::Session* session =
          client.is_reader() ? nullptr : client.session.Get();
      if (session != nullptr && session->id() == client.memory.session) {
        EndDiary(*session, client);
      } else {
        KeepNews(client);
      }
    }
    Append(std::move(client.records.changes), records_.changes);
    Append(std::move(client.records.watches), records_.watches);
    Append(std::move(client.records.news), records_.news);
  }

  absl::Status ReadAll(client::Session& session) override {
    return session.GetChildren(parent()).status();
  }

  std::atomic<int> watches_ = 0;
};

}  // namespace

std::unique_ptr<Workload> MakeWatches(Setting setting) {
  return absl::make_unique<Watches>(std::move(setting));
}

}  // namespace quorate::faults
