#include "src/files/merge/unlocked_folders.hpp"

#include <sys/stat.h>
#include <unistd.h>

namespace hansa::staging {

UnlockedFolders::UnlockedFolders(Merge& merge) : merge_(merge) {
  if (!merge.plan.results.changes.is_listed) return;  // an older host makes every copy writable
  for (const auto& entry : merge.plan.sent.entries) {
    if (entry.kind != EntryKind::folder || (entry.mode & S_IWUSR) != 0) continue;
    const auto inside = merge.changes.lower_bound(entry.path + "/");
    if (inside != merge.changes.end() && inside->first.starts_with(entry.path + "/")) unlock(entry.path);
  }
}

UnlockedFolders::~UnlockedFolders() {
  for (const auto& path : paths_) set_writable(path, false);
}

void UnlockedFolders::unlock(const std::string& path) {
  const auto facts = merge_.home.facts_of(path);
  const bool is_locked = S_ISDIR(facts.st_mode) && facts.st_uid == ::geteuid() && (facts.st_mode & S_IWUSR) == 0;
  if (!merge_.edits.was_unlocked(path) && !(is_locked && merge_.edits.note_unlock(path))) return;
  paths_.push_back(path);
  set_writable(path, true);
}

void UnlockedFolders::set_writable(const std::string& path, bool is_writable) const {
  const Fd folder = merge_.home.open_to_read(path);
  struct stat facts {};
  if (::fstat(folder.get(), &facts) == 0 && S_ISDIR(facts.st_mode))
    ::fchmod(folder.get(), (facts.st_mode & 07577) | (is_writable ? S_IWUSR : 0));
}

}  // namespace hansa::staging
