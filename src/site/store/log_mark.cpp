#include "src/site/store/log_mark.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace hansa {

namespace {

int set_mark(sqlite::Database& database, std::int64_t mark) {
  return database.execute(("UPDATE log_mark SET more = " + std::to_string(mark)).c_str());
}

std::int64_t length_of_log(sqlite::Database& database) {
  std::error_code none;
  const auto bytes =
      std::filesystem::file_size(sqlite3_filename_wal(sqlite3_db_filename(database.handle(), "main")), none);
  return none ? 1 : std::max<std::int64_t>(1, static_cast<std::int64_t>(bytes));
}

Error missing(const std::string& name, const std::string& what) {
  return corrupt("cannot use the journal " + name + ": its log journal.db-wal is " + what +
                 ", and the last commits with it; restore the log, or a copy of the whole state folder");
}

// SQLite copies the log into the database and removes it when the last connection closes, unless told otherwise.
void leave_log_at_close(sqlite::Database& database, bool leave) {
  sqlite3_db_config(database.handle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, leave ? 1 : 0, nullptr);
}

}  // namespace

Status expect_log(sqlite::Database& database, const std::string& name, std::uint64_t log_bytes) {
  leave_log_at_close(database, log_bytes > 0);
  const auto mark = database.number("SELECT more FROM log_mark");  // -1 where a journal is older than the mark
  if (log_bytes == 0 && mark > 0) return missing(name, "gone");
  if (log_bytes > 0 && log_bytes < static_cast<std::uint64_t>(std::abs(mark))) return missing(name, "cut short");
  leave_log_at_close(database, false);
  return success();
}

void forget_length(sqlite::Database& database) {
  // A checkpoint that found the disk full has left the positive mark, which must not reach journal.db without a log.
  database.execute("UPDATE log_mark SET more = 0 WHERE more != 0");
}

int checkpoint(sqlite::Database& database) {
  const auto length = length_of_log(database);
  int code = set_mark(database, length);
  if (code == SQLITE_OK)
    code = sqlite3_wal_checkpoint_v2(database.handle(), nullptr, SQLITE_CHECKPOINT_PASSIVE, nullptr, nullptr);
  if (code == SQLITE_OK || (code & 0xff) == SQLITE_BUSY)
    code = set_mark(database, -std::min(length, length_of_log(database)));
  return code;
}

}  // namespace hansa
