#include "src/api/json/json_cost.hpp"

#include <nlohmann/json.hpp>

#include "src/api/json/json_common.hpp"
#include "src/api/json/json_loan.hpp"
#include "src/api/json/json_wishes.hpp"

namespace hansa::gateway {

static double whole_units(MicroUnits units) {
  return static_cast<double>(units) / one_million;
}

static void add_parts(Amount whole, Amount voucher_part, nlohmann::ordered_json& shown) {
  if (voucher_part.is_zero()) return;
  shown["voucher_part"] = format_amount(voucher_part);
  shown["own_part"] = format_amount(whole - voucher_part);
}

nlohmann::ordered_json cost_json(const JobView& job) {
  const auto& cost = *job.cost;
  const auto& budget = job.request->home->budget;
  if (cost == JobCost{} && budget.empty()) return {};
  const auto agreed = [&](Amount amount) {
    return cost.terms.exists() ? nlohmann::ordered_json(format_amount(amount)) : nlohmann::ordered_json();
  };
  nlohmann::ordered_json shown{{"amount", format_amount(cost.charged + cost.running)},
                               {"currency", cost.currency},
                               {"budget", budget},
                               {"charged", format_amount(cost.charged)},
                               {"running", format_amount(cost.running)},
                               {"set_aside", format_amount(cost.set_aside)},
                               {"unit_price", agreed(cost.mean_price.value_or(cost.terms.price.amount))},
                               {"at_most", agreed(cost.terms.most())},
                               {"billed_units", whole_units(cost.billed_units)},
                               {"billed_s", seconds(cost.billed_time)},
                               {"runs_charged", cost.runs_charged}};
  add_loan(cost.terms.loan, shown);
  add_parts(cost.charged, cost.voucher_part, shown);
  return shown;
}

static void add_figures(const QuoteLine& offer, nlohmann::ordered_json& line) {
  const auto& figures = offer.figures;
  line["rank"] = offer.rank;
  line["cost"] = format_amount(figures.cost);
  line["speed"] = figures.speed;
  add_energy(figures.energy, line);
  line["deferred"] = figures.deferred;
  line["late"] = figures.late;
  line["unreliable"] = figures.unreliable;
}

nlohmann::ordered_json with_costs(nlohmann::ordered_json answer, const Quote& quote) {
  const auto& available = quote.available;
  if (!quote.budget.empty())
    answer["budget"] = {
        {"name", quote.budget}, {"available", format_amount(available.amount)}, {"currency", available.currency}};
  answer["ranked_by"] = quote.ranked_by;
  if (quote.max_cost) answer["max_cost"] = format_amount(*quote.max_cost);
  for (std::size_t i = 0; i < quote.lines.size(); ++i) {
    if (quote.lines[i].offers) add_figures(quote.lines[i], answer["quotes"][i]);
    const auto& terms = quote.lines[i].terms;
    if (!terms.exists()) continue;
    auto& line = answer["quotes"][i];
    line["currency"] = terms.price.currency;
    line["unit_price"] = format_amount(terms.price.amount);
    line["billed_units"] = whole_units(terms.units);
    line["at_most"] = format_amount(terms.most());
    add_loan(terms.loan, line);
    const auto voucher_part = quote.lines[i].voucher_part;
    add_parts(terms.most(), voucher_part, line);
    if (!quote.budget.empty()) line["left"] = format_amount(available.amount + voucher_part - terms.most());
    if (quote.max_cost) line["above_max_cost"] = terms.most() > std::max(*quote.max_cost, Amount{});
    if (const auto covered = quote.lines[i].time_covered) line["time_covered_s"] = seconds(*covered);
  }
  return answer;
}

std::string with_budget(std::string answer, const Submitted& submitted) {
  const auto& budget = submitted.request->home->budget;
  if (budget.empty() && submitted.budget_warnings.empty() && submitted.deadline_warning.empty() &&
      submitted.host_warning.empty())
    return answer;
  auto whole = nlohmann::ordered_json::parse(answer);
  if (!budget.empty()) whole["budget"] = budget;
  const auto add = [&](const char* list, const Reason& warning) {
    whole[list].push_back(
        {{"text", to_text(warning)}, {"code", to_word(warning.code)}, {"values", reason_values_json(warning)}});
  };
  for (const auto& warning : submitted.budget_warnings) add("budget_warnings", warning);
  if (!submitted.deadline_warning.empty()) add("deadline_warnings", submitted.deadline_warning);
  if (!submitted.host_warning.empty()) add("host_warnings", submitted.host_warning);
  return to_text(whole);
}

}  // namespace hansa::gateway
