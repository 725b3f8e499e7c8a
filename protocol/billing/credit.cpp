#include "protocol/billing/credit.hpp"

#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {

std::optional<Amount> Credit::limit_of(const SiteName& origin) const {
  const auto limit = site_.policy ? site_.policy->credit_limit(origin) : std::nullopt;
  return limit ? std::optional(Amount{*limit}) : std::nullopt;
}

CreditView Credit::view(const SiteName& origin, const IdentityKey& key) const {
  CreditView credit{.origin = origin, .limit = limit_of(origin), .is_gone = site_.peers.identity_of(origin) != key};
  for (const auto& id : lists_.with(key)) {
    const auto& record = lists_.at(id);
    if (lists_.is_host(record.list) && currencies_match(record.list.currency, site_.options.currency))
      credit.unpaid += record.sum - bills_.totals(id).paid;
  }
  const auto live = metering_.live().find(origin);
  if (live != metering_.live().end() && keeps(MoneyRule::credit_counts_live_runs)) credit.live = live->second;
  if (site_.passed != nullptr) credit.live += site_.passed->most_of_open_runs(origin);
  credit.live += rentals_.still_due(key);
  return credit;
}

// A restored host grants no credit until the origin has sent its lists back, since only they show what is owed.
std::optional<Reason> Credit::refuse(const SiteName& origin, Amount more) const {
  const auto limit = limit_of(origin);
  if (!limit || more.is_zero()) return std::nullopt;
  const auto credit = view(origin, site_.peers.identity_of(origin));
  const auto left = recovery_.awaits(origin) ? Amount{} : std::max(Amount{}, *limit - credit.unpaid - credit.live);
  if (more <= left) return std::nullopt;
  const auto text = [this](Amount amount) { return format_money({amount, site_.options.currency}); };
  return Reason(ReasonCode::credit_limit, {{"most", text(more)}, {"left", text(left)}, {"limit", text(*limit)}});
}

// An origin never says that a declined job has stopped waiting, so held() reports a decline for only ten minutes.
void Credit::note_declined(Now now, const SiteName& origin, Amount most) {
  auto& last = declined_[origin];
  last = {now.instant < last.until ? last.since : now.wall, now.instant + std::chrono::minutes(10), most};
}

std::map<SiteName, WallTime> Credit::held(Now now) const {
  std::map<SiteName, WallTime> origins;
  for (const auto& [origin, last] : declined_) {
    if (now.instant < last.until && refuse(origin, last.most)) origins[origin] = last.since;
  }
  return origins;
}

// An origin's debt stays listed after it has left the federation, even if a new site has taken its name.
std::vector<CreditView> Credit::views() const {
  std::vector<CreditView> credits;
  std::set<std::pair<SiteName, IdentityKey>> origins;
  for (const auto& origin : site_.trading_peers()) origins.emplace(origin, site_.peers.identity_of(origin));
  for (const auto& [id, record] : lists_.all()) {
    if (record.list.origin != site_.self) origins.emplace(record.list.origin, record.list.origin_key);
  }
  for (const auto& [origin, key] : origins) {
    auto credit = view(origin, key);
    if ((credit.limit && !credit.is_gone) || !credit.unpaid.is_zero() || !credit.live.is_zero())
      credits.push_back(std::move(credit));
  }
  return credits;
}

}  // namespace hansa::billing
