#include "src/site/staging/volumes/cached_files.hpp"

#include <fcntl.h>

#include <algorithm>

#include "hansa/types/ids.hpp"
#include "src/files/beneath.hpp"
#include "src/files/chunk.hpp"
#include "src/files/links_and_holes.hpp"

namespace hansa::staging {

Result<std::string> read_kept_chunk(const std::string& volume_folder, const ContentHash& hash) {
  const auto frame = read_file(volume_folder + "/chunks/" + to_hex(hash), 2 * chunk_bytes_max);
  return frame ? reopen_chunk(hash, *frame) : frame.error();
}

CachedFiles::CachedFiles(std::string folder, std::shared_ptr<const ChunkPlaces> places)
    : folder_(std::move(folder)),
      files_(::open((folder_ + "/files").c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)),
      places_(std::move(places)) {}

std::shared_ptr<const ChunkPlaces> CachedFiles::find_places(const std::string& folder, const ContentHash& volume,
                                                            bool is_whole) {
  const auto places = std::make_shared<ChunkPlaces>();
  if (const auto index = read_index(volume, std::bind_front(read_kept_chunk, folder))) places->parts = index->parts;
  CachedFiles files(folder, places);
  for (std::uint32_t number = 0; number < places->parts.size(); ++number) {
    const auto& part = files.part_numbered(number);
    for (const auto& [hash, chunk] : part.first_chunk) {
      if (is_whole || files.seems_written(part.pieces[chunk])) places->part_of.emplace(sample_of(hash), number);
    }
  }
  return places;
}

// Loads a part of the file list, and replaces the one in memory. An unreadable part comes back empty.
const CachedFiles::Part& CachedFiles::part_numbered(std::uint32_t number) {
  if (std::exchange(part_number_, number) == number) return part_;
  part_ = {};
  checked_ = nullptr;
  const auto bytes = read_kept_chunk(folder_, places_->parts[number]);
  if (auto list = bytes ? decode_part(*bytes) : bytes.error()) part_.list = std::move(*list);
  part_.contents = contents_of(part_.list);
  part_.pieces.resize(part_.list.chunks.size());
  for (std::size_t entry = 0; entry < part_.contents.size(); ++entry) {
    const auto& content = part_.contents[entry];
    std::uint64_t offset = 0;
    for (const auto& chunk : content.chunks) {
      const auto place = static_cast<std::size_t>(&chunk - part_.list.chunks.data());
      const auto size =
          std::min(chunk.bytes - (offset == 0 ? content.offset : 0), part_.list.entries[entry].bytes - offset);
      part_.pieces[place].push_back({entry, offset, size});
      part_.first_chunk.try_emplace(chunk.hash, place);
      offset += size;
    }
  }
  return part_;
}

const CachedFiles::Pieces* CachedFiles::pieces_of(const ContentHash& chunk) {
  if (!lists(chunk)) return nullptr;
  const auto& part = part_numbered(places_->part_of.at(sample_of(chunk)));
  const auto found = part.first_chunk.find(chunk);
  return found == part.first_chunk.end() ? nullptr : &part.pieces[found->second];
}

Fd CachedFiles::open(const Piece& piece, int flags) const {
  return open_beneath(files_.get(), part_.list.entries[piece.entry].path, flags | O_NONBLOCK);
}

bool CachedFiles::seems_written(const Pieces& pieces) const {
  const auto& last = pieces.back();
  const auto file = open(last, O_RDONLY);
  return ::lseek(file.get(), 0, SEEK_END) >= static_cast<off_t>(last.offset + last.bytes) &&
         !is_chunk_a_hole(file.get(), last.offset);
}

std::optional<std::string> CachedFiles::read(const Pieces& pieces, const ContentHash& hash) const {
  std::string bytes, more;
  for (const auto& piece : pieces) {
    if (!read_at(open(piece, O_RDONLY).get(), piece.offset, piece.bytes, more) || more.size() != piece.bytes)
      return std::nullopt;
    bytes.empty() ? bytes.swap(more) : void(bytes += more);
  }
  return chunk_hash(bytes) == hash ? std::optional(std::move(bytes)) : std::nullopt;
}

std::optional<std::string> CachedFiles::read(const ContentHash& chunk) {
  const auto* pieces = pieces_of(chunk);
  return pieces != nullptr ? read(*pieces, chunk) : std::nullopt;
}

const CachedFiles::Piece* CachedFiles::find_equal(const VolumeEntry& file, const FileContent& content) {
  const auto* pieces = content.chunks.empty() ? nullptr : pieces_of(content.chunks.front().hash);
  if (pieces == nullptr) return nullptr;
  const auto found = std::ranges::find_if(*pieces, [&](const Piece& piece) {
    const auto& other = part_.list.entries[piece.entry];
    const auto& its = part_.contents[piece.entry];
    return its.offset == content.offset && other.bytes == file.bytes && other.modified_ns == file.modified_ns &&
           other.is_executable == file.is_executable &&
           std::ranges::equal(its.chunks, content.chunks, {}, &SizedChunk::hash, &SizedChunk::hash);
  });
  return found == pieces->end() ? nullptr : &*found;
}

// A file gets its mode last, so the right mode proves it finished. open_beneath() has ruled out symlinks on its path.
bool CachedFiles::link_equal(const VolumeEntry& file, const FileContent& content, int folder, const char* name) {
  const auto* equal = find_equal(file, content);
  struct stat facts {};
  if (equal == nullptr || ::fstat(open(*equal, O_RDONLY).get(), &facts) != 0) return false;
  if (facts.st_mode != (S_IFREG | (file.is_executable ? 0555 : 0444)) ||
      facts.st_size != static_cast<off_t>(file.bytes))
    return false;
  for (const auto& chunk : part_.contents[equal->entry].chunks) {
    const auto& pieces = part_.pieces[static_cast<std::size_t>(&chunk - part_.list.chunks.data())];
    if (checked_ != &pieces && !read(pieces, chunk.hash)) return false;
    checked_ = &pieces;
  }
  return ::linkat(files_.get(), part_.list.entries[equal->entry].path.c_str(), folder, name, 0) == 0;
}

// Where the file system can't make holes, a file of several chunks keeps its space until the volume is removed.
void CachedFiles::release(const Pieces& pieces) {
  checked_ = nullptr;
  for (const auto& piece : pieces) {
    const auto file = open(piece, O_RDONLY);
    struct stat facts {};
    if (::fstat(file.get(), &facts) != 0 || facts.st_nlink != 1 || ::fchmod(file.get(), 0600) != 0) continue;
    const bool is_all = piece.bytes == part_.list.entries[piece.entry].bytes;
    ::fallocate(open(piece, O_WRONLY | (is_all ? O_TRUNC : 0)).get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                static_cast<off_t>(piece.offset), static_cast<off_t>(piece.bytes));
  }
}

void CachedFiles::release(const ContentHash& chunk) {
  if (const auto* pieces = pieces_of(chunk)) release(*pieces);
}

void CachedFiles::release_all_but(const ChunkPlaces& wanted) {
  for (std::uint32_t number = 0; number < places_->parts.size(); ++number) {
    const auto& part = part_numbered(number);
    for (std::size_t chunk = 0; chunk < part.pieces.size(); ++chunk) {
      if (!wanted.part_of.contains(sample_of(part.list.chunks[chunk].hash))) release(part.pieces[chunk]);
    }
  }
}

}  // namespace hansa::staging
