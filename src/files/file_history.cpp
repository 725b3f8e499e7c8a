#include "src/files/file_history.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

#include "src/files/beneath.hpp"
#include "src/files/files.hpp"
#include "src/files/log_names.hpp"

namespace hansa::staging {
namespace {

constexpr std::int64_t second_ns = 1'000'000'000;

std::string bytes_before(int file, std::uint64_t offset) {
  const auto count = std::min<std::uint64_t>(offset, 1'024);
  std::string bytes;
  return read_at(file, offset - count, count, bytes) ? bytes : std::string();
}

// Progress bars and colours bring backspaces and escapes into a log.
bool is_printed_text(std::string_view bytes) {
  return std::ranges::all_of(bytes, [](char c) {
    return static_cast<unsigned char>(c) >= ' ' || std::string_view("\t\n\r\b\x1b").contains(c);
  });
}

bool grew_like_a_log(const FileFacts& before, const FileFacts& after) {
  constexpr std::uint64_t bytes_per_second_max = 64U << 10;
  const auto seconds = std::max<std::int64_t>(1, (after.modified_ns - before.modified_ns) / second_ns);
  return (after.size - before.size) / static_cast<std::uint64_t>(seconds) <= bytes_per_second_max;
}

}  // namespace

FolderListing list_facts(int folder, const WalkedTree& tree) {
  const auto in_ns = [](const timespec& time) { return (std::int64_t{time.tv_sec} * second_ns) + time.tv_nsec; };
  FolderListing listing;
  for (const auto& entry : tree.found) {
    struct stat facts {};
    if (::fstatat(folder, entry.path.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0) facts = {};
    listing[entry.path] = {.device = facts.st_dev,
                           .inode = facts.st_ino,
                           .size = static_cast<std::uint64_t>(facts.st_size),
                           .modified_ns = in_ns(facts.st_mtim),
                           .changed_ns = in_ns(facts.st_ctim),
                           .is_file = S_ISREG(facts.st_mode)};
  }
  for (const auto& refused : tree.refused) listing[refused.path] = {};
  return listing;
}

std::string without_digits(std::string path) {
  std::erase_if(path, [](char c) { return c >= '0' && c <= '9'; });
  return path;
}

void FileHistory::look(int folder, const FolderListing& listing) {
  std::erase_if(files_, [&](const auto& file) { return !listing.contains(file.first); });
  std::vector<File*> growing;
  std::vector<std::string> changed;
  bool has_saved = false;
  for (const auto& [path, facts] : listing) {
    if (!facts.is_file) continue;
    const auto [known, is_new] = files_.try_emplace(path, File{facts});
    auto& file = known->second;
    if (!is_new && file.facts == facts) continue;
    const bool has_grown = !is_new && file.facts.inode == facts.inode && file.facts.size <= facts.size;
    if (!has_grown || !is_log(path)) changed.push_back(path);
    if (!is_new) note_change(folder, path, facts, file);
    if (file.gains_lines()) growing.push_back(&file);
    has_saved = has_saved || is_new || file.was_rewritten;
  }
  for (auto* file : growing) file->outlasted_save = file->outlasted_save || has_saved;
  find_logs();
  find_restless_file(changed);
}

void FileHistory::note_change(int folder, const std::string& path, const FileFacts& facts, File& file) {
  const auto before = std::exchange(file.facts, facts);
  if (facts.inode != before.inode || facts.size < before.size) file.was_rewritten = true;
  if (file.was_rewritten || facts.size == before.size) return;
  const auto opened = open_beneath(folder, path, O_RDONLY | O_NONBLOCK);
  const auto earlier_end = std::exchange(file.end, bytes_before(opened.get(), facts.size));
  if (!earlier_end.empty()) file.was_rewritten = bytes_before(opened.get(), before.size) != earlier_end;
  if (!is_printed_text(file.end)) file.end.clear();
  const bool has_gained = !earlier_end.empty() && file.end.find_first_of("\r\n") != std::string::npos;
  file.gains = has_gained && grew_like_a_log(before, facts) ? file.gains + 1 : 0;
}

// A growing file that is alone in the folder may be the first save, and a copy of it would hold nothing else.
void FileHistory::find_logs() {
  logs_.clear();
  if (std::ranges::none_of(files_, [](const auto& each) { return each.second.gains_lines(); })) return;
  std::set<std::string> finished;
  for (const auto& [path, file] : files_) {
    if (file.gains == 0 || file.was_rewritten) finished.insert(without_digits(path));
  }
  for (const auto& [path, file] : files_) {
    const bool may_be_save = finished.empty() || (finished.contains(without_digits(path)) && !file.outlasted_save);
    if (file.gains_lines() && !may_be_save) logs_.insert(path);
  }
}

// If files have only been removed, the last name stays.
void FileHistory::find_restless_file(const std::vector<std::string>& changed) {
  auto before = std::exchange(changes_in_a_row_, {});
  unsigned most = 0;
  for (const auto& path : changed) {
    const auto series = without_digits(path);
    const auto changes = changes_in_a_row_[series] = before[series] + 1;
    if (changes > most) restless_file_ = path;
    most = std::max(most, changes);
  }
}

bool FileHistory::is_log(const std::string& path) const {
  return is_named_as_log(path) || logs_.contains(path);
}

bool FileHistory::was_rewritten(const std::string& path) const {
  const auto file = files_.find(path);
  return file != files_.end() && file->second.was_rewritten;
}

}  // namespace hansa::staging
