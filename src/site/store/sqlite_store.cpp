#include "src/site/store/sqlite_store.hpp"

#include <sqlite3.h>

#include <string>
#include <utility>

#include "src/site/store/charge_queries.hpp"
#include "src/site/store/folder_lock.hpp"
#include "src/site/store/journal_copy.hpp"
#include "src/site/store/journal_file.hpp"
#include "src/site/store/log_check.hpp"
#include "src/site/store/log_mark.hpp"
#include "src/site/store/payload_readers.hpp"
#include "src/site/store/record_writer.hpp"
#include "src/site/store/schema.hpp"
#include "src/site/store/sqlite.hpp"
#include "src/site/store/state_loader.hpp"

namespace hansa {

namespace {

constexpr int log_pages = 1000;
constexpr std::uint64_t log_bytes_of(std::int64_t pages, std::int64_t page_bytes) {
  return static_cast<std::uint64_t>(32 + pages * (page_bytes + 24));
}
constexpr std::uint64_t log_bytes = log_bytes_of(log_pages + 100, 4096);

// secure_delete: Debian's default writes zeros over every page of a dropped job; FAST does so where it costs no I/O.
constexpr const char* writer_settings =
    "PRAGMA synchronous = FULL;"
    "PRAGMA cache_size = -2048;"
    "PRAGMA temp_store = MEMORY;"
    "PRAGMA secure_delete = FAST;"
    "PRAGMA cell_size_check = 1;"
    "PRAGMA trusted_schema = 0;";

Error cannot_open(const std::filesystem::path& file, const sqlite::Database& database, int code) {
  const auto text = "cannot open the journal " + file.string() + ": " + database.message();
  if (sqlite::is_damage(code)) return corrupt(text + "; restore a copy of the state folder");
  if (database.no_room(code)) return overloaded(text + "; make room on its filesystem");
  return internal_error(text);
}

Status enter_wal(sqlite::Database& database, const std::filesystem::path& file) {
  sqlite::Statement mode;
  const int code = database.prepare("PRAGMA journal_mode = WAL", mode);
  if (code != SQLITE_OK) return cannot_open(file, database, code);
  if (!mode.next()) return cannot_open(file, database, mode.code());
  if (mode.bytes(0) == "wal") return success();
  return internal_error(
      "cannot open the journal " + file.string() +
      ": its filesystem has no shared memory for SQLite's WAL; put the state folder on a local filesystem");
}

// Whether the database has all the pages it says. Those still in the log are copied first, so that the file shows.
bool has_all_pages(sqlite::Database& database, const std::filesystem::path& file) {
  int in_log = 0;
  int copied = 0;
  const int code = sqlite3_wal_checkpoint_v2(database.handle(), nullptr, SQLITE_CHECKPOINT_PASSIVE, &in_log, &copied);
  if (code != SQLITE_OK || in_log != copied) return true;  // a full disk, or somebody looks at it: not to be known now
  const auto pages = database.number("PRAGMA page_count");
  const auto page_bytes = database.number("PRAGMA page_size");
  std::error_code ignored;
  return pages >= 0 && std::filesystem::file_size(file, ignored) >= static_cast<std::uintmax_t>(pages * page_bytes);
}

}  // namespace

struct SqliteStore::Parts {
  FolderLock lock;  // let go last
  std::filesystem::path file;
  sqlite::Database database;
  PayloadReaders readers{file};
  ChargeQueries charges{readers};
  RecordWriter writer{};
  int pages_in_log = 0;
  bool log_is_new = false;            // and has no mark yet
  std::uint64_t log_length = 0;       // in bytes, when it was last looked at
  std::uint64_t erased_from_log = 0;  // of writer.erased()
  std::optional<Error> failed{};

  // The log has its length before anything is committed into it: less than the mark says is a log that was cut short.
  Status bring_up(JournalFile found, const StoreId& new_id) {
    if (found == JournalFile::absent)
      if (auto created = create_schema(database, new_id, journal_migrations()); !created) return created;
    if (auto entered = enter_wal(database, file); !entered) return entered;
    if (auto extended = extend_log(file.string() + "-wal", log_bytes); !extended) return extended;
    forget_length(database);
    if (auto kept = keep_older_schema(); !kept) return kept;
    return migrate(database, file.string(), journal_migrations());
  }

  // A migration can't be taken back, so the journal is copied before the first.
  Status keep_older_schema() {
    const auto version = database.number("PRAGMA user_version");
    if (version < 1 || version >= journal_migrations().back().to) return success();
    return copy_beside("journal-schema" + std::to_string(version) + ".db");
  }

  // In the place of an older copy of that name.
  Status copy_beside(const std::string& name) {
    const auto copy = file.parent_path() / name;
    std::error_code none;
    std::filesystem::remove(copy, none);
    return copy_journal(database, copy);
  }

  Status prepare() {
    int code = database.execute(writer_settings);
    if (code == SQLITE_OK) code = writer.prepare(database);
    if (code != SQLITE_OK) return cannot_open(file, database, code);
    if (!has_all_pages(database, file))
      return corrupt("cannot use the journal " + file.string() +
                     ": the file is shorter than its header says; restore a copy of the state folder");
    sqlite3_wal_hook(database.handle(), &Parts::note_log, this);  // also ends SQLite's own checkpoints
    shorten_log();
    if (failed) return *failed;
    return success();
  }

  static int note_log(void* parts, sqlite3*, const char*, int pages) {
    static_cast<Parts*>(parts)->pages_in_log = pages;
    return SQLITE_OK;
  }

  // What was committed stays so whatever comes of this. A full disk lets the log grow as far as it can; a database file
  // that can't be written, which SQLite's own checkpoints would pass over in silence, fails the next commit.
  void shorten_log() {
    const int code = checkpoint(database);
    log_length = length_of_log();
    const bool may_pass = code == SQLITE_OK || (code & 0xff) == SQLITE_BUSY || database.no_room(code);
    if (!may_pass) failed = cannot_write(code);
  }

  // After a checkpoint the log begins anew with the mark's page, unless a reader was in the way. The rest is stale.
  void erase_from_log() {
    pages_in_log = 0;
    shorten_log();
    const auto page_bytes = database.number("PRAGMA page_size");
    if (failed || pages_in_log != 1 || page_bytes <= 0) return;
    if (blank_log(file.string() + "-wal", log_bytes_of(1, page_bytes), log_length)) erased_from_log = writer.erased();
  }

  // SQLite uses free pages again, but keeps them from the file system. Only a journal that is quick to copy is
  // rewritten.
  void shrink_if_mostly_free() {
    constexpr std::int64_t free_pages_min = 1'024, used_pages_max = 16'384;
    const auto free = database.number("PRAGMA freelist_count");
    if (free < free_pages_min) return;
    const auto used = database.number("PRAGMA page_count") - free;
    if (used <= used_pages_max && free >= 2 * used && database.execute("VACUUM") == SQLITE_OK) shorten_log();
  }

  Error cannot_write(int code) const {
    auto text = "cannot write to the journal " + file.string() + ": " + database.message();
    return sqlite::is_damage(code) ? corrupt(text + "; restore a copy of the state folder") : internal_error(text);
  }

  std::uint64_t length_of_log() const {
    std::error_code none;
    const auto bytes = std::filesystem::file_size(file.string() + "-wal", none);
    return none ? 0 : bytes;
  }

  // Whether another program has emptied the log. None can while a transaction is open.
  bool log_was_emptied() {
    const auto length = length_of_log();
    return std::exchange(log_length, length) > length;
  }

  int write_all(std::span<const StoreRecord> records) {
    int code = database.execute("BEGIN IMMEDIATE");
    if (code == SQLITE_OK && log_was_emptied()) {
      forget_length(database);
      log_is_new = true;
    }
    for (const auto& record : records)
      if (code == SQLITE_OK) code = writer.write(record);
    if (code == SQLITE_OK) code = database.execute("COMMIT");
    return code;
  }

  // Scripts and notes stay as they are and are found under the new store; records are written anew.
  int replace_all(const StoreId& former, const StoredState& state) {
    int code = database.execute("BEGIN IMMEDIATE");
    for (const auto* rename :
         {"UPDATE identity SET store = ?1 WHERE store = ?2", "UPDATE job_payloads SET store = ?1 WHERE store = ?2",
          "UPDATE notes SET store = ?1 WHERE store = ?2"}) {
      sqlite::Statement statement;
      if (code == SQLITE_OK) code = database.prepare(rename, statement);
      if (code == SQLITE_OK) code = statement.run(state.store, former);
    }
    if (code == SQLITE_OK)
      code = database.execute("DELETE FROM jobs; DELETE FROM runs; DELETE FROM run_payloads; DELETE FROM documents");
    for (const auto& job : state.jobs)
      if (code == SQLITE_OK) code = writer.write(PutJob{job});
    for (const auto& [name, bytes] : state.documents)
      if (code == SQLITE_OK) code = writer.write(PutDocument{name, bytes});
    if (code == SQLITE_OK) code = database.execute("COMMIT");
    return code;
  }
};

SqliteStore::SqliteStore(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
SqliteStore::~SqliteStore() {
  forget_length(parts_->database);
}

Result<std::unique_ptr<SqliteStore>> SqliteStore::open(const std::filesystem::path& folder, const StoreId& new_id) {
  auto lock = FolderLock::take(folder);
  if (!lock) return lock.error();
  const auto file = folder / "journal.db";
  const auto found = inspect_journal(file);
  if (!found) return found.error();
  if (*found == JournalFile::absent)
    if (auto created = create_journal_file(file); !created) return created.error();
  const auto log_found = inspect_log(file.string() + "-wal");
  if (!log_found) return log_found.error();
  auto database = sqlite::Database::open(file, sqlite::OpenAs::writer);
  if (!database) return database.error();
  if (auto expected = expect_log(*database, file.string(), *log_found); !expected) return expected.error();
  auto parts =
      std::unique_ptr<Parts>(new Parts{.lock = std::move(*lock), .file = file, .database = std::move(*database)});
  if (auto ready = parts->bring_up(*found, new_id); !ready) return ready.error();
  if (auto prepared = parts->prepare(); !prepared) return prepared.error();
  return std::unique_ptr<SqliteStore>(new SqliteStore(std::move(parts)));
}

Result<StoredState> SqliteStore::load() {
  auto state = load_state(parts_->database, parts_->file.string());
  rest();  // the pages of every record, most not needed soon
  return state;
}

Status SqliteStore::become_restored(const StoreId& fresh, JobFiles files) {
  auto& parts = *parts_;
  if (auto kept = parts.copy_beside("journal-before-restore.db"); !kept) return kept;
  auto copy = load_state(parts.database, parts.file.string());
  if (!copy) return copy.error();
  const auto former = copy->store;
  const int code = parts.replace_all(former, as_restored(std::move(*copy), fresh, files));
  if (code == SQLITE_OK) return success();
  auto error = parts.cannot_write(code);
  parts.database.roll_back();
  return error;
}

void SqliteStore::forget_environments() {
  parts_->writer.erase_environments();
}

void SqliteStore::rest() {
  if (!parts_->failed) parts_->shrink_if_mostly_free();
  if (!parts_->failed && parts_->erased_from_log != parts_->writer.erased()) parts_->erase_from_log();
  sqlite3_db_release_memory(parts_->database.handle());
}

Result<CommitResult> SqliteStore::commit(std::span<const StoreRecord> records) {
  auto& parts = *parts_;
  if (!parts.failed) parts.failed = parts.readers.failure();
  if (parts.failed) return *parts.failed;
  if (records.empty()) return CommitResult::durable;
  const int code = parts.write_all(records);
  if (code == SQLITE_OK) {
    if (parts.pages_in_log >= log_pages || std::exchange(parts.log_is_new, false)) parts.shorten_log();
    return CommitResult::durable;
  }
  const bool full = parts.database.no_room(code);
  if (!full) parts.failed = parts.cannot_write(code);
  parts.database.roll_back();
  if (full) return CommitResult::disk_full;
  return *parts.failed;
}

std::optional<EncodedPayload> SqliteStore::job_payload(const JobId& job) const {
  auto payload = parts_->readers.job_payload(job);
  if (!payload) return std::nullopt;
  return EncodedPayload(std::move(*payload));
}

std::optional<EncodedPayload> SqliteStore::run_payload(const RunKey& run) const {
  auto payload = parts_->readers.run_payload(run);
  if (!payload) return std::nullopt;
  return EncodedPayload(std::move(*payload));
}

std::optional<std::string> SqliteStore::note(const JobId& job) const {
  return parts_->readers.note(job);
}

const ChargeReader* SqliteStore::charges() const {
  return &parts_->charges;
}

}  // namespace hansa
