#include "src/files/tar.hpp"

#include <tar.h>

#include <algorithm>

namespace hansa::staging {
namespace {

constexpr std::size_t tar_name_bytes = 100;

// Encodes a header field as octal digits and a NUL, or in GNU's base 256 if the value is too large for that.
std::string tar_number(std::uint64_t value, std::size_t width) {
  std::string field(width, '\0');
  if (value >> (3 * (width - 1)) == 0) {
    for (auto at = width - 1; at-- > 0; value >>= 3) field[at] = static_cast<char>('0' + (value & 7));
    return field;
  }
  for (auto at = width; at-- > 0; value >>= 8) field[at] = static_cast<char>(value & 255);
  field.front() = '\x80';
  return field;
}

std::string tar_block(ManifestEntry entry, char type) {
  entry.path.resize(tar_name_bytes);
  entry.target.resize(tar_name_bytes);
  const auto modified_s = std::max<std::int64_t>(0, entry.modified_ns.value_or(0) / 1'000'000'000);
  const auto owner = tar_number(0, 8);
  auto block = entry.path + tar_number(entry.mode & 0777, 8) + owner + owner + tar_number(entry.size_bytes, 12) +
               tar_number(modified_s, 12);
  const auto checksum_at = block.size();
  block += std::string(8, ' ') + type + entry.target + "ustar  ";
  block.resize(tar_block_bytes);
  std::uint64_t sum = 0;
  for (const unsigned char byte : block) sum += byte;
  return block.replace(checksum_at, 7, tar_number(sum, 7));
}

std::string tar_long_name(const std::string& name, char type) {
  if (name.size() < tar_name_bytes) return {};
  return tar_block({.path = "././@LongLink", .size_bytes = name.size() + 1}, type) + name + '\0' +
         tar_padding(name.size() + 1);
}

}  // namespace

std::string tar_padding(std::uint64_t bytes) {
  return std::string((tar_block_bytes - bytes % tar_block_bytes) % tar_block_bytes, '\0');
}

std::string tar_header(const ManifestEntry& entry) {
  const char type = entry.kind == EntryKind::file ? REGTYPE : entry.kind == EntryKind::link ? SYMTYPE : DIRTYPE;
  return tar_long_name(entry.target, 'K') + tar_long_name(entry.path, 'L') + tar_block(entry, type);
}

}  // namespace hansa::staging
