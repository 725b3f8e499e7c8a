// Funding: jobs that wait for money.
#include "protocol/billing/charges/funding.hpp"

#include <algorithm>

#include "messages/billing.hpp"
#include "messages/health.hpp"
#include "messages/outlook.hpp"
#include "protocol/billing/books/pricing.hpp"

namespace hansa::billing {

namespace {

// Waits are checked this often, since a new month may begin, or a woken job may leave its money to the next job.
constexpr Duration look_at_waits_every = std::chrono::seconds(10);
// All waiting jobs ask for offers again this often, because prices change by the hour.
constexpr Duration price_again_every = std::chrono::minutes(15);

std::string time_option(Duration time) {
  const auto all = time / std::chrono::seconds(1);
  const auto two_digits = [](std::int64_t part) { return std::to_string(100 + part).substr(1); };
  return std::to_string(all / 3600) + ":" + two_digits(all / 60 % 60) + ":" + two_digits(all % 60);
}

void explain_run_cost(const Money& most, Amount limit, JobView& view) {
  const Money missing{most.amount - limit, most.currency};
  view.reason = {ReasonCode::max_cost, {{"missing", format_amount(missing.amount)}}};
  view.next = {ReasonCode::next_run_cost, {{"most", format_money(most)}, {"missing", format_money(missing)}}};
}

}  // namespace

void Funding::wait(Now now, const JobRecord& job, const SiteName& site, const Terms& terms, Amount needed) {
  if (!origin_.is_placeable(job.id)) return;
  if (waits_.empty()) {
    look_at_ = now.instant + look_at_waits_every;
    price_again_at_ = now.instant + price_again_every;
  }
  if (const auto known = waits_.find(job.id); known != waits_.end()) {
    const auto& cheapest = known->second;
    if (cheapest.terms.exists() && cheapest.site != site && cheapest.needed <= needed) return;
  }
  end_wait(job.id);
  const auto& budget = job.request->home->budget;
  waits_[job.id] = {budget, site, terms, needed};
  lines_[budget].emplace(needed, job.id);
}

void Funding::end_wait(const JobId& id) {
  if (const auto over = waits_.extract(id)) lines_[over.mapped().budget].erase({over.mapped().needed, id});
}

void Funding::follow(const JobId& id) {
  if (waits_.contains(id) && !origin_.is_placeable(id)) end_wait(id);
}

// Wakes only as many jobs as the money covers. Else each job that ends could wake a hundred thousand.
void Funding::wake_covered(Now now, const std::string& budget, std::vector<JobId>& woken) const {
  const auto line = lines_.find(budget);
  if (line == lines_.end() || is_blocked(budget)) return;
  auto left = std::max(budgets_.available(now, budget).value_or(amount_max), Amount{});
  for (const auto& [needed, id] : line->second) {
    if (needed > left) return;
    const auto most = waits_.at(id).terms.most();
    const auto* job = origin_.find(id);
    if (job != nullptr && is_blocked(*job->record.request->home)) continue;
    if (job != nullptr && most > std::max(available_to(now, job->record, most - needed), Amount{})) continue;
    left -= needed;
    woken.push_back(id);
  }
}

std::vector<JobId> Funding::take_woken(Now now, bool all) {
  auto raised = budgets_.take_raised();
  all = budgets_.vouchers().take_changed() || all;
  all = budgets_.selling().take_changed() || all;
  auto woken = losses_.take_due(now.instant);
  std::erase_if(woken, [this](const JobId& id) { return origin_.find(id) == nullptr; });
  if (waits_.empty()) return woken;
  if (now.instant >= look_at_) {
    look_at_ = now.instant + look_at_waits_every;
    for (const auto& [budget, line] : lines_) raised.insert(budget);
  }
  for (const auto& budget : raised) wake_covered(now, budget, woken);
  for (const auto& id : woken) end_wait(id);
  if (!all && now.instant < price_again_at_) return woken;
  price_again_at_ = now.instant + price_again_every;
  for (const auto& [id, waiting] : waits_) woken.push_back(id);
  return woken;
}

std::optional<Instant> Funding::deadline() const {
  if (waits_.empty()) return losses_.next();
  return std::min(look_at_, losses_.next().value_or(look_at_));
}

void Funding::explain(Now now, JobView& view) const {
  if (!view.array_counts.empty()) {  // an array shows what its first waiting task lacks
    if (!view.next.empty() && view.next.code != ReasonCode::next_tasks) return;
    const auto first = waits_.upper_bound(view.id);
    if (first == waits_.end() || first->first.number != view.id.number) return;
    JobView task;
    task.id = first->first;
    explain(now, task);
    if (!task.next.empty()) view.next = task.next;
    return;
  }
  const auto found = waits_.find(view.id);
  const auto* job = origin_.find(view.id);
  if (found == waits_.end() || job == nullptr) return;
  const auto& [budget, site, terms, needed, unsold] = found->second;
  if (!unsold.empty()) {
    view.next = {ReasonCode::next_not_sold, {{"why", unsold}}};
    return;
  }
  const auto voucher_part = terms.most() - needed;
  const auto available = available_to(now, job->record, voucher_part);
  const bool blocked = is_blocked(*job->record.request->home);
  if (!blocked && terms.most() <= available) return;
  view.reason = {ReasonCode::budget, {{"budget", budget}}};
  if (blocked) {
    if (budget.empty()) view.reason = ReasonCode::max_cost;
    const auto awaited = recovery_.awaited();
    view.next = awaited.empty() ? Reason(ReasonCode::budget_closed, {{"budget", budget}})
                                : Reason(ReasonCode::charges_awaited, {{"site", awaited.front().value}});
    return;
  }
  const auto& currency = site_.or_own(terms.price.currency);
  if (const auto limit = job->record.request->home->run_cost_max; limit < terms.most())
    return explain_run_cost({terms.most(), currency}, limit, view);
  const auto missing = terms.most() - available;
  const bool is_capped = available < budgets_.available(now, budget).value_or(amount_max) + voucher_part;
  const bool by_max_cost = left_by_caps(job->record) == available;
  if (is_capped) view.reason = by_max_cost ? ReasonCode::max_cost : ReasonCode::descendants_cost;
  const auto next_if_capped = by_max_cost ? ReasonCode::next_max_cost : ReasonCode::next_descendants_cost;
  view.reason.values.emplace_back("missing", format_amount(missing));
  const auto next_if_short = organisation_of(budget).empty() ? ReasonCode::next_budget : ReasonCode::next_top_up;
  view.next = {is_capped ? next_if_capped : next_if_short,
               {{"budget", budget},
                {"most", format_money({is_capped ? terms.most() : needed, currency})},
                {"missing", format_money({missing, currency})}}};
  if (const auto time = time_covered(terms, available_to(now, job->record, {})); time > Duration{0})
    view.next.add({ReasonCode::next_shorter_time, {{"time", time_option(time)}}});
}

std::size_t Funding::waiting_for(const std::string& budget) const {
  const auto line = lines_.find(budget);
  return line == lines_.end() ? 0 : line->second.size();
}

}  // namespace hansa::billing
