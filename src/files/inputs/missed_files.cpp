#include "src/files/inputs/missed_files.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

#include "hansa/types/mount_path.hpp"
#include "src/base/os/miss_list.hpp"
#include "src/files/home_caches.hpp"
#include "src/files/inputs/credentials.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/mounts/mount_files.hpp"

namespace hansa::staging {
namespace {

// What belongs to one machine or to its network, such as the proxy in /etc/wgetrc, and is of no use at another site.
constexpr auto files_of_machine = std::to_array<std::string_view>({"/.dockerenv",
                                                                   "/boot",
                                                                   "/dev",
                                                                   "/proc",
                                                                   "/run",
                                                                   "/sys",
                                                                   "/usr/lib/firmware",
                                                                   "/usr/lib/modules",
                                                                   "/var/cache",
                                                                   "/var/lib/dbus",
                                                                   "/var/lib/sss",
                                                                   "/var/lib/systemd",
                                                                   "/var/lock",
                                                                   "/var/log",
                                                                   "/var/mail",
                                                                   "/var/run",
                                                                   "/var/spool",
                                                                   "/etc/fstab",
                                                                   "/etc/gai.conf",
                                                                   "/etc/gss",
                                                                   "/etc/host.conf",
                                                                   "/etc/hostid",
                                                                   "/etc/hostname",
                                                                   "/etc/krb5.conf",
                                                                   "/etc/ld.so.preload",
                                                                   "/etc/ldap",
                                                                   "/etc/libibverbs.d",
                                                                   "/etc/login.defs",
                                                                   "/etc/machine-id",
                                                                   "/etc/mtab",
                                                                   "/etc/munge",
                                                                   "/etc/netconfig",
                                                                   "/etc/networks",
                                                                   "/etc/nsswitch.conf",
                                                                   "/etc/openldap",
                                                                   "/etc/pam.d",
                                                                   "/etc/pip.conf",
                                                                   "/etc/rdma",
                                                                   "/etc/security",
                                                                   "/etc/selinux",
                                                                   "/etc/slurm",
                                                                   "/etc/ssh",
                                                                   "/etc/sssd",
                                                                   "/etc/wgetrc"});
// Personal libraries and programs in a home folder whose names do not begin with a dot.
constexpr auto personal_libraries =
    std::to_array<std::string_view>({"R", "bin", "go", "matlab", "octave", "perl5", "texmf"});
// These caches hold models and data sets. Without them a job downloads its own, or gives another result.
constexpr auto caches_of_data = std::to_array<std::string_view>({".cache/huggingface", ".cache/torch/hub"});
// A record of what a person typed is no input.
constexpr auto histories = std::to_array<std::string_view>(
    {".Rhistory", ".bash_history", ".lesshst", ".octave_hist", ".python_history", ".sqlite_history", ".viminfo"});

// A job that submits another job has their settings already, and its `hansa` command only finds none.
constexpr auto files_of_hansa =
    std::to_array<std::string_view>({"/hansa.toml", "/.hansa-travel", "/.hansaignore", "/.config/hansa"});

bool is_within_any(std::string_view path, const auto& folders) {
  return std::ranges::any_of(folders, [&](std::string_view folder) { return path_is_within(path, folder); });
}

bool is_plain_path(const std::string& path) {
  return path.starts_with('/') && !path.ends_with('/') &&
         std::filesystem::path(path).lexically_normal().native() == path;
}

bool has_only_folders(const std::string& folder) {
  constexpr int entries_max = 100;
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(folder, error);
  for (int count = 0; !error && entry != decltype(entry)(); ++count, entry.increment(error)) {
    if (count == entries_max || entry->is_symlink(error) || !entry->is_directory(error)) return false;
  }
  return !error;
}

// Below an empty folder a job finds nothing at home either. Packages make whole trees of empty folders in /var/lib.
bool user_would_find(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return ::access(path.c_str(), R_OK) == 0;
  if (path_is_within(path, "/var/lib") && has_only_folders(path)) return false;
  return ::access(path.c_str(), X_OK) == 0 && !std::filesystem::is_empty(path, error);
}

void add_path(const std::string& path, std::vector<std::string>& paths) {
  if (paths.size() < MissedFiles::paths_max && std::ranges::count(paths, path) == 0) paths.push_back(path);
}

class MissReader {
 public:
  MissReader(const JobHome& job, std::string account_home) : job_(job), account_home_(std::move(account_home)) {
    shown_.push_back(job.folder);
    for (const auto& mount : job.mounts) shown_.push_back(mount.path);
    for (const auto& folder : job.misses->shown_folders) shown_.push_back(at_home(folder));
  }

  void read(std::string_view record) {
    if (record.empty() || record.front() == static_cast<char>(MissKind::broken)) {
      found_.is_list_broken = true;
    } else if (const auto path = at_home(record.substr(1)); is_plain_path(path)) {
      record.front() == static_cast<char>(MissKind::listed) ? check_listing(path) : check(path);
    }
  }

  const FilesAtHome& found() const { return found_; }

 private:
  std::string at_home(std::string_view path) const {
    if (path.ends_with('/')) path.remove_suffix(1);
    if (path_is_within(path, ".")) return job_.folder + std::string(path.substr(1));
    if (path_is_within(path, account_home_stand_in))
      return account_home_ + std::string(path.substr(account_home_stand_in.size()));
    return path_is_within(path, "~") ? job_.users_home + std::string(path.substr(1)) : std::string(path);
  }

  std::string below_home(const std::string& path) const {
    for (const auto* home : {&job_.users_home, &account_home_}) {
      if (path.starts_with(*home + "/")) return path.substr(home->size() + 1);
    }
    return {};
  }

  // Whether the file belongs into a copy that the job had, of its folder or of a writable mount. Then it has appeared
  // since the copy was made, as the result of another task does.
  bool is_newer_than_copy(const std::string& path) {
    const auto* root = root_holding(roots_, path);
    if (root == nullptr || !root->mount.is_copied || root->mount.is_file || path == root->mount.source) return false;
    auto& ignored = ignored_.try_emplace(root->folder(), root->folder()).first->second;
    std::error_code error;
    return !ignored.keeps_back(path) && !std::filesystem::is_symlink(path, error) &&
           !options_for_copy(*root, {}).stays(root->relative(path), std::filesystem::is_directory(path, error));
  }

  bool is_needless(const std::string& path) const {
    const auto personal = below_home(path);
    if (is_within_any(personal, caches_of_data)) return false;
    std::error_code error;
    return is_within_any(path, files_of_machine) || is_within_any(personal, caches_in_home) ||
           is_within_any(personal, histories) || path.ends_with("/__pycache__") ||
           std::ranges::any_of(files_of_hansa, [&](std::string_view name) { return path.ends_with(name); }) ||
           std::filesystem::exists(path + "/CACHEDIR.TAG", error);
  }

  bool is_setting(const std::string& path) const {
    const auto personal = below_home(path);
    if (is_within_any(personal, caches_of_data)) return false;
    return personal.starts_with('.') || is_within_any(personal, personal_libraries) || path_is_within(path, "/etc") ||
           path_is_within(path, "/var/lib");
  }

  // Many programs look for credentials that they don't need. No consent sends those, so a stop would come every time.
  bool only_warns(const std::string& path) const {
    const bool is_token = path.ends_with("/token");  // Hugging Face keeps it wherever HF_HOME points
    return is_token || holds_secrets(path) || (is_setting(path) && !job_.misses->stops_for_settings);
  }

  void check(const std::string& path) {
    if (!user_would_find(path) || is_needless(path) || is_newer_than_copy(path)) return;
    const bool is_in_folder = path.starts_with(job_.folder + "/");
    add_path(path, !is_in_folder && only_warns(path) ? found_.settings : found_.files);
  }

  // The job saw only the folders on the way to its files. A shell's pattern would have matched the other names too.
  void check_listing(const std::string& folder) {
    constexpr int entries_max = 1'000;
    std::error_code error;
    std::filesystem::directory_iterator entry(folder, error);
    for (int count = 0; count < entries_max && entry != decltype(entry)(); ++count, entry.increment(error)) {
      const std::string path = entry->path();
      if (std::ranges::none_of(shown_, [&](const std::string& each) { return path_is_within(each, path); }))
        check(path);
    }
  }

  const JobHome& job_;
  const std::string account_home_;
  const std::vector<FileRoot> roots_ = roots_of(job_);
  std::map<std::string, IgnoreFiles> ignored_;  // by the folder of their root
  std::vector<std::string> shown_;              // the paths that the job had at the host
  FilesAtHome found_;
};

}  // namespace

void FilesAtHome::add(const FilesAtHome& further) {
  for (const auto& path : further.files) add_path(path, files);
  for (const auto& path : further.settings) add_path(path, settings);
  is_list_broken = is_list_broken || further.is_list_broken;
}

FilesAtHome find_missed_files(std::string_view records, const JobHome& job, const std::string& account_home) {
  MissReader reader(job, account_home);
  for (auto end = records.find('\0'); end != std::string_view::npos; end = records.find('\0')) {
    reader.read(records.substr(0, end));
    records.remove_prefix(end + 1);
  }
  return reader.found();
}

}  // namespace hansa::staging
