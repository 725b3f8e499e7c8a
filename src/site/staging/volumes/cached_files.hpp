// CachedFiles: reads the chunks of a cached volume out of its unpacked files, using the file list stored beside them.
//
// The files may be unfinished, torn by a crash, or removed at any time, so every chunk is checked against its hash.
// Threading: one thread.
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
  std::unordered_map<std::uint64_t, std::uint32_t> part_of;  // hash prefix -> first of `parts` that lists the chunk
};

// Reads a chunk from the subfolder `chunks` of a cached volume.
Result<std::string> read_kept_chunk(const std::string& volume_folder, const ContentHash& hash);

class CachedFiles {
 public:
  CachedFiles(std::string folder, std::shared_ptr<const ChunkPlaces> places);
  // Indexes the volume's chunks: of an unfinished volume only those that seem written, and none if its list is missing.
  static std::shared_ptr<const ChunkPlaces> find_places(const std::string& folder, const ContentHash& volume,
                                                        bool is_whole);

  bool lists(const ContentHash& chunk) const { return places_->part_of.contains(sample_of(chunk)); }
  std::optional<std::string> read(const ContentHash& chunk);
  // Whether this volume lists a file with the same bytes, time and mode.
  bool lists_equal(const VolumeEntry& file, const FileContent& content) { return find_equal(file, content) != nullptr; }
  // Creates `name` in `folder` as a hard link to such an equal file. Returns false if there is no intact one.
  bool link_equal(const VolumeEntry& file, const FileContent& content, int folder, const char* name);

  // These free the disk space of a volume that is being replaced. They skip files that have another hard link.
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
  std::optional<std::uint32_t> part_number_;  // the part that is loaded in part_
  Part part_;
  const Pieces* checked_ = nullptr;  // the chunk verified last; many small files share one chunk
};

}  // namespace hansa::staging
