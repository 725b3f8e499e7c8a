#include "src/clients/command/text/centre_text.hpp"

#include <algorithm>
#include <cstdio>

#include "hansa/types/centres.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"

namespace hansa::client {
namespace {

std::string region_through(const std::string& region, const std::string& centre) {
  return region.empty() ? centre : tr("{} through {}", region, centre);
}

// An offer does not say whether its site is a centre. A summed pool's name ends like ":nvidia-a100x8" or
// ":cpux64-arm64".
bool is_named_like_a_sum(std::string_view pool) {
  const auto kind = pool.substr(std::min(pool.rfind(':'), pool.size()));
  const auto is_count = [](char before, char digit) { return before == 'x' && digit >= '0' && digit <= '9'; };
  return std::ranges::adjacent_find(kind, is_count) != kind.end();
}

std::string region_of_offer(const nlohmann::json& offer) {
  const auto pool = text_of(offer, "pool");
  return is_named_like_a_sum(pool) ? region_of_summed_pool(pool) : "";
}

std::string centres_of_region(const nlohmann::json& region) {
  std::string names;
  for (const auto& name : list_of(region, "through")) {
    if (name.is_string()) names += (names.empty() ? "" : ", ") + name.get<std::string>();
  }
  return names;
}

std::string pflops_of_region(const nlohmann::json& region) {
  char text[48];
  std::snprintf(text, sizeof text, "%.1f", number_of(region, "tflops") / 1'000);
  return number_of(region, "tflops") > 0 ? text : "-";
}

std::string titled_table(const std::string& title, const Table& table, bool coloured) {
  return table.rows.empty() ? "" : "\n" + title + "\n" + table.text(coloured);
}

}  // namespace

std::string place_of_job(const nlohmann::json& job) {
  return region_through(text_of(job, "region_behind"), text_of(job, "host"));
}

std::string place_of_offer(const nlohmann::json& offer) {
  return region_through(region_of_offer(offer), text_of(offer, "site"));
}

std::string pool_of_offer(const nlohmann::json& offer) {
  const auto pool = text_of(offer, "pool");
  return is_named_like_a_sum(pool) ? pool.substr(pool.rfind(':') + 1) : pool;
}

std::string way_to_job(const nlohmann::json& job) {
  const auto region = text_of(job, "region_behind");
  return region.empty() ? "" : tr("in {}, through {}", region, text_of(job, "host"));
}

std::string other_regions_text(const nlohmann::json& regions, bool coloured) {
  Table table{.header = {N_("REGION"), N_("MODEL"), N_("FREE/UNITS"), "PFLOPS", N_("THROUGH")}, .rows = {}};
  for (const auto& row : regions) {
    const auto region = text_of(row, "region");
    table.rows.push_back({region.empty() ? "-" : region, text_of(row, "model"),
                          Cell::number(text_of(row, "units_free") + "/" + text_of(row, "units")),
                          Cell::number(pflops_of_region(row)), centres_of_region(row)});
  }
  return titled_table(tr("Other regions, as sums:"), table, coloured);
}

std::string passed_runs_text(const nlohmann::json& sites, bool coloured) {
  Table table{.header = {N_("CENTRE"), N_("SENT OUT"), N_("OUT NOW"), N_("TAKEN IN"), N_("IN NOW")}, .rows = {}};
  for (const auto& site : sites) {
    const auto passed = object_of(site, "passed");
    if (passed.empty()) continue;
    auto& cells = table.rows.emplace_back(std::vector{Cell(text_of(site, "site"))});
    for (const auto* count : {"outward", "outward_open", "inward", "inward_open"})
      cells.push_back(Cell::number(text_of(passed, count)));
  }
  return titled_table(tr("Runs that went through centres:"), table, coloured);
}

}  // namespace hansa::client
