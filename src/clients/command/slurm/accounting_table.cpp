#include "src/clients/command/slurm/accounting_table.hpp"

#include <algorithm>
#include <cstdlib>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {

static bool has_bars(const Args& args) {
  return args.has("parsable") || args.has("parsable2");
}

static std::string accounting_cell(std::string text, int signed_width) {
  const auto width = static_cast<std::size_t>(std::abs(signed_width));
  if (shown_width(text) > width) text = cut_to_width(text, width - 1) + "+";
  const std::string blanks(width - std::min(width, shown_width(text)), ' ');
  return (signed_width < 0 ? text + blanks : blanks + text) + " ";
}

std::vector<AccountingColumn> parse_accounting_columns(std::string list) {
  constexpr long width_most = 1'000;
  std::replace(list.begin(), list.end(), ' ', ',');
  std::vector<AccountingColumn> columns;
  for (const auto& item : split(list, ',')) {
    const auto percent = item.find('%');
    const auto width = percent == std::string::npos ? 0 : std::strtol(item.c_str() + percent + 1, nullptr, 10);
    columns.push_back({item.substr(0, percent), static_cast<int>(std::clamp(width, -width_most, width_most))});
  }
  return columns;
}

void print_accounting_header(const std::vector<AccountingColumn>& columns, const Args& args) {
  if (args.has("noheader")) return;
  std::vector<std::string> names;
  std::vector<std::string> dashes;
  for (const auto& column : columns) {
    dashes.emplace_back(static_cast<std::size_t>(std::abs(column.width)), '-');
    names.push_back(has_bars(args) ? column.name : column.name.substr(0, dashes.back().size()));
  }
  print_accounting_line(columns, names, args);
  if (!has_bars(args)) print_accounting_line(columns, dashes, args);
}

void print_accounting_line(const std::vector<AccountingColumn>& columns, const std::vector<std::string>& cells,
                           const Args& args) {
  const auto bar = args.last("delimiter").value_or("|");
  std::string line;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const auto text = harmless(cells[i]);
    const bool ends_bare = i + 1 == cells.size() && args.has("parsable2");
    line += !has_bars(args) ? accounting_cell(text, columns[i].width) : ends_bare ? text : text + bar;
  }
  print(line + "\n");
}

}  // namespace hansa::client
