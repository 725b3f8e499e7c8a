#include "src/site/store/journal_copy.hpp"

#include <fcntl.h>
#include <sqlite3.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "src/base/os/fd.hpp"
#include "src/base/os/sync_folder.hpp"

namespace hansa {

namespace {

Error copy_failed(const std::filesystem::path& to, const std::string& why) {
  return internal_error("cannot write a copy of the journal to " + to.string() + ": " + why +
                        "; the journal was not changed");
}

Status write_copy(sqlite::Database& journal, const std::filesystem::path& to) {
  sqlite::Statement vacuum;
  const std::string name = to.string();
  int code = journal.prepare("VACUUM INTO ?", vacuum);
  if (code == SQLITE_OK) code = vacuum.run(sqlite::Text{name});
  if (code != SQLITE_OK) return copy_failed(to, journal.message());
  auto copy = sqlite::Database::open(to, sqlite::OpenAs::writer);
  if (!copy) return copy.error();
  // Record that the copy needs no write-ahead log (log_mark.hpp). Old journals lack this table, so ignore errors.
  copy->execute("UPDATE log_mark SET more = 0");
  return success();
}

bool sync_copy(const std::filesystem::path& to) {
  const Fd written(::open(to.c_str(), O_RDONLY | O_CLOEXEC));
  return written.valid() && ::fsync(written.get()) == 0 && sync_folder_of(to.string());
}

}  // namespace

Status copy_journal(sqlite::Database& journal, const std::filesystem::path& to) {
  // Create the empty file here with mode 0600, because SQLite would make it readable for others.
  Fd made(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!made.valid()) return copy_failed(to, std::strerror(errno));
  made.reset();
  auto written = write_copy(journal, to);
  if (written && !sync_copy(to)) written = copy_failed(to, std::strerror(errno));
  if (!written) ::unlink(to.c_str());
  return written;
}

}  // namespace hansa
