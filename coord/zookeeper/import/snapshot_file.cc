#include "coord/zookeeper/import/snapshot_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::zookeeper::importer {
namespace {

constexpr absl::string_view kHeader("ZKSN\0\0\0\2", 8);
constexpr absl::string_view kEndMark("\0\0\0\1/", 5);
constexpr size_t kSealBytes = 8 + kEndMark.size();
constexpr size_t kDigestPartBytes = 20 + kSealBytes;
constexpr int64_t kOpenAclKey = -1;

Zxid ReadZxid(JuteReader& reader) {
  return Zxid::FromValue(static_cast<uint64_t>(reader.Long()));
}

class SnapshotReader {
 public:
  SnapshotReader(InputFile& input, Recovery& recovery)
      : input_(input), recovery_(recovery), database_(recovery.database) {}

  absl::Status Read() {
    RETURN_IF_ERROR(ReadHeader());
    RETURN_IF_ERROR(ReadList("a session", [this](JuteReader& reader) {
      const int64_t id = reader.Long();
      const int32_t timeout_ms = reader.Int();
      if (reader.ok()) database_.OpenSession(id, timeout_ms);
    }));
    acls_[kOpenAclKey] = std::make_shared<tree::Acl>(tree::OpenAcl());
    RETURN_IF_ERROR(ReadList("an ACL", [this](JuteReader& reader) {
      const int64_t key = reader.Long();
      tree::AclPtr acl = database_.ReadAcl(reader);
      if (reader.ok()) acls_[key] = std::move(acl);
    }));
    for (bool more = true; more;) {
      RETURN_IF_ERROR(ReadRecord(
          "a znode", [&](JuteReader& reader) { more = ReadZnode(reader); }));
    }
    RETURN_IF_ERROR(CheckSeal());
    return ReadTrailer();
  }

 private:
  using Decoder = absl::FunctionRef<void(JuteReader&)>;

  // Records do not state their size, so `decode` is called with more and more
  // bytes until its reader stays ok.
  absl::Status ReadRecord(absl::string_view what, Decoder decode) {
    for (size_t wanted = 1; wanted <= kMaxRecordBytes;) {
      ASSIGN_OR_RETURN(const absl::string_view bytes, input_.Peek(wanted));
      JuteReader reader(bytes);
      decode(reader);
      if (reader.ok()) {
        input_.Skip(bytes.size() - reader.remaining());
        return absl::OkStatus();
      }
      if (bytes.size() < wanted) {
        if (absl::EndsWith(bytes, kEndMark)) break;
        return absl::OutOfRangeError(
            input_.Damaged(absl::StrCat("the file ends within ", what))
                .message());
      }
      wanted = 2 * bytes.size();
    }
    return input_.Damaged(
        absl::StrCat("expected ", what, ", found an impossible length"));
  }

  absl::Status ReadList(absl::string_view what, Decoder decode) {
    int32_t count = 0;
    RETURN_IF_ERROR(ReadRecord(
        "a count", [&count](JuteReader& reader) { count = reader.Int(); }));
    for (; count > 0; --count) RETURN_IF_ERROR(ReadRecord(what, decode));
    return absl::OkStatus();
  }

  absl::Status ReadHeader() {
    ASSIGN_OR_RETURN(const absl::string_view start,
                     input_.Peek(kHeader.size()));
    if (!absl::StartsWith(kHeader, start.substr(0, kHeader.size()))) {
      return input_.Damaged("expected the header ZKSN, version 2");
    }
    return ReadRecord("the header", [](JuteReader& reader) {
      reader.Long();
      reader.Long();
    });
  }

  // Returns false at the end of the znodes.
  bool ReadZnode(JuteReader& reader) {
    const absl::string_view path = reader.String();
    if (path == "/") return false;
    StoredZnode znode;
    znode.data = Database::ReadData(reader);
    // An ACL that is newer than the list above comes again in a txn.
    const auto acl = acls_.find(reader.Long());
    if (acl != acls_.end()) znode.acl = acl->second;
    znode.czxid = ReadZxid(reader);
    znode.mzxid = ReadZxid(reader);
    znode.ctime_ms = reader.Long();
    znode.mtime_ms = reader.Long();
    znode.version = reader.Int();
    znode.creations = reader.Int();
    znode.aversion = reader.Int();
    znode.ephemeral_owner = reader.Long();
    znode.pzxid = ReadZxid(reader);
    if (!reader.ok()) return true;
    recovery_.newest_seen = std::max(
        {recovery_.newest_seen, znode.czxid, znode.mzxid, znode.pzxid});
    database_.Put(path.empty() ? tree::kRootPath : path, std::move(znode));
    return true;
  }

  absl::Status CheckSeal() {
    std::string expected;
    JuteWriter writer(expected);
    writer.Long(input_.checksum());
    writer.Raw(kEndMark);
    ASSIGN_OR_RETURN(const absl::string_view found, input_.Peek(kSealBytes));
    if (!absl::StartsWith(expected, found.substr(0, kSealBytes))) {
      return input_.Damaged(
          "the checksum here does not match the bytes before it");
    }
    return ReadRecord("a checksum", [](JuteReader& reader) {
      reader.Long();
      reader.String();
    });
  }

  absl::Status ReadTrailer() {
    ASSIGN_OR_RETURN(absl::string_view rest, input_.Peek(kDigestPartBytes));
    if (rest.size() >= kDigestPartBytes) {
      JuteReader reader(rest);
      const Zxid zxid = ReadZxid(reader);  // the last before the file ended
      const bool is_known = reader.Int() == kDigestVersion;
      const auto digest = static_cast<uint64_t>(reader.Long());
      if (is_known && !zxid.IsNone() && zxid == recovery_.applied) {
        recovery_.digest = digest;
      }
      recovery_.newest_seen = std::max(recovery_.newest_seen, zxid);
      input_.Skip(rest.size() - reader.remaining());
      RETURN_IF_ERROR(CheckSeal());
    }
    ASSIGN_OR_RETURN(rest, input_.Peek(1));
    if (rest.empty()) return absl::OkStatus();
    RETURN_IF_ERROR(
        ReadRecord("the last zxid", [](JuteReader& reader) { reader.Long(); }));
    return CheckSeal();
  }

  InputFile& input_;
  Recovery& recovery_;
  Database& database_;
  std::map<int64_t, tree::AclPtr> acls_;
};

}  // namespace

absl::StatusOr<Recovery> ReadSnapshotFile(InputFile& input, Zxid zxid) {
  Recovery recovery;
  recovery.applied = zxid;
  RETURN_IF_ERROR(SnapshotReader(input, recovery).Read());
  return recovery;
}

}  // namespace quorate::zookeeper::importer
