#include "protocol/controller/hosting/reclaimer.hpp"

#include <algorithm>

#include "messages/lending.hpp"
#include "protocol/market/aims.hpp"

namespace hansa {
namespace {

// The journal's fact "reclaimed/POOL" holds the time until which that pool lends nothing.
constexpr std::string_view reclaim_fact = "reclaimed/";

WallTime wall_time_at(Now now, Instant at) {
  return {now.wall.unix_ms + (at - now.instant) / std::chrono::milliseconds(1)};
}

bool holds_loan(const Host::Run& run) {
  return run.record.agreement->terms.loan.exists() && run.record.state <= RunState::started && !run.collecting;
}

// The pool in which a run is lent. Empty on rented nodes, which their owner can't take back.
std::string lending_pool(const Host::Run& run) {
  const auto& terms = run.record.agreement->terms;
  return terms.rental.empty() ? terms.pool : "";
}

}  // namespace

void Reclaimer::restore(Now now, const std::map<std::string, std::uint64_t>& facts) {
  for (const auto& [name, value] : facts) {
    const WallTime until{static_cast<std::int64_t>(value)};
    if (!name.starts_with(reclaim_fact) || until <= now.wall) continue;
    ordered_[name.substr(reclaim_fact.size())] = instant_of(now, until);
    policy_.lending().paused.insert(name.substr(reclaim_fact.size()));
  }
  for (const auto& [key, run] : host_.runs()) policy_.lending().has_begun |= holds_loan(run);
}

void Reclaimer::follow(Now now, const std::vector<Host::Change>& changes, Effects& out) {
  for (const auto& change : changes) follow(now, change.run, out);
}

void Reclaimer::follow_all(Now now, Effects& out) {
  for (auto each = tenants_.begin(); each != tenants_.end();) follow(now, RunKey(each++->first), out);
}

void Reclaimer::follow(Now now, const RunKey& key, Effects& out) {
  const auto* run = host_.find(key);
  if (run == nullptr || !holds_loan(*run)) {
    if (tenants_.erase(key) == 0) return;
    notices_.clear(key);
    return planner_.loans().end_loan(key);
  }
  const auto& tenant = tenants_[key];
  if (Host::is_lent(*run) && !lending_pool(*run).empty()) {
    planner_.loans().put_loan(key, loan_of(now, *run, tenant));
  } else if (const auto& pool = lending_pool(*run); policy_.lending().paused.contains(pool)) {
    host_.give_back(now, key, ReturnReason::drained, {ReasonCode::lending_paused, {{"pool", pool}}}, out);
  }
  arm(*run, tenant);
}

LentRun Reclaimer::loan_of(Now now, const Host::Run& run, const Tenant& tenant) const {
  const auto& terms = run.record.agreement->terms;
  const auto left = run.record.stopping ? Duration{0} : Host::notice_left(now, run);
  const auto rule = policy_.lending_for(*run.record.request, terms.pool);
  return {.reclaimable_at = Host::reclaimable_at(run),
          .notice = terms.loan.notice,
          .yields_to = rule ? rule->yields_to : Duration{0},
          .saved_at = std::max(run.since, tenant.saved_at),
          .ends_at = left ? now.instant + *left : run.since + std::min(terms.time_limit, forever),
          .is_leaving = left.has_value()};
}

void Reclaimer::checkpoint_made(Now now, const RunKey& key, Effects& out) {
  const auto tenant = tenants_.find(key);
  if (tenant == tenants_.end()) return;
  tenant->second.saved_at = now.instant;
  follow(now, key, out);
}

// --- Notices --------------------------------------------------------------------------------------------------------

void Reclaimer::vacate(const RunKey& key, Instant gone_by, const Reason& why) {
  const auto* run = host_.find(key);
  if (run == nullptr || !holds_loan(*run)) return;
  auto& tenant = tenants_[key];
  tenant.gone_by = gone_by;
  tenant.why = why;
  arm(*run, tenant);
}

void Reclaimer::arm(const Host::Run& run, const Tenant& tenant) {
  const auto& record = run.record;
  const auto gone_by = ordered_.contains(lending_pool(run)) ? run.since : tenant.gone_by;
  if (gone_by >= end_of_time || !Host::is_lent(run) || record.stopping || record.outcome->noticed.known())
    return notices_.clear(record.key);
  notices_.set(record.key, std::max(Host::reclaimable_at(run), gone_by - record.agreement->terms.loan.notice));
}

void Reclaimer::give_notices(Now now, Effects& out) {
  for (const auto& key : planner_.loans().take_notices()) host_.reclaim(now, key, ReasonCode::reclaimed_for_job, out);
  for (const auto& key : notices_.take_due(now.instant)) {
    const bool is_ordered = ordered_.contains(lending_pool(*host_.find(key)));
    host_.reclaim(now, key, is_ordered ? Reason(ReasonCode::reclaimed_by_operator) : tenants_.at(key).why, out);
  }
  if (std::erase_if(ordered_, [&](const auto& pool) { return pool.second <= now.instant; }) > 0)
    update_pauses(now, out);
}

std::optional<Instant> Reclaimer::deadline() const {
  auto first = notices_.next();
  for (const auto& [pool, until] : ordered_) first = std::min(first.value_or(until), until);
  return first;
}

// --- Pauses ---------------------------------------------------------------------------------------------------------

void Reclaimer::learn(Now now, const LoadReported& load, Effects& out) {
  std::set<std::string> wanted;
  for (const auto& waits : load.owners_wait) wanted.insert(waits.pool);
  const bool has_new_orders = extend_orders_to_new_pools();
  if (std::exchange(wanted_, wanted) != wanted || has_new_orders) update_pauses(now, out);
}

// A pool that is split off from a paused pool inherits the pause.
bool Reclaimer::extend_orders_to_new_pools() {
  const auto seen = std::exchange(seen_, {});
  const auto before = ordered_.size();
  for (const auto& pool : planner_.pools()) {
    seen_.insert(pool.name);
    for (const auto& earlier : pool.derived_from) {
      if (!seen.contains(pool.name) && ordered_.contains(earlier)) ordered_.emplace(pool.name, ordered_.at(earlier));
    }
  }
  return ordered_.size() > before;
}

Reclaimed Reclaimer::leaving(Now now, const std::string& pool) const {
  Reclaimed answer{.free_at = now.wall};
  for (const auto& [key, tenant] : tenants_) {
    const auto* run = host_.find(key);
    if (run == nullptr || run->record.state != RunState::started || lending_pool(*run) != pool) continue;
    const auto loan = loan_of(now, *run, tenant);
    const auto gone = std::min(loan.ends_at, std::max(now.instant, loan.reclaimable_at) + loan.notice);
    answer.free_at = std::max(answer.free_at, wall_time_at(now, gone));
    ++answer.runs;
  }
  return answer;
}

ApiReply Reclaimer::order(Now now, const std::string& pool_name, Duration pause, Effects& out) {
  Reclaimed all{.free_at = now.wall};
  std::string names;
  for (const auto& pool : planner_.pools()) {
    names += (names.empty() ? "" : ", ") + pool.name;
    if (!pool.is_called(pool_name) && !pool.is_derived_from(pool_name)) continue;
    const auto here = pause > Duration{0} ? leaving(now, pool.name) : all;
    const auto until = ordered_[pool.name] = instant_of(now, here.free_at) + pause;
    if (pause <= Duration{0}) ordered_.erase(pool.name);
    const auto lends_at = wall_time_at(now, until);
    out.persist.emplace_back(
        PutFact{std::string(reclaim_fact) + pool.name, static_cast<std::uint64_t>(lends_at.unix_ms)});
    all = {all.runs + here.runs, std::max(all.free_at, here.free_at), std::max(all.lends_at, lends_at)};
  }
  if (!all.lends_at.known())
    return not_found({ReasonCode::no_pool_to_reclaim, {{"pool", pool_name}, {"pools", names}}});
  update_pauses(now, out);
  return ApiAnswer{all};
}

void Reclaimer::update_pauses(Now now, Effects& out) {
  auto paused = wanted_;
  for (const auto& [pool, until] : ordered_) paused.insert(pool);
  auto& lending = policy_.lending();
  has_resumed_ = has_resumed_ || (lending.has_begun && !std::ranges::includes(paused, lending.paused));
  lending.paused = std::move(paused);
  follow_all(now, out);
}

}  // namespace hansa
