// NeedCollector: finds files that a job names inside its folder, but that are not among the files sent with the job.
#include <fnmatch.h>

#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/credentials.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t entries_looked_at_max = 256;
constexpr std::size_t matches_max = 32;
constexpr std::size_t cost_of_entry = 64;  // a directory entry counts as this many bytes in spend()

// True for a glob with some literal text in it. A glob of wildcards alone would match every file.
bool is_telling_pattern(const std::string& relative) {
  return relative.find_first_of("*?") != relative.npos && relative.find_first_not_of("*?/") != relative.npos;
}

bool matches_pattern(const std::string& pattern, const std::string& relative) {
  return ::fnmatch(pattern.c_str(), relative.c_str(), FNM_PATHNAME | FNM_PERIOD) == 0;
}

// Whether `file` appeared after the job's folder was listed for sending, for example as the output of an earlier job.
bool came_after_listing(const std::string& file, const Surroundings& around) {
  if (!around.left_out) return false;
  const auto& left_out = *around.left_out;
  const auto was_listed = [&](const std::string& path) {
    return around.sent_files.contains(path) || is_within_any(path, left_out);
  };
  std::error_code error;
  return !was_listed(file) && !was_listed(std::filesystem::relative(around.folder + "/" + file, around.folder, error));
}

std::string names_unsent_file(const std::string& file) {
  if (!staging::holds_secrets(file)) return tr("names the unsent file {}", staging::in_quotes(file));
  return tr("names the unsent file {} (it may hold keys; to send them, let the job read a copy with another name)",
            staging::in_quotes(file));
}

}  // namespace

std::string NeedCollector::note_inside(const std::string& path, const TextScope& scope, PathUse use) {
  if (path.size() <= around_.folder.size()) return {};
  const auto relative = path.substr(around_.folder.size() + 1);
  if (use == PathUse::written) return settled_.insert(relative), "";
  if (around_.sent_files.contains(relative)) return path;
  if (is_within_any(path, around_.mounted) && !is_within_any(around_.folder, around_.mounted)) return {};
  if (use == PathUse::mentioned || !settled_.insert(relative).second) return {};
  std::error_code error;
  const auto file = std::filesystem::is_regular_file(path, error) ? relative : unsent_file_of(relative);
  if (file.empty() || came_after_listing(file, around_)) return {};
  for (auto above = staging::parent_of(file); !above.empty(); above = staging::parent_of(above)) {
    if (!staging::is_python_environment(around_.folder + "/" + above)) continue;
    if (is_left_out_of(around_.folder + "/" + above, path)) break;
    needs.environments.insert(around_.folder + "/" + above);
    return {};
  }
  const auto behind_links = std::filesystem::relative(around_.folder + "/" + file, around_.folder, error);
  if (around_.sent_files.contains(behind_links)) return path;
  if (behind_links.native().starts_with("../")) return {};  // a link leads out of the folder: SubmitFolder checks links
  add({.text = names_unsent_file(file)}, scope);
  return {};
}

// `relative` is a glob, or a folder of which nothing is sent. Returns one of its files that is not sent, or "".
std::string NeedCollector::unsent_file_of(const std::string& relative) {
  const bool is_pattern = is_telling_pattern(relative);
  const auto top = is_pattern ? staging::parent_of(relative.substr(0, relative.find_first_of("*?") + 1)) : relative;
  if (made_folders.contains(around_.folder + "/" + top)) return {};
  std::string unsent;
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(plain_path(around_.folder + "/" + top), error);
  for (auto left = entries_looked_at_max; entry != end(entry) && left > 0 && spend(cost_of_entry);
       entry.increment(error), --left) {
    auto file = entry->path().native().substr(around_.folder.size() + 1);
    const bool is_hidden = entry->path().filename().native().starts_with('.');
    if (is_hidden || (is_pattern && relative.find('/', top.size() + 1) == relative.npos))
      entry.disable_recursion_pending();
    if (is_hidden || !entry->is_regular_file(error) || came_after_listing(file, around_)) continue;
    const bool is_sent = around_.sent_files.contains(file);
    if (is_sent && !is_pattern) return {};
    if (!is_sent && (!is_pattern || matches_pattern(relative, file))) unsent = std::move(file);
  }
  return unsent;
}

std::vector<std::string> NeedCollector::files_matching(const std::string& word, const TextScope& scope) {
  std::vector<std::string> files;
  if (!is_telling_pattern(word)) return files;
  const auto path = plain_path(without_marks(scope.resolve(word)));
  if (path.size() <= around_.folder.size() || !path_is_within(path, around_.folder)) return files;
  const auto pattern = path.substr(around_.folder.size() + 1);
  for (const auto& file : around_.sent_files) {
    if (!is_telling_pattern(pattern) || files.size() == matches_max || !spend(1)) break;
    if (matches_pattern(pattern, file)) files.push_back(around_.folder + "/" + file);
  }
  return files;
}

// Adds a finding if the job's git repository, the nearest .git in or above its working directory, is not sent.
void NeedCollector::note_repository(const TextScope& scope) {
  auto folder = plain_path(without_marks(scope.folder));
  while (!folder.empty() && !path_exists(folder + "/.git")) folder = staging::parent_of(folder);
  if (folder.empty()) return;
  const auto is_sent = [&](const std::string& top) {
    return path_is_within(top, around_.folder) &&
           around_.sent_files.contains((top + "/.git/HEAD").substr(around_.folder.size() + 1));
  };
  if (!is_sent(folder) && !is_sent(around_.folder))
    add({.text = tr("uses {}", staging::in_quotes(folder + "/.git"))}, scope);
}

}  // namespace hansa::client
