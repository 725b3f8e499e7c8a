#include "src/files/tree_walk.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "src/files/beneath.hpp"
#include "src/files/file_time.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

constexpr std::size_t looked_at_max = 2'000'000;

ReasonId kind_of(mode_t mode) {
  if (S_ISFIFO(mode)) return ReasonCode::kind_pipe;
  if (S_ISSOCK(mode)) return ReasonCode::kind_socket;
  if (S_ISCHR(mode) || S_ISBLK(mode)) return ReasonCode::kind_device;
  return ReasonCode::kind_other;
}

class Walk {
 public:
  Walk(int root, const std::vector<Glob>& globs, const BundleLimits& limits, const WalkOptions& options)
      : root_(root), globs_(globs), limits_(limits), options_(options) {
    tree_.glob_used.assign(globs.size(), false);
  }

  WalkedTree run() {
    visit_folder(options_.below);
    return std::move(tree_);
  }

 private:
  void visit_folder(const std::string& path) {
    Fd folder = open_beneath(root_, within_root(path), O_RDONLY | O_DIRECTORY);
    if (!folder.valid() && errno == ENOENT) return;  // removed since it was listed
    if (!folder.valid()) return refuse(path, {ReasonCode::folder_unreadable, {{"error", errno_text(errno)}}}, true);
    for (const auto& name : names_in(folder.get())) {
      if (full_) return;
      visit(folder.get(), name, path.empty() ? name : path + '/' + name);
    }
  }

  void visit(int parent, const std::string& name, const std::string& path) {
    if (++looked_at_ > looked_at_max) return stop(ReasonCode::folder_too_full);
    struct stat facts {};
    if (::fstatat(parent, name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0) {
      if (errno != ENOENT && selected(path))
        refuse(path, {ReasonCode::file_unreadable, {{"error", errno_text(errno)}}}, true);
      return;
    }
    if (options_.ignores && options_.ignores(path, S_ISDIR(facts.st_mode))) {
      tree_.ignored += globs_.empty() || worth_looking_into(path);
      return;
    }
    const bool wanted = selected(path);
    if (!wanted && S_ISLNK(facts.st_mode) && worth_looking_into(path)) tree_.links_on_the_way.push_back(path);
    if (wanted && !add(parent, name, path, facts)) return;
    if (S_ISDIR(facts.st_mode) && (wanted || worth_looking_into(path))) visit_folder(path);
  }

  // False when it is refused, with all that is in it.
  bool add(int parent, const std::string& name, const std::string& path, const struct stat& facts) {
    if (is_reserved(path)) return refuse(path, ReasonCode::file_name_reserved), false;
    if (const auto plain = check_path(path, limits_.path_bytes_max); !plain.ok()) {
      return refuse(path, quoting(ReasonCode::file_name_refused, "why", reason_of(plain.error()))), false;
    }
    ManifestEntry entry{.path = path, .mode = facts.st_mode & 0777, .modified_ns = modified_ns(facts)};
    if (S_ISREG(facts.st_mode)) {
      entry.size_bytes = static_cast<std::uint64_t>(facts.st_size);
    } else if (S_ISDIR(facts.st_mode)) {
      entry.kind = EntryKind::folder;
    } else if (S_ISLNK(facts.st_mode)) {
      entry.kind = EntryKind::link;
      entry.target = target_of(parent, name);
      if (entry.target.empty()) return false;
    } else {
      return refuse(path, quoting(ReasonCode::file_kind_refused, "kind", kind_of(facts.st_mode))), false;
    }
    if (tree_.found.size() >= limits_.entries_max) {
      return stop({ReasonCode::too_many_selected, {{"most", limits_.entries_max}}}), false;
    }
    tree_.found.push_back(std::move(entry));
    return true;
  }

  // A path in the bundle as one in the folder that is walked.
  std::string within_root(const std::string& path) const {
    if (path == options_.below) return ".";
    return options_.below.empty() ? path : path.substr(options_.below.size() + 1);
  }

  static std::string target_of(int parent, const std::string& name) {
    char target[4096];
    const auto size = ::readlinkat(parent, name.c_str(), target, sizeof target);
    return size < 0 ? std::string() : std::string(target, static_cast<std::size_t>(size));
  }

  bool selected(const std::string& path) {
    bool any = globs_.empty();
    for (std::size_t i = 0; i < globs_.size(); ++i) {
      if (!globs_[i].matches(path)) continue;
      tree_.glob_used[i] = true;
      any = true;
    }
    return any;
  }

  bool worth_looking_into(const std::string& path) const {
    return std::any_of(globs_.begin(), globs_.end(), [&](const Glob& glob) { return glob.may_match_beneath(path); });
  }

  void refuse(const std::string& path, const Reason& why, bool unreadable = false) {
    constexpr std::size_t refused_max = 10'000;
    if (tree_.refused.size() < refused_max) tree_.refused.push_back({path, about_file(path, why), unreadable});
  }

  void stop(const Reason& why) {
    if (!full_) tree_.refused.push_back({"", why});
    full_ = true;
  }

  int root_;
  const std::vector<Glob>& globs_;
  const BundleLimits& limits_;
  const WalkOptions& options_;
  WalkedTree tree_;
  std::size_t looked_at_ = 0;
  bool full_ = false;
};

}  // namespace

WalkedTree walk_tree(int folder, const std::vector<Glob>& globs, const BundleLimits& limits,
                     const WalkOptions& options) {
  return Walk(folder, globs, limits, options).run();
}

}  // namespace hansa::staging
