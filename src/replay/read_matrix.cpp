// A figure for each pair of sites: round trips, or bandwidth.
#include <fmt/format.h>
#include <algorithm>

#include "src/replay/trace.hpp"

namespace hansa::replay {
namespace {

Records::Column place_of(const Records& line, const std::string& name) {
  for (std::size_t i = line.size(); i-- > 0;) {
    if (line.text(i) == name) return i;
  }
  return std::nullopt;
}

// Rows without names stand in the order of the columns.
Matrix named_matrix(Records& table, const std::vector<TraceSite>& sites, double most) {
  const auto header = table;
  const bool rows_have_names = std::none_of(sites.begin(), sites.end(), [&](const auto& site) {
    return site.name == header.text(0) && place_of(header, site.name) == 0;
  });
  table.take_as_header();
  Matrix rows(sites.size());
  for (std::size_t line = 0; table.next(); ++line) {
    const auto name = rows_have_names ? table.text(0) : header.text(line);
    const auto from = std::find_if(sites.begin(), sites.end(), [&](const auto& site) { return site.name == name; });
    if (from == sites.end()) continue;
    auto& row = rows[from - sites.begin()] = {};
    for (const auto& to : sites) row.push_back(to.name == name ? 0 : table.number(place_of(header, to.name), most));
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].empty()) throw BadInput(fmt::format("{} has no row for the site {}", table.name(), sites[i].name));
  }
  return rows;
}

}  // namespace

Matrix read_matrix(const TextFile& file, const std::vector<TraceSite>& sites, double most) {
  const auto needed = fmt::format("a row and a column are needed for each of the {} sites", sites.size());
  Records table(file);
  if (!table.next()) table.fail(needed);
  const auto names_all = [&](Records& line) {
    return std::all_of(sites.begin(), sites.end(),
                       [&](const auto& site) { return !number_in(site.name) && place_of(line, site.name); });
  };
  if (table.skip_to(names_all)) return named_matrix(table, sites, most);
  if (table.text(0).empty() && table.text(1) == "0" && table.text(2) == "1")
    table.fail("this line numbers the columns: remove it and the numbers of the rows, or write the sites' names");
  Matrix rows(sites.size());
  for (auto& row : rows) {
    if ((&row != rows.data() && !table.next()) || table.size() < sites.size())
      table.fail(needed + ", with all their names above or with no header");
    while (row.size() < sites.size()) row.push_back(table.number(row.size(), most));
  }
  if (table.size() > sites.size() && !table.text(sites.size()).empty() && table.separator() == ',' && !table.next())
    table.fail(fmt::format("the table has more columns than its {} rows: write decimals with a point", sites.size()));
  return rows;
}

}  // namespace hansa::replay
