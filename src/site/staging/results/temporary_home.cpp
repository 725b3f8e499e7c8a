#include "src/site/staging/results/temporary_home.hpp"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <climits>
#include <string_view>
#include <utility>

#include "src/files/home_caches.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/results/collect.hpp"

namespace hansa::staging {
namespace {

// Whether the link is absolute or contains "..", which the origin refuses. Such links hold no data: the host makes them
// for mounts, and libraries such as PulseAudio make them for their folders in /tmp.
bool is_link_that_stays(int home, const std::string& path, const BundleLimits& limits) {
  std::array<char, PATH_MAX> target{};
  const auto size = ::readlinkat(home, path.c_str(), target.data(), target.size());
  return size > 0 && !check_path({target.data(), static_cast<std::size_t>(size)}, limits.path_bytes_max).ok();
}

BundleLimits room_beside(const Manifest& results, BundleLimits limits) {
  limits.bytes_max -= std::min(limits.bytes_max, results.size_bytes());
  limits.entries_max -= std::min(limits.entries_max, results.entries.size());
  return limits;
}

void add_home_entries(Manifest home, Manifest& results) {
  for (auto& entry : home.entries) {
    if (entry.kind == EntryKind::folder) continue;
    entry.path.insert(0, home_entries);
    entry.link_group = 0;
    if (entry.shared_chunk != 0) entry.shared_chunk += static_cast<std::uint32_t>(results.shared_chunks.size());
    results.entries.push_back(std::move(entry));
  }
  results.shared_chunks.insert(results.shared_chunks.end(), home.shared_chunks.begin(), home.shared_chunks.end());
}

}  // namespace

Status collect_home(const std::string& home, const BundleLimits& limits, ChunkSink& sink, Manifest& results,
                    MissingResults& missing) {
  const Fd root(::open(home.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!root.valid()) return success();
  const auto room = room_beside(results, limits);
  const auto is_no_result = [&](const std::string& path, bool is_folder) {
    return is_cache_in(root.get(), path, is_folder) || is_link_that_stays(root.get(), path, limits);
  };
  auto tree = walk_tree(root.get(), {}, room, {.below = "", .ignores = is_no_result});
  auto packed = pack_found(root.get(), std::move(tree), room, sink, true);
  if (!packed.ok()) return packed.error();
  for (const auto& refused : packed->refused) {
    auto why = without_path(refused.why);
    // A socket or a pipe holds no data, and neither do links that form a loop.
    const bool holds_data = why.code != ReasonCode::file_kind_refused && why.code != ReasonCode::link_leaves_folder;
    if (holds_data) missing.add(missing_file("~/" + refused.path, std::move(why)));
  }
  add_home_entries(std::move(packed->manifest), results);
  return success();
}

}  // namespace hansa::staging
