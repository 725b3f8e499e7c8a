#include "src/files/links_and_holes.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <array>
#include <cerrno>
#include <map>

#include "src/files/chunk.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/names_beneath.hpp"

namespace hansa::staging {

void find_links_and_holes(int folder, std::vector<ManifestEntry>& entries) {
  std::map<std::pair<dev_t, ino_t>, ManifestEntry*> first_names;
  std::uint32_t groups = 0;
  for (auto& entry : entries) {
    if (entry.kind != EntryKind::file) continue;
    const Fd file = open_beneath(folder, entry.path, O_PATH);
    struct stat facts {};
    if (::fstat(file.get(), &facts) != 0) continue;
    entry.has_holes = facts.st_blocks * S_BLKSIZE < facts.st_size;
    if (facts.st_nlink < 2) continue;
    auto* first = first_names.try_emplace({facts.st_dev, facts.st_ino}, &entry).first->second;
    if (first == &entry) continue;
    if (first->link_group == 0) first->link_group = ++groups;
    entry.link_group = first->link_group;
  }
}

void join_links(int folder, const std::vector<ManifestEntry>& entries) {
  std::map<std::uint32_t, const ManifestEntry*> first_names;
  const auto draft = std::string(partial_prefix) + "link";
  for (const auto& entry : entries) {
    if (entry.kind != EntryKind::file || entry.link_group == 0) continue;
    const auto* first = first_names.try_emplace(entry.link_group, &entry).first->second;
    if (first == &entry || first->chunks != entry.chunks || !link_beneath(folder, first->path, draft)) continue;
    rename_beneath(folder, draft, entry.path);
    unlink_beneath(folder, draft);
  }
}

bool is_chunk_a_hole(int file, std::uint64_t offset) {
  const auto end = static_cast<off_t>(offset + chunk_bytes_max);
  struct stat facts {};
  if (::fstat(file, &facts) != 0 || facts.st_size < end || facts.st_blocks * S_BLKSIZE >= facts.st_size) return false;
  const auto data = ::lseek(file, static_cast<off_t>(offset), SEEK_DATA);
  return data < 0 ? errno == ENXIO : data >= end;
}

// The array of zeros is never written, so its pages take no memory.
const ZeroChunk& zero_chunk() {
  static std::array<char, chunk_bytes_max> zeros;
  static const std::string_view bytes(zeros.data(), zeros.size());
  static const ZeroChunk chunk{bytes, chunk_hash(bytes)};
  return chunk;
}

bool write_with_holes(int file, std::string_view bytes) {
  constexpr std::size_t page_bytes = 4096;
  static const std::string zeros(page_bytes, '\0');
  const auto is_hole_at = [&](std::size_t at) { return zeros.starts_with(bytes.substr(at, page_bytes)); };
  for (std::size_t begin = 0, end = 0; begin < bytes.size(); begin = end) {
    const bool is_hole = is_hole_at(begin);
    while (end < bytes.size() && is_hole_at(end) == is_hole) end += page_bytes;
    const auto part = bytes.substr(begin, end - begin);
    if (is_hole ? ::ftruncate(file, ::lseek(file, std::ssize(part), SEEK_CUR)) != 0 : !write_all(file, part))
      return false;
  }
  return true;
}

}  // namespace hansa::staging
