#include "src/site/staging/workspaces/copy_changes.hpp"

#include <fcntl.h>

#include <chrono>
#include <cstring>

#include "hansa/types/sessions/workspace.hpp"
#include "src/files/chunk.hpp"
#include "src/files/home_caches.hpp"
#include "src/files/paths.hpp"
#include "src/files/volumes/volume_walk.hpp"

namespace hansa::staging {
namespace {

// Holds the sorted 8-byte fingerprints of the copy's entries, which take only 8 MB for a million files.
constexpr const char* fingerprints_file = ".hansa-workspace/copied";
constexpr std::size_t fingerprints_bytes_max = 256U << 20;

using Fingerprint = std::uint64_t;

// Uses whole seconds, because a copy through a pod or a shared file system may lose the fraction.
Fingerprint fingerprint_of(const VolumeEntry& entry, const std::string& more = {}) {
  const auto facts = std::to_string(static_cast<int>(entry.kind)) + (entry.is_executable ? " x " : " - ") +
                     std::to_string(entry.bytes) + " " + std::to_string(entry.modified_ns / 1'000'000'000);
  const auto hash = chunk_hash(entry.path + '\0' + entry.target + '\0' + facts + more);
  Fingerprint fingerprint = 0;
  std::memcpy(&fingerprint, hash.bytes.data(), sizeof fingerprint);
  return fingerprint;
}

// A second write within the same second leaves a file's time unchanged, so recent files are compared by content, as git
// does. Each gets two fingerprints: one that includes this word, and one that includes the hash of its content.
constexpr const char* recent = " recent";

bool is_recent(const VolumeEntry& entry) {
  constexpr auto clocks_differ_by = std::chrono::minutes(1);
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return entry.kind == EntryKind::file && std::chrono::nanoseconds(entry.modified_ns) > now - clocks_differ_by;
}

std::string hash_of_content(int work, const VolumeEntry& entry) {
  const Fd file = open_beneath(work, workspace_files + ("/" + entry.path), O_RDONLY | O_NONBLOCK | O_NOCTTY);
  ContentHash hash;
  std::string piece;
  for (std::uint64_t at = 0; at < entry.bytes && read_at(file.get(), at, chunk_bytes_max, piece); at += chunk_bytes_max)
    hash = chunk_hash(piece + to_hex(hash));
  return to_hex(hash);
}

Status walk_copy(int work, const std::function<void(const VolumeEntry&)>& visit) {
  const Fd home = open_beneath(work, workspace_files, O_RDONLY | O_DIRECTORY);
  const auto is_cache = [&](const std::string& path, bool is_folder) {
    return is_cache_in(home.get(), path, is_folder);
  };
  return walk_volume({.folder = workspace_files, .ignores = is_cache, .root = work, .is_home = true},
                     [&](const VolumeEntry& entry, const struct stat&) { return visit(entry), success(); });
}

std::optional<std::vector<Fingerprint>> read_fingerprints(int work) {
  const Fd file = open_beneath(work, fingerprints_file, O_RDONLY | O_NONBLOCK | O_NOCTTY);
  struct stat facts {};
  std::string bytes;
  if (::fstat(file.get(), &facts) != 0 ||
      !read_at(file.get(), 0, std::min(static_cast<std::size_t>(facts.st_size), fingerprints_bytes_max), bytes))
    return std::nullopt;
  std::vector<Fingerprint> all(bytes.size() / sizeof(Fingerprint));
  if (!all.empty()) std::memcpy(all.data(), bytes.data(), all.size() * sizeof(Fingerprint));
  return all;
}

}  // namespace

Status note_copied_files(int work) {
  std::vector<Fingerprint> all;
  auto walked = walk_copy(work, [&](const VolumeEntry& entry) {
    if (!is_recent(entry)) return all.push_back(fingerprint_of(entry));
    all.push_back(fingerprint_of(entry, recent));
    all.push_back(fingerprint_of(entry, hash_of_content(work, entry)));
  });
  if (!walked) return walked;
  std::ranges::sort(all);
  const Fd file = open_beneath(work, fingerprints_file, O_WRONLY | O_CREAT | O_EXCL, 0600);
  if (write_all(file.get(), {reinterpret_cast<const char*>(all.data()), all.size() * sizeof(Fingerprint)}))
    return success();
  return file_error(ReasonCode::path_not_written, fingerprints_file, errno);
}

std::optional<CopyChanges> changes_in_copy(int work) {
  const auto copied = read_fingerprints(work);
  if (!copied) return std::nullopt;
  CopyChanges changes;
  const auto walked = walk_copy(work, [&](const VolumeEntry& entry) {
    const auto was_noted = [&](const std::string& more) {
      return std::ranges::binary_search(*copied, fingerprint_of(entry, more));
    };
    if (was_noted({}) || (was_noted(recent) && was_noted(hash_of_content(work, entry)))) return;
    for (auto path = entry.path; !path.empty() && changes.paths.insert(path).second;) path = parent_of(path);
  });
  if (!walked) changes.problem = reason_of(walked.error());
  return changes;
}

}  // namespace hansa::staging
