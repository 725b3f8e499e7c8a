#include "src/clients/command/verbs/capacity_history.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "hansa/types/time.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/json/csv.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/listed_period.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/capacity_choice.hpp"

namespace hansa::client {
namespace {

// A figure that no site reported is shown as "?", never as 0.
Cell reported_figure(const nlohmann::json& row, const char* field, int decimals = 1, double factor = 1) {
  if (!row.contains(field) || !row[field].is_number()) return Cell::number("?");
  char text[48];
  std::snprintf(text, sizeof text, "%.*f", decimals, number_of(row, field) * factor);
  return Cell::number(text);
}

Cell reported_money(const nlohmann::json& row, const char* field) {
  auto cell = reported_figure(row, field, 2);
  if (cell.text != "?" && !text_of(row, "currency").empty()) cell.text += " " + text_of(row, "currency");
  return cell;
}

// The total has no shortage, because each model is short at its own times.
Cell shortage_figure(const nlohmann::json& row, const char* field, int decimals = 1) {
  return text_of(row, "model").empty() ? Cell::number("-") : reported_figure(row, field, decimals);
}

std::vector<Cell> capacity_history_row(const nlohmann::json& row, const std::string& by) {
  const auto model = text_of(row, "model"), place = text_of(row, by.c_str());
  std::vector<Cell> cells{model.empty() ? tr("all cards") : model,
                          reported_figure(row, "units"),
                          reported_figure(row, "pflops"),
                          reported_figure(row, "used"),
                          reported_figure(row, "utilisation", 0, 100),
                          reported_figure(row, "unavailable"),
                          reported_figure(row, "waiting"),
                          reported_figure(row, "seen", 0, 100),
                          model.empty() ? Cell::number("-") : reported_money(row, "list_price")};
  if (by == "model") {
    cells.insert(cells.end(), {shortage_figure(row, "short_hours"), shortage_figure(row, "peak_missing", 0)});
  } else {
    cells.emplace(cells.begin(), place.empty() ? "-" : place);
  }
  return cells;
}

void add_region_titles(const nlohmann::json& report, const nlohmann::json& rows, Table& table) {
  if (object_of(report, "region_titles").empty()) return;
  table.header.emplace_back(N_("REGION'S TITLE"));
  for (std::size_t i = 0; const auto& row : rows) {
    const auto title = title_of_region(report, text_of(row, "region"));
    table.rows[i++].emplace_back(title.empty() ? "-" : title);
  }
}

Table capacity_history_table(const nlohmann::json& report, const nlohmann::json& rows, const std::string& by) {
  Table table{.header = {N_("MODEL"), N_("UNITS"), "PFLOPS", N_("USED"), N_("USED%"), N_("UNAVAILABLE"), N_("WAITING"),
                         N_("SEEN%"), N_("PRICE/H")},
              .rows = {}};
  for (const auto& row : rows) table.rows.push_back(capacity_history_row(row, by));
  if (by == "model") {
    table.header.insert(table.header.end(), {N_("HOURS SHORT"), N_("MISSING AT PEAK")});
  } else {
    table.header.emplace(table.header.begin(), by == "site" ? N_("SITE") : N_("REGION"));
    add_region_titles(report, rows, table);
  }
  return table;
}

void print_history_of_other_regions(const nlohmann::json& report, bool coloured) {
  const auto table = capacity_history_table(report, list_of(report, "other_regions"), "region");
  if (!table.rows.empty()) print("\n" + tr("Other regions, as sums:") + "\n" + table.text(coloured));
}

// "52 -> 74": the figure of the period before, and that of this one.
Cell compared_figure(const nlohmann::json& row, const std::string& field, int decimals = 1, double factor = 1) {
  const auto before = reported_figure(row, ("previous_" + field).c_str(), decimals, factor);
  return Cell::number(before.text + " -> " + reported_figure(row, field.c_str(), decimals, factor).text);
}

std::vector<Cell> compared_row(const nlohmann::json& row, const std::string& by, bool with_shortages) {
  const auto model = text_of(row, "model"), place = text_of(row, by.c_str());
  std::vector<Cell> cells{model.empty() ? tr("all cards") : model, compared_figure(row, "units"),
                          compared_figure(row, "utilisation", 0, 100), compared_figure(row, "waiting"),
                          compared_figure(row, "seen", 0, 100)};
  if (by != "model") cells.emplace(cells.begin(), place.empty() ? "-" : place);
  if (with_shortages) {
    cells.push_back(model.empty() ? Cell::number("-") : compared_figure(row, "short_hours"));
    cells.push_back(model.empty() ? Cell::number("-") : compared_figure(row, "peak_missing", 0));
  }
  return cells;
}

// In the site's time zone, in which the report's days begin.
std::string reported_moment(const nlohmann::json& report, const char* field) {
  const auto offset = static_cast<int>(number_of(report, "utc_offset_minutes"));
  const WallTime shifted{static_cast<std::int64_t>(number_of(report, field)) + offset * 60'000L};
  char zone[16];
  std::snprintf(zone, sizeof zone, " %c%02d%02d", offset < 0 ? '-' : '+', std::abs(offset) / 60, std::abs(offset) % 60);
  return format_utc_seconds(shifted).substr(0, 16).replace(10, 1, " ") + zone;
}

// Sums and peaks of a period that was recorded only in part would show a change that never happened.
bool periods_were_seen_alike(const nlohmann::json& report) {
  const auto total = object_of(report, "total");
  return std::abs(number_of(total, "seen") - number_of(total, "previous_seen")) < 0.05;
}

void print_capacity_comparison(const nlohmann::json& report, const nlohmann::json& rows, const std::string& by,
                               bool coloured) {
  if (!report.contains("previous_from_ms") || rows.empty()) return;
  Table table{.header = {N_("MODEL"), N_("UNITS"), N_("USED%"), N_("WAITING"), N_("SEEN%")}, .rows = {}};
  const bool with_shortages = by == "model" && periods_were_seen_alike(report);
  if (by != "model") table.header.emplace(table.header.begin(), by == "site" ? N_("SITE") : N_("REGION"));
  if (with_shortages) table.header.insert(table.header.end(), {N_("HOURS SHORT"), N_("MISSING AT PEAK")});
  for (const auto& row : rows) table.rows.push_back(compared_row(row, by, with_shortages));
  const auto heading = tr("Changes since the period before, {} to {}:", reported_moment(report, "previous_from_ms"),
                          reported_moment(report, "previous_until_ms"));
  print("\n" + heading + "\n" + table.text(coloured));
  if (by == "model" && !with_shortages)
    print(tr("Shortages are not compared, because different shares of the two periods were recorded.") + "\n");
}

// The west's share says nothing about one region: it is 0% for any city in the east.
void print_capacity_spending(const nlohmann::json& report, bool shows_west, bool coloured) {
  Table table{.header = {N_("REGION"), N_("MODEL"), N_("UNIT-HOURS"), N_("COST")}, .rows = {}};
  for (const auto& row : list_of(report, "spending")) {
    const auto region = text_of(row, "region");
    table.rows.push_back({region.empty() ? "-" : region, text_of(row, "model"), reported_figure(row, "unit_hours"),
                          reported_money(row, "cost")});
  }
  if (!table.rows.empty()) print("\n" + tr("Bought through this site:") + "\n" + table.text(coloured));
  if (const auto share = reported_figure(report, "west_share", 0, 100).text; shows_west && share != "?")
    print(tr("Share of the card-hours that ran in the west: {}", share + "%") + "\n");
}

bool has_cards_without_speed(const nlohmann::json& row) {
  return text_of(row, "model") != "cpu" && number_of(row, "units") > 0 && number_of(row, "pflops") <= 0;
}

void print_capacity_report(const nlohmann::json& report, const Args& args, const CapacityChoice& choice,
                           const std::string& by, bool coloured) {
  if (flag_of(report, "simulated")) complain(tr("these figures are simulated, not measured"));
  auto rows = list_of(report, (by + "s").c_str());
  if (rows.empty() && !report.contains("other_regions"))
    complain(tr("this site has recorded no capacity in that period"));
  if (std::ranges::any_of(list_of(report, "sites"), has_cards_without_speed))
    complain(tr("PFLOPS leave out the cards whose site declares no speed: --by site shows them with '?'"));
  if (args.has("noheader")) {
    auto table = capacity_history_table(report, rows, by);
    table.header.clear();
    return print(table.text(coloured));
  }
  if (choice.is_made()) print(capacity_choice_text(report, choice) + "\n");
  print(tr("Means from {} to {}:", reported_moment(report, "from_ms"), reported_moment(report, "until_ms")) + "\n");
  if (!rows.empty()) rows.push_back(object_of(report, "total"));
  print(capacity_history_table(report, rows, by).text(coloured));
  print_capacity_comparison(report, rows, by, coloured);
  print_history_of_other_regions(report, coloured);
  print_capacity_spending(report, choice.region.empty(), coloured);
}

// A month, a day or an age is sent as typed, so that the site reads it in its own time zone. Other times go in UTC.
Result<std::string> capacity_time_parameter(const Args& args, const std::string& option) {
  auto text = args.last(option).value_or("");
  if (text.empty()) return text;
  const auto named = parse_named_time(text, std::int64_t{std::time(nullptr)} * 1000);
  if (!named) return usage_error("--" + option + ": " + named.error().text);
  const auto begin = std::max<std::int64_t>(named->from_ms, 0);
  std::erase(text, ' ');
  if (text == "today" || text == "yesterday") text = show_time(static_cast<double>(begin) / 1000).substr(0, 10);
  if (text == "now" || text.contains(':')) text = format_utc_seconds({begin});
  return "&" + option + "=" + escape(text);
}

Result<std::string> ask_for_capacity(Context& context, const Args& args, const CapacityChoice& choice,
                                     const std::string& format) {
  const auto since = capacity_time_parameter(args, "since");
  const auto until = capacity_time_parameter(args, "until");
  if (!since || !until) return (since ? until : since).error();
  auto target = "/v1/capacity/history?format=" + format + *since + *until;
  if (!choice.region.empty()) target += "&region=" + escape(choice.region);
  if (!choice.model.empty()) target += "&model=" + escape(choice.model);
  auto reply = context.daemon.ask({.target = target});
  if (!reply) return reply.error();
  return std::move(reply->body);
}

// Only a report tells which regions and models there are, so a choice costs a request of its own.
Result<CapacityChoice> checked_capacity_choice(Context& context, const Args& args, const CapacityChoice& choice) {
  if (!choice.is_made()) return choice;
  const auto body = ask_for_capacity(context, args, choice, "json");
  const auto report = body ? parse_answer(*body) : body.error();
  if (!report) return report.error();
  const auto refused = refuse_capacity_choice(*report, choice);
  if (!refused) return choice;
  const auto recorded = as_recorded(choice, *report);
  return recorded == choice ? *refused : checked_capacity_choice(context, args, recorded);
}

}  // namespace

Outcome show_capacity_history(Context& context, const Args& args) {
  const std::string by = args.last("by").value_or("model");
  const bool as_csv = args.has("csv") || args.has("excel");
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  if (by != "model" && by != "region" && by != "site")
    return usage_error("--by: " + tr("'{}' is unknown: choose one of {}", by, "model, region, site"));
  if (as_csv && args.has("json")) return usage_error(tr("give either --json or --csv, not both"));
  const auto typed = read_capacity_choice(args);
  const auto choice = typed ? checked_capacity_choice(context, args, *typed) : typed;
  const auto body = choice ? ask_for_capacity(context, args, *choice, as_csv ? "csv" : "json") : choice.error();
  if (!body) return body.error();
  if (as_csv) return print(body->substr(args.has("excel") ? 0 : excel_mark.size())), 0;
  if (args.has("json")) return print(*body + "\n"), 0;
  const auto report = parse_answer(*body);
  if (!report) return report.error();
  print_capacity_report(*report, args, *choice, by, context.coloured);
  return 0;
}

}  // namespace hansa::client
