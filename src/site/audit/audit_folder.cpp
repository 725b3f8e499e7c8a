#include "src/site/audit/audit_folder.hpp"

#include <zlib.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <tuple>

#include "messages/site_files.hpp"
#include "src/site/audit/audit_line.hpp"

namespace hansa::audit {
namespace {

constexpr std::string_view ending = ".jsonl";

// zlib reads a file that is not compressed as it is.
auto open_to_read(const std::string& path) {
  return std::unique_ptr<gzFile_s, int (*)(gzFile)>(gzopen(path.c_str(), "rbe"), gzclose);
}

// A file that can't be opened counts as not empty, so that reading it later reports the error.
bool is_empty_file(const std::string& path) {
  const auto file = open_to_read(path);
  char byte = 0;
  return file && gzread(file.get(), &byte, 1) == 0;
}

std::optional<LogFile> as_log_file(const std::filesystem::path& path) {
  const auto name = path.filename().string();
  std::uint64_t first = 0;
  const auto [end, bad] = std::from_chars(name.data(), name.data() + name.size(), first);
  std::string_view rest(end);
  if (bad != std::errc{} || !rest.starts_with(ending)) return std::nullopt;
  const bool is_rotated = rest != ending;
  if (rest.ends_with(".gz")) rest.remove_suffix(3);
  if (rest.find_first_not_of("0123456789.-_", ending.size()) != std::string_view::npos) return std::nullopt;
  return LogFile{.first_line = first, .path = path.string(), .is_rotated = is_rotated};
}

// Ranks copies of one file. A plain copy beats a .gz, which logrotate may still be writing.
auto rank_of(const LogFile& file) {
  std::error_code ignored;
  return std::tuple(!file.is_rotated, !file.path.ends_with(".gz"),
                    std::filesystem::last_write_time(file.path, ignored));
}

std::uint64_t number_of_line(std::string_view line) {
  constexpr std::string_view start = R"({"n":)";
  std::uint64_t number = 0;
  if (line.starts_with(start)) std::from_chars(line.data() + start.size(), line.data() + line.size(), number);
  return number;
}

// Reads the file backwards in blocks, and passes its lines to `take`. Returns false once `take` does.
bool take_from_end(std::istream& file, std::uint64_t before, const TakeLine& take) {
  constexpr std::int64_t block_bytes = 16 * line_bytes_max;
  for (std::int64_t end = file.seekg(0, std::ios::end).tellg(); end > 0;) {
    const auto begin = std::max<std::int64_t>(0, end - block_bytes);
    std::string block(static_cast<std::size_t>(end - begin), '\0');
    file.seekg(begin).read(block.data(), end - begin);
    auto rest = std::string_view(block).substr(0, block.rfind('\n') + 1);
    while (!rest.empty()) {
      const auto start = rest.substr(0, rest.size() - 1).rfind('\n') + 1;
      if (start == 0 && begin > 0) break;
      const auto line = rest.substr(start, rest.size() - start - 1);
      if (const auto number = number_of_line(line); number < before && !take(number, line)) return false;
      rest = rest.substr(0, start);
    }
    end = rest.size() == block.size() ? begin : begin + std::ssize(rest);  // skip a line that fills a whole block
  }
  return true;
}

// A compressed file is unpacked into memory, because it is read backwards.
Result<std::unique_ptr<std::istream>> open_to_seek(const std::string& path) {
  std::unique_ptr<std::istream> file = std::make_unique<std::ifstream>(path);
  if (*file && !path.ends_with(".gz")) return file;
  auto unpacked = std::make_unique<std::stringstream>();
  const auto read = read_lines(path, [&](std::string_view line) {
    *unpacked << line;
    return success();
  });
  if (!read) return read.error();
  file = std::move(unpacked);
  return file;
}

}  // namespace

std::string file_name(std::uint64_t first_line) {
  auto digits = std::to_string(first_line);
  return std::string(12 - std::min<std::size_t>(12, digits.size()), '0') + digits + std::string(ending);
}

std::vector<LogFile> files_in(const std::string& folder) {
  std::map<std::uint64_t, LogFile> by_first_line;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const auto file = as_log_file(entry.path());
    if (!file || is_empty_file(file->path)) continue;
    const auto [known, is_new] = by_first_line.emplace(file->first_line, *file);
    if (!is_new && rank_of(known->second) < rank_of(*file)) known->second = *file;
  }
  std::vector<LogFile> files;
  files.reserve(by_first_line.size());
  for (auto& [first_line, file] : by_first_line) files.push_back(std::move(file));
  return files;
}

Status read_lines(const std::string& path, const std::function<Status(std::string_view)>& take) {
  const auto file = open_to_read(path);
  if (!file) return internal_error({ReasonCode::audit_file_forbidden, {{"path", path}}});
  std::string line;
  for (int byte = gzgetc(file.get()); byte >= 0; byte = gzgetc(file.get())) {
    if (line.size() <= line_bytes_max || byte == '\n') line += static_cast<char>(byte);  // a longer line is invalid
    if (byte != '\n') continue;
    if (auto taken = take(line); !taken) return taken;
    line.clear();
  }
  int code = Z_OK;
  const std::string why = gzerror(file.get(), &code);
  if (code != Z_OK) return corrupt({ReasonCode::audit_file_not_read, {{"error", why}}});
  return line.empty() ? success() : take(line);
}

std::string last_line(const std::string& folder) {
  std::string last;
  const auto keep = [&](std::string_view line) {
    if (line.ends_with('\n')) last = line.substr(0, line.size() - 1);
    return success();
  };
  if (const auto files = files_in(folder); !files.empty()) std::ignore = read_lines(files.back().path, keep);
  return last;
}

Status read_backwards(const std::string& folder, std::uint64_t before, const TakeLine& take) {
  const auto files = files_in(folder);
  for (auto each = files.rbegin(); each != files.rend(); ++each) {
    if (each->first_line >= before) continue;
    const auto file = open_to_seek(each->path);
    if (!file) return file.error();
    if (!take_from_end(**file, before, take)) break;
  }
  return success();
}

}  // namespace hansa::audit
