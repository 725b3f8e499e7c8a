#include "src/site/staging/checkpoints/torn_state.hpp"

#include <algorithm>
#include <map>

#include "src/files/log_names.hpp"

namespace hansa::staging {

// Matches versions of a file across numbered folders, such as step-100/model.pt and step-200/model.pt.
static std::string without_digits(std::string path) {
  std::erase_if(path, [](char c) { return c >= '0' && c <= '9'; });
  return path;
}

const ManifestEntry* find_torn_file(const Manifest& left, const Manifest& whole, const KilledRun& killed) {
  std::map<std::string, const ManifestEntry*> earlier;
  std::map<std::string, std::uint64_t> least_bytes;
  for (const auto& entry : whole.entries) {
    earlier[entry.path] = &entry;
    auto& least = least_bytes.try_emplace(without_digits(entry.path), entry.size_bytes).first->second;
    least = std::min(least, entry.size_bytes);
  }
  const auto rested_ms = killed.at.unix_ms - killed.rest / std::chrono::milliseconds(1);
  for (const auto& entry : left.entries) {
    if (entry.kind != EntryKind::file || is_named_as_log(entry.path)) continue;
    const auto* same = earlier[entry.path];
    if (same != nullptr && same->chunks == entry.chunks) continue;
    const auto bytes_before = same != nullptr ? same->size_bytes : least_bytes[without_digits(entry.path)];
    const bool has_shrunk = entry.size_bytes < bytes_before - bytes_before / 10;
    const bool is_fresh = entry.modified_ns.value_or(0) / 1'000'000 > rested_ms;
    // A shrunken file is suspect even if old: a save can stall, for example while it gathers weights from other nodes.
    if (killed.has_recent_copy ? is_fresh || has_shrunk : is_fresh && has_shrunk) return &entry;
  }
  return nullptr;
}

}  // namespace hansa::staging
