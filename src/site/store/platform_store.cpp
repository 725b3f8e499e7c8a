#include "src/site/store/platform_store.hpp"

#include <sqlite3.h>
#include <sys/stat.h>

#include <charconv>

#include "messages/platform.hpp"
#include "messages/site_files.hpp"
#include "src/base/os/room_to_grow.hpp"
#include "src/site/store/sqlite.hpp"

namespace hansa::platform {

static int bind_value(sqlite3_stmt* statement, int column, const SqlValue& value) {
  if (value.number) return sqlite3_bind_int64(statement, column, *value.number);
  const char* text = value.text.empty() ? "" : value.text.data();
  return sqlite3_bind_text64(statement, column, text, value.text.size(), SQLITE_STATIC, SQLITE_UTF8);
}

std::int64_t Row::integer(std::size_t column) const {
  const auto& digits = text(column);
  std::int64_t value = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return value;
}

Transaction::Transaction(sqlite::Database& database, std::optional<Error>& failure)
    : database_(database),
      failure_(failure),
      is_outermost_(!failure && sqlite3_get_autocommit(database.handle()) != 0) {
  execute("SAVEPOINT work");
}

Transaction::~Transaction() {
  if (is_outermost_) {
    database_.roll_back();
    failure_.reset();
  } else if (!is_committed_) {
    execute("ROLLBACK TO work; RELEASE work");
  }
}

void Transaction::check(int code) {
  if (code == SQLITE_OK || failure_) return;
  failure_ =
      internal_error({ReasonCode::platform_store_failed, {{"file", store_file_name}, {"error", database_.message()}}});
}

void Transaction::execute(const char* script) {
  if (!failure_) check(database_.execute(script));
}

Status Transaction::finish(bool commits) {
  if (commits) execute("RELEASE work");
  is_committed_ = commits;
  return failure_ ? Status(*failure_) : success();
}

std::vector<Row> Transaction::rows(std::string_view sql, SqlValues values) {
  sqlite3_stmt* prepared = nullptr;
  check(sqlite3_prepare_v2(database_.handle(), sql.data(), static_cast<int>(sql.size()), &prepared, nullptr));
  sqlite::Statement statement(prepared);
  if (failure_) return {};
  int bound = 0;
  for (const auto& value : values) check(bind_value(prepared, ++bound, value));
  std::vector<Row> found;
  while (!failure_ && statement.next()) {
    auto& columns = found.emplace_back().columns;
    for (int i = 0; i < sqlite3_column_count(prepared); ++i) columns.emplace_back(statement.bytes(i));
  }
  check(statement.code());
  return found;
}

std::int64_t Transaction::number(std::string_view sql, SqlValues values) {
  const auto found = rows(sql, values);
  return found.empty() ? 0 : found.front().integer(0);
}

std::int64_t Transaction::run(std::string_view sql, SqlValues values) {
  rows(sql, values);
  return failure_ ? 0 : sqlite3_changes(database_.handle());
}

PlatformStore::PlatformStore(sqlite::Database database)
    : database_(std::make_unique<sqlite::Database>(std::move(database))) {}

PlatformStore::~PlatformStore() = default;

Result<std::unique_ptr<PlatformStore>> PlatformStore::open(const std::string& path) {
  ::mknod(path.c_str(), S_IFREG | 0600, 0);  // SQLite would make it readable for all
  auto database = sqlite::Database::open(path, sqlite::OpenAs::writer);
  if (!database) return database.error();
  ::chmod(path.c_str(), 0600);
  const int code = database->execute(
      "PRAGMA journal_mode = PERSIST; PRAGMA synchronous = EXTRA; PRAGMA foreign_keys = ON; PRAGMA secure_delete = ON;"
      "CREATE TABLE IF NOT EXISTS versions (part TEXT PRIMARY KEY, version INTEGER NOT NULL)");
  if (sqlite::is_damage(code)) return corrupt({ReasonCode::platform_store_damaged, {{"path", path}}});
  if (code != SQLITE_OK)
    return internal_error({ReasonCode::platform_store_not_opened, {{"path", path}, {"error", database->message()}}});
  return std::unique_ptr<PlatformStore>(new PlatformStore(std::move(*database)));
}

Status PlatformStore::migrate(std::string_view part, std::initializer_list<const char*> scripts) {
  return transact([&](Transaction& db) -> Status {
    const auto done = static_cast<std::size_t>(db.number("SELECT version FROM versions WHERE part = ?", {part}));
    if (done == scripts.size()) return success();
    if (done > scripts.size()) return refusal({ReasonCode::platform_store_newer, {{"file", store_file_name}}});
    for (const auto* script = scripts.begin() + done; script != scripts.end(); ++script) db.execute(*script);
    db.run("REPLACE INTO versions VALUES (?, ?)", {part, scripts.size()});
    return success();
  });
}

// SQLite's rollback journal is kept, so that its disk space stays allocated. It holds deleted data, so it is
// overwritten with zeros, inside a transaction that locks other writers out.
void PlatformStore::keep_room() {
  constexpr off_t room_bytes = 1 << 20;
  auto* handle = database_->handle();
  const int changes = sqlite3_total_changes(handle);
  if (sqlite3_get_autocommit(handle) == 0 || std::exchange(changes_, changes) == changes) return;
  on_change_();
  const std::string file = sqlite3_db_filename(handle, "main"), journal = file + "-journal";
  if (file.empty() || database_->execute("BEGIN IMMEDIATE") != SQLITE_OK) return;
  struct stat facts {};
  if (const Fd pages(::open(journal.c_str(), O_WRONLY | O_CLOEXEC)); ::fstat(pages.get(), &facts) == 0)
    write_all(pages.get(), std::string(static_cast<std::size_t>(facts.st_size), '\0'));
  database_->roll_back();
  for (const auto& path : {file, journal}) keep_room_to_grow(path, room_bytes);
}

Result<std::string> PlatformStore::snapshot() {
  const std::lock_guard lock(mutex_);
  auto bytes = database_->serialize();
  if (!bytes)
    return internal_error(
        {ReasonCode::site_file_not_read, {{"path", store_file_name}, {"error", database_->message()}}});
  return std::move(*bytes);
}

}  // namespace hansa::platform
