// LetterStore: what the dlq verbs need of a queue of dead letters, whichever it
// is: a spool, or a topic.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_LETTER_STORE_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_LETTER_STORE_H_

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/client_options.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/producer.h"
#include "broker/dlq/replay.h"
#include "broker/dlq/spool.h"
#include "tools/common/console.h"

namespace quorate::tools {

struct StoredLetter {
  std::string id = {};  // as show and drop take it
  broker::DeadLetter letter = {};
  bool done = false;  // it waits no more
  // What a spool knows of it besides.
  std::optional<broker::SpooledLetter> spooled = {};
};

struct LetterCounts {
  int64_t waiting = 0;
  int64_t done = 0;
  std::optional<int64_t> bytes = {};  // of both, where that is known
};

struct LetterFilter {
  bool done = false;                     // also those that are done
  std::string topic = {};                // empty: of all topics
  std::string group = {};                // empty: of all
  std::optional<int64_t> spool_id = {};  // only this dead letter of a spool
  int64_t limit = std::numeric_limits<int64_t>::max();
};

class LetterStore {
 public:
  virtual ~LetterStore() = default;

  virtual absl::Status List(
      const LetterFilter& filter,
      const std::function<void(const StoredLetter&)>& each) = 0;
  virtual absl::StatusOr<StoredLetter> Get(const std::string& id) = 0;
  virtual absl::StatusOr<broker::ReplayResult> Replay(
      broker::Producer& producer, const LetterFilter& filter,
      broker::ReplayOptions options) = 0;
  virtual absl::Status DropOne(const std::string& id) = 0;
  // Those that are done, and with `waiting` the others too: how many.
  virtual absl::StatusOr<int64_t> Drop(const LetterFilter& filter,
                                       bool waiting) = 0;
  virtual absl::StatusOr<LetterCounts> Count() = 0;
};

absl::StatusOr<std::unique_ptr<LetterStore>> OpenSpoolStore(
    const std::string& path);
// The topic `topic` of dead letters, of the cluster of `client`.
// It reports expired dead letters to `console`, which must outlive it.
std::unique_ptr<LetterStore> MakeTopicStore(const Console& console,
                                            const broker::ClientOptions& client,
                                            const std::string& topic);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_LETTER_STORE_H_
