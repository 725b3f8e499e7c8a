#include "src/files/volumes/volume_list.hpp"

#include <algorithm>

#include "messages/datasets.hpp"
#include "src/files/files.hpp"
#include "src/files/volumes/volume_link.hpp"

namespace hansa::staging {
namespace {

constexpr std::string_view index_mark = "hansa-volume-1\n";

void append_number(std::string& out, std::uint64_t number, std::size_t width) {
  for (std::size_t i = 0; i < width; ++i) out += static_cast<char>(number >> (8 * i));
}

void append_counted(std::string& out, const std::string& text) {
  append_number(out, text.size(), 2);
  out += text;
}

// Reading beyond the end gives zeros and sets `is_short`, so that callers check only once, at the end.
struct VolumeListReader {
  std::string_view rest;
  bool is_short = false;

  std::string_view take(std::size_t count) {
    const auto taken = rest.substr(0, count);
    is_short = is_short || taken.size() < count;
    rest.remove_prefix(taken.size());
    return taken;
  }
  std::uint64_t number(std::size_t width) {
    const auto taken = take(width);
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < taken.size(); ++i)
      value |= std::uint64_t{static_cast<unsigned char>(taken[i])} << (8 * i);
    return value;
  }
  ContentHash hash() {
    ContentHash value;
    const auto taken = take(value.bytes.size());
    std::copy(taken.begin(), taken.end(), value.bytes.begin());
    return value;
  }
  VolumeEntry entry() {
    VolumeEntry value;
    value.path = take(number(2));
    value.kind = static_cast<EntryKind>(number(1));
    value.is_executable = number(1) != 0;
    value.bytes = number(8);
    value.modified_ns = static_cast<std::int64_t>(number(8));
    value.target = take(number(2));
    return value;
  }
};

bool is_valid(const VolumeEntry& entry) {
  constexpr std::size_t target_bytes_max = 4'095;
  if (entry.kind > EntryKind::link || !check_volume_path(entry.path)) return false;
  if (entry.bytes > (entry.kind == EntryKind::file ? volume_file_bytes_max : 0)) return false;
  if (entry.target.empty() == (entry.kind == EntryKind::link)) return false;
  return entry.target.size() <= target_bytes_max && entry.target.find('\0') == std::string::npos;
}

std::uint64_t content_bytes(const VolumePart& part) {
  std::uint64_t bytes = 0;
  for (const auto& entry : part.entries) bytes += entry.bytes;
  return bytes;
}

bool chunks_match_files(const VolumePart& part) {
  std::uint64_t bytes = 0;
  for (const auto& chunk : part.chunks) {
    if (chunk.bytes == 0 || chunk.bytes > chunk_bytes_max) return false;
    bytes += chunk.bytes;
  }
  return bytes == content_bytes(part) && part.chunks.size() <= part.entries.size() + bytes / chunk_bytes_max;
}

}  // namespace

Error invalid_volume() {
  return refusal(ReasonCode::volume_invalid);
}

Status VolumeLimits::check(std::uint64_t bytes, std::uint64_t files) const {
  if (bytes > bytes_max) return refusal({ReasonCode::volume_too_large, {{"most_bytes", bytes_max}}});
  if (files > files_max) return refusal({ReasonCode::volume_too_many_files, {{"most", files_max}}});
  return success();
}

Status check_volume_path(std::string_view path) {
  constexpr std::size_t part_bytes_max = 255;
  bool is_plain = path.size() <= volume_path_bytes_max && path.find('\0') == std::string_view::npos;
  for (std::size_t begin = 0, depth = 1; is_plain && begin <= path.size(); ++depth) {
    const auto part = path.substr(begin, path.find('/', begin) - begin);
    is_plain =
        !part.empty() && part != "." && part != ".." && part.size() <= part_bytes_max && depth <= volume_depth_max;
    begin += part.size() + 1;
  }
  return is_plain ? success() : usage_error(about_file(path, ReasonCode::volume_path_invalid));
}

std::string encode_part(const VolumePart& part) {
  std::string out;
  append_number(out, part.entries.size(), 2);
  for (const auto& entry : part.entries) {
    append_counted(out, entry.path);
    append_number(out, static_cast<std::uint64_t>(entry.kind), 1);
    append_number(out, entry.is_executable ? 1 : 0, 1);
    append_number(out, entry.bytes, 8);
    append_number(out, static_cast<std::uint64_t>(entry.modified_ns), 8);
    append_counted(out, entry.target);
  }
  for (const auto& chunk : part.chunks) {
    out.append(chunk.hash.bytes.begin(), chunk.hash.bytes.end());
    append_number(out, chunk.bytes, 4);
  }
  return out;
}

Result<VolumePart> decode_part(std::string_view bytes) {
  VolumeListReader reader{bytes};
  const auto count = reader.number(2);
  if (count == 0 || count > part_entries_max) return invalid_volume();
  VolumePart part;
  while (part.entries.size() < count) {
    if (!is_valid(part.entries.emplace_back(reader.entry()))) return invalid_volume();
  }
  while (!reader.rest.empty()) part.chunks.push_back({reader.hash(), static_cast<std::uint32_t>(reader.number(4))});
  if (reader.is_short || !chunks_match_files(part)) return invalid_volume();
  return part;
}

std::string encode_index(const VolumeIndex& index) {
  std::string out(index_mark);
  append_number(out, index.bytes, 8);
  append_number(out, index.files, 8);
  for (const auto& part : index.parts) out.append(part.bytes.begin(), part.bytes.end());
  return out;
}

Result<VolumeIndex> decode_index(std::string_view bytes) {
  VolumeListReader reader{bytes};
  if (reader.take(index_mark.size()) != index_mark) return invalid_volume();
  VolumeIndex index{.bytes = reader.number(8), .files = reader.number(8), .parts = {}};
  while (!reader.rest.empty()) index.parts.push_back(reader.hash());
  if (reader.is_short) return invalid_volume();
  return index;
}

Result<VolumeIndex> read_index(const ContentHash& volume, const ReadChunk& read) {
  const auto bytes = read(volume);
  if (bytes && decode_link(*bytes)) return refusal(ReasonCode::dataset_is_linked);
  return bytes ? decode_index(*bytes) : bytes.error();
}

Status for_each_part(const VolumeIndex& index, const ReadChunk& read,
                     const std::function<Status(const VolumePart&)>& visit) {
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;
  for (const auto& hash : index.parts) {
    const auto encoded = read(hash);
    const auto part = encoded ? decode_part(*encoded) : encoded.error();
    if (!part) return part.error();
    bytes += content_bytes(*part);
    files += part->entries.size();
    if (bytes > index.bytes || files > index.files) return invalid_volume();
    if (auto visited = visit(*part); !visited) return visited;
  }
  return bytes == index.bytes && files == index.files ? success() : invalid_volume();
}

std::uint64_t sample_of(const ContentHash& hash) {
  return VolumeListReader{{reinterpret_cast<const char*>(hash.bytes.data()), hash.bytes.size()}}.number(8);
}

}  // namespace hansa::staging
