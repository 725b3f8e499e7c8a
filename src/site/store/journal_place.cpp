#include "src/site/store/journal_place.hpp"

#include <fcntl.h>
#include <sqlite3.h>
#include <sys/stat.h>

#include <algorithm>

#include "protocol/admission/documents.hpp"
#include "src/base/os/file_identity.hpp"
#include "src/site/store/folder_lock.hpp"
#include "src/site/store/journal_file.hpp"
#include "src/site/store/sqlite.hpp"

namespace hansa {

namespace fs = std::filesystem;

// Returns the file's handle, which tells a copy from a deleted journal whose inode number it reuses. Empty except on
// ext4 and XFS, because other file systems may not keep a handle stable.
static std::string generation_of(const fs::path& path) {
  const Fd file(::open(path.c_str(), O_PATH | O_CLOEXEC));  // closing a normal fd would drop SQLite's locks
  const auto type = file_system_of(file.get());
  const bool is_local = type == EXT4_SUPER_MAGIC || type == XFS_SUPER_MAGIC;
  const auto handle = is_local ? file_handle_text(file.get()) : "";
  return handle.empty() ? "" : "h" + handle;
}

// The format is "INODE SECONDS.NANOSECONDS". If the creation time is unknown, as before Linux 4.11, it is "INODE
// hHANDLE", or just "INODE ".
std::string place_of_journal(const fs::path& state_folder) {
  struct statx file {};
  const auto path = state_folder / "journal.db";
  if (::statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &file) != 0) return "";
  const auto place = std::to_string(file.stx_ino) + " ";
  if ((file.stx_mask & STATX_BTIME) == 0) return place + generation_of(path);
  return place + std::to_string(file.stx_btime.tv_sec) + "." + std::to_string(file.stx_btime.tv_nsec);
}

bool is_copied(std::string_view recorded, std::string_view now) {
  if (recorded == documents::outdated) return true;
  if (recorded.empty() || now.empty()) return false;
  const auto space = [](std::string_view place) { return std::min(place.find(' '), place.size() - 1); };
  const auto inode = [&](std::string_view place) { return place.substr(0, space(place)); };
  const auto made = [&](std::string_view place) { return place.substr(space(place) + 1); };
  if (inode(recorded) != inode(now)) return true;
  if (made(recorded).starts_with('h') != made(now).starts_with('h')) return false;  // not comparable: other kernel
  return !made(recorded).empty() && !made(now).empty() && made(recorded) != made(now);
}

template <class... Values>
static Status change_closed_journal(const fs::path& state_folder, std::string_view sql, const Values&... values) {
  const auto lock = FolderLock::take(state_folder);
  if (!lock) return lock.error();
  const auto file = state_folder / "journal.db";
  const auto found = inspect_journal(file);
  if (!found) return found.error();
  if (*found == JournalFile::absent) return refusal("there is no journal in " + state_folder.string());
  auto journal = sqlite::Database::open(file, sqlite::OpenAs::writer);
  if (!journal) return journal.error();
  sqlite::Statement change;
  int code = journal->prepare(sql, change);
  if (code == SQLITE_OK) code = change.run(values...);
  if (code == SQLITE_OK) return success();
  return internal_error("cannot write to the journal " + file.string() + ": " + journal->message());
}

Status accept_moved_journal(const fs::path& state_folder) {
  const auto place = place_of_journal(state_folder);
  return change_closed_journal(state_folder, "REPLACE INTO documents VALUES (?,?)", sqlite::Text{documents::place},
                               std::string_view(place));
}

Status release_held_journal(const fs::path& state_folder) {
  return change_closed_journal(state_folder, "DELETE FROM documents WHERE name = ?", sqlite::Text{documents::held});
}

bool link_job_files(const fs::path& state_folder, const StoreId& former, const StoreId& fresh) {
  const auto old_name = to_hex(former);
  std::error_code ignored;
  for (const auto* kind : {"bundles", "outputs"}) {
    for (const auto& entry : fs::directory_iterator(state_folder / kind, ignored)) {
      auto name = entry.path().filename().string();
      const auto at = name.find(old_name);
      if (at == std::string::npos) continue;
      name.replace(at, old_name.size(), to_hex(fresh));
      fs::create_hard_link(entry.path(), entry.path().parent_path() / name, ignored);
    }
  }
  const auto chunks = state_folder / "chunks";
  return fs::is_directory(chunks, ignored) && !fs::is_empty(chunks, ignored);
}

}  // namespace hansa
