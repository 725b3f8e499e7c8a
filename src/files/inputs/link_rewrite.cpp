#include "src/files/inputs/link_rewrite.hpp"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <vector>

#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

using Parts = std::vector<std::string>;

Parts parts_of(const std::string& path) {
  auto parts = split_path(path);
  std::erase_if(parts, [](const std::string& part) { return part.empty() || part == "."; });
  return parts;
}

void step(Parts& here, const std::string& part) {
  if (part != "..") return here.push_back(part);
  if (!here.empty()) here.pop_back();
}

bool is_inside(const Parts& folder, const Parts& here) {
  return here.size() >= folder.size() && std::equal(folder.begin(), folder.end(), here.begin());
}

}  // namespace

std::optional<std::string> relative_target(const std::string& folder, const std::string& entry_path,
                                           const std::string& target) {
  if (!target.starts_with('/')) return std::nullopt;
  const auto parent = parts_of(parent_of(entry_path));
  const auto root = parts_of(folder);
  const auto way = parts_of(target);
  // Find where the target last enters the folder. The rest is kept as written, because a '..' in it may follow a link.
  Parts here;
  bool inside = root.empty();
  std::size_t rest = 0;
  for (std::size_t i = 0; i < way.size(); ++i) {
    step(here, way[i]);
    const bool was_inside = inside;
    inside = is_inside(root, here);
    if (inside && !was_inside) rest = i + 1;
  }
  if (!inside) return std::nullopt;
  std::size_t shared = 0;
  for (; shared < parent.size() && rest < way.size() && parent[shared] == way[rest]; ++shared) ++rest;
  std::string relative;
  for (auto up = parent.size(); up > shared; --up) relative += "../";
  for (; rest < way.size(); ++rest) relative += way[rest] + '/';
  if (relative.empty()) return ".";
  relative.pop_back();
  return relative;
}

void make_own_links_relative(const std::string& folder, std::vector<ManifestEntry>& found) {
  if (std::ranges::none_of(found, [](const auto& entry) { return entry.kind == EntryKind::link; })) return;
  std::error_code error;
  const auto real = std::filesystem::canonical(folder, error).string();
  for (auto& entry : found) {
    if (entry.kind != EntryKind::link) continue;
    auto relative = relative_target(folder, entry.path, entry.target);
    if (!relative && !error) relative = relative_target(real, entry.path, entry.target);
    if (relative) entry.target = *relative;
  }
}

}  // namespace hansa::staging
