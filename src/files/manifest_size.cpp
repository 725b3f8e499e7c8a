#include "src/files/manifest_size.hpp"

#include <cstdint>

namespace hansa::staging {
namespace {

constexpr std::size_t hash_bytes = 2 + sizeof(ContentHash);

// The functions below return how many bytes msgpack takes to encode a value.
std::size_t of_number(std::uint64_t value) {
  if (value < 0x80) return 1;
  if (value <= 0xff) return 2;
  if (value <= 0xffff) return 3;
  return value <= 0xffff'ffff ? 5 : 9;
}

std::size_t of_text(const std::string& text) {
  if (text.size() < 32) return 1 + text.size();
  return (text.size() <= 0xff ? 2 : text.size() <= 0xffff ? 3 : 5) + text.size();
}

std::size_t of_list_head(std::size_t items) {
  return items < 16 ? 1 : items <= 0xffff ? 3 : 5;
}

// A time before 1970 is rare, so it is counted with the upper bound of 9 bytes.
std::size_t of_time(const std::optional<std::int64_t>& ns) {
  if (!ns) return 1;
  return *ns < 0 ? 9 : of_number(static_cast<std::uint64_t>(*ns));
}

}  // namespace

std::size_t encoded_bytes(const Manifest& manifest) {
  std::size_t bytes = 1 + of_list_head(manifest.entries.size()) + of_list_head(manifest.shared_chunks.size()) +
                      manifest.shared_chunks.size() * hash_bytes;
  for (const auto& entry : manifest.entries) {
    bytes += 2 + of_text(entry.path) + of_number(entry.mode) + of_number(entry.size_bytes) + of_text(entry.target) +
             of_list_head(entry.chunks.size()) + entry.chunks.size() * hash_bytes + of_time(entry.modified_ns);
    const bool has_all_fields = entry.link_group != 0 || entry.has_holes;
    if (has_all_fields) bytes += of_number(entry.link_group) + 1;
    if (has_all_fields || entry.shared_chunk != 0 || entry.shared_offset != 0)
      bytes += of_number(entry.shared_chunk) + of_number(entry.shared_offset);
  }
  return bytes;
}

void drop_times(Manifest& manifest) {
  for (auto& entry : manifest.entries) entry.modified_ns.reset();
}

}  // namespace hansa::staging
