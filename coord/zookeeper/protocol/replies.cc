#include "coord/zookeeper/protocol/replies.h"

#include <variant>
#include <vector>

#include "coord/replica/error.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"

namespace quorate::zookeeper {
namespace {

// Writes one frame, and fills in its length when it is destroyed.
class FrameWriter : public JuteWriter {
 public:
  explicit FrameWriter(std::string& out)
      : JuteWriter(out), out_(out), start_(out.size()) {
    Int(0);
  }
  ~FrameWriter() {
    const size_t size = out_.size() - start_ - 4;
    for (size_t i = 0; i < 4; ++i) {
      out_[start_ + i] = static_cast<char>(size >> (24 - 8 * i));
    }
  }

  FrameWriter(const FrameWriter&) = delete;
  FrameWriter& operator=(const FrameWriter&) = delete;

 private:
  std::string& out_;
  const size_t start_;
};

constexpr int32_t kNoError = 0;

int64_t AsLong(consensus::Zxid zxid) {
  return static_cast<int64_t>(zxid.value());
}

void WriteStat(const tree::Stat& stat, JuteWriter& out) {
  // ZooKeeper does not show that a znode is a container or has a TTL.
  const bool has_owner =
      tree::KindOf(stat.ephemeral_owner) == tree::NodeKind::kEphemeral;
  out.Numbers(AsLong(stat.czxid), AsLong(stat.mzxid), stat.ctime_ms,
              stat.mtime_ms, stat.version, stat.cversion, stat.aversion,
              has_owner ? stat.ephemeral_owner : 0, stat.data_length,
              stat.num_children, AsLong(stat.pzxid));
}

// A full tree can meet any client. Those from before ZooKeeper 3.7 do not know
// QuotaExceeded, and kazoo gives up its session over an unknown code.
tree::ErrorCode PortableCode(tree::ErrorCode code, const absl::Status& status) {
  const bool is_tree_full = code == tree::ErrorCode::kQuotaExceeded &&
                            tree::ErrorPathOf(status) == tree::kRootPath;
  return is_tree_full ? tree::ErrorCode::kSystemError : code;
}

int32_t ErrorOf(const absl::Status& status) {
  if (status.ok()) return 0;
  const bool is_bad =
      replica::ErrorKindOf(status) == replica::ErrorKind::kBadRequest;
  return static_cast<int32_t>(
      is_bad ? tree::ErrorCode::kBadArguments
             : PortableCode(tree::ErrorCodeOf(status), status));
}

void WriteOpHeader(Opcode opcode, bool done, int32_t error, JuteWriter& out) {
  out.Int(static_cast<int32_t>(opcode));
  out.Bool(done);
  out.Int(error);
}

void WriteFailedOp(int32_t error, JuteWriter& out) {
  WriteOpHeader(Opcode::kError, false, error, out);
  out.Int(error);
}

void WriteEndOfOps(JuteWriter& out) {
  WriteOpHeader(Opcode::kError, true, -1, out);
}

void WriteTxnResult(Opcode opcode, const tree::TxnResult& result,
                    JuteWriter& out) {
  const bool is_create =
      opcode == Opcode::kCreate || opcode == Opcode::kCreate2 ||
      opcode == Opcode::kCreateContainer || opcode == Opcode::kCreateTtl;
  if (is_create) out.String(result.path);
  if (opcode != Opcode::kCreate && result.stat) WriteStat(*result.stat, out);
}

// The opcode that ZooKeeper gives to the result of an op in a multi.
Opcode ResultOpcode(Opcode op) {
  const bool has_stat =
      op == Opcode::kCreateContainer || op == Opcode::kCreateTtl;
  return has_stat ? Opcode::kCreate2 : op;
}

struct BodyWriter {
  const ReplyForm& form;
  const absl::Status& status;
  JuteWriter& out;

  void operator()(std::monostate) const { out.Raw(form.body); }
  void operator()(uint32_t count) const { out.Count(count); }
  void operator()(const tree::Stat& stat) const { WriteStat(stat, out); }

  void operator()(const tree::TxnResult& result) const {
    if (form.opcode != Opcode::kMulti)
      return WriteTxnResult(form.opcode, result, out);
    for (size_t i = 0; i < result.multi.size(); ++i) {
      if (result.error != tree::ErrorCode::kOk) {
        WriteFailedOp(
            static_cast<int32_t>(PortableCode(result.multi[i].error, status)),
            out);
        continue;
      }
      const Opcode opcode = ResultOpcode(form.ops[i]);
      WriteOpHeader(opcode, false, 0, out);
      WriteTxnResult(opcode, result.multi[i], out);
    }
    WriteEndOfOps(out);
  }

  void operator()(const tree::DataAnswer& answer) const {
    answer.null_data ? out.Null() : out.String(answer.data);
    WriteStat(answer.stat, out);
  }

  void operator()(const std::vector<std::string>& names) const {
    out.Strings(names);
  }

  void operator()(const tree::ChildrenAnswer& answer) const {
    (*this)(answer.names);
    if (form.opcode == Opcode::kGetChildren2) WriteStat(answer.stat, out);
  }

  void operator()(const tree::AclAnswer& answer) const {
    out.Count(answer.acl.size());
    for (const tree::AclEntry& entry : answer.acl) {
      out.Int(static_cast<int32_t>(entry.permissions));
      out.String(entry.identity.scheme);
      out.String(entry.identity.id);
    }
    WriteStat(answer.stat, out);
  }

  void operator()(const std::vector<tree::ReadAnswer>& answers) const {
    for (const tree::ReadAnswer& answer : answers) {
      if (const auto* data = std::get_if<tree::DataAnswer>(&answer)) {
        WriteOpHeader(Opcode::kGetData, false, 0, out);
        (*this)(*data);
      } else if (const auto* names =
                     std::get_if<tree::ChildrenAnswer>(&answer)) {
        WriteOpHeader(Opcode::kGetChildren, false, 0, out);
        (*this)(*names);
      } else {
        WriteFailedOp(ErrorOf(std::get<absl::Status>(answer)), out);
      }
    }
    WriteEndOfOps(out);
  }
};

void EncodeSharedReply(const ReplyForm& form, consensus::Zxid zxid,
                       const replica::Reply& reply, OutputQueue& out) {
  constexpr size_t kHeadBytes = 20;
  constexpr size_t kStatBytes = 68;
  const replica::SharedAnswer& answer = *reply.shared;
  const bool has_stat =
      answer.is_data() || form.opcode == Opcode::kGetChildren2;
  JuteWriter tail(out.tail());
  tail.Count(kHeadBytes + answer.bytes.size() + (has_stat ? kStatBytes : 0));
  tail.Numbers(form.xid, AsLong(zxid), kNoError);
  tail.Int(answer.is_data() ? answer.stat.data_length
                            : answer.stat.num_children);
  out.Append(reply.shared);
  if (has_stat) WriteStat(answer.stat, tail);
}

}  // namespace

void EncodeHandshakeReply(const replica::Welcome& welcome,
                          absl::string_view password, bool has_read_only,
                          std::string& out) {
  FrameWriter frame(out);
  frame.Int(0);  // the protocol version
  frame.Int(welcome.timeout_ms);
  frame.Long(welcome.session.value);
  frame.String(password);
  if (has_read_only) frame.Bool(welcome.read_only);
}

void EncodeReply(const ReplyForm& form, consensus::Zxid zxid,
                 const replica::Reply& reply, OutputQueue& out) {
  if (reply.shared != nullptr && form.error == 0)
    return EncodeSharedReply(form, zxid, reply, out);
  // A failed multi has a result, and reports its errors there.
  const bool has_result = !std::holds_alternative<std::monostate>(reply.result);
  const int32_t error =
      form.error != 0 || has_result ? form.error : ErrorOf(reply.status);
  const bool is_login =
      form.opcode == Opcode::kAuth || form.opcode == Opcode::kSasl;
  FrameWriter frame(out.tail());
  frame.Numbers(form.xid, AsLong(is_login ? consensus::Zxid() : zxid), error);
  if (error == 0)
    std::visit(BodyWriter{form, reply.status, frame}, reply.result);
  // The Java client reads a token whatever the error is.
  if (error != 0 && form.opcode == Opcode::kSasl) frame.Null();
}

void EncodeEvent(const replica::WatchEvent& event, std::string& out) {
  constexpr int32_t kEventXid = -1;
  constexpr int32_t kSyncConnected = 3;
  FrameWriter frame(out);
  const int64_t zxid = event.zxid.IsNone() ? -1 : AsLong(event.zxid);
  frame.Numbers(kEventXid, zxid, kNoError, static_cast<int32_t>(event.type),
                kSyncConnected);
  frame.String(event.path);
}

}  // namespace quorate::zookeeper
