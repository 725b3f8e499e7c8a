#include "src/clients/command/billing/export_text.hpp"
#include "src/clients/command/billing/lending_verb.hpp"
#include "src/clients/command/billing/paper_page.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

Cell lent_hours(const nlohmann::json& row, const char* hours, const char* percent) {
  const auto share = text_of(row, percent).empty() ? "" : " (" + plain_decimal(number_of(row, percent), 1) + "%)";
  const auto used = number_of(row, hours);
  return Cell::number(plain_decimal(used, used < 1 ? 4 : 1) + share);
}

std::vector<Cell> with_lent_money(std::vector<Cell> cells, const nlohmann::json& row) {
  for (const auto* field : {"earned", "power_cost", "after_power"})
    cells.push_back(Cell::number(text_of(row, field).empty() ? "-" : cents_of(row, field)));
  const auto lost = number_of(row, "bids_lost_free") + number_of(row, "bids_lost_busy");
  cells.insert(cells.end(),
               {text_of(row, "currency"), number_cell(row, "bids_won"), Cell::number(plain_decimal(lost))});
  return cells;
}

Table lent_months(const nlohmann::json& report) {
  Table table{.header = {N_("MONTH"), N_("POOL"), N_("OWN UNIT-HOURS"), N_("GUESTS' UNIT-HOURS"), N_("EARNED"),
                         N_("POWER"), N_("AFTER POWER"), N_("CURRENCY"), N_("BIDS WON"), N_("BIDS LOST")},
              .rows = {}};
  for (const auto& row : list_of(report, "months"))
    table.rows.push_back(
        with_lent_money({text_of(row, "month"), text_of(row, "pool"), lent_hours(row, "own_unit_hours", "own_percent"),
                         lent_hours(row, "guest_unit_hours", "guest_percent")},
                        row));
  for (const auto& row : list_of(report, "totals"))
    table.rows.push_back(with_lent_money({tr("total"), Cell(""), Cell::number(""), Cell::number("")}, row));
  return table;
}

Table bids_by_origin(const nlohmann::json& report) {
  Table table{.header = {N_("ORIGIN"), N_("BIDS WON"), N_("LOST WHILE FREE"), N_("LOST WHILE BUSY")}, .rows = {}};
  for (const auto& row : list_of(report, "origins"))
    table.rows.push_back({text_of(row, "origin"), number_cell(row, "bids_won"), number_cell(row, "bids_lost_free"),
                          number_cell(row, "bids_lost_busy")});
  return table;
}

void print_lending(const nlohmann::json& report, bool coloured) {
  print(lent_months(report).text(coloured));
  print_section(bids_by_origin(report), coloured);
  const auto totals = list_of(report, "totals");
  if (std::any_of(totals.begin(), totals.end(), [](const auto& row) { return text_of(row, "power_cost").empty(); }))
    complain(tr("the cost of power needs billing.power_price and each pool's watts in hansad.toml"));
}

}  // namespace

Outcome run_lending(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  const bool as_csv = args.has("csv") || args.has("excel");
  std::string target = as_csv ? "/v1/lending?format=csv" : "/v1/lending?format=json";
  for (const auto& [name, value] : args.given) {
    if (name == "from" || name == "to") target += "&" + name + "=" + escape(value);
  }
  const auto period = period_of(args);
  if (!period) return period.error();
  if (names_period(args) && (args.has("from") || args.has("to")))
    return usage_error(tr("give either --from and --to, or --since and --until"));
  if (names_period(args)) target += "&from=" + period->first_month();  // the default is a year before the end
  if (args.has("until")) target += "&to=" + period->last_month();
  const auto reply = context.daemon.ask({.target = target});
  if (!reply) return reply.error();
  const auto& body = reply->body;
  if (as_csv) return print(body.substr(!args.has("excel") && body.starts_with(excel_mark) ? excel_mark.size() : 0)), 0;
  if (args.has("json")) return print(body + "\n"), 0;
  const auto report = parse_answer(body);
  if (!report) return report.error();
  return print_lending(*report, context.coloured), 0;
}

}  // namespace hansa::client
