#include "broker/dlq/sqlite.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "sqlite3.h"

namespace quorate::broker {
namespace {

// How long a writer waits for another process.
constexpr int kBusyMs = 10'000;
constexpr int kBusyPauseMs = 10;
constexpr int kCheckpointPages = 1'000;  // as in SQLite's automatic checkpoint

absl::Status Error(absl::StatusCode code, const char* kind,
                   absl::string_view message) {
  return client::MakeError(code, message, {.kind = kind});
}

// SQLite would let everybody read it. Its side files take over this mode. If
// this fails, opening the database reports why.
void CreateFile(const std::string& path) {
  // Closing a file drops all locks of this process on it, so no other thread
  // may have opened the database yet.
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  const int fd =
      open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640);
  if (fd >= 0) close(fd);
}

// SQLite would silently open the database read-only. Its first read would then
// leave side files of this user behind, which the owner cannot write.
absl::Status CheckWritable(absl::string_view path) {
  for (const char* suffix : {"", "-wal", "-shm"}) {
    const std::string file = absl::StrCat(path, suffix);
    if (faccessat(AT_FDCWD, file.c_str(), W_OK, AT_EACCESS) == 0 ||
        errno == ENOENT) {
      continue;
    }
    const std::string why = std::generic_category().message(errno);
    return Error(
        absl::StatusCode::kInternal, "LocalFile",
        absl::StrCat(
            "cannot write ", file, ": ", why,
            "; get write access to it, or read a copy of the database"));
  }
  return absl::OkStatus();
}

}  // namespace

// --- Statements --------------------------------------------------------------

Sqlite::Statement::Statement(Statement&& other) noexcept
    : db_(other.db_), statement_(std::exchange(other.statement_, nullptr)) {}

Sqlite::Statement::~Statement() { sqlite3_finalize(statement_); }

Sqlite::Statement& Sqlite::Statement::Bind(int index, int64_t value) {
  QUORATE_CHECK(sqlite3_bind_int64(statement_, index, value) == SQLITE_OK);
  return *this;
}

Sqlite::Statement& Sqlite::Statement::Bind(int index, absl::string_view text) {
  QUORATE_CHECK(sqlite3_bind_text64(statement_, index, text.data(), text.size(),
                                    SQLITE_TRANSIENT,
                                    SQLITE_UTF8) == SQLITE_OK);
  return *this;
}

Sqlite::Statement& Sqlite::Statement::BindBlob(int index,
                                               absl::string_view bytes) {
  // A blob without bytes is not NULL.
  QUORATE_CHECK(
      sqlite3_bind_blob64(statement_, index, bytes.empty() ? "" : bytes.data(),
                          bytes.size(), SQLITE_TRANSIENT) == SQLITE_OK);
  return *this;
}

Sqlite::Statement& Sqlite::Statement::BindNull(int index) {
  QUORATE_CHECK(sqlite3_bind_null(statement_, index) == SQLITE_OK);
  return *this;
}

absl::StatusOr<bool> Sqlite::Statement::Step() {
  const int code = sqlite3_step(statement_);
  if (code == SQLITE_ROW) return true;
  if (code == SQLITE_DONE) return false;
  return db_->ErrorOf(code);
}

absl::Status Sqlite::Statement::Run() {
  for (;;) {
    const absl::StatusOr<bool> row = Step();
    if (!row.ok()) return row.status();
    if (!*row) return absl::OkStatus();
  }
}

void Sqlite::Statement::Reset() { sqlite3_reset(statement_); }

int64_t Sqlite::Statement::Int(int column) const {
  return sqlite3_column_int64(statement_, column);
}

std::string Sqlite::Statement::Text(int column) const {
  return OptionalText(column).value_or("");
}

std::optional<std::string> Sqlite::Statement::OptionalText(int column) const {
  if (sqlite3_column_type(statement_, column) == SQLITE_NULL) {
    return std::nullopt;
  }
  const void* bytes = sqlite3_column_blob(statement_, column);
  const int size = sqlite3_column_bytes(statement_, column);
  if (bytes == nullptr || size == 0) return std::string();
  return std::string(static_cast<const char*>(bytes),
                     static_cast<size_t>(size));
}

// --- The connection ----------------------------------------------------------

Sqlite::Sqlite(std::string path, sqlite3* handle)
    : path_(std::move(path)), handle_(handle) {}

// The last connection to close copies the log, with the settings of SetUp().
Sqlite::~Sqlite() {
  lock_holder_.reset();
  sqlite3_close(handle_);
}

std::string Sqlite::WalPath() const {
  return sqlite3_filename_wal(sqlite3_db_filename(handle_, "main"));
}

std::string Sqlite::WalAdvice() const {
  return absl::StrCat("; part of its data may be only in ", WalPath(),
                      ", so move or copy the two files together");
}

absl::Status Sqlite::ErrorOf(int code) const {
  const std::string message =
      absl::StrCat(path_, ": ", sqlite3_errmsg(handle_));
  switch (code & 0xff) {
    case SQLITE_FULL:
      return Error(absl::StatusCode::kResourceExhausted, "DiskFull",
                   message + WalAdvice());
    case SQLITE_IOERR:
      return Error(absl::StatusCode::kInternal, "LocalFile",
                   message + WalAdvice());
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return Error(
          absl::StatusCode::kUnavailable, "Busy",
          absl::StrCat(message,
                       "; another process has locked it for more than ",
                       kBusyMs, " ms"));
    case SQLITE_CORRUPT:
      return Error(absl::StatusCode::kDataLoss, "Damaged",
                   absl::StrCat(message,
                                "; if it was moved or copied without its -wal "
                                "file, put that file at ",
                                WalPath()));
    case SQLITE_NOTADB:
      return Error(absl::StatusCode::kDataLoss, "Damaged", message);
    default:
      return Error(absl::StatusCode::kInternal, "LocalFile", message);
  }
}

absl::StatusOr<std::unique_ptr<Sqlite>> Sqlite::Open(const std::string& path,
                                                     const Schema& schema,
                                                     bool create) {
  if (path.empty() || path == ":memory:" || absl::StartsWith(path, "file:")) {
    return Error(absl::StatusCode::kInternal, "LocalFile",
                 absl::StrCat("expected the path of a file for ", schema.what,
                              "; SQLite may keep '", path,
                              "' in memory only. Choose another name"));
  }
  if (create) CreateFile(path);
  sqlite3* handle = nullptr;
  const int code = sqlite3_open_v2(path.c_str(), &handle,
                                   SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX |
                                       SQLITE_OPEN_EXRESCODE |
                                       (create ? SQLITE_OPEN_CREATE : 0),
                                   nullptr);
  QUORATE_CHECK(handle != nullptr);  // else there is no memory for it
  std::unique_ptr<Sqlite> db(new Sqlite(path, handle));
  if (code != SQLITE_OK) {
    return Error(
        absl::StatusCode::kInternal, "LocalFile",
        absl::StrCat("cannot open ", path, ": ", sqlite3_errmsg(handle)));
  }
  RETURN_IF_ERROR(CheckWritable(sqlite3_db_filename(handle, "main")));
  sqlite3_busy_timeout(handle, kBusyMs);
  // This replaces the automatic checkpoint, which takes no write lock.
  sqlite3_wal_hook(
      handle,
      [](void* self, sqlite3*, const char* database, int log_pages) {
        static_cast<Sqlite*>(self)->OnCommit(database, log_pages);
        return SQLITE_OK;
      },
      db.get());
  const absl::Status status = db->SetUp(schema, create);
  if (!status.ok()) return status;
  return db;
}

absl::StatusOr<bool> Sqlite::CheckSchema(const Schema& schema, bool create) {
  ASSIGN_OR_RETURN(Statement row,
                   Prepare("SELECT application_id, user_version,"
                           " (SELECT COUNT(*) FROM sqlite_schema)"
                           " FROM pragma_application_id, pragma_user_version"));
  RETURN_IF_ERROR(row.Step().status());
  const int64_t id = row.Int(0);
  const int64_t version = row.Int(1);
  if (id == schema.application_id && version == schema.version) return false;
  if (id == 0 && version == 0 && row.Int(2) == 0 && create) return true;
  return Error(absl::StatusCode::kFailedPrecondition, "WrongSchema",
               absl::StrCat(path_, ": expected ", schema.what, " of version ",
                            schema.version, ", found ",
                            id == schema.application_id
                                ? absl::StrCat("one of version ", version)
                                : "another kind of database"));
}

// SQLite does not call the busy handler for this statement.
absl::Status Sqlite::UseWal() {
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::milliseconds(kBusyMs);
  for (;;) {
    absl::Status status = Execute("PRAGMA journal_mode = WAL");
    if (!client::IsError(status, "Busy") ||
        std::chrono::steady_clock::now() >= deadline) {
      return status;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(kBusyPauseMs));
  }
}

absl::Status Sqlite::SetUp(const Schema& schema, bool create) {
  // First, because the journal mode is stored in the file.
  ASSIGN_OR_RETURN(const bool was_empty, CheckSchema(schema, create));
  RETURN_IF_ERROR(UseWal());
  RETURN_IF_ERROR(
      Execute("PRAGMA synchronous = FULL; PRAGMA foreign_keys = ON"));
  // Otherwise SQLite spills large statement journals into a temporary folder,
  // which a container may lack.
  RETURN_IF_ERROR(Execute("PRAGMA temp_store = MEMORY"));
  if (!was_empty) return absl::OkStatus();
  // Two processes may make it at once; one of them does.
  return Transaction([&]() -> absl::Status {
    ASSIGN_OR_RETURN(const bool is_empty, CheckSchema(schema, create));
    if (!is_empty) return absl::OkStatus();
    return Execute(absl::StrCat(
        schema.create, ";PRAGMA application_id = ", schema.application_id,
        ";PRAGMA user_version = ", schema.version));
  });
}

absl::Status Sqlite::Execute(const std::string& statements) {
  const int code =
      sqlite3_exec(handle_, statements.c_str(), nullptr, nullptr, nullptr);
  return code == SQLITE_OK ? absl::OkStatus() : ErrorOf(code);
}

absl::StatusOr<Sqlite::Statement> Sqlite::Prepare(absl::string_view statement) {
  sqlite3_stmt* prepared = nullptr;
  const int code = sqlite3_prepare_v2(handle_, statement.data(),
                                      static_cast<int>(statement.size()),
                                      &prepared, nullptr);
  if (code != SQLITE_OK) return ErrorOf(code);
  return Statement(this, prepared);
}

// In WAL mode, SQLite goes on writing to a file that nobody can find.
absl::Status Sqlite::CheckNotMoved() const {
  int has_moved = 0;
  sqlite3_file_control(handle_, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
  if (has_moved == 0) return absl::OkStatus();
  return Error(
      absl::StatusCode::kInternal, "LocalFile",
      absl::StrCat(path_,
                   " was removed or moved while it was in use, and its last "
                   "changes may be only in ",
                   WalPath(),
                   "; put it back, unless a new database has taken its place"));
}

absl::Status Sqlite::Transaction(const std::function<absl::Status()>& body) {
  RETURN_IF_ERROR(CheckNotMoved());
  absl::Status status = Execute("BEGIN IMMEDIATE");
  if (!status.ok()) return status;
  // Where an error has ended it, each statement would be one of its own.
  sqlite3_commit_hook(handle_, [](void*) { return 1; }, nullptr);
  status = body();
  sqlite3_commit_hook(handle_, nullptr, nullptr);
  if (status.ok()) status = CheckNotMoved();
  if (status.ok()) status = Execute("COMMIT");
  if (!status.ok()) {
    // Some errors have ended it already; then there is nothing to take back.
    static_cast<void>(
        sqlite3_exec(handle_, "ROLLBACK", nullptr, nullptr, nullptr));
    return status;
  }
  return CheckNotMoved();
}

void Sqlite::OnCommit(const char* database, int log_pages) {
  const bool is_long = log_pages >= kCheckpointPages;
  if (absl::string_view(database) == "main") {
    needs_checkpoint_ = true;
    if (is_long) Checkpoint().IgnoreError();
  } else if (is_long) {
    sqlite3_wal_checkpoint(handle_, database);  // A handler has attached it.
  }
}

// This connection has no busy timeout, so it never waits for a writer.
absl::Status Sqlite::TakeCheckpointLock() {
  if (lock_holder_ == nullptr) {
    sqlite3* handle = nullptr;
    const int code =
        sqlite3_open_v2(sqlite3_db_filename(handle_, "main"), &handle,
                        SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nullptr);
    std::unique_ptr<Sqlite> opened(new Sqlite(path_, handle));
    if (code != SQLITE_OK) return opened->ErrorOf(code);
    lock_holder_ = std::move(opened);
  }
  return lock_holder_->Execute("BEGIN IMMEDIATE");
}

// Before SQLite 3.51.3, a write beside a checkpoint can damage the file. The
// mode FULL is no remedy: it waits for readers, and goes on without the write
// lock if that is taken.
absl::Status Sqlite::Checkpoint() {
  // After a move, the index of the log may belong to another database.
  RETURN_IF_ERROR(CheckNotMoved());
  absl::Status status = TakeCheckpointLock();
  if (status.ok()) {
    const int code = sqlite3_wal_checkpoint(handle_, "main");
    if (code != SQLITE_OK) status = ErrorOf(code);
    if (code == SQLITE_OK) needs_checkpoint_ = false;
    status.Update(lock_holder_->Execute("ROLLBACK"));
  }
  return client::IsError(status, "Busy") ? absl::OkStatus() : status;
}

bool Sqlite::IsInTransaction() const {
  return sqlite3_get_autocommit(handle_) == 0;
}

int64_t Sqlite::Changes() const { return sqlite3_changes64(handle_); }

}  // namespace quorate::broker
