#include "src/api/json_cost.hpp"

#include <nlohmann/json.hpp>

#include "src/api/json_common.hpp"

namespace hansa::gateway {

static double whole_units(MicroUnits units) {
  return static_cast<double>(units) / one_million;
}

nlohmann::ordered_json cost_json(const JobView& job) {
  const auto& cost = *job.cost;
  const auto& budget = job.request->home->budget;
  if (cost == JobCost{} && budget.empty()) return {};
  const auto agreed = [&](Amount amount) {
    return cost.terms.exists() ? nlohmann::ordered_json(format_amount(amount)) : nlohmann::ordered_json();
  };
  return {{"amount", format_amount(cost.charged + cost.running)},
          {"currency", cost.currency},
          {"budget", budget},
          {"charged", format_amount(cost.charged)},
          {"running", format_amount(cost.running)},
          {"set_aside", format_amount(cost.set_aside)},
          {"unit_price", agreed(cost.terms.price.amount)},
          {"at_most", agreed(cost.terms.most())},
          {"billed_units", whole_units(cost.billed_units)},
          {"billed_s", seconds(cost.billed_time)},
          {"runs_charged", cost.runs_charged}};
}

nlohmann::ordered_json with_costs(nlohmann::ordered_json answer, const Quote& quote) {
  const auto& available = quote.available;
  if (!quote.budget.empty())
    answer["budget"] = {
        {"name", quote.budget}, {"available", format_amount(available.amount)}, {"currency", available.currency}};
  for (std::size_t i = 0; i < quote.lines.size(); ++i) {
    const auto& terms = quote.lines[i].terms;
    if (!terms.exists()) continue;
    auto& line = answer["quotes"][i];
    line["currency"] = terms.price.currency;
    line["unit_price"] = format_amount(terms.price.amount);
    line["billed_units"] = whole_units(terms.units);
    line["at_most"] = format_amount(terms.most());
    if (!quote.budget.empty()) line["left"] = format_amount(available.amount - terms.most());
    if (const auto covered = quote.lines[i].time_covered) line["time_covered_s"] = seconds(*covered);
  }
  return answer;
}

std::string with_budget(std::string answer, const Submitted& submitted) {
  const auto& budget = submitted.request->home->budget;
  if (budget.empty() && submitted.budget_warnings.empty()) return answer;
  auto whole = nlohmann::ordered_json::parse(answer);
  if (!budget.empty()) whole["budget"] = budget;
  for (const auto& warning : submitted.budget_warnings) {
    whole["budget_warnings"].push_back(
        {{"text", to_text(warning)}, {"code", to_word(warning.code)}, {"values", reason_values_json(warning)}});
  }
  return to_text(whole);
}

}  // namespace hansa::gateway
