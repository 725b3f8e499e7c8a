#include "src/files/paths.hpp"

#include <cstdint>
#include <deque>

#include "hansa/types/reason.hpp"
#include "hansa/types/utf8.hpp"
#include "src/base/text/split.hpp"

namespace hansa::staging {
namespace {

constexpr int links_followed_max = 40;        // as the kernel has it
constexpr std::size_t path_bytes_max = 4095;  // PATH_MAX
constexpr std::size_t name_bytes_max = 255;   // NAME_MAX

}  // namespace

bool is_reserved(std::string_view path) {
  return path == reserved_folder || (path.starts_with(reserved_folder) && path.size() > reserved_folder.size() &&
                                     path[reserved_folder.size()] == '/');
}

Status check_path(std::string_view path, std::size_t bytes_max) {
  if (path.empty()) return usage_error(ReasonCode::name_empty);
  if (path.size() > bytes_max) return usage_error({ReasonCode::name_too_long, {{"most", bytes_max}}});
  if (path.front() == '/') return usage_error(ReasonCode::name_absolute);
  if (path.find('\0') != std::string_view::npos) return usage_error(ReasonCode::name_holds_nul);
  if (!is_utf8(path)) return usage_error(ReasonCode::name_not_unicode);
  for (const auto& part : split_path(path)) {
    if (part.empty()) return usage_error(ReasonCode::name_part_empty);
    if (part == "." || part == "..") return usage_error({ReasonCode::name_part_dots, {{"part", part}}});
    if (part.size() > name_bytes_max) return usage_error({ReasonCode::name_part_too_long, {{"most", name_bytes_max}}});
  }
  return success();
}

std::vector<std::string> split_path(std::string_view path) {
  return split_keeping_empty(path, "/");
}

bool leads_out(std::string_view path) {
  return path == ".." || path.starts_with("../");
}

std::string parent_of(std::string_view path) {
  const auto slash = path.rfind('/');
  return slash == std::string_view::npos ? std::string() : std::string(path.substr(0, slash));
}

namespace {

// Where a walk along links stands: `here` is a path without links, `ahead` the parts still to go.
struct LinkWalk {
  std::string here;
  std::deque<std::string> ahead;

  // Puts a target's parts before those still ahead; false when it could never stay inside.
  bool follow(const std::string& target) {
    const bool relative = !target.empty() && target.front() != '/';
    if (!relative || target.size() > path_bytes_max || target.find('\0') != std::string::npos) return false;
    const auto parts = split_path(target);
    ahead.insert(ahead.begin(), parts.begin(), parts.end());
    return true;
  }

  bool step(const std::string& part) {
    if (part.empty() || part == ".") return true;
    if (part == "..") {
      const bool inside = !here.empty();
      here = parent_of(here);
      return inside;
    }
    here += (here.empty() ? "" : "/") + part;
    return here.size() <= path_bytes_max;
  }
};

}  // namespace

bool link_stays_inside(const std::string& path, const std::string& target, const LinkLookup& links) {
  LinkWalk walk{parent_of(path), {}};
  if (!walk.follow(target)) return false;
  for (int followed = 0; !walk.ahead.empty();) {
    const auto part = walk.ahead.front();
    walk.ahead.pop_front();
    if (!walk.step(part)) return false;
    if (walk.here.empty()) continue;
    if (const auto next = links(walk.here)) {
      walk.here = parent_of(walk.here);
      if (++followed > links_followed_max || !walk.follow(*next)) return false;
    }
  }
  return true;
}

}  // namespace hansa::staging
