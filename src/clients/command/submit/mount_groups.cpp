#include "src/clients/command/submit/mount_groups.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include "hansa/types/job_home.hpp"
#include "src/clients/command/submit/mount_proposal.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::uint64_t small_folder_bytes = 16U << 20, small_folder_files = 1'000;
constexpr std::size_t many_mounts = 4;

struct UsedPart {
  std::uint64_t bytes = 0, files = 0;
  std::set<std::string> mounts = {};
};

class MountGrouper {
 public:
  explicit MountGrouper(const UsedPaths& used) : used_(used) {
    for (const auto* paths : {&used.whole, &used.listed}) {
      for (auto path : *paths) {
        while (path.size() > 1 && children_[staging::parent_of(path)].insert(path).second)
          path = staging::parent_of(path);
      }
    }
  }

  // Replaces the used paths below a folder by the folder itself, if it holds at most about `factor` times as much.
  UsedPart group(const std::string& path, std::uint64_t factor) {
    if (used_.whole.contains(path)) {
      const auto size = files_below(path, [](const auto&, bool) { return false; });
      return {size.bytes, size.files, {path}};
    }
    const bool is_allowed = !path.empty() && used_.may_be_mounted(path);
    const auto& children = children_[path];
    auto on_disk = is_allowed ? count_names_in(path) : NameCounts();
    NameCounts in_use;
    for (const auto& child : children) ++in_use[pattern_of(child)];
    UsedPart all;
    std::size_t near_paths = 0;
    for (const auto& child : children) {
      auto part = group(child, factor);
      const auto pattern = pattern_of(child);
      const bool is_whole = used_.whole.contains(child);
      const auto alike = is_whole || used_.tasks > 1 ? std::max(on_disk[pattern], in_use[pattern]) : in_use[pattern];
      near_paths += is_whole || alike > in_use[pattern] ? 1 : 0;
      all.bytes += part.bytes * alike / in_use[pattern];
      all.files += part.files * alike / in_use[pattern];
      all.mounts.merge(part.mounts);
    }
    const bool is_wanted = near_paths >= used_.paths_min || used_.listed.contains(path) ||
                           all.mounts.size() >= std::max(many_mounts, used_.paths_min);
    if (is_allowed && is_wanted &&
        !holds_more_than(path, small_folder_bytes + factor * all.bytes, small_folder_files + factor * all.files))
      all.mounts = {path};
    return all;
  }

 private:
  using NameCounts = std::map<std::string, std::uint64_t>;

  // The key under which files count as alike: the name without digits, or for an array of tasks only the extension.
  std::string pattern_of(const std::filesystem::path& path) const {
    std::string name = used_.tasks > 1 && path.has_extension() ? path.extension() : path.filename();
    std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
    return name;
  }

  NameCounts count_names_in(const std::string& folder) const {
    NameCounts counts;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder, error); entry != end(entry); entry.increment(error))
      ++counts[pattern_of(entry->path())];
    return counts;
  }

  const UsedPaths& used_;
  std::map<std::string, std::set<std::string>> children_;
};

}  // namespace

// A job may have only a few mounts. If there would be too many, group again and accept much larger folders.
std::set<std::string> group_into_mounts(const UsedPaths& used) {
  MountGrouper grouper(used);
  auto mounts = grouper.group("", 4).mounts;
  return mounts.size() <= mounts_per_job_max * 2 / 3 ? mounts : grouper.group("", 32).mounts;
}

bool holds_more_than(const std::string& folder, std::uint64_t bytes, std::uint64_t files) {
  namespace fs = std::filesystem;
  std::error_code error, no_file;
  UsedPart found;
  fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied, error);
  for (; entry != end(entry); entry.increment(error)) {
    if (const auto size = entry->file_size(no_file); !no_file) found.bytes += size;
    if (found.bytes > bytes || ++found.files > files) return true;
  }
  return false;
}

bool has_path_below(const std::set<std::string>& paths, const std::string& folder) {
  const auto next = paths.lower_bound(folder + "/");
  return next != paths.end() && next->starts_with(folder + "/");
}

}  // namespace hansa::client
