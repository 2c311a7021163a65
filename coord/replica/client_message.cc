#include "coord/replica/client_message.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "coord/tree/acl.h"
#include "coord/tree/reads.h"
#include "coord/tree/stat.h"
#include "coord/tree/state_machine.h"

namespace quorate::replica {
namespace {

// What a small message takes beside its texts.
constexpr size_t kOverheadBytes = 64;

size_t TextBytes(const std::vector<std::string>& texts) {
  size_t bytes = 0;
  for (const std::string& text : texts) {
    bytes += text.size() + sizeof(std::string);
  }
  return bytes;
}

struct ResultSize {
  size_t operator()(std::monostate) const { return 0; }
  size_t operator()(const tree::TxnResult& result) const {
    size_t bytes =
        kOverheadBytes + sizeof(tree::TxnResult) + result.path.size();
    for (const tree::TxnResult& op : result.multi) bytes += (*this)(op);
    return bytes;
  }
  size_t operator()(const tree::DataAnswer& answer) const {
    return kOverheadBytes + answer.data.size();
  }
  size_t operator()(const tree::Stat&) const { return kOverheadBytes; }
  size_t operator()(const tree::ChildrenAnswer& answer) const {
    return kOverheadBytes + TextBytes(answer.names);
  }
  size_t operator()(const tree::AclAnswer& answer) const {
    size_t bytes = kOverheadBytes;
    for (const tree::AclEntry& entry : answer.acl) {
      bytes += kOverheadBytes + entry.identity.scheme.size() +
               entry.identity.id.size();
    }
    return bytes;
  }
  size_t operator()(uint32_t) const { return 0; }
  size_t operator()(const std::vector<std::string>& paths) const {
    return TextBytes(paths);
  }
  size_t operator()(const std::vector<tree::ReadAnswer>& answers) const {
    size_t bytes = 0;
    for (const tree::ReadAnswer& answer : answers) {
      bytes += kOverheadBytes;
      if (const auto* data = std::get_if<tree::DataAnswer>(&answer)) {
        bytes += (*this)(*data);
      } else if (const auto* children =
                     std::get_if<tree::ChildrenAnswer>(&answer)) {
        bytes += (*this)(*children);
      }
    }
    return bytes;
  }
};

}  // namespace

size_t SizeOf(const ServerMessage& message) {
  const size_t base = sizeof(ServerMessage);
  if (const auto* reply = std::get_if<Reply>(&message)) {
    const size_t shared = reply->shared ? reply->shared->bytes.size() : 0;
    return base + shared + reply->status.message().size() +
           std::visit(ResultSize{}, reply->result);
  }
  if (const auto* event = std::get_if<WatchEvent>(&message)) {
    return base + event->path.size();
  }
  if (const auto* voters = std::get_if<Voters>(&message)) {
    return base + TextBytes(voters->addresses);
  }
  return base;
}

}  // namespace quorate::replica
