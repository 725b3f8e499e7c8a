#include "src/site/store/log_check.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <fstream>
#include <span>
#include <vector>

namespace hansa {

namespace {

constexpr std::size_t header_bytes = 32;
constexpr std::size_t frame_header_bytes = 24;
constexpr std::uint32_t magic = 0x377f0682;  // with 1 added where checksums are over big-endian words

std::uint32_t word(std::span<const unsigned char> bytes, std::size_t offset) {
  const auto at = [&](std::size_t i) { return std::uint32_t{bytes[offset + i]}; };
  return at(0) << 24 | at(1) << 16 | at(2) << 8 | at(3);
}

struct Checksums {
  std::uint32_t first = 0;
  std::uint32_t second = 0;

  void add(std::span<const unsigned char> bytes, bool big_endian) {
    const auto next = [&](std::size_t offset) {
      const auto value = word(bytes, offset);
      return big_endian ? value : std::byteswap(value);
    };
    for (std::size_t i = 0; i + 8 <= bytes.size(); i += 8) {
      first += next(i) + second;
      second += next(i + 4) + first;
    }
  }
  bool operator==(const Checksums&) const = default;
};

// What all frames of one filling of the log have in common; SQLite starts each filling with salts of its own.
struct LogHeader {
  bool big_endian = false;
  std::uint32_t page_bytes = 0;
  std::array<std::uint32_t, 2> salts{};
  Checksums sums{};

  explicit LogHeader(std::span<const unsigned char> bytes)
      : big_endian((word(bytes, 0) & 1) != 0),
        page_bytes(word(bytes, 8)),
        salts{word(bytes, 16), word(bytes, 20)},
        sums{word(bytes, 24), word(bytes, 28)} {}

  bool is_whole(std::span<const unsigned char> bytes) const {
    Checksums expected;
    expected.add(bytes.first(24), big_endian);
    return (word(bytes, 0) & ~1u) == magic && expected == sums && page_bytes >= 512 && page_bytes <= 65'536;
  }
};

// Follows the frames, and knows whether a commit stands behind one that is torn.
class FrameWalk {
 public:
  explicit FrameWalk(const LogHeader& header) : header_(header), before_(header.sums) {}

  void step(std::span<const unsigned char> frame) {
    const bool ours = word(frame, 8) == header_.salts[0] && word(frame, 12) == header_.salts[1];
    auto expected = before_;
    expected.add(frame.first(8), header_.big_endian);
    expected.add(frame.subspan(frame_header_bytes), header_.big_endian);
    before_ = {word(frame, 16), word(frame, 20)};
    const bool intact = ours && expected == before_;
    // The sums leave the salts out. A frame whose sums go on from whole ones is ours, with damaged salts.
    const bool goes_on = !torn_ && expected == before_;
    const bool ends_commit = (ours || goes_on) && word(frame, 4) != 0;
    if (!intact) torn_ = true;
    if (intact && torn_commit_ended_) damaged_ = true;
    if (ends_commit) (torn_ ? torn_commit_ended_ : has_commits_) = true;
  }
  bool damaged() const { return damaged_; }
  bool has_commits() const { return has_commits_; }

 private:
  const LogHeader& header_;
  Checksums before_;  // as the frame before says
  bool has_commits_ = false;
  bool torn_ = false;
  bool torn_commit_ended_ = false;
  bool damaged_ = false;
};

Error damaged(const std::filesystem::path& log) {
  return corrupt(
      "cannot use the journal's log " + log.string() +
      ": it is damaged, and all commits after the damage would be lost; restore a copy of the whole state folder");
}

}  // namespace

Result<std::uint64_t> inspect_log(const std::filesystem::path& log) {
  std::ifstream in(log, std::ios::binary);
  std::vector<unsigned char> bytes(header_bytes);
  const auto read = [&] { return bool(in.read(reinterpret_cast<char*>(bytes.data()), std::ssize(bytes))); };
  if (!read() || std::all_of(bytes.begin(), bytes.end(), [](auto byte) { return byte == 0; })) return 0;
  const LogHeader header(bytes);
  if (!header.is_whole(bytes)) return damaged(log);
  FrameWalk walk(header);
  bytes.resize(frame_header_bytes + header.page_bytes);
  while (!walk.damaged() && read()) walk.step(bytes);
  if (walk.damaged()) return damaged(log);
  return walk.has_commits() ? std::filesystem::file_size(log) : 0;
}

}  // namespace hansa
