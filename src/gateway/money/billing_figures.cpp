#include "src/gateway/money/billing_figures.hpp"

#include "hansa/types/billing_api.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/site/metrics/metric_text.hpp"

namespace hansa::gateway {
namespace {

double in_whole_units(Amount amount) {
  return static_cast<double>(amount.millionths) / one_million;
}

void put_budgets(const BillingReport& report, MetricText& out) {
  const auto put = [&](const char* name, const char* help, double (*value_of)(const BudgetView&)) {
    out.gauge(name, help);
    for (const auto& view : report.budgets) {
      if (!view.budget.closed)
        out.sample({{"budget", view.budget.name}, {"currency", view.budget.currency}}, value_of(view));
    }
  };
  put("hansa_budget_balance", "A budget's allowance and entries, less its charges.",
      [](const BudgetView& each) { return in_whole_units(each.balance); });
  put("hansa_budget_set_aside", "The most that a budget's runs without a charge can cost.",
      [](const BudgetView& each) { return in_whole_units(each.set_aside); });
  put("hansa_budget_low", "1 while less than billing.warn_percent of a budget is left.",
      [](const BudgetView& each) { return each.low ? 1.0 : 0.0; });
  put("hansa_budget_jobs_waiting", "Jobs that wait because their budget can't cover them.",
      [](const BudgetView& each) { return static_cast<double>(each.jobs_waiting); });
}

void put_credits(const BillingReport& report, MetricText& out) {
  const auto put = [&](const SiteName& origin, Amount amount) {
    out.sample({{"origin", origin.value}, {"currency", report.currency}}, in_whole_units(amount));
  };
  out.gauge("hansa_credit_used", "An origin's unpaid charges here, and the most that its runs here can cost.");
  for (const auto& credit : report.credits) put(credit.origin, credit.unpaid + credit.live);
  out.gauge("hansa_credit_limit", "The credit limit of an origin at this site.");
  for (const auto& credit : report.credits) {
    if (credit.limit) put(credit.origin, *credit.limit);
  }
}

void put_credits_and_lists(const BillingReport& report, MetricText& out) {
  std::uint64_t differing = 0;
  std::uint64_t forked = 0;
  for (const auto& list : report.lists) {
    differing += list.differs ? 1 : 0;
    forked += list.differs && list.forked ? 1 : 0;
  }
  put_credits(report, out);
  out.gauge("hansa_charge_lists_differing", "Lists of charges that differ between this site and the other.");
  out.sample(differing);
  out.gauge("hansa_charge_lists_forked", "Lists in which one number came with two different charges, within a week.");
  out.sample(forked);
}

// An error, as from a site that is still starting, gives no metrics instead of failing the whole response.
HttpResponse figures_of(const ApiReply& reply, void (*put)(const BillingReport&, MetricText&)) {
  MetricText out;
  if (const auto* answer = reply ? std::get_if<BillingAnswer>(&*reply) : nullptr) put(*answer->report, out);
  return {.body = out.text()};
}

}  // namespace

Respond with_billing_figures(const RouteContext& context, const Caller& caller, Respond respond) {
  if (!context.billing.in_metrics) return respond;
  const auto take = gather<HttpResponse>(3, [respond](std::map<std::size_t, HttpResponse>& parts) {
    parts[0].body += parts[1].body + parts[2].body;
    respond(std::move(parts[0]));
  });
  const Caller site{.is_operator = true};
  const Caller reader{.reads_only = true};  // sees all budgets but those of organisations
  context.handler.call(caller.is_operator ? site : reader, billing_call(ListBudgets{}),
                       [take](const ApiReply& reply) { take(1, figures_of(reply, put_budgets)); });
  context.handler.call(site, billing_call(ListBills{}),
                       [take](const ApiReply& reply) { take(2, figures_of(reply, put_credits_and_lists)); });
  return [take](HttpResponse response) { take(0, std::move(response)); };
}

}  // namespace hansa::gateway
