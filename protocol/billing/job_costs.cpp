#include "protocol/billing/job_costs.hpp"

#include <algorithm>
#include <utility>

#include "protocol/billing/books/pricing.hpp"

namespace hansa::billing {

namespace {

void add_set_aside(const Billing& books, const JobId& id, JobCost& cost) {
  for (const auto* each : books.reservations.of_job(id)) {
    if (!each->agreement.budget.empty() || !each->agreement.cost_caps.empty()) cost.set_aside += each->amount;
    if (!cost.terms.exists()) cost.terms = each->payers_terms();
  }
}

// The terms of a run that has no charge yet; null once it has one.
const Terms* open_terms(const Billing& books, const RunKey& key) {
  if (const auto* reserved = books.reservations.find(key)) return &reserved->payers_terms();
  const auto* run = books.host.find(key);
  return run && run->record.state <= RunState::started ? &run->record.agreement->terms : nullptr;
}

void add_open_run(const Billing& books, const RunKey& run, WallTime started, WallTime end, JobCost& cost) {
  const auto* terms = open_terms(books, run);
  if (terms == nullptr) return;
  cost.terms = *terms;
  cost.mean_price.reset();
  cost.billed_units = terms->units;
  if (!started.known()) return;
  const auto ms = std::clamp(static_cast<double>(end.unix_ms) - static_cast<double>(started.unix_ms), 0.0,
                             seconds(terms->time_limit) * 1000);
  const std::chrono::milliseconds time(static_cast<std::int64_t>(ms));
  cost.mean_price = terms->mean_price(started, time);
  cost.running += cost_of(*cost.mean_price, terms->units, time);
}

JobCost cost_of_array(Now now, const Billing& books, const JobId& array) {
  auto cost = books.arrays.of(array);
  const auto& jobs = books.origin.jobs();
  for (auto at = jobs.upper_bound(array); at != jobs.end() && at->first.number == array.number; ++at) {
    const auto& [id, task] = *at;
    add_set_aside(books, run_key(task.record).job, cost);
    if (std::holds_alternative<Delegated>(task.record.state))
      add_open_run(books, run_key(task.record), start_of_task(now, books, task), now.wall, cost);
  }
  return cost;
}

JobCost cost_of_job(Now now, const Billing& books, const JobView& view) {
  JobCost cost;
  if (books.lists.has_money()) {
    for (const auto& row : books.lists.of_job(view.origin, view.id)) add_charge(row, view.id, view.submitted, cost);
  }
  const auto* own = books.origin.find(view.id);
  const auto run = own ? run_key(own->record, Epoch{view.epoch}) : RunKey{view.id, Epoch{view.epoch}};
  add_set_aside(books, run.job, cost);
  add_open_run(books, run, view.started, view.ended.known() ? view.ended : now.wall, cost);
  return cost;
}

void add_cost(Now now, const Billing& books, JobView& view) {
  books.funding.explain(now, view);
  auto cost = view.array_counts.empty() ? cost_of_job(now, books, view) : cost_of_array(now, books, view.id);
  cost.currency = books.site.or_own(cost.terms.price.currency);
  if (cost.terms.involves_money() || cost.terms.loan.exists() || !cost.charged.is_zero() ||
      !view.request->home->budget.empty())
    view.cost = std::move(cost);
}

// Marks the offer that placement would take: the best of those that the budget and --max-cost cover.
void choose_covered(Quote& quote) {
  const auto is_covered = [&](const QuoteLine& line) {
    const auto available = std::min(quote.budget.empty() ? amount_max : quote.available.amount + line.voucher_part,
                                    quote.max_cost.value_or(amount_max));
    return line.offers && line.terms.most() <= std::max(available, Amount{});
  };
  auto& lines = quote.lines;
  const auto chosen = std::find_if(lines.begin(), lines.end(), [](const QuoteLine& line) { return line.chosen; });
  if (chosen == lines.end() || is_covered(*chosen)) return;
  chosen->chosen = false;
  const auto rank = [&](const QuoteLine& line) { return std::pair(!is_covered(line), line.rank); };
  auto& next =
      *std::min_element(lines.begin(), lines.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  next.chosen = is_covered(next);
}

}  // namespace

WallTime start_of_task(Now now, const Billing& books, const Origin::Job& task) {
  if (const auto* run = books.host.find(run_key(task.record))) return run->record.outcome->started;
  const auto* delegated = std::get_if<Delegated>(&task.record.state);
  if (delegated == nullptr) return {};
  const auto& progress = task.dealings->progress;
  if (!progress || (*progress)->phase != RunPhase::running) return delegated->started_at;
  const auto since = (*progress)->since + (now.instant - task.dealings->progress_at);
  return {now.wall.unix_ms - since / std::chrono::milliseconds(1)};
}

void add_costs(Now now, const Billing& books, ApiAnswer& answer) {
  if (auto* job = std::get_if<JobView>(&answer)) add_cost(now, books, *job);
  if (auto* why = std::get_if<Why>(&answer)) add_cost(now, books, why->job);
  if (auto* list = std::get_if<JobList>(&answer)) {
    for (auto& job : list->jobs) add_cost(now, books, job);
  }
}

void add_costs(Now now, const Billing& books, const JobRequest& request, Quote& quote) {
  quote.budget = request.home->budget;
  auto available = books.budgets.available(now, quote.budget);
  quote.available = {available.value_or(Amount{}), books.budgets.currency_of(quote.budget)};
  quote.max_cost = books.budgets.caps().available(request.home->cost_caps);
  if (request.home->limits_each_run())
    quote.max_cost = std::min(request.home->run_cost_max, quote.max_cost.value_or(amount_max));
  if (quote.max_cost) available = std::min(*quote.max_cost, available.value_or(amount_max));
  for (auto& line : quote.lines) {
    if (!line.offers) continue;
    const HomeOffer offer{.site = line.site,
                          .start = now.instant + line.start,
                          .pool = line.pool,
                          .price_per_hour = line.price_per_hour,
                          .terms = line.terms};
    if (auto unsold = books.funding.why_not_sold(now, request, offer)) {
      line = {.site = offer.site, .reason = std::move(*unsold), .pool = offer.pool, .chosen = line.chosen};
      continue;
    }
    line.terms = books.funding.payers_terms(request, offer);
    line.price_per_hour = books.funding.payers_price_per_hour(request, offer);
    line.voucher_part = books.funding.subsidy_for(now, request, offer).amount;
    line.terms.price.currency = books.site.or_own(line.terms.price.currency);
    if (available) line.time_covered = time_covered(line.terms, *available);
  }
  if (available || books.budgets.selling().has_prices_for(request.user)) choose_covered(quote);
}

}  // namespace hansa::billing
