#include "src/simulator/replay/records.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <cctype>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/csv_reader.hpp"
#include "src/base/text/split.hpp"

namespace hansa::replay {

std::string plain_word(std::string_view text) {
  std::string word;
  for (const unsigned char c : text) {
    if (c >= 0x80 || std::isalnum(c) != 0) word += static_cast<char>(std::toupper(c));
  }
  for (auto at = word.find("\u00a0"); at != std::string::npos; at = word.find("\u00a0")) word.erase(at, 2);
  return word;
}

// Slurm separates cells by '|' and does not quote them, so there a quote is plain text unless the header is quoted.
void Records::read_cells() {
  const auto before = rest_;
  auto record = take_csv_record(rest_, separator_, separator_ != '|' || header_.empty() || is_header_quoted_);
  if (record.mistake == CsvRecord::open_quote) fail(tr("a closing quote is missing"));
  if (record.mistake == CsvRecord::too_many_cells) fail(tr("a line may have at most 10,000 cells"));
  line_ += static_cast<std::size_t>(std::count(before.data(), rest_.data(), '\n'));
  cells_ = std::move(record.cells);
}

void Records::cut_cells(std::string_view line) {
  cells_.clear();
  for (auto at = ruler_.find('-'); at != std::string_view::npos;) {
    const auto next = ruler_.find('-', ruler_.find(' ', at));
    cells_.emplace_back(trimmed(line.substr(std::min(at, line.size()), next - at)));
    at = next;
  }
}

// SWF has comments behind a semicolon, but ";a;b" is a header whose first cell is empty.
static bool is_swf_comment(std::string_view line, char separator) {
  const bool is_header = separator == 0 && !line.starts_with("; ") && line.find(';', 1) != std::string_view::npos;
  return line.starts_with(';') && separator != ';' && !is_header;
}

bool Records::next_line() {
  while (!rest_.empty()) {
    ++line_;
    const auto whole = rest_.substr(0, rest_.find_first_of("\r\n"));
    const auto line = trimmed(whole);
    const bool is_comment = line.starts_with('#') || line.starts_with("sep=") || line.starts_with("```") ||
                            is_swf_comment(line, separator_);
    const bool is_record = !is_comment && line.find_first_not_of(",;|\"- \t\x1a") != std::string_view::npos;
    if (separator_ == ' ' && !header_.empty() && !is_record && line.starts_with("--")) ruler_ = whole;
    if (is_record && separator_ == 0) separator_ = csv_separator_of(line);
    if (is_record && header_.empty()) is_header_quoted_ = line.starts_with('"');
    if (is_record && !ruler_.empty()) cut_cells(whole);
    if (is_record && ruler_.empty()) {
      read_cells();
    } else {
      rest_.remove_prefix(whole.size());
    }
    rest_.remove_prefix(std::min<std::size_t>(rest_.size(), rest_.starts_with("\r\n") ? 2 : 1));
    if (is_record) return true;
  }
  return false;
}

bool Records::next() {
  while (next_line()) {
    if (header_.empty()) return true;
    if (cells_ == header_) continue;
    check_cells();
    return true;
  }
  return false;
}

void Records::check_cells() {
  const auto first = plain_word(cells_.empty() ? "" : cells_.front());
  if (first == "TOTAL" || first == "TOTALS" || first == "GRANDTOTAL" || first == "合计" || first == "总计") {
    if (!Records(*this).next_line()) fail(tr("a line of totals would count as one more: remove it"));
  }
  if (free_text_ && size() > header_.size()) {
    const auto text = cells_.begin() + static_cast<std::ptrdiff_t>(*free_text_);
    const auto end = text + 1 + static_cast<std::ptrdiff_t>(size() - header_.size());
    *text = fmt::to_string(fmt::join(text, end, std::string(1, separator_)));
    cells_.erase(text + 1, end);
  }
  while (size() > header_.size() && cells_.back().empty()) cells_.pop_back();
  if (size() > header_.size())
    fail(tr("this line has {} cells, the header {}: put a value that holds '{}' in quotes", fmt::to_string(size()),
            fmt::to_string(header_.size()), fmt::to_string(separator_)));
  if (separator_ == ' ' && size() + (free_text_ == header_.size() - 1) < header_.size())
    fail(tr("a cell is empty, or two columns run together: separate the columns by | or by commas"));
  // Slurm prints the bytes that users typed, so its free text and the unused columns may have any encoding.
  for (const auto column : used_) {
    if (column != free_text_ && column < size()) check_encoding(column);
  }
}

void Records::check_encoding(std::size_t column) const {
  if (!is_utf8(cells_[column]))
    fail(tr("'{}' is not UTF-8, but perhaps GBK or Latin-1: save the file as \"CSV UTF-8\"",
            cut_to_bytes(shown_as_utf8(cells_[column]), 60)));
}

void Records::check_encoding() const {
  for (std::size_t column = 0; column < size(); ++column) check_encoding(column);
}

bool Records::skip_to(const std::function<bool(Records&)>& is_it) {
  constexpr int title_lines_max = 20;
  auto further = *this;
  std::optional<Records> unreadable;
  for (int line = 0; line <= title_lines_max; ++line) {
    if (auto tried = further; is_it(tried)) {
      tried.check_encoding();
      *this = std::move(tried);
      return true;
    }
    if (!unreadable && !std::ranges::all_of(further.cells_, is_utf8)) unreadable = further;
    further.separator_ = 0;
    further.body_ = further.rest_;
    if (!further.next_line()) break;
  }
  if (unreadable) unreadable->check_encoding();  // it may be the header that was looked for
  return false;
}

bool Records::find_header(const Names& names) {
  const bool is_found = skip_to([&](Records& line) {
    line.take_as_header();
    return line.column(names).has_value() && line.size() > 1;
  });
  if (!is_found) take_as_header();
  return is_found;
}

void Records::take_as_header() {
  header_ = cells_;
  body_ = rest_;
}

Records::Column Records::column(const Names& names) {
  Column found;
  for (const auto name : names) {
    for (std::size_t i = 0; i < header_.size(); ++i) {
      if (plain_word(header_[i]) != plain_word(name)) continue;
      used_.insert(i);
      if (!found) found = i;
    }
  }
  return found;
}

void Records::note_unused_columns(Notes& notes) const {
  std::vector<std::string> unused;
  for (std::size_t i = 0; i < header_.size() && unused.size() < 20; ++i) {
    if (!used_.contains(i) && !header_[i].empty()) unused.push_back(cut_to_bytes(header_[i], 40));
  }
  if (!unused.empty()) notes.push_back(fmt::format("{}: columns not used: {}", name_, fmt::join(unused, ", ")));
}

char Records::convention_of(std::size_t column, char (*tells)(const std::string& cell)) const {
  const auto [known, is_new] = habits_.try_emplace({column, reinterpret_cast<std::uintptr_t>(tells)}, 0);
  if (!is_new) return known->second;
  auto all = *this;
  all.rest_ = body_;
  while (known->second == 0 && all.next_line()) known->second = tells(all.text(column));
  return known->second;
}

void Records::fail(const std::string& why) const {
  throw BadInput(tr("{}, line {}: {}", name_, fmt::to_string(std::max<std::size_t>(1, line_)), why));
}

void Records::fail(Column column, const std::string& wanted) const {
  const auto at = column.value_or(0);
  fail(tr("{} is '{}' but must be {}", at < header_.size() ? header_[at] : tr("column {}", std::to_string(at + 1)),
          cut_to_bytes(text(column), 60), wanted));
}

}  // namespace hansa::replay
