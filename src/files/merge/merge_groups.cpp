// Groups the paths that must change together: a .git folder, a database with its side files, and a whole folder whose
// path is a file in one of the three states (as sent, as the job left it, and at home now).
#include <algorithm>

#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/merge/merge.hpp"

namespace hansa::staging {
namespace {

constexpr const char* side_endings[] = {"-wal", "-shm", "-journal"};

std::string without_side_ending(const std::string& path) {
  for (const std::string_view ending : side_endings) {
    if (path.ends_with(ending)) return path.substr(0, path.size() - ending.size());
  }
  return path;
}

class Grouping {
 public:
  explicit Grouping(Merge& merge) : merge_(merge) {}

  MergeGroup group_of(const std::string& path) {
    for (std::size_t end = 0; end != path.npos;) {
      end = path.find('/', end + 1);
      const auto root = path.substr(0, end);
      const auto kinds = kinds_at(root);
      if (kinds.folder && (kinds.file || root == ".git" || root.ends_with("/.git"))) return {root, GroupKind::tree};
    }
    const auto main = without_side_ending(path);
    const auto is_file = [&](const std::string& name) { return kinds_at(name).file && !kinds_at(name).folder; };
    const auto has_side_file = [&](const char* ending) { return is_file(main + ending); };
    if (is_file(path) && is_file(main) && std::ranges::any_of(side_endings, has_side_file))
      return {main, GroupKind::database};
    return {path};
  }

 private:
  // Whether a path is a folder or a file in any of the three states. Both can be true.
  struct Kinds {
    bool folder = false;
    bool file = false;
  };

  Kinds kinds_at(const std::string& path) {
    const auto [place, is_new] = kinds_.try_emplace(path);
    auto& kinds = place->second;
    if (!is_new) return kinds;
    const auto at_home = merge_.home.facts_of(path).st_mode;
    kinds = {.folder = S_ISDIR(at_home), .file = S_ISREG(at_home) || left_out_.contains(path)};
    for (const auto* entry : {merge_.sent_at(path), merge_.left_at(path)}) {
      if (entry != nullptr) (entry->kind == EntryKind::folder ? kinds.folder : kinds.file) = true;
    }
    return kinds;
  }

  Merge& merge_;
  const std::set<std::string> left_out_{merge_.plan.results.changes.left_out.begin(),
                                        merge_.plan.results.changes.left_out.end()};
  std::map<std::string, Kinds> kinds_;
};

// Lists a folder at home, except entries that are never sent: their presence does not show that the user changed it.
std::vector<std::string> paths_within(const TargetFolder& home, const std::string& folder, IgnoreFiles& ignore) {
  auto paths = names_in(home.open_to_read(folder).get());
  for (auto& path : paths) path.insert(0, folder + "/");
  std::erase_if(paths, [&](const std::string& path) {
    const auto mode = home.facts_of(path).st_mode;
    return S_ISSOCK(mode) || S_ISFIFO(mode) || path.find(partial_prefix) != path.npos || holds_secrets(path) ||
           ignore.ignores(path, S_ISDIR(mode));
  });
  return paths;
}

void add_paths_below(const TargetFolder& home, const std::string& folder, IgnoreFiles& ignore,
                     std::set<std::string>& paths) {
  for (const auto& path : paths_within(home, folder, ignore)) {
    paths.insert(path);
    if (S_ISDIR(home.facts_of(path).st_mode)) add_paths_below(home, path, ignore, paths);
  }
}

std::set<std::string> top_paths(const MergeGroup& group) {
  std::set<std::string> paths{group.root};
  if (group.kind == GroupKind::database) {
    for (const auto* ending : side_endings) paths.insert(group.root + ending);
  }
  return paths;
}

}  // namespace

std::vector<MergeGroup> form_groups(Merge& merge) {
  Grouping grouping(merge);
  std::vector<MergeGroup> groups;
  std::map<std::string, std::size_t> by_root;
  for (auto& [path, change] : merge.changes) {
    auto group = grouping.group_of(path);
    const auto [place, is_new] = by_root.try_emplace(group.root, groups.size());
    if (is_new) groups.push_back(std::move(group));
    groups[place->second].changes.push_back(&change);
  }
  return groups;
}

bool is_in_group(const MergeGroup& group, const std::string& path) {
  if (group.kind == GroupKind::tree && path.starts_with(group.root + "/")) return true;
  return path == group.root || (group.kind == GroupKind::database && without_side_ending(path) == group.root);
}

std::set<std::string> paths_at_home(Merge& merge, const MergeGroup& group) {
  auto paths = top_paths(group);
  std::erase_if(paths, [&](const std::string& path) { return merge.home.facts_of(path).st_mode == 0; });
  if (group.kind == GroupKind::tree && S_ISDIR(merge.home.facts_of(group.root).st_mode)) {
    IgnoreFiles ignore(merge.plan.folder);
    add_paths_below(merge.home, group.root, ignore, paths);
  }
  return paths;
}

bool has_new_names(const Merge& merge, const std::string& folder) {
  IgnoreFiles ignore(merge.plan.folder);
  return std::ranges::any_of(paths_within(merge.home, folder, ignore),
                             [&](const std::string& path) { return !merge.sent.contains(path); });
}

std::set<std::string> paths_of_job(const Merge& merge, const MergeGroup& group) {
  std::set<std::string> paths;
  for (const auto* change : group.changes) paths.insert(change->path);
  for (auto each = merge.sent.lower_bound(group.root); each != merge.sent.end() && each->first.starts_with(group.root);
       ++each) {
    if (is_in_group(group, each->first)) paths.insert(each->first);
  }
  return paths;
}

}  // namespace hansa::staging
