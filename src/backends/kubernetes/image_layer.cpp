#include "src/backends/kubernetes/image_layer.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <map>
#include <utility>

namespace hansa::kubernetes {
namespace {

constexpr std::size_t tar_block = 512, tar_piece = 1u << 20;

class TarHeader {
 public:
  struct Field {
    std::size_t at, size;
  };
  static constexpr Field name{0, 100}, mode{100, 8}, user{108, 8}, group{116, 8}, length{124, 12}, checksum{148, 8},
      magic{257, 6}, account_names{265, 64}, prefix{345, 155};

  explicit TarHeader(std::string block) : block_(std::move(block)) {}

  char type() const { return block_[156]; }
  bool is_valid() const { return block_.size() == tar_block && number(checksum) == sum(); }
  std::string path() const { return (text(magic) == "ustar" ? text(prefix) : "") + "/" + text(name); }

  // A tar number is octal text, or big-endian binary if its first byte has the highest bit set.
  std::uint64_t number(Field field) const {
    if ((block_[field.at] & 0x80) == 0) return std::strtoull(text(field).c_str(), nullptr, 8);
    std::uint64_t value = 0;
    for (const unsigned char byte : block_.substr(field.at + 1, field.size - 1)) value = value << 8 | byte;
    return value;
  }

  std::string opened_to(std::uint32_t owner) {
    const auto before = number(mode);
    set(mode, (before & 01777) | (type() == '5' || (before & 0111) != 0 ? 0755 : 0644));
    set(user, owner);
    set(group, owner);
    block_.replace(account_names.at, account_names.size, account_names.size, '\0');
    set(checksum, sum());
    return block_;
  }

 private:
  std::string text(Field field) const {
    return block_.substr(field.at, std::min(field.size, block_.find('\0', field.at) - field.at));
  }

  // `field` must be 8 bytes long. A value too large for 7 octal digits is written in binary.
  void set(Field field, std::uint64_t value) {
    const bool is_octal = value <= 07'777'777;
    block_[field.at + (is_octal ? 7 : 0)] = is_octal ? '\0' : '\x80';
    for (std::size_t i = 0; i < 7; ++i, value >>= is_octal ? 3 : 8)
      block_[field.at + (is_octal ? 6 : 7) - i] = static_cast<char>(is_octal ? '0' + value % 8 : value % 256);
  }

  std::uint64_t sum() const {
    std::uint64_t total = 0;
    auto summed = block_;
    for (const unsigned char byte : summed.replace(checksum.at, checksum.size, checksum.size, ' ')) total += byte;
    return total;
  }

  std::string block_;
};

class LayerOpening {
 public:
  LayerOpening(const LayerStreams& streams, std::uint32_t owner) : streams_(streams), owner_(owner) {}

  bool run() {
    for (auto block = streams_.read(tar_block); !block.empty(); block = streams_.read(tar_block)) {
      if (block.find_first_not_of('\0') == block.npos) return streams_.write(block) && pass(INT64_MAX);
      TarHeader header(block);
      if (!header.is_valid()) return false;
      const bool describes_next = std::string_view("xgLK").contains(header.type());
      if (!(describes_next ? streams_.write(block) && take_description(header) : take_entry(header))) return false;
    }
    return true;
  }

 private:
  static std::uint64_t padded(std::uint64_t bytes) { return (bytes + tar_block - 1) / tar_block * tar_block; }

  // Copies `bytes` and their padding. An early end is no error, because umoci ends a layer without padding.
  bool pass(std::uint64_t bytes) {
    for (auto left = padded(bytes); left > 0;) {
      const auto piece = streams_.read(std::min<std::uint64_t>(left, tar_piece));
      if (piece.empty()) break;
      if (!streams_.write(piece)) return false;
      left -= piece.size();
    }
    return true;
  }

  bool take_description(const TarHeader& header) {
    const auto bytes = header.number(TarHeader::length);
    if (bytes > tar_piece) return false;
    const auto text = streams_.read(padded(bytes));
    if (header.type() == 'L') next_["path"] = text.substr(0, text.find('\0'));
    if (header.type() == 'x') take_records(text);
    return streams_.write(text);
  }

  // Parses the records of a pax extended header, each of the form "LENGTH KEY=VALUE\n".
  void take_records(std::string_view text) {
    for (std::size_t length = 0; !text.empty(); text.remove_prefix(length)) {
      const auto read = std::from_chars(text.data(), text.data() + text.size(), length);
      const auto space = text.find(' '), equals = text.find('=');
      if (read.ec != std::errc() || length > text.size() || space >= equals || equals >= length) return;
      const std::string key(text.substr(space + 1, equals - space - 1));
      if (key == "path" || key == "size")
        next_[key] = text.substr(0, length - 1).substr(std::min(equals + 1, length - 1));
    }
  }

  bool take_entry(TarHeader& header) {
    auto said = std::exchange(next_, {});
    const std::filesystem::path path = "/./" + (said.contains("path") ? said["path"] : header.path()) + "/";
    streams_.on_entry({path.lexically_normal().parent_path(), header.type() == '5', header.number(TarHeader::mode),
                       header.number(TarHeader::user)});
    const bool has_content = header.type() < '1' || header.type() > '6';
    const auto bytes =
        said.contains("size") ? std::strtoull(said["size"].c_str(), nullptr, 10) : header.number(TarHeader::length);
    return streams_.write(header.opened_to(owner_)) && pass(has_content ? bytes : 0);
  }

  const LayerStreams& streams_;
  const std::uint32_t owner_;
  std::map<std::string, std::string> next_;  // what extended headers have said of the next entry
};

}  // namespace

bool make_layer_readable(const LayerStreams& streams, std::uint32_t owner) {
  return LayerOpening(streams, owner).run();
}

}  // namespace hansa::kubernetes
