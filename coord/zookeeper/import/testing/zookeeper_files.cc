#include "coord/zookeeper/import/testing/zookeeper_files.h"

#include <snappy.h>
#include <zlib.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/offline/saved_snapshot.h"
#include "coord/runtime/file_system.h"
#include "coord/storage/testing/fault_file_system.h"
#include "coord/tree/snapshot/snapshot.h"
#include "coord/zookeeper/import/import.h"
#include "coord/zookeeper/import/input_file.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::zookeeper::importer {
namespace {

std::string Header(absl::string_view magic) {
  std::string bytes(magic);
  JuteWriter(bytes).Int(2);
  JuteWriter(bytes).Long(0);
  return bytes;
}

void WriteData(const std::optional<std::string>& data, JuteWriter& writer) {
  if (data) return writer.String(*data);
  writer.Null();
}

void WriteAcl(const tree::Acl& acl, JuteWriter& writer) {
  writer.Count(acl.size());
  for (const tree::AclEntry& entry : acl) {
    writer.Int(static_cast<int32_t>(entry.permissions));
    writer.String(entry.identity.scheme);
    writer.String(entry.identity.id);
  }
}

void WriteZnode(const TestZnode& znode, JuteWriter& writer) {
  writer.String(znode.path);
  WriteData(znode.data, writer);
  for (const int64_t number : {znode.acl_key, znode.czxid, znode.mzxid,
                               10 * znode.czxid, 10 * znode.mzxid}) {
    writer.Long(number);
  }
  for (const int32_t number : {znode.version, znode.creations, 0}) {
    writer.Int(number);
  }
  writer.Long(znode.owner);
  writer.Long(znode.pzxid);
}

void Seal(std::string& bytes) {
  JuteWriter writer(bytes);
  writer.Long(Adler32(1, bytes));
  writer.String("/");
}

template <typename Write>
TestTxn MakeTxn(TxnType type, const Write& write) {
  TestTxn txn = {type, ""};
  JuteWriter writer(txn.body);
  write(writer);
  return txn;
}

}  // namespace

std::string EncodeSnapshot(const TestSnapshot& snapshot) {
  std::string bytes = Header("ZKSN");
  JuteWriter writer(bytes);
  writer.Count(snapshot.sessions.size());
  for (const auto& [id, timeout_ms] : snapshot.sessions) {
    writer.Long(id);
    writer.Int(timeout_ms);
  }
  writer.Count(snapshot.acls.size());
  for (const auto& [key, acl] : snapshot.acls) {
    writer.Long(key);
    WriteAcl(acl, writer);
  }
  WriteZnode({.path = ""}, writer);
  for (const TestZnode& znode : snapshot.znodes) WriteZnode(znode, writer);
  writer.String("/");
  Seal(bytes);
  if (snapshot.digest_zxid) {
    writer.Long(*snapshot.digest_zxid);
    writer.Int(kDigestVersion);
    writer.Long(0);
    Seal(bytes);
  }
  return bytes;
}

TestTxn Create(absl::string_view path, const std::optional<std::string>& data,
               int32_t parent_creations, TxnType type, bool ephemeral) {
  return MakeTxn(type, [&](JuteWriter& writer) {
    writer.String(path);
    WriteData(data, writer);
    WriteAcl(tree::OpenAcl(), writer);
    if (type == TxnType::kCreate || type == TxnType::kCreate2) {
      writer.Bool(ephemeral);
    }
    writer.Int(parent_creations);
    if (type == TxnType::kCreateTtl) writer.Long(1000);
  });
}

TestTxn Delete(absl::string_view path) {
  return MakeTxn(TxnType::kDelete,
                 [&](JuteWriter& writer) { writer.String(path); });
}

TestTxn SetData(absl::string_view path, const std::optional<std::string>& data,
                int32_t version) {
  return MakeTxn(TxnType::kSetData, [&](JuteWriter& writer) {
    writer.String(path);
    WriteData(data, writer);
    writer.Int(version);
  });
}

TestTxn SetAcl(absl::string_view path, const tree::Acl& acl, int32_t aversion) {
  return MakeTxn(TxnType::kSetAcl, [&](JuteWriter& writer) {
    writer.String(path);
    WriteAcl(acl, writer);
    writer.Int(aversion);
  });
}

TestTxn Multi(const std::vector<TestTxn>& operations) {
  return MakeTxn(TxnType::kMulti, [&](JuteWriter& writer) {
    writer.Count(operations.size());
    for (const TestTxn& operation : operations) {
      writer.Int(static_cast<int32_t>(operation.type));
      writer.String(operation.body);
    }
  });
}

TestTxn OpenSession(int32_t timeout_ms) {
  return MakeTxn(TxnType::kCreateSession,
                 [&](JuteWriter& writer) { writer.Int(timeout_ms); });
}

TestTxn CloseSession(const std::vector<std::string>& ephemerals) {
  return MakeTxn(TxnType::kCloseSession, [&](JuteWriter& writer) {
    writer.Count(ephemerals.size());
    for (const std::string& path : ephemerals) writer.String(path);
  });
}

TestTxn Failure() {
  return MakeTxn(TxnType::kError, [](JuteWriter& writer) { writer.Int(-101); });
}

TestTxn WithDigest(TestTxn txn, int64_t digest) {
  JuteWriter(txn.body).Int(kDigestVersion);
  JuteWriter(txn.body).Long(digest);
  return txn;
}

std::string EncodeLog(int64_t first_zxid, const std::vector<TestTxn>& txns) {
  std::string bytes = Header("ZKLG");
  JuteWriter log(bytes);
  int64_t zxid = first_zxid;
  for (const TestTxn& txn : txns) {
    std::string entry;
    JuteWriter writer(entry);
    writer.Long(kTestSession);
    writer.Int(0);
    writer.Long(zxid);
    writer.Long(10 * zxid++);
    writer.Int(static_cast<int32_t>(txn.type));
    writer.Raw(txn.body);
    log.Long(Adler32(1, entry));
    log.String(entry);
    log.Raw("B");
  }
  return bytes;
}

std::string Gzip(absl::string_view bytes) {
  z_stream stream = {};
  QUORATE_CHECK(deflateInit2(&stream, 1, Z_DEFLATED, 16 + MAX_WBITS, 8,
                             Z_DEFAULT_STRATEGY) == Z_OK);
  std::string input(bytes);
  std::string output(deflateBound(&stream, input.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(input.data());
  stream.avail_in = static_cast<uInt>(input.size());
  stream.next_out = reinterpret_cast<Bytef*>(output.data());
  stream.avail_out = static_cast<uInt>(output.size());
  QUORATE_CHECK(deflate(&stream, Z_FINISH) == Z_STREAM_END);
  output.resize(stream.total_out);
  deflateEnd(&stream);
  return output;
}

std::string Snappy(absl::string_view bytes) {
  constexpr size_t kBlockBytes = 100;
  std::string output("\x82SNAPPY\0\0\0\0\1\0\0\0\1", 16);
  for (size_t start = 0; start < bytes.size(); start += kBlockBytes) {
    const absl::string_view piece = bytes.substr(start, kBlockBytes);
    std::string block;
    snappy::Compress(piece.data(), piece.size(), &block);
    JuteWriter(output).String(block);
  }
  return output;
}

absl::StatusOr<Imported> ImportFiles(
    const std::map<std::string, std::string>& files,
    const std::string& log_directory) {
  storage::FaultFileSystem disk(1);
  QUORATE_CHECK(disk.CreateDirectory("zk").ok());
  QUORATE_CHECK(disk.CreateDirectory("out").ok());
  for (const auto& [name, content] : files) {
    disk.SetContent(storage::JoinPath("zk", name), content);
  }
  absl::StatusOr<Report> report = Import(
      disk,
      {.directories = {"zk", log_directory},
       .file = "out/saved",
       .ensemble = {1, 2}},
      [](absl::string_view, uint64_t, uint64_t) { return absl::OkStatus(); });
  if (!report.ok()) {
    QUORATE_CHECK(disk.List("out").value().empty());
    return report.status();
  }
  const auto reader =
      replica::SavedSnapshotReader::Open(disk, "out/saved").value();
  tree::SnapshotLoader loader;
  QUORATE_CHECK(loader.Append(reader->Read(report->size_bytes).value()).ok());
  return Imported{*std::move(report), loader.Finish().value()};
}

}  // namespace quorate::zookeeper::importer
