// A figure for each pair of sites: round trips, or bandwidth.
#include <fmt/format.h>
#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {
namespace {

using Columns = std::vector<Records::Column>;  // each site's column in the table, by the site's index

Columns columns_of_names(const Records& line, const std::vector<TraceSite>& sites) {
  Columns columns(sites.size());
  for (std::size_t i = 0; i < line.size(); ++i) {
    const auto site = number_in(line.text(i)) ? sites.size() : site_called(sites, line.text(i));
    if (site < sites.size()) columns[site] = i;
  }
  return columns;
}

bool is_set(const Records::Column& column) {
  return column.has_value();
}

bool is_all_figures(const Records& line) {
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line.text(i).find_first_not_of("0123456789.,+-eE' ") != std::string::npos) return false;
  }
  return true;
}

// Reads a matrix with site names in its header. Rows without a name are taken to be in the order of the columns.
Matrix named_matrix(Records& table, const std::vector<TraceSite>& sites, double most) {
  const auto columns = columns_of_names(table, sites);
  table.take_as_header();
  Matrix rows(sites.size());
  for (std::size_t line = 0; table.next(); ++line) {
    const auto names = columns_of_names(table, sites);
    std::size_t from = std::ranges::find_if(names, is_set) - names.begin();
    if (from == sites.size() && is_all_figures(table))
      from = std::ranges::find(columns, Records::Column(line)) - columns.begin();
    if (from == sites.size()) continue;
    rows[from].clear();
    for (std::size_t to = 0; to < sites.size(); ++to)
      rows[from].push_back(to == from ? 0 : table.stated_number(columns[to], most));
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].empty()) throw BadInput(tr("{} has no row for the site {}", table.name(), sites[i].name));
  }
  return rows;
}

}  // namespace

Matrix read_matrix(const TextFile& file, const std::vector<TraceSite>& sites, double most) {
  const auto needed = tr("a row and a column are needed for each of the {} sites", fmt::to_string(sites.size()));
  Records table(file);
  if (!table.next()) table.fail(needed);
  const auto names_all = [&](Records& line) { return std::ranges::all_of(columns_of_names(line, sites), is_set); };
  if (table.skip_to(names_all)) return named_matrix(table, sites, most);
  if (table.text(0).empty() && table.text(1) == "0" && table.text(2) == "1")
    table.fail(tr("this line numbers the columns: remove it and the numbers of the rows, or write the sites' names"));
  Matrix rows(sites.size());
  for (auto& row : rows) {
    if ((&row != rows.data() && !table.next()) || table.size() < sites.size())
      table.fail(tr("{}, with all their names above or with no header", needed));
    const auto from = static_cast<std::size_t>(&row - rows.data());
    for (std::size_t to = 0; to < sites.size(); ++to)
      row.push_back(to == from ? table.number(to, most) : table.stated_number(to, most));
  }
  if (table.size() > sites.size() && !table.text(sites.size()).empty() && table.separator() == ',' && !table.next())
    table.fail(
        tr("the table has more columns than its {} rows: write decimals with a point", fmt::to_string(sites.size())));
  return rows;
}

}  // namespace hansa::replay
