#include "src/audit/audit_folder.hpp"

#include <zlib.h>

#include <algorithm>
#include <charconv>
#include <deque>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <tuple>

#include "src/audit/audit_line.hpp"

namespace hansa::audit {
namespace {

constexpr std::string_view ending = ".jsonl";

// zlib reads a file that is not compressed as it is.
auto open_to_read(const std::string& path) {
  return std::unique_ptr<gzFile_s, int (*)(gzFile)>(gzopen(path.c_str(), "rbe"), gzclose);
}

// A file that can't be opened is not empty: its reader shall report it.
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

// While logrotate compresses a file, the plain one is whole and the newer one is not.
auto rank_of(const LogFile& file) {
  std::error_code ignored;
  return std::tuple(!file.is_rotated, !file.path.ends_with(".gz"),
                    std::filesystem::last_write_time(file.path, ignored));
}

// The whole lines within the last `bytes` of a compressed file, which is read from its beginning. Takes the file's size
// off `bytes`.
std::deque<std::string> end_of_compressed(const std::string& path, std::int64_t& bytes) {
  std::deque<std::string> lines;
  auto room = bytes;
  std::ignore = read_lines(path, [&](std::string_view line) {
    if (!line.ends_with('\n')) return success();
    lines.emplace_back(line.substr(0, line.size() - 1));
    bytes -= std::ssize(line);
    for (room -= std::ssize(line); room < 0; lines.pop_front()) room += std::ssize(lines.front()) + 1;
    return success();
  });
  return lines;
}

std::deque<std::string> end_of_plain(const std::string& path, std::int64_t& bytes) {
  std::ifstream file(path, std::ios::ate);
  bytes -= file.tellg();
  file.seekg(std::max<std::int64_t>(0, -bytes));
  std::string line;
  if (bytes < 0) std::getline(file, line);
  std::deque<std::string> lines;
  while (std::getline(file, line) && !file.eof()) lines.push_back(line);
  return lines;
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
  if (!file)
    return internal_error("can't read the audit file " + path + ": run this as root, or as the user that runs hansad");
  std::string line;
  for (int byte = gzgetc(file.get()); byte >= 0; byte = gzgetc(file.get())) {
    if (line.size() <= line_bytes_max || byte == '\n') line += static_cast<char>(byte);  // a longer one is invalid
    if (byte != '\n') continue;
    if (auto taken = take(line); !taken) return taken;
    line.clear();
  }
  int code = Z_OK;
  const std::string why = gzerror(file.get(), &code);
  if (code != Z_OK) return corrupt("can't read the audit file " + why);
  return line.empty() ? success() : take(line);
}

std::vector<std::string> last_lines(const std::string& folder, std::int64_t bytes) {
  std::vector<std::string> all;
  const auto files = files_in(folder);
  for (auto each = files.rbegin(); each != files.rend() && bytes > 0; ++each) {
    const auto& path = each->path;
    const auto lines = path.ends_with(".gz") ? end_of_compressed(path, bytes) : end_of_plain(path, bytes);
    all.insert(all.end(), lines.rbegin(), lines.rend());
  }
  return all;
}

}  // namespace hansa::audit
