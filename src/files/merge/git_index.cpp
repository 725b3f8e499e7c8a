#include "src/files/merge/git_index.hpp"

#include <cstdint>

namespace hansa::staging {

// The format is that of gitformat-index(5).
bool stage_the_same(std::string_view index, std::string_view other) {
  constexpr std::size_t header_bytes = 12, checksum_bytes = 20, mode_at = 24, object_at = 40, flags_at = 60;
  if (index.size() != other.size() || index.size() < header_bytes + checksum_bytes) return false;
  index.remove_suffix(checksum_bytes);
  const auto agree = [&](std::size_t from, std::size_t to) {
    return to <= index.size() && index.substr(from, to - from) == other.substr(from, to - from);
  };
  if (!index.starts_with("DIRC") || (index[7] != 2 && index[7] != 3) || !agree(0, header_bytes)) return false;
  std::uint32_t count = 0;
  for (const char byte : index.substr(8, 4)) count = (count << 8) | static_cast<unsigned char>(byte);
  auto at = header_bytes;
  for (; count > 0; --count) {
    if (at + flags_at >= index.size()) return false;
    const bool has_more_flags = (index[at + flags_at] & 0x40) != 0;
    const auto name_end = index.find('\0', at + flags_at + (has_more_flags ? 4 : 2));
    if (name_end == index.npos) return false;
    const auto next = at + (name_end - at) / 8 * 8 + 8;
    if (!agree(at + mode_at, at + mode_at + 4) || !agree(at + object_at, next)) return false;
    at = next;
  }
  return agree(at, index.size());
}

}  // namespace hansa::staging
