#include "src/site/store/journal_summary.hpp"

#include <sqlite3.h>

#include "protocol/admission/documents.hpp"
#include "src/site/store/folder_lock.hpp"
#include "src/site/store/journal_file.hpp"
#include "src/site/store/log_check.hpp"
#include "src/site/store/log_mark.hpp"
#include "src/site/store/schema.hpp"
#include "src/site/store/sqlite.hpp"
#include "src/site/store/state_loader.hpp"

namespace hansa {
namespace {

// Records of an older schema are readable only after a migration, which is left to the start.
Status check_idle_journal(sqlite::Database& journal, const std::filesystem::path& file) {
  const auto log_bytes = inspect_log(file.string() + "-wal");
  if (!log_bytes) return log_bytes.error();
  if (auto whole = expect_log(journal, file.string(), *log_bytes); !whole) return whole;
  if (journal.number("PRAGMA user_version") != journal_migrations().back().to) return success();
  const auto state = load_state(journal, file.string());
  return state ? success() : Status(state.error());
}

// A query may fail to prepare, since the oldest journals have no table of documents.
JournalSummary summary_of_journal(sqlite::Database& journal) {
  JournalSummary summary;
  sqlite::Statement identity, held;
  if (journal.prepare("SELECT store FROM identity", identity) == SQLITE_OK && identity.next())
    summary.store = identity.store_id(0);
  if (journal.prepare("SELECT 1 FROM documents WHERE name = ?", held) != SQLITE_OK) return summary;
  held.query(sqlite::Text{documents::held});
  summary.is_held = held.next();
  return summary;
}

}  // namespace

Result<JournalSummary> read_journal_summary(const std::filesystem::path& state_folder) {
  const auto file = state_folder / "journal.db";
  const auto found = inspect_journal(file);
  if (!found) return found.error();
  if (*found == JournalFile::absent) return JournalSummary{};
  auto journal = sqlite::Database::open(file, sqlite::OpenAs::reader);
  if (!journal) return journal.error();
  // A log that a daemon is writing can look damaged, and that daemon has checked it at its start.
  if (!FolderLock::is_taken(state_folder)) {
    if (auto whole = check_idle_journal(*journal, file); !whole) return whole.error();
  }
  if (const auto version = schema_version(*journal, file.string(), journal_migrations()); !version)
    return version.error();
  return summary_of_journal(*journal);
}

}  // namespace hansa
