#include "protocol/controller/placement/market_facts.hpp"

#include "protocol/billing/billing.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/market/call.hpp"

namespace hansa {

LinkFacts MarketFacts::link(const SiteName& site) const {
  LinkFacts facts{.connected = membership_.reach(site) == Reach::own_link};
  if (const auto* member = membership_.find(site)) {
    facts.state = member->state;
    facts.rtt = member->rtt.smoothed();
  }
  facts.bytes_per_second = speeds_.bytes_per_second(site);
  return facts;
}

std::optional<Reason> MarketFacts::why_no_files(const JobRequest& request, const SiteName& site) const {
  const auto port = closed_ports_.find(site);
  if (port == closed_ports_.end()) return std::nullopt;
  const bool has_files = request.has_inputs(false) || request.may_send_volumes() || request.home->sends_users_files() ||
                         !request.checkpoint.empty();
  return has_files ? std::optional(reason_of(port->second)) : std::nullopt;
}

// A stalled link also loses the long award or the results of a job without inputs, so that site is its last choice.
Duration MarketFacts::expected_delay(const SiteName& site, Instant now) const {
  constexpr Duration until_repaired = std::chrono::hours(7 * 24);
  if (const auto port = closed_ports_.find(site); port != closed_ports_.end() && port->second.is_stalled)
    return until_repaired;
  return promises_.reputation().expected_delay(now, site);
}

// A job never runs at a centre, so the rules judge the regions behind it instead.
std::optional<Reason> MarketFacts::why_not_sent(const JobRequest& request, const SiteName& site) const {
  if (const auto* member = membership_.find(site); member && has_centre_label(member->record->value.labels))
    return std::nullopt;
  return policy_.why_not_sent(request, site);
}

std::optional<Reason> MarketFacts::why_not_paid(Now now, const Call& call, const SiteName& site, const Bid& bid) {
  return billing_.funding.why_not_taken(
      now, *call.request, call.jobs,
      {.site = site, .pool = bid.pool, .price_per_hour = bid.price_per_hour, .terms = bid.terms});
}

bool MarketFacts::resells(const JobRequest& request) const {
  return billing_.budgets.selling().has_prices_for(request.user);
}

double MarketFacts::selling_price(const JobRequest& request, const HomeOffer& offer) const {
  return billing_.funding.payers_price_per_hour(request, offer);
}

std::vector<ModelSpeed> MarketFacts::speeds_of(const JobRequest& request) const {
  if (!request.wishes.speeds.empty()) return request.wishes.speeds;
  return models_.of(request, [this](const SiteName& site, const std::string& name) {
    const auto* member = membership_.find(site);
    const Pool* pool = nullptr;
    if (site == self_) {
      pool = billing::pool_named(planner_.pools(), name);
    } else if (member != nullptr) {
      pool = billing::pool_named(member->record->value.pools, name);
    }
    return pool != nullptr ? pool->model : std::string();
  });
}

double MarketFacts::tasks_behind(const JobId& job) const {
  const auto* array = job.task == JobId::no_task ? nullptr : origin_.find({.store = job.store, .number = job.number});
  if (array == nullptr) return 0;
  const auto active = std::max<std::size_t>(1, origin_.active_tasks(array->record.id));
  return static_cast<double>(array->record.array->tasks.size()) / static_cast<double>(active);
}

std::optional<Instant> MarketFacts::home_start(const JobId& id, Instant now) {
  const auto* job = origin_.find(id);
  if (!job) return std::nullopt;
  // Lent runs are being preempted for the job at its host, so it must not move.
  if (const auto& told = job->dealings->progress; told && (*told)->queue.reclaims && !promises_.overdue(now, id))
    return std::nullopt;
  if (const auto away = promises_.waiting(now, id)) return away->start;
  const RunKey key{.job = id, .epoch = job->record.epoch};
  const auto* run = host_.find(key);
  if (!run || !host_.is_queued(*run) || planner_.facts_of(key).reclaims) return std::nullopt;
  return planner_.expected_start(key, now);
}

}  // namespace hansa
