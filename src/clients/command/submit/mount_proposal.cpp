#include "src/clients/command/submit/mount_proposal.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/job_needs/pyenv.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/submit/written_passwords.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

bool is_existing_folder(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_directory(path, error);
}

bool can_write_or_make(std::string path) {
  while (!path.empty() && !path_exists(path)) path = staging::parent_of(path);
  return ::access(path.c_str(), W_OK) == 0;
}

bool seems_written(const Finding& finding) {
  const std::filesystem::path path(finding.path);
  if (finding.is_cache || finding.kind == NeedKind::software) return finding.access == PathAccess::written;
  if (finding.access != PathAccess::read) return true;
  if (!path_exists(path)) return companions_of(path).empty();
  std::error_code error;
  if (is_existing_folder(path) && (suggests_output(path.filename().native()) || std::filesystem::is_empty(path, error)))
    return true;
  return suggests_output(path.parent_path().filename().native()) && check_mountable(path.parent_path()).ok();
}

// A path after an option such as -o may be a file or a folder. A name like that of a log suggests a file.
bool is_named_like_log(const std::filesystem::path& path) {
  return is_among(path.filename().native(), " log err stdout stderr ") ||
         is_among(path.parent_path().filename().native(), " out log logs ");
}

// Chooses what to mount for a path, often the folder around it. A file that is mounted alone can't be replaced by a
// rename, and software needs its neighbouring files.
std::string folder_around(const Finding& finding, bool is_written) {
  const auto& path = finding.path;
  auto above = staging::parent_of(path);
  if (finding.is_cache) return path;
  if (!is_written && (above.ends_with("/bin") || path.ends_with("/bin") || finding.kind == NeedKind::software)) {
    if (auto whole = installation_of(path); whole != path) return whole;
  }
  if (is_written && finding.is_replaced && check_mountable(above)) return above;
  if (is_existing_folder(path)) return path;
  const bool may_be_file = is_named_like_log(path) && check_mountable(above).ok();
  if (is_written) return finding.is_file || may_be_file || path_exists(path) ? above : path;
  while (path_exists(staging::parent_of(above) + "/__init__.py") && !above.empty()) above = staging::parent_of(above);
  return finding.kind == NeedKind::software || !companions_of(path).empty() ? above : path;
}

}  // namespace

// Thousands of links may lead into one folder, so each folder is listed once.
std::set<std::string> companions_of(const std::string& path) {
  static std::map<std::string, std::set<std::string>> folders;
  const auto [known, is_new] = folders.try_emplace(staging::parent_of(path));
  auto& paths = known->second;
  std::error_code error;
  auto entry =
      is_new ? std::filesystem::directory_iterator(known->first, error) : std::filesystem::directory_iterator();
  for (int left = 10'000; left > 0 && entry != end(entry); entry.increment(error), --left) paths.insert(entry->path());
  return {paths.lower_bound(path + "."), paths.lower_bound(path + "/")};  // '/' follows '.' in ASCII
}

bool is_setting_or_library(const std::string& path, const std::string& job_folder) {
  const auto way = std::filesystem::path(path).lexically_relative(job_folder);
  return std::any_of(way.begin(), way.end(), [](const std::filesystem::path& part) {
    const auto words = split_at_any(in_lower_case(part.string()), "-_ ");
    return (part.native().starts_with('.') && part != "..") ||
           (!words.empty() &&
            is_among(words.back(),
                     " bin lib lib64 libs library packages modules plugins addons cache caches config settings "));
  });
}

bool may_stand_for_its_files(const std::string& folder, const std::string& job_folder) {
  const auto in_home = std::filesystem::path(folder).lexically_relative(from_environment("HOME"));
  return !path_is_within(job_folder, folder) && check_mountable(folder).ok() && !holds_all_pythons(folder) &&
         !is_among(in_home.native(), " .cache .config .local .local/share .local/state ");
}

Status check_mountable(const std::string& path) {
  const auto home = from_environment("HOME");
  if (staging::holds_secrets(real_path(path)) || sets_secret_variable(path))
    return refusal(tr("it holds keys, which never travel"));
  if (!staging::why_folder_is_not_sent(path, home).empty())
    return refusal(tr("that folder is too wide: name a folder within it"));
  if (is_system_path(path)) return refusal(tr("that belongs to the system: copy it into your folder, or use an image"));
  if (!is_utf8(path) || std::ranges::any_of(path, [](unsigned char c) { return c < ' '; }))
    return refusal(tr("its name is not plain text: rename it"));
  return success();
}

Result<MountForm> mount_for(const Finding& finding) {
  if (finding.path.empty() || finding.kind == NeedKind::environment) return refusal(tr("no mount can give this"));
  if (auto allowed = check_mountable(finding.path); !allowed) return allowed.error();
  if (holds_password(finding.path)) return refusal(tr("it holds keys, which never travel"));
  if (finding.is_scratch)
    return refusal(tr("the job keeps only temporary files there: let it use $TMPDIR, or add --mount FOLDER:rw"));
  if (finding.is_too_large)
    return refusal(
        tr("that folder holds much more than the job uses: name it with --mount, or give the job a smaller one"));
  if (finding.is_watched)
    return MountForm{.source = finding.path, .path = finding.path, .writable = finding.access == PathAccess::written};
  const bool is_written = seems_written(finding) && can_write_or_make(finding.path) &&
                          !is_startup_file(finding.path, from_environment("HOME"));
  auto path = folder_around(finding, is_written);
  if (auto allowed = check_mountable(path); !allowed) {
    if (!path_exists(finding.path)) return allowed.error();
    path = finding.path;
  }
  std::error_code error;
  const bool is_usable = is_existing_folder(path) || std::filesystem::is_regular_file(path, error);
  if (path_exists(path) ? !is_usable || ::access(path.c_str(), R_OK) != 0 : !is_written)
    return refusal(tr("you have no such file or folder on this machine"));
  return MountForm{.source = path, .path = path, .writable = is_written};
}

FilesBelow files_below(const std::string& path, const PartFilter& stays) {
  namespace fs = std::filesystem;
  constexpr std::size_t entries_max = 2'000'000, links_max = 100'000;
  FilesBelow found;
  std::error_code error, unused;
  if (const auto size = fs::file_size(path, error); !error) return {.bytes = size, .files = 1};
  const auto real = real_path(path);
  fs::recursive_directory_iterator entry(real, fs::directory_options::skip_permission_denied, error);
  for (auto left = entries_max; left > 0 && entry != end(entry); entry.increment(error), --left) {
    const bool is_link = entry->is_symlink(unused);
    if (stays(entry->path().native().substr(real.size() + 1), !is_link && entry->is_directory(unused))) {
      entry.disable_recursion_pending();
    } else if (is_link) {
      const auto target = plain_path(entry->path().parent_path() / fs::read_symlink(*entry, unused));
      if (!path_is_within(target, real) && !is_on_every_machine(target) && path_exists(target) &&
          found.outside.size() < links_max)
        found.outside.insert(target);
    } else if (const auto size = entry->file_size(unused); !unused) {
      found.bytes += size;
      ++found.files;
    }
  }
  found.is_whole = entry == end(entry);
  return found;
}

}  // namespace hansa::client
