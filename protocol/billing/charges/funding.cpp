#include "protocol/billing/charges/funding.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "protocol/billing/books/pricing.hpp"

namespace hansa::billing {

static bool is_limited(const JobRequest& request) {
  return !request.home->budget.empty() || request.home->family != 0 || request.home->has_cost_limit();
}

Terms Funding::terms_of(const JobRequest& request, const HomeOffer& offer) const {
  constexpr std::size_t name_bytes_max = 256;
  if (offer.terms->exists()) return *offer.terms;
  const auto* record = site_.peers.record_of(offer.site);
  const auto* pool = record ? pool_named(record->pools, offer.pool) : nullptr;
  const auto shape = pool ? shape_in(*pool, request.resources) : std::nullopt;
  if (const auto units = shape ? price_per_hour(*pool, *shape, 1) : 0; units > 0)
    return terms_in(*pool, *shape, request.resources,
                    {amount_of(offer.price_per_hour / units), site_.options.currency});
  return {.price = {amount_of(offer.price_per_hour), site_.options.currency},
          .units = one_million,
          .time_limit = request.resources.time_limit,
          .pool = offer.pool.substr(0, name_bytes_max)};
}

Subsidy Funding::subsidy_for(Now now, const JobRequest& request, const HomeOffer& offer) const {
  if (organisation_of(request.home->budget).empty()) return {};
  const Agreement agreement{
      .terms = terms_of(request, offer), .budget = request.home->budget, .month = site_.month_at(now.wall)};
  const bool is_billed = !offer.site.empty() && offer.site != site_.self && offer.terms->exists();
  return budgets_.vouchers().for_run(agreement, is_billed, most_of(request, offer));
}

std::optional<Reason> Funding::why_not_taken(Now now, const JobRequest& request, const std::vector<JobId>& jobs,
                                             const HomeOffer& bid) {
  const auto& terms = *bid.terms;
  if (terms != Terms{} && (!terms.exists() || !are_sound(terms, request.resources, bid.price_per_hour)))
    return ReasonCode::terms_unsound;
  if (!is_wished(terms.loan, request)) return ReasonCode::terms_unsound;
  if (terms.rental != request.wishes.rental || (!terms.rental.empty() && !terms.price.amount.is_zero()))
    return ReasonCode::terms_unsound;
  if (const auto& own = site_.options.currency; !currencies_match(terms.price.currency, own))
    return Reason(ReasonCode::other_currency, {{"theirs", terms.price.currency}, {"ours", own}});
  if (const auto kept = budgets_.currency_of(*request.home, jobs.empty() ? 0 : jobs.front().number);
      !currencies_match(terms.price.currency, kept))
    return Reason(ReasonCode::currency_of_job, {{"theirs", terms.price.currency}, {"ours", kept}});
  if (!is_limited(request) || jobs.empty()) return why_not_sold(now, request, bid);
  if (std::any_of(jobs.begin(), jobs.end(), [&](const JobId& id) { return covers(now, id, bid); })) return std::nullopt;
  if (auto unsold = why_not_sold(now, request, bid)) return unsold;
  const auto most = payers_terms(request, bid).most();
  const auto shown = [&](Amount amount) {
    return format_money({std::max(amount, Amount{}), site_.or_own(terms.price.currency)});
  };
  if (const auto limit = request.home->run_cost_max; limit < most)
    return Reason(ReasonCode::bid_above_run_cost, {{"most", shown(most)}, {"limit", shown(limit)}});
  const auto* first = origin_.find(jobs.front());
  if (const auto left = first ? left_by_caps(first->record) : std::nullopt; left && *left < most)
    return Reason(ReasonCode::bid_above_max_cost, {{"most", shown(most)}, {"left", shown(*left)}});
  return Reason(ReasonCode::bid_not_covered, {{"most", shown(most)}});
}

// Whether a budget can't pay now: it is closed, awaits a restore, or has a currency that the site no longer uses.
bool Funding::is_blocked(const std::string& budget) const {
  if (budget.empty()) return false;
  const auto* found = budgets_.find(budget);
  if (!recovery_.is_complete()) return true;
  if (found == nullptr) return !is_main_budget(budget);
  return found->closed || !currencies_match(budgets_.currency_of(budget), site_.options.currency);
}

// After a restore, what a job has spent is known only when all hosts have answered.
bool Funding::is_blocked(const JobHome& home) const {
  return is_blocked(home.budget) || (!home.cost_caps.empty() && !recovery_.is_complete());
}

std::optional<Amount> Funding::left_by_caps(const JobRecord& job) const {
  return budgets_.caps().available(caps_of(job), reservations_.passed_on_by(job));
}

Amount Funding::available_to(Now now, const JobRecord& job, Amount voucher_part) const {
  const auto& home = *job.request->home;
  const auto freed = reservations_.passed_on_by(job);
  return std::min({budgets_.available(now, home.budget, freed).value_or(amount_max) + voucher_part,
                   budgets_.available_to_family(home.family, freed).value_or(amount_max),
                   left_by_caps(job).value_or(amount_max), home.run_cost_max});
}

bool Funding::may_ask(Now now, const JobId& id) {
  const auto& job = origin_.find(id)->record;
  if (!is_blocked(*job.request->home)) return true;
  wait(now, job, {}, {}, {});
  return false;
}

bool Funding::covers(Now now, const JobId& id, const HomeOffer& offer) {
  const auto* job = origin_.find(id);
  if (job != nullptr && site_.options.currency.empty() &&
      !currencies_match(offer.terms->price.currency, budgets_.currency_of(*job->record.request->home, id.number)))
    return false;
  if (job == nullptr || !is_limited(*job->record.request)) return job != nullptr;
  if (!may_ask(now, id)) return false;
  if (const auto unsold = why_not_sold(now, *job->record.request, offer)) {
    wait_for_price(now, job->record, *unsold);
    return false;
  }
  const auto terms = payers_terms(*job->record.request, offer);
  // A job that moves gets no voucher promise until its award, so its budget must cover the whole cost.
  const bool needs_all = std::holds_alternative<Delegated>(job->record.state);
  const auto part = needs_all ? Amount{} : subsidy_for(now, *job->record.request, offer).amount;
  const bool is_covered = terms.most() <= std::max(available_to(now, job->record, part), Amount{});
  is_covered ? end_wait(id) : wait(now, job->record, offer.site, terms, terms.most() - part);
  return is_covered;
}

Agreement Funding::agreement_on(Now now, const JobRecord& job, const HomeOffer& offer) const {
  const auto& request = *job.request;
  return {.terms = terms_of(request, offer),
          .budget = request.home->budget,
          .month = site_.month_at(now.wall),
          .family = request.home->family,
          .cost_caps = caps_of(job)};
}

// A run at this site needs a reservation only under a budget or cost limit, since its own record holds its terms.
Shared<Agreement> Funding::award(Now now, const JobId& id, const HomeOffer& offer, Effects& out) {
  const auto& job = origin_.find(id)->record;
  const auto* away = std::get_if<Awarding>(&job.state);
  const bool is_reserved = away != nullptr || is_limited(*job.request);
  if (!is_reserved && !offer.terms->involves_money() && !offer.terms->loan.exists() &&
      !job.request->wishes.tells_pools_apart())
    return {};
  if (auto agreement = agreement_on(now, job, offer); agreement != *last_) last_ = std::move(agreement);
  if (!is_reserved) return last_;
  Reservation reservation{.run = {id, job.epoch},
                          .host = site_.self,
                          .user = person_of(*job.request),
                          .agreement = *last_,
                          .sold_on = sale_of(*job.request, offer)};
  reservation.amount = reservation.payers_terms().most();
  if (away != nullptr) {
    reservation.host = away->host;
    reservation.host_key = site_.peers.identity_of(away->host);
    reservation.host_store = away->host_store;
    if (offer.terms->exists()) reservation.agreement.signature = booking_.sign_award(reservation);
  }
  reservation.promise(subsidy_for(now, *job.request, offer));
  reservations_.awarded(reservation, out);
  if (budgets_.selling().was_ever_set() && !organisation_of(last_->budget).empty())
    booking_.seal(now, {Sale{reservation.run, reservation.sold_on}}, out, reservation.host);
  return last_;
}

void Funding::move(Now now, const JobId& id, const HomeOffer& offer, Effects& out) {
  const auto& job = origin_.find(id)->record;
  if (!is_limited(*job.request)) return;
  const auto agreement = agreement_on(now, job, offer);
  // Count only what releasing the queued run would free: money from an earlier month's allowance has expired.
  const auto* waiting = reservations_.find({id, job.epoch});
  auto passed_on = waiting ? waiting->amount : Amount{};
  if (const auto without = budgets_.available(now, agreement.budget); without && waiting)
    passed_on = *budgets_.available(now, agreement.budget, {waiting}) - *without;
  reservations_.put({.run = {id, job.epoch.next()},
                     .user = person_of(*job.request),
                     .agreement = agreement,
                     .amount = std::max(payers_terms(*job.request, offer).most() - passed_on, Amount{}),
                     .sold_on = sale_of(*job.request, offer)},
                    out);
}

}  // namespace hansa::billing
