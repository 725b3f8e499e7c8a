#include "src/api/json/csv_reader.hpp"

#include <algorithm>

#include "src/base/text/split.hpp"

namespace hansa {

// A quote without a partner is text, as in the title `5" disks; May`.
char csv_separator_of(std::string_view line) {
  std::string outside;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const auto closing = line[at] == '"' ? line.find('"', at + 1) : std::string_view::npos;
    if (closing != std::string_view::npos) at = closing;
    outside += line[at];
  }
  for (const char mark : {'|', '\t', ';', ','}) {
    if (outside.contains(mark)) return mark;
  }
  return ' ';
}

CsvRecord take_csv_record(std::string_view& rest, char separator, bool takes_quotes) {
  CsvRecord record;
  std::string cell;
  bool is_quoted = false, is_blank = true;
  const auto end_cell = [&] {
    const auto text = trimmed(cell);
    if (separator != ' ' || !text.empty()) record.cells.emplace_back(text);
    cell.clear();
    is_blank = true;
  };
  const auto size_before = rest.size();
  for (; !rest.empty() && (is_quoted || (rest[0] != '\n' && rest[0] != '\r')); rest.remove_prefix(1)) {
    if (record.cells.size() >= csv_cells_max) return {{}, CsvRecord::too_many_cells};
    if (is_quoted && size_before - rest.size() > csv_record_bytes_max) break;
    const char c = rest[0];
    if (c == '"' && takes_quotes && (is_quoted || is_blank) && !(is_quoted && rest.starts_with("\"\""))) {
      is_quoted = !is_quoted;
    } else if (!is_quoted && (c == separator || (separator == ' ' && c == '\t'))) {
      end_cell();
    } else {
      if (is_quoted && c == '"') rest.remove_prefix(1);
      cell += c;
      is_blank = is_blank && (c == ' ' || c == '\t');
    }
  }
  end_cell();
  if (is_quoted) record.mistake = CsvRecord::open_quote;
  return record;
}

}  // namespace hansa
