// CachedFiles: finds the chunks of a cached volume in its files, by the list that lies beside them.
//
// The files may be unfinished, torn by a crash, or removed at any time. So nothing is taken from them without a check
// of its hash. Threading: one thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "src/base/os/fd.hpp"
#include "src/files/volumes/file_content.hpp"

namespace hansa::staging {

struct ChunkPlaces {
  std::vector<ContentHash> parts;
  std::unordered_map<std::uint64_t, std::uint32_t> part_of;  // by sample_of(): the first part that names the chunk
};

// From the folder `chunks` of a cached volume.
Result<std::string> read_kept_chunk(const std::string& volume_folder, const ContentHash& hash);

class CachedFiles {
 public:
  // `folder` is that of a volume in the cache.
  CachedFiles(std::string folder, std::shared_ptr<const ChunkPlaces> places);
  // Of an unfinished volume, only the chunks that seem to be written. None if the list is not there.
  static std::shared_ptr<const ChunkPlaces> find_places(const std::string& folder, const ContentHash& volume,
                                                        bool is_whole);

  bool lists(const ContentHash& chunk) const { return places_->part_of.contains(sample_of(chunk)); }
  std::optional<std::string> read(const ContentHash& chunk);
  // Whether its list has a file with the same bytes, time and mode.
  bool lists_equal(const VolumeEntry& file, const FileContent& content) { return find_equal(file, content) != nullptr; }
  // Makes a hard link to that file.
  bool link_equal(const VolumeEntry& file, const FileContent& content, int folder, const char* name);

  // For a volume that is being replaced: these give up disk space, and change no file that has another name.
  void release(const ContentHash& chunk);
  void release_all_but(const ChunkPlaces& wanted);

 private:
  struct Piece {
    std::size_t entry = 0;
    std::uint64_t offset = 0;  // in that file
    std::uint64_t bytes = 0;
  };
  using Pieces = std::vector<Piece>;
  struct Part {
    VolumePart list;
    std::vector<FileContent> contents;
    std::vector<Pieces> pieces;  // of each chunk
    std::map<ContentHash, std::size_t> first_chunk;
  };

  const Part& part_numbered(std::uint32_t number);
  const Pieces* pieces_of(const ContentHash& chunk);
  Fd open(const Piece& piece, int flags) const;
  std::optional<std::string> read(const Pieces& pieces, const ContentHash& hash) const;
  bool seems_written(const Pieces& pieces) const;
  const Piece* find_equal(const VolumeEntry& file, const FileContent& content);
  void release(const Pieces& pieces);

  std::string folder_;
  Fd files_;
  std::shared_ptr<const ChunkPlaces> places_;
  std::optional<std::uint32_t> part_number_;  // of the one in memory, to which all pieces belong
  Part part_;
  const Pieces* checked_ = nullptr;  // small files share a chunk, which is checked once for all
};

}  // namespace hansa::staging
