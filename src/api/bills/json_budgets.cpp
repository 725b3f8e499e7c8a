#include <charconv>
#include <nlohmann/json.hpp>

#include "src/api/bills/json_billing.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_wishes.hpp"

namespace hansa::billing {

using nlohmann::ordered_json;

std::optional<Month> parse_month(std::string_view text) {
  if (text.find('-') != 4) return std::nullopt;
  const auto number = [](std::string_view digits) {
    int value = 0;
    const auto* end = digits.data() + digits.size();
    return std::from_chars(digits.data(), end, value).ptr == end ? value : 0;
  };
  const auto year = number(text.substr(0, 4));
  const auto month = number(text.substr(5));
  if (year < 1970 || month < 1 || month > 12) return std::nullopt;
  return year * 12 + month - 1;
}

ordered_json budget_json(const BudgetView& view) {
  const auto& budget = view.budget;
  return {{"name", budget.name},
          {"currency", budget.currency},
          {"balance", format_amount(view.balance)},
          {"set_aside", format_amount(view.set_aside)},
          {"available", format_amount(view.available)},
          {"charged", format_amount(view.charged)},
          {"month", format_month(view.month)},
          {"charged_this_month", format_amount(view.charged_this_month)},
          {"added", format_amount(view.added)},
          {"monthly", format_amount(budget.monthly)},
          {"overdraft", format_amount(budget.overdraft)},
          {"members", budget.members},
          {"accounts", budget.accounts},
          {"default", budget.is_default},
          {"closed", budget.closed},
          {"low", view.low},
          {"jobs_waiting", view.jobs_waiting},
          {"created", gateway::time_json(budget.created)}};
}

ordered_json full_budget_json(const BudgetView& view, const SiteName& site) {
  auto budget = budget_json(view);
  budget["entries"] = ordered_json::array();
  for (const auto& entry : view.entries) {
    budget["entries"].push_back({{"at", gateway::time_json(entry.at)},
                                 {"amount", format_amount(entry.amount)},
                                 {"reference", entry.reference},
                                 {"user", entry.user}});
  }
  budget["runs"] = ordered_json::array();
  for (const auto& run : view.runs) {
    budget["runs"].push_back({{"job", format_job(site, run.run.job)},
                              {"epoch", run.run.epoch.value},
                              {"host", run.host.value},
                              {"user", run.user},
                              {"set_aside", format_amount(run.amount)},
                              {"given_up", run.given_up}});
  }
  return budget;
}

ordered_json usage_json(const UsageSum& sum, const UsageGroups& groups) {
  ordered_json row;
  if (groups.month) row["month"] = format_month(sum.month);
  if (groups.user) row["user"] = sum.user;
  if (groups.budget) row["budget"] = sum.budget;
  if (groups.origin) row["origin"] = sum.origin.value;
  if (groups.host) row["host"] = sum.host.value;
  if (groups.pool) row["pool"] = sum.pool;
  row["runs"] = sum.runs;
  row["billed_s"] = sum.billed_seconds;
  row["billed_unit_hours"] = sum.billed_unit_hours;
  row["unit_hours"] = sum.unit_hours;
  gateway::add_energy({sum.kwh, sum.co2_kg, sum.co2_kg > 0}, row);
  row["amount"] = format_amount(sum.booked.amount);
  row["currency"] = sum.booked.currency;
  row["kind"] = sum.is_income ? "income" : "cost";
  if (!sum.margin.is_zero()) row["margin"] = format_amount(sum.margin);
  return row;
}

}  // namespace hansa::billing
