#include "protocol/billing/job_costs.hpp"

#include <algorithm>
#include <utility>

#include "protocol/billing/pricing.hpp"

namespace hansa::billing {

namespace {

// A restore renames a job's store. A job from before it may also have had this number.
void add_charges(const Billing& books, const JobView& view, const JobId& id, JobCost& cost) {
  if (!books.lists.has_money()) return;
  for (const auto& row : books.lists.of_job(view.origin, id)) {
    const auto& charge = row.charge.value;
    if (charge.run.job.store != id.store && charge.started < view.submitted) continue;
    cost.charged += row.booked.amount;
    cost.voucher_part += row.subsidy.amount;
    if (!charge.is_of_a_run()) continue;
    ++cost.runs_charged;
    cost.terms.price.currency = row.booked.currency;
    if (row.fault != ChargeFault::none) continue;
    cost.terms = charge.agreement.terms;
    cost.billed_units = std::min(charge.billed_units, cost.terms.units);
    cost.billed_time += std::max(Duration{0}, std::min(charge.billed_time, cost.terms.time_limit));
  }
}

void add_set_aside(const Billing& books, const JobId& id, JobCost& cost) {
  for (const auto* each : books.reservations.of_job(id)) {
    if (!each->agreement.budget.empty() || !each->agreement.cost_caps.empty()) cost.set_aside += each->amount;
    if (!cost.terms.exists()) cost.terms = each->agreement.terms;
  }
}

// Null once the run has its charge.
const Terms* open_terms(const Billing& books, const RunKey& key) {
  if (const auto* reserved = books.reservations.find(key)) return &reserved->agreement.terms;
  const auto* run = books.host.find(key);
  return run && run->record.state <= RunState::started ? &run->record.agreement->terms : nullptr;
}

// Each task is one query, so a larger array has its cost only in hansa charges.
std::vector<JobId> with_tasks(const Origin& origin, const JobId& id) {
  constexpr std::size_t tasks_max = 1'000;
  std::vector<JobId> ids{id};
  if (id.task != JobId::no_task || !origin.has_tasks(id)) return ids;
  for (auto task = origin.jobs().upper_bound(id); task != origin.jobs().end() && task->first.number == id.number;
       ++task) {
    if (ids.size() > tasks_max) return {};
    ids.push_back(task->first);
  }
  return ids;
}

void add_cost(Now now, const Billing& books, JobView& view) {
  books.funding.explain(now, view);
  JobCost cost;
  for (const auto& id : view.array_counts.empty() ? std::vector{view.id} : with_tasks(books.origin, view.id)) {
    add_charges(books, view, id, cost);
    add_set_aside(books, id, cost);
  }
  if (const auto* terms = open_terms(books, {view.id, Epoch{view.epoch}})) {
    cost.terms = *terms;
    cost.billed_units = terms->units;
    const auto end = view.ended.known() ? view.ended : now.wall;
    const auto ms = std::clamp(static_cast<double>(end.unix_ms) - static_cast<double>(view.started.unix_ms), 0.0,
                               seconds(terms->time_limit) * 1000);
    if (view.started.known())
      cost.running =
          cost_of(terms->price.amount, terms->units, std::chrono::milliseconds(static_cast<std::int64_t>(ms)));
  }
  cost.currency = books.site.or_own(cost.terms.price.currency);
  if (cost.terms.involves_money() || !cost.charged.is_zero() || !view.request->home->budget.empty())
    view.cost = std::move(cost);
}

// An award passes over offers that the budget or --max-cost does not cover, and takes the best of the others.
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
  quote.available = {available.value_or(Amount{}), books.site.options.currency};
  quote.max_cost = books.budgets.caps().available(request.home->cost_caps);
  if (request.home->limits_each_run())
    quote.max_cost = std::min(request.home->run_cost_max, quote.max_cost.value_or(amount_max));
  if (quote.max_cost) available = std::min(*quote.max_cost, available.value_or(amount_max));
  for (auto& line : quote.lines) {
    if (!line.offers) continue;
    const HomeOffer offer{
        .site = line.site, .pool = line.pool, .price_per_hour = line.price_per_hour, .terms = line.terms};
    line.terms = books.funding.terms_of(request, offer);
    line.voucher_part = books.funding.subsidy_for(now, request, offer).amount;
    line.terms.price.currency = books.site.or_own(line.terms.price.currency);
    if (available) line.time_covered = time_covered(line.terms, *available);
  }
  if (available) choose_covered(quote);
}

}  // namespace hansa::billing
