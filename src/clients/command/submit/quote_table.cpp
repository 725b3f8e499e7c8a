#include "src/clients/command/submit/quote_table.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>

#include "hansa/types/money.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/submit/service_text.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/centre_text.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/offer_text.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

std::string decimal(double number, const char* format) {
  char text[48];
  std::snprintf(text, sizeof text, format, number);
  return text;
}

std::string price_text(const nlohmann::json& line) {
  return flag_of(line, "price_hidden") ? tr("hidden") : decimal(number_of(line, "price_per_hour"), "%.2f");
}

bool hides_prices(const nlohmann::json& answer) {
  const auto lines = list_of(answer, "quotes");
  return !lines.empty() && flag_of(lines.front(), "price_hidden");
}

bool lacks_money(const nlohmann::json& line) {
  return text_of(line, "left").starts_with('-') && text_of(line, "at_most") != "0.00";
}

// Each task may go to the dearest site.
std::string array_remark(const nlohmann::json& lines, std::size_t tasks) {
  Money dearest;
  for (const auto& line : lines) {
    const auto most = hansa::parse_amount(text_of(line, "at_most"));
    if (most && *most >= dearest.amount) dearest = {*most, text_of(line, "currency")};
  }
  Money all{{}, dearest.currency};
  for (std::size_t task = 0; task < tasks; ++task) all.amount += dearest.amount;
  return tr("the table is for one task: at these prices all {} cost at most {}", std::to_string(tasks),
            format_money(all));
}

bool is_above_max_cost(const nlohmann::json& line) {
  return flag_of(line, "above_max_cost");
}

Cell cost_remark(const nlohmann::json& line) {
  if (is_above_max_cost(line))
    return {tr("--max-cost covers --time {}", format_elapsed(number_of(line, "time_covered_s"))), Colour::bad};
  if (lacks_money(line))
    return {tr("the budget covers --time {}", format_elapsed(number_of(line, "time_covered_s"))), Colour::bad};
  if (!flag_of(line, "offers")) return {text_of(line, "reason"), Colour::faint};
  const auto remark = offer_remark(line);
  if (!flag_of(line, "chosen")) return {remark, Colour::faint};
  return {tr("<- would run here") + (remark.empty() ? "" : ": " + remark), Colour::good};
}

// Before the remark. `always`: also where placement does not rank by the cost.
void add_figures(Table& table, const nlohmann::json& answer, bool always) {
  const auto lines = list_of(answer, "quotes");
  const auto ranked_by = text_of(answer, "ranked_by");
  if (ranked_by.empty() || hides_prices(answer) || (ranked_by == "time" && !always)) return;
  table.header.insert(table.header.end() - 1, N_("COST"));
  for (std::size_t i = 0; i < lines.size(); ++i)
    table.rows[i].insert(table.rows[i].end() - 1,
                         Cell::number(lines[i].contains("cost") ? money_of(lines[i], "cost") : "-"));
  if (has_energy(lines)) add_energy_columns(table, lines, 1);
}

void print_usual_memory(const nlohmann::json& answer) {
  std::string figures;
  for (const auto& line : list_of(answer, "quotes")) {
    if (!line.contains("memory_bytes_per_node")) continue;
    figures.append(figures.empty() ? "" : ", ").append(format_bytes(number_of(line, "memory_bytes_per_node")));
    figures.append(" (").append(text_of(line, "site")).append("/").append(text_of(line, "pool")).append(")");
  }
  if (!figures.empty()) print("\n" + tr("memory on each node without --mem: {}", figures) + "\n");
}

std::vector<Cell> cost_row(const nlohmann::json& line) {
  const auto known = [&](const char* field, const std::string& text) {
    return Cell::number(line.contains(field) ? text : "-");
  };
  const auto offered = [&](const std::string& text) { return Cell::number(flag_of(line, "offers") ? text : "-"); };
  const auto start_s = number_of(line, "start_s");
  return {place_of_offer(line),
          pool_of_offer(line),
          text_of(line, "model"),
          offered(start_s > 0 ? format_span(start_s) : tr("now")),
          offered(price_text(line)),
          known("at_most", money_of(line, "at_most")),
          known("left", text_of(line, "left")),
          cost_remark(line)};
}

}  // namespace

std::string why_prices_are_hidden() {
  return tr(
      "a job is not told the prices, since its host could read them: see them on the page. Jobs are charged as usual");
}

Result<int> print_quote(const std::string& body, bool json, bool coloured) {
  if (json) return print(body + "\n"), 0;
  const auto answer = parse_answer(body);
  if (!answer) return answer.error();
  Table table{.header = {N_("SITE"), N_("POOL"), N_("MODEL"), N_("START IN"), N_("PRICE/H"), N_("TFLOPS"), ""},
              .rows = {}};
  bool any = false;
  for (const auto& line : list_of(*answer, "quotes")) {
    const bool offers = flag_of(line, "offers");
    any = any || offers;
    if (!offers) {
      table.rows.push_back({Cell(text_of(line, "site"), Colour::faint), "-", "-", Cell::number("-"), Cell::number("-"),
                            Cell::number("-"), Cell(text_of(line, "reason"), Colour::faint)});
      continue;
    }
    const auto model = text_of(line, "model");
    const auto start_s = number_of(line, "start_s");
    table.rows.push_back({place_of_offer(line), pool_of_offer(line), model.empty() ? "cpu" : model,
                          Cell::number(start_s > 0 ? format_span(start_s) : tr("now")), Cell::number(price_text(line)),
                          Cell::number(decimal(number_of(line, "tflops"), "%.0f")), cost_remark(line)});
  }
  add_figures(table, *answer, false);
  print(table.text(coloured));
  print_usual_memory(*answer);
  if (const auto day = day_cost_text(*answer); !day.empty()) print("\n" + day + "\n");
  if (hides_prices(*answer)) remark(why_prices_are_hidden());
  if (any) return 0;
  return refusal(tr("no site offers to run this job now; the last column gives the reasons"));
}

Result<int> print_costs(const std::string& body, std::size_t tasks, bool coloured) {
  const auto answer = parse_answer(body);
  if (!answer) return answer.error();
  Table table{.header = {N_("SITE"), N_("POOL"), N_("MODEL"), N_("START IN"), N_("PRICE/H"), N_("AT MOST"),
                         N_("THEN LEFT"), ""},
              .rows = {}};
  bool any = false;
  for (const auto& line : list_of(*answer, "quotes")) {
    any = any || flag_of(line, "offers") || line.contains("left");
    table.rows.push_back(cost_row(line));
  }
  add_figures(table, *answer, true);
  print(table.text(coloured));
  print_usual_memory(*answer);
  if (const auto day = day_cost_text(*answer); !day.empty()) print("\n" + day + "\n");
  if (hides_prices(*answer)) remark(why_prices_are_hidden());
  for (const auto& line : list_of(*answer, "quotes")) {
    if (line.contains("voucher_part") && flag_of(line, "chosen"))
      print("\n" + tr("a voucher pays up to {} of that", money_of(line, "voucher_part")) + "\n");
  }
  if (any && tasks > 1) print("\n" + array_remark(list_of(*answer, "quotes"), tasks) + "\n");
  if (const auto budget = object_of(*answer, "budget"); !budget.empty())
    print("\n" + tr("the budget {} has {} left", text_of(budget, "name"), money_of(budget, "available")) + "\n");
  if (any) return 0;
  return refusal(tr("no site offers to run this job now; the last column gives the reasons"));
}

Result<int> say_quote(const std::string& body) {
  const auto answer = parse_answer(body);
  if (!answer) return answer.error();
  for (const auto& line : list_of(*answer, "quotes")) {
    if (!flag_of(line, "chosen")) continue;
    auto start = show_time(static_cast<double>(std::time(nullptr)) + number_of(line, "start_s"));
    std::replace(start.begin(), start.end(), ' ', 'T');
    complain(tr("Job to start at {} at {} in partition {}", start, text_of(line, "site"), text_of(line, "pool")));
    return 0;
  }
  const auto lines = list_of(*answer, "quotes");
  if (std::any_of(lines.begin(), lines.end(), is_above_max_cost))
    return refusal(tr("every offer is above --max-cost: hansa quote shows which --time it covers"));
  if (std::any_of(lines.begin(), lines.end(), lacks_money))
    return refusal(tr("the job would wait for its budget: hansa quote shows which --time it covers"));
  return refusal(tr("allocation failure: Requested node configuration is not available"));
}

}  // namespace hansa::client
