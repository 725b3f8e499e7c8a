#include "src/node/shim/limits/layer_changes.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>

#include "src/base/os/fd.hpp"
#include "src/base/os/input_mark.hpp"
#include "src/node/shim/limits/folder_copy.hpp"

namespace hansa {
namespace {

bool is_real_folder(const std::string& path) {
  struct stat facts {};
  return ::lstat(path.c_str(), &facts) == 0 && S_ISDIR(facts.st_mode);
}

std::optional<std::string> attribute_at(const std::string& path, const char* name) {
  return attribute_of(Fd(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC)).get(), name);
}

// Both walks return false after an error.
class LayerComparison {
 public:
  LayerComparison(const std::string& layer, const std::string& folder) : layer_(layer), folder_(folder) {}

  // `lower` is the layer's folder that shows through the upper layer's folder `path`, if there is one. A folder
  // `stays` if neither it nor a folder above it was renamed or replaced.
  bool visit_upper(const std::string& path, const std::optional<std::string>& lower, bool stays) {
    const auto names = entry_names(folder_ + path);
    if (!names) return false;
    for (const auto& name : *names) {
      if (!visit_upper_entry(path + name, lower, stays)) return false;
    }
    return stays || !lower || note_moved(*lower, path, {names->begin(), names->end()});
  }

  bool visit_copy(const std::string& path, const timespec& copied) {
    const auto names = entry_names(layer_ + path);
    return names &&
           std::ranges::all_of(*names, [&](const auto& name) { return visit_copy_entry(path + name, copied); });
  }

  // A layer that somebody has deleted would make each change look like a new file.
  std::optional<LayerChanges> result() && {
    return is_real_folder(layer_) ? std::optional(std::move(changes_)) : std::nullopt;
  }

 private:
  // Whatever is no folder hides the layer's entry of that name. A deletion is a device file, called a whiteout.
  bool visit_upper_entry(const std::string& path, const std::optional<std::string>& lower_parent, bool parent_stays) {
    if (!is_real_folder(folder_ + path)) return !parent_stays || note_touched(path);
    const auto opaque = attribute_at(folder_ + path, "trusted.overlay.opaque");
    const auto redirect = attribute_at(folder_ + path, "trusted.overlay.redirect");
    if (!opaque || !redirect) return false;
    const auto lower = *opaque == "y" ? std::nullopt : lower_folder(path, lower_parent, *redirect);
    const bool stays = parent_stays && lower == path;
    if (stays) changes_.touched.push_back(path);
    if (parent_stays && !stays && !note_touched(path)) return false;
    return visit_upper(path, lower, stays);
  }

  // A renamed folder's `redirect` is its old name, or its old path if it has left its parent. It may lead to a
  // folder that only the miss layer has.
  std::optional<std::string> lower_folder(const std::string& path, const std::optional<std::string>& lower_parent,
                                          const std::string& redirect) const {
    const bool is_path = redirect.starts_with('/');
    if (!is_path && !lower_parent) return std::nullopt;
    const auto name = redirect.empty() ? path.substr(path.rfind('/')) : "/" + redirect;
    const auto lower = is_path ? redirect : *lower_parent + name;
    return is_real_folder(layer_ + lower) ? std::optional(lower) : std::nullopt;
  }

  bool note_moved(const std::string& from, const std::string& to, const std::set<std::string>& hidden) {
    const auto names = entry_names(layer_ + from);
    if (!names) return false;
    for (const auto& name : *names) {
      if (!hidden.contains(name)) changes_.moved.emplace_back(from + name, to + name);
    }
    return true;
  }

  // Notes the layer's entry at this path, if it has one, with all that is in it.
  bool note_touched(const std::string& path) {
    struct stat facts {};
    if (::lstat((layer_ + path).c_str(), &facts) != 0) return errno == ENOENT || errno == ENAMETOOLONG;
    changes_.touched.push_back(path);
    if (!S_ISDIR(facts.st_mode)) return true;
    const auto names = entry_names(layer_ + path);
    return names && std::ranges::all_of(*names, [&](const auto& name) { return note_touched(path + name); });
  }

  bool visit_copy_entry(const std::string& path, const timespec& copied) {
    if (is_as_copied(path, copied)) return changes_.untouched.push_back(path), true;
    if (!is_real_folder(layer_ + path) || !is_real_folder(folder_ + path)) return note_touched(path);
    changes_.touched.push_back(path);
    return visit_copy(path, copied);
  }

  // The mark reveals a file that came here in a renamed folder. The mtime reveals a write after the clock was set back.
  bool is_as_copied(const std::string& path, const timespec& copied) const {
    struct stat was {};
    struct stat now {};
    if (::lstat((folder_ + path).c_str(), &now) != 0 || !S_ISREG(now.st_mode)) return false;
    return std::pair(now.st_ctim.tv_sec, now.st_ctim.tv_nsec) < std::pair(copied.tv_sec, copied.tv_nsec) &&
           ::lstat((layer_ + path).c_str(), &was) == 0 && is_same_time(was.st_mtim, now.st_mtim) &&
           attribute_at(folder_ + path, input_mark) == path.substr(1);
  }

  const std::string& layer_;
  const std::string& folder_;
  LayerChanges changes_;
};

}  // namespace

std::optional<LayerChanges> changes_in_upper_layer(const std::string& layer, const std::string& upper) {
  LayerComparison comparison(layer, upper);
  return comparison.visit_upper("", "", true) ? std::move(comparison).result() : std::nullopt;
}

std::optional<LayerChanges> changes_in_copy_of_layer(const std::string& layer, const std::string& copy,
                                                     const timespec& copied) {
  LayerComparison comparison(layer, copy);
  return comparison.visit_copy("", copied) ? std::move(comparison).result() : std::nullopt;
}

}  // namespace hansa
