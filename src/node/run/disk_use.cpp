#include "src/node/run/disk_use.hpp"

#include <fts.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <memory>

namespace hansa {

DiskSpace space_at(const std::string& path) {
  struct statvfs facts {};
  if (::statvfs(path.c_str(), &facts) != 0) return {};
  return {.free_bytes = std::uint64_t{facts.f_bavail} * facts.f_frsize,
          .all_bytes = std::uint64_t{facts.f_blocks} * facts.f_frsize,
          .lacks_files = std::uint64_t{facts.f_favail} * 100 < facts.f_files};  // some file systems count no files
}

std::uint64_t bytes_used(const std::string& folder) {
  constexpr std::uint64_t block_bytes = 512;
  std::string root = folder;
  char* const roots[] = {root.data(), nullptr};
  const std::unique_ptr<FTS, int (*)(FTS*)> tree(::fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, nullptr), ::fts_close);
  std::uint64_t bytes = 0;
  while (const FTSENT* entry = tree ? ::fts_read(tree.get()) : nullptr) {
    if (entry->fts_info == FTS_DP || entry->fts_info == FTS_NS) continue;  // second visit, or deleted meanwhile
    const auto names = S_ISDIR(entry->fts_statp->st_mode) ? 1 : entry->fts_statp->st_nlink;
    bytes += static_cast<std::uint64_t>(entry->fts_statp->st_blocks) * block_bytes / (names > 0 ? names : 1);
  }
  return bytes;
}

std::string size_text(std::uint64_t bytes) {
  constexpr int mib = 20, gib = 30;
  const bool whole_gib = bytes >> gib != 0 && bytes % (std::uint64_t{1} << gib) == 0;
  return std::to_string(bytes >> (whole_gib ? gib : mib)) + (whole_gib ? " GiB" : " MiB");
}

}  // namespace hansa
