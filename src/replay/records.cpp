#include "src/replay/records.hpp"

#include <fmt/format.h>
#include <zlib.h>
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>
#include <memory>

#include "hansa/types/utf8.hpp"
#include "src/job_description/formats.hpp"

namespace hansa::replay {
static std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

char TextFile::first_mark() const {
  return text[std::min(text.find_first_not_of(" \t\r\n"), text.size())];
}

TextFile read_text_file(const std::string& path) {
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> file(gzopen(path.c_str(), "rb"), gzclose);
  if (!file) throw BadInput(path + " can't be read: " + std::strerror(errno));
  std::string text;
  char bytes[65'536];
  for (int count = 0; (count = gzread(file.get(), bytes, sizeof bytes)) > 0;) {
    if (text.size() + count > 1u << 30) throw BadInput(path + " has more than 1 GiB: take a shorter time");
    text.append(bytes, count);
  }
  int error = Z_OK;
  if (const auto* why = gzerror(file.get(), &error); error != Z_OK) throw BadInput(why);
  return {path, text_of_file(std::move(text))};
}

std::optional<double> number_in(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() && std::isfinite(number) ? std::optional(number)
                                                                                           : std::nullopt;
}

// Up to the end of the line. Slurm quotes nothing.
void Records::read_cells() {
  cells_.assign(1, {});
  bool is_quoted = false;
  for (; !rest_.empty() && (is_quoted || (rest_[0] != '\n' && rest_[0] != '\r')); rest_.remove_prefix(1)) {
    const char c = rest_[0];
    if (is_quoted && rest_.starts_with("\"\"")) {
      cells_.back() += c;
      rest_.remove_prefix(1);
    } else if (c == '"' && separator_ != '|' && (is_quoted || without_blanks(cells_.back()).empty())) {
      is_quoted = !is_quoted;
    } else if (!is_quoted && (c == separator_ || (separator_ == ' ' && c == '\t'))) {
      cells_.emplace_back();
    } else {
      cells_.back() += c;
    }
  }
  if (is_quoted) fail("a closing quote is missing");
  for (auto& cell : cells_) cell = std::string(without_blanks(cell));
  if (separator_ == ' ') std::erase(cells_, "");
}

bool Records::next() {
  while (!rest_.empty()) {
    ++line_;
    const auto whole = rest_.substr(0, rest_.find_first_of("\r\n"));
    const auto line = without_blanks(whole);
    const bool is_comment =
        line.starts_with('#') || line.starts_with("sep=") || (line.starts_with(';') && separator_ != ';');
    const bool is_record = !is_comment && line.find_first_not_of(",;| \t\x1a") != std::string_view::npos;
    if (is_record && separator_ == 0) {
      separator_ = ' ';
      for (const char mark : {',', ';', '\t', '|'})
        separator_ = line.find(mark) != std::string_view::npos ? mark : separator_;
    }
    is_record ? read_cells() : rest_.remove_prefix(whole.size());
    rest_.remove_prefix(std::min<std::size_t>(rest_.size(), rest_.starts_with("\r\n") ? 2 : 1));
    if (is_record) return true;
  }
  return false;
}

void Records::find_header(std::initializer_list<std::string_view> names) {
  take_as_header();
  auto further = *this;
  for (int line = 0; line < 5 && !further.column(names); ++line) {
    further.separator_ = 0;
    if (!further.next()) return;
    further.take_as_header();
  }
  if (further.column(names)) *this = further;
}

void Records::take_as_header() {
  header_ = cells_;
}

Records::Column Records::column(std::initializer_list<std::string_view> names) const {
  for (const auto name : names) {
    for (std::size_t i = 0; i < header_.size(); ++i) {
      if (client::in_capitals(header_[i]) == client::in_capitals(name)) return i;
    }
  }
  return std::nullopt;
}

double Records::number(Column column, double most) const {
  auto cell = text(column);
  if (cell.ends_with('+')) cell.pop_back();  // sinfo's "at least"
  if (separator_ == ';') std::replace(cell.begin(), cell.end(), ',', '.');
  const auto found = cell.empty() ? 0 : number_in(cell).value_or(-1);
  if (found < 0 || found > most) fail(column, fmt::format("a number from 0 to {:.0f}", most));
  return found;
}

void Records::fail(const std::string& why) const {
  throw BadInput(fmt::format("{}, line {}: {}", name_, std::max<std::size_t>(1, line_), why));
}

void Records::fail(Column column, const std::string& wanted) const {
  const auto at = column.value_or(0);
  fail(fmt::format("{} is '{}' but must be {}", at < header_.size() ? header_[at] : fmt::format("column {}", at + 1),
                   text(column).substr(0, 60), wanted));
}

}  // namespace hansa::replay
