// TopicGuard: keeps import and undo from restoring or altering the brokers'
// topics. A topic's id is its znode's czxid, so a restored topic is a new,
// empty one, and an altered list of replicas takes the logs from their brokers.
// A partition's znode may return while its own topic's znode exists.
//
// It recognises those znodes by their data, because an application may have a
// /broker of its own. Not thread-safe.

#ifndef QUORATE_TOOLS_SUBTREE_TOPIC_GUARD_H_
#define QUORATE_TOOLS_SUBTREE_TOPIC_GUARD_H_

#include <map>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tools/common/console.h"

namespace quorate::tools {

class TopicGuard {
 public:
  // Call one of these for each znode of the plan.
  void NoteCreation(const client::Create& znode);
  void NoteExisting(const client::Create& znode, const client::Data& found,
                    bool is_written);

  // Both fail with the kind "BrokerTopics". An import into an ensemble without
  // /broker only warns. No import restores a partition, which may be outdated.
  // `moment` is the zxid of the tree that is restored.
  absl::Status CheckUndo(client::Session& session, client::Zxid moment) const;
  absl::Status CheckImport(client::Session& session,
                           const Console& console) const;

 private:
  // Returns a znode that would be created although its topic is gone, or "".
  // A topic that was created after `moment` only shares that topic's name.
  absl::StatusOr<std::string> FindOfLostTopic(client::Session& session,
                                              client::Zxid moment) const;
  absl::Status RefusePartitions() const;
  absl::Status Refuse(const std::string& created,
                      const char* alternative) const;

  // By the path of each topic, those of its znodes that would be created.
  std::map<std::string, std::vector<std::string>> created_;
  std::string altered_;  // the first znode of a topic that would be altered
  // An earlier run has created /broker, and no controller was elected since.
  bool resumes_import_ = false;
};

// Fails with the kind "BrokerTopics" if deleting `path` would take a topic, a
// partition or one of its initial znodes from a cluster of brokers.
absl::Status CheckBrokersCanSpare(
    const std::string& path,
    absl::FunctionRef<absl::StatusOr<client::Data>(const std::string&)>
        get_data);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_TOPIC_GUARD_H_
