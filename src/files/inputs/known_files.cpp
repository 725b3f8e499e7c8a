#include "src/files/inputs/known_files.hpp"

#include "src/files/chunk.hpp"

namespace hansa::staging {

KnownFiles::KnownFiles(const KnownFilesPlace& place, const std::string& folder)
    : file_(known_chunks_path(place.cache_folder, folder) + ".inputs"),
      earlier_(place.reads_all ? KnownChunks() : load_known_chunks(file_)) {}

std::optional<ContentHash> KnownFiles::key_of_file(const std::string& path, const struct stat& facts) {
  if (changed_just_now(facts)) return std::nullopt;
  auto text = path + '\0' + std::to_string(facts.st_dev);
  for (const auto number : volume_stamp(facts)) text.append(" ").append(std::to_string(number));
  return chunk_hash(text);
}

// The text starts with a NUL, and that of a file's key never does.
ContentHash KnownFiles::key_of_shared_chunk(std::span<ManifestEntry* const> members) {
  std::string text(1, '\0');
  for (const auto* entry : members) text.append(entry->chunks.front().bytes.begin(), entry->chunks.front().bytes.end());
  return chunk_hash(text);
}

std::vector<ContentHash> KnownFiles::find(const ContentHash& key) const {
  const auto found = earlier_.find(key);
  return found != earlier_.end() ? found->second : std::vector<ContentHash>();
}

void KnownFiles::save() const {
  if (now_ != earlier_) save_known_chunks(file_, now_);
}

}  // namespace hansa::staging
