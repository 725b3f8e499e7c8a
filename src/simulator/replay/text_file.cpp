#include "src/simulator/replay/text_file.hpp"

#include <zlib.h>
#include <algorithm>
#include <cstring>
#include <filesystem>
#include <memory>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/csv_reader.hpp"

namespace hansa::replay {
namespace {

constexpr std::size_t piece_bytes = 65'536;

void check_file_size(const std::string& path, FileOf kind, std::uintmax_t bytes) {
  if (kind == FileOf::jobs && bytes > 1u << 30) throw BadInput(tr("{} has more than 1 GiB: take a shorter time", path));
  if (kind == FileOf::sites && bytes > 64u << 20)
    throw BadInput(
        tr("{} has more than 64 MiB, which is the limit for a file of sites or links: check its name", path));
  if (kind == FileOf::policy && bytes > 1u << 20)
    throw BadInput(tr("{} has more than 1 MiB, which is the limit for a policy: check its name", path));
}

std::size_t count_of_byte(std::string_view text, char byte) {
  std::size_t count = 0;
  for (auto at = text.find(byte); at != std::string_view::npos; at = text.find(byte, at + 1)) ++count;
  return count;
}

// Judges a file piece by piece, so that an endless one is refused as soon as it passes a limit.
class LineLimits {
 public:
  explicit LineLimits(std::string path) : path_(std::move(path)) {}

  // A piece is shorter than a line may be, so only a line that spans pieces can be too long.
  void add(std::string_view piece) {
    if (first_mark_ == 0) find_first_mark(piece);
    if (first_mark_ == '{') return;
    const auto first_break = std::min({piece.find('\n'), piece.find('\r'), piece.size()});
    line_bytes_ += first_break;
    if (line_bytes_ > csv_record_bytes_max)
      throw BadInput(tr("{}, line {}: {}", path_, std::to_string(lines() + 1),
                        tr("a line may have at most 1 MiB: check that this file is a text")));
    if (first_break < piece.size()) line_bytes_ = piece.size() - 1 - piece.find_last_of("\r\n");
    line_feeds_ += count_of_byte(piece, '\n');
    returns_ += count_of_byte(piece, '\r');
    if (lines() > 20'000'000) throw BadInput(tr("{} has more than 20 million lines: take a shorter time", path_));
  }

 private:
  // Finds the first character that is not white space, a byte-order mark or a zero byte of UTF-16.
  void find_first_mark(std::string_view piece) {
    using namespace std::string_view_literals;
    const auto at = piece.find_first_not_of(" \t\r\n\0\xef\xbb\xbf\xfe\xff"sv);
    first_mark_ = at == std::string_view::npos ? ' ' : piece[at];
  }
  std::size_t lines() const { return std::max(line_feeds_, returns_); }

  std::string path_;
  char first_mark_ = 0;
  std::size_t line_bytes_ = 0, line_feeds_ = 0, returns_ = 0;
};

// Returns the size of the unpacked text. Without `text`, it only checks the limits.
std::size_t read_within_limits(const std::string& path, FileOf kind, std::string* text) {
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> file(gzopen(path.c_str(), "rb"), gzclose);
  if (!file) throw BadInput(tr("{} can't be read: {}", path, std::strerror(errno)));
  LineLimits limits(path);
  std::size_t size = 0;
  char bytes[piece_bytes];
  for (int count = 0; (count = gzread(file.get(), bytes, sizeof bytes)) > 0;) {
    const std::string_view piece(bytes, static_cast<std::size_t>(count));
    if (size == 0 && (piece.starts_with("PK\3\4") || piece.starts_with("\xd0\xcf\x11\xe0")))
      throw BadInput(tr("{} is a workbook or a ZIP archive: save its table as CSV", path));
    size += piece.size();
    check_file_size(path, kind, size);
    limits.add(piece);
    if (text != nullptr) text->append(piece);
  }
  int error = Z_OK;
  if (const auto* why = gzerror(file.get(), &error); error != Z_OK) throw BadInput(why);
  return size;
}

}  // namespace

char TextFile::first_mark() const {
  return text[std::min(text.find_first_not_of(" \t\r\n"), text.size())];
}

// A regular file is read twice, so that one that unpacks to too much takes no memory. A pipe can be read only once.
TextFile read_text_file(const std::string& path, FileOf kind) {
  std::string text;
  std::error_code error;
  if (const auto size = std::filesystem::file_size(path, error); !error) {
    check_file_size(path, kind, size);
    text.reserve(read_within_limits(path, kind, nullptr));
  }
  read_within_limits(path, kind, &text);
  return {path, text_of_file(std::move(text))};
}

}  // namespace hansa::replay
