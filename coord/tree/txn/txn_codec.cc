#include "coord/tree/txn/txn_codec.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"
#include "coord/tree/wire.h"

namespace quorate::tree {
namespace {

constexpr uint8_t kVersion = 1;
// Of a txn without much data: more than its fixed part and a path.
constexpr size_t kUsualBytes = 200;

// The kind on the wire of each body.
template <typename Body>
struct Kind;
template <>
struct Kind<CreateTxn> : std::integral_constant<uint8_t, 1> {};
template <>
struct Kind<DeleteTxn> : std::integral_constant<uint8_t, 2> {};
template <>
struct Kind<DeleteContainerTxn> : std::integral_constant<uint8_t, 3> {};
template <>
struct Kind<DeleteRecursiveTxn> : std::integral_constant<uint8_t, 4> {};
template <>
struct Kind<SetDataTxn> : std::integral_constant<uint8_t, 5> {};
template <>
struct Kind<SetAclTxn> : std::integral_constant<uint8_t, 6> {};
template <>
struct Kind<CheckTxn> : std::integral_constant<uint8_t, 7> {};
template <>
struct Kind<MultiTxn> : std::integral_constant<uint8_t, 8> {};
template <>
struct Kind<CreateSessionTxn> : std::integral_constant<uint8_t, 9> {};
template <>
struct Kind<CloseSessionTxn> : std::integral_constant<uint8_t, 10> {};
template <>
struct Kind<ErrorTxn> : std::integral_constant<uint8_t, 11> {};
template <>
struct Kind<MoveSessionTxn> : std::integral_constant<uint8_t, 12> {};
template <>
struct Kind<RaiseFormatTxn> : std::integral_constant<uint8_t, 13> {};
template <>
struct Kind<DrainSessionTxn> : std::integral_constant<uint8_t, 16> {};

constexpr uint8_t kRestoringCreateKind = 14;
constexpr uint8_t kRestoringSetKind = 15;

template <typename... Bodies>
uint8_t KindOnWire(const std::variant<Bodies...>& body) {
  const auto* create = std::get_if<CreateTxn>(&body);
  if (create != nullptr && create->restored) return kRestoringCreateKind;
  const auto* set = std::get_if<SetDataTxn>(&body);
  if (set != nullptr && set->restored) return kRestoringSetKind;
  return std::visit(
      [](const auto& each) -> uint8_t {
        return Kind<std::decay_t<decltype(each)>>::value;
      },
      body);
}

class BodyWriter {
 public:
  explicit BodyWriter(WireWriter& writer) : writer_(writer) {}

  void operator()(const CreateTxn& txn) {
    writer_.String(txn.path);
    writer_.Data(txn.data, txn.null_data);
    WriteAcl(txn.acl, writer_);
    writer_.I64(txn.ephemeral_owner);
    if (!txn.restored) return;
    WriteCounters(*txn.restored);
    writer_.U8(txn.counted_by_parent ? 1 : 0);
  }
  void operator()(const DeleteTxn& txn) { writer_.String(txn.path); }
  void operator()(const DeleteContainerTxn& txn) { writer_.String(txn.path); }
  void operator()(const DeleteRecursiveTxn& txn) { writer_.String(txn.path); }
  void operator()(const SetDataTxn& txn) {
    writer_.String(txn.path);
    writer_.Data(txn.data, txn.null_data);
    writer_.I32(txn.version);
    if (txn.restored) WriteCounters(*txn.restored);
  }
  void operator()(const SetAclTxn& txn) {
    writer_.String(txn.path);
    WriteAcl(txn.acl, writer_);
    writer_.I32(txn.version);
  }
  void operator()(const CheckTxn& txn) { writer_.String(txn.path); }
  void operator()(const MultiTxn& txn) {
    writer_.U32(static_cast<uint32_t>(txn.ops.size()));
    for (const MultiOpTxn& op : txn.ops) {
      writer_.U8(KindOnWire(op));
      std::visit(*this, op);
    }
  }
  void operator()(const CreateSessionTxn& txn) {
    writer_.I32(txn.timeout_ms);
    writer_.String(txn.password);
  }
  void operator()(const CloseSessionTxn&) {}
  void operator()(const MoveSessionTxn& txn) { writer_.U64(txn.attachment); }
  void operator()(const RaiseFormatTxn& txn) { writer_.U32(txn.format); }
  void operator()(const DrainSessionTxn& txn) {
    writer_.U32(static_cast<uint32_t>(txn.paths.size()));
    for (const std::string& path : txn.paths) writer_.String(path);
  }
  void operator()(const ErrorTxn& txn) {
    writer_.I32(static_cast<int32_t>(txn.code));
    writer_.String(txn.path);
    writer_.String(txn.message);
    writer_.U32(static_cast<uint32_t>(txn.op_errors.size()));
    for (const ErrorCode op : txn.op_errors) {
      writer_.I32(static_cast<int32_t>(op));
    }
  }

 private:
  void WriteCounters(const Counters& counters) {
    writer_.I32(counters.version);
    writer_.I32(counters.aversion);
    writer_.I32(counters.creations);
  }

  WireWriter& writer_;
};

std::string ReadPath(WireReader& reader) {
  const absl::string_view path = reader.String();
  if (!ValidatePath(path).ok()) reader.Fail();
  return std::string(path);
}

absl::string_view ReadData(WireReader& reader, bool& is_null) {
  const absl::string_view data = reader.Data(is_null);
  if (data.size() > kMaxDataBytes) return reader.Fail(), absl::string_view();
  return data;
}

ErrorCode ReadErrorCode(WireReader& reader) {
  const int32_t number = reader.I32();
  if (!IsErrorCode(number)) return reader.Fail(), ErrorCode::kSystemError;
  return static_cast<ErrorCode>(number);
}

template <typename Body>
Body ReadBody(WireReader& reader) = delete;

template <>
CreateTxn ReadBody(WireReader& reader) {
  CreateTxn txn;
  txn.path = ReadPath(reader);
  txn.data = ReadData(reader, txn.null_data);
  txn.acl = ReadAcl(reader);
  txn.ephemeral_owner = reader.I64();
  if (!IsValidOwner(txn.ephemeral_owner)) reader.Fail();
  return txn;
}

template <>
DeleteTxn ReadBody(WireReader& reader) {
  return {ReadPath(reader)};
}

template <>
DeleteContainerTxn ReadBody(WireReader& reader) {
  return {ReadPath(reader)};
}

template <>
DeleteRecursiveTxn ReadBody(WireReader& reader) {
  return {ReadPath(reader)};
}

template <>
SetDataTxn ReadBody(WireReader& reader) {
  SetDataTxn txn;
  // Most txns are such. Its znode exists, so the path is valid if it is found.
  txn.path = reader.String();
  txn.data = ReadData(reader, txn.null_data);
  txn.version = reader.I32();
  return txn;
}

template <>
SetAclTxn ReadBody(WireReader& reader) {
  SetAclTxn txn;
  txn.path = ReadPath(reader);
  txn.acl = ReadAcl(reader);
  txn.version = reader.I32();
  return txn;
}

template <>
CheckTxn ReadBody(WireReader& reader) {
  return {ReadPath(reader)};
}

template <>
CreateSessionTxn ReadBody(WireReader& reader) {
  CreateSessionTxn txn;
  txn.timeout_ms = reader.I32();
  txn.password = std::string(reader.String());
  if (txn.timeout_ms <= 0 || txn.password.size() != kSessionPasswordBytes) {
    reader.Fail();
  }
  return txn;
}

template <>
CloseSessionTxn ReadBody(WireReader&) {
  return {};
}

template <>
DrainSessionTxn ReadBody(WireReader& reader) {
  DrainSessionTxn txn;
  const uint32_t count = reader.Count(5);
  for (uint32_t i = 0; i < count && reader.ok(); ++i) {
    txn.paths.push_back(ReadPath(reader));
  }
  return txn;
}

template <>
MoveSessionTxn ReadBody(WireReader& reader) {
  return {reader.U64()};
}
template <>
RaiseFormatTxn ReadBody(WireReader& reader) {
  return {reader.U32()};
}
template <>
ErrorTxn ReadBody(WireReader& reader) {
  ErrorTxn txn;
  txn.code = ReadErrorCode(reader);
  if (txn.code == ErrorCode::kOk) reader.Fail();
  const absl::string_view path = reader.String();
  if (path.size() > kMaxPathBytes) reader.Fail();
  txn.path = std::string(path);
  const absl::string_view message = reader.String();
  if (message.size() > kMaxErrorMessageBytes) reader.Fail();
  txn.message = std::string(message);
  const uint32_t count = reader.Count(4);
  if (count > kMaxMultiOps) reader.Fail();
  for (uint32_t i = 0; i < count && reader.ok(); ++i) {
    txn.op_errors.push_back(ReadErrorCode(reader));
  }
  return txn;
}

Counters ReadCounters(WireReader& reader) {
  return {reader.I32(), reader.I32(), reader.I32()};
}

// Reads into `body` if it can hold `kind`; false if not.
template <typename... Bodies>
bool ReadKind(uint8_t kind, WireReader& reader, std::variant<Bodies...>& body) {
  if (kind == kRestoringCreateKind) {
    CreateTxn txn = ReadBody<CreateTxn>(reader);
    txn.restored = ReadCounters(reader);
    const uint8_t is_counted = reader.U8();
    if (is_counted > 1) reader.Fail();
    txn.counted_by_parent = is_counted == 1;
    body = std::move(txn);
    return true;
  }
  if (kind == kRestoringSetKind) {
    SetDataTxn txn = ReadBody<SetDataTxn>(reader);
    txn.restored = ReadCounters(reader);
    body = txn;
    return true;
  }
  return ((kind == Kind<Bodies>::value &&
           (body = ReadBody<Bodies>(reader), true)) ||
          ...);
}

template <>
MultiTxn ReadBody(WireReader& reader) {
  MultiTxn txn;
  const uint32_t count = reader.Count(5);
  if (count > kMaxMultiOps) reader.Fail();
  if (reader.ok()) txn.ops.reserve(count);
  for (uint32_t i = 0; i < count && reader.ok(); ++i) {
    if (!ReadKind(reader.U8(), reader, txn.ops.emplace_back())) reader.Fail();
  }
  return txn;
}

}  // namespace

std::string EncodeTxn(const Txn& txn) {
  std::string bytes;
  bytes.reserve(kUsualBytes);
  WireWriter writer(bytes);
  writer.U8(kVersion);
  writer.U8(KindOnWire(txn.body));
  writer.I64(txn.session.value);
  writer.I64(txn.request_id);
  writer.I64(txn.acked_through);
  writer.I64(txn.time_ms);
  std::visit(BodyWriter(writer), txn.body);
  return bytes;
}

absl::StatusOr<Txn> DecodeTxn(absl::string_view bytes) {
  WireReader reader(bytes);
  const uint8_t version = reader.U8();
  if (reader.ok() && version != kVersion) {
    return absl::UnimplementedError(absl::StrCat(
        "txn of version ", version, "; this release knows ", kVersion));
  }
  const uint8_t kind = reader.U8();
  Txn txn;
  txn.session.value = reader.I64();
  txn.request_id = reader.I64();
  txn.acked_through = reader.I64();
  txn.time_ms = reader.I64();
  if (reader.ok() && !ReadKind(kind, reader, txn.body)) {
    return absl::UnimplementedError(
        absl::StrCat("txn of the unknown kind ", kind));
  }
  if (!IsValidAck(txn.request_id, txn.acked_through)) reader.Fail();
  if (!reader.AtEnd()) {
    return absl::InvalidArgumentError(absl::StrCat(
        "malformed txn of kind ", kind, " in ", bytes.size(), " bytes"));
  }
  return txn;
}

}  // namespace quorate::tree
