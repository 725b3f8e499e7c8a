#include "src/site/store/backup_file.hpp"

#include <sqlite3.h>

#include "messages/site_files.hpp"
#include "protocol/admission/documents.hpp"
#include "src/site/store/journal_copy.hpp"
#include "src/site/store/journal_file.hpp"
#include "src/site/store/sqlite.hpp"
#include "src/site/store/state_loader.hpp"

namespace hansa {

namespace {

constexpr std::uint32_t backup_application_id = 0x48616e42;  // "HanB"

// A backup's journal records this in place of its file's inode, so that it counts as a copy (journal_place.hpp).
constexpr std::string_view in_a_backup = "backup";

std::string set_application_id(std::uint32_t id) {
  return "PRAGMA application_id = " + std::to_string(id);
}

int put_files(sqlite::Database& backup, const std::vector<BackupEntry>& files, WallTime now) {
  int code =
      backup.execute("BEGIN; CREATE TABLE site_files (name TEXT PRIMARY KEY, bytes BLOB NOT NULL) WITHOUT ROWID");
  sqlite::Statement put_file, put_document;
  if (code == SQLITE_OK) code = backup.prepare("INSERT INTO site_files VALUES (?,?)", put_file);
  if (code == SQLITE_OK) code = backup.prepare("REPLACE INTO documents VALUES (?,?)", put_document);
  for (const auto& file : files)
    if (code == SQLITE_OK) code = put_file.run(sqlite::Text{file.name}, std::string_view(file.bytes));
  const auto made = std::to_string(now.unix_ms);
  if (code == SQLITE_OK) code = put_document.run(sqlite::Text{documents::copied_at}, std::string_view(made));
  if (code == SQLITE_OK) code = put_document.run(sqlite::Text{documents::place}, in_a_backup);
  if (code == SQLITE_OK) code = backup.execute(set_application_id(backup_application_id).c_str());
  if (code == SQLITE_OK) code = backup.execute("COMMIT");
  return code;
}

Result<sqlite::Database> open_backup(const std::filesystem::path& file) {
  auto backup = sqlite::Database::open(file, sqlite::OpenAs::reader);
  if (!backup) return backup;
  if (backup->number("PRAGMA application_id") == std::int64_t{backup_application_id}) return backup;
  return refusal({ReasonCode::not_a_backup, {{"path", file.string()}}});
}

Status complete_backup(const std::filesystem::path& copy, std::vector<BackupEntry> files, WallTime now,
                       const EntriesFor& more) {
  auto backup = sqlite::Database::open(copy, sqlite::OpenAs::writer);
  if (!backup) return backup.error();
  if (more) {
    const auto state = load_state(*backup, copy.string());
    const auto added = state ? more(*state) : state.error();
    if (!added) return added.error();
    files.insert(files.end(), added->begin(), added->end());
  }
  return put_files(*backup, files, now) == SQLITE_OK ? success() : Status(internal_error(backup->message()));
}

}  // namespace

Status write_backup(const std::filesystem::path& state_folder, const std::vector<BackupEntry>& files, WallTime now,
                    const std::filesystem::path& to, const EntriesFor& more) {
  const auto file = state_folder / "journal.db";
  const auto found = inspect_journal(file);
  if (!found) return found.error();
  if (*found == JournalFile::absent)
    return refusal({ReasonCode::backup_without_journal, {{"folder", state_folder.string()}}});
  auto journal = sqlite::Database::open(file, sqlite::OpenAs::reader);
  if (!journal) return journal.error();
  if (auto copied = copy_journal(*journal, to); !copied) return copied;
  const auto completed = complete_backup(to, files, now, more);
  if (completed) return success();
  const auto& why = completed.error().text;
  std::error_code ignored;
  std::filesystem::remove(to, ignored);
  return internal_error({ReasonCode::backup_not_written, {{"path", to.string()}, {"error", why}}});
}

Result<std::vector<BackupEntry>> read_backup(const std::filesystem::path& file) {
  auto backup = open_backup(file);
  if (!backup) return backup.error();
  std::vector<BackupEntry> files;
  sqlite::Statement rows;
  int code = backup->prepare("SELECT name, bytes FROM site_files", rows);
  while (code == SQLITE_OK && rows.next()) files.push_back({std::string(rows.bytes(0)), std::string(rows.bytes(1))});
  if (code == SQLITE_OK) code = rows.code();
  if (code == SQLITE_OK) return files;
  return corrupt({ReasonCode::backup_not_read, {{"path", file.string()}, {"error", backup->message()}}});
}

Status check_backup(const std::filesystem::path& file) {
  auto backup = open_backup(file);
  if (!backup) return backup.error();
  if (backup->number("SELECT integrity_check = 'ok' FROM pragma_integrity_check") == 1) return success();
  return corrupt({ReasonCode::backup_damaged, {{"path", file.string()}}});
}

Status unpack_journal(const std::filesystem::path& file, const std::filesystem::path& state_folder) {
  auto backup = open_backup(file);
  if (!backup) return backup.error();
  const auto made = state_folder / "journal.db";
  if (auto copied = copy_journal(*backup, made); !copied) return copied;
  auto journal = sqlite::Database::open(made, sqlite::OpenAs::writer);
  if (!journal) return journal.error();
  // secure_delete overwrites the dropped table, so that the site's keys don't stay in the journal's free pages.
  const auto drop = "PRAGMA secure_delete = ON; BEGIN; DROP TABLE site_files; " +
                    set_application_id(journal_application_id) + "; COMMIT";
  if (journal->execute(drop.c_str()) == SQLITE_OK) return success();
  return internal_error({ReasonCode::journal_not_written, {{"path", made.string()}, {"error", journal->message()}}});
}

}  // namespace hansa
