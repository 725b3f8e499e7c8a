#include "src/files/volumes/known_chunks.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cstring>
#include <ctime>

#include "src/base/os/replace_file.hpp"
#include "src/files/chunk.hpp"
#include "src/files/file_lease.hpp"
#include "src/files/files.hpp"

namespace hansa::staging {

VolumeStamp volume_stamp(const struct stat& facts) {
  return {static_cast<std::int64_t>(facts.st_ino),
          facts.st_size,
          facts.st_mtim.tv_sec,
          facts.st_mtim.tv_nsec,
          facts.st_ctim.tv_sec,
          facts.st_ctim.tv_nsec};
}

bool changed_just_now(const struct stat& facts) {
  struct timespec now {};
  ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
  if (facts.st_ctim.tv_nsec == 0) return facts.st_ctim.tv_sec + 2 > now.tv_sec;
  return std::pair(facts.st_ctim.tv_sec, facts.st_ctim.tv_nsec) >= std::pair(now.tv_sec, now.tv_nsec);
}

// A write through a map sets the timestamps only if its page is write-protected. Pages are protected in a new map, and
// again once they are written to the disk. A file system without a disk protects none.
bool prepare_to_remember(int file) {
  constexpr std::uint32_t in_memory[] = {TMPFS_MAGIC, RAMFS_MAGIC, HUGETLBFS_MAGIC};
  struct statfs facts {};
  if (::fstatfs(file, &facts) != 0 || std::ranges::count(in_memory, static_cast<std::uint32_t>(facts.f_type)) > 0)
    return false;
  if (const auto lease = try_lease(file); lease != Lease::unknown) return lease == Lease::granted;
  constexpr unsigned all_pages = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  return ::sync_file_range(file, 0, 0, all_pages) == 0;
}

std::string known_chunks_path(const std::string& cache_folder, const std::string& source) {
  std::error_code ignored;
  return cache_folder + "/hansa/volumes/" + to_hex(chunk_hash(std::filesystem::canonical(source, ignored).native()));
}

KnownChunks load_known_chunks(const std::string& file) {
  KnownChunks known;
  const auto bytes = read_file(file, 1u << 30);
  ContentHash pair[2];
  for (std::size_t at = 0; bytes && at + sizeof pair <= bytes->size(); at += sizeof pair) {
    std::memcpy(pair, bytes->data() + at, sizeof pair);
    known[pair[0]].push_back(pair[1]);
  }
  return known;
}

void save_known_chunks(const std::filesystem::path& file, const KnownChunks& known) {
  if (file.empty() || !make_folder(file.parent_path())) return;
  std::string bytes;
  for (const auto& [key, hashes] : known) {
    for (const auto& hash : hashes)
      bytes.append(key.bytes.begin(), key.bytes.end()).append(hash.bytes.begin(), hash.bytes.end());
  }
  replace_file(file, bytes, {.draft = Draft::unique});
}

}  // namespace hansa::staging
