#include "src/site/config/active_policy.hpp"

#include <unistd.h>

#include <algorithm>

#include "messages/billing.hpp"
#include "messages/config.hpp"
#include "messages/policy.hpp"
#include "src/site/config/policy_advice.hpp"
#include "src/site/config/policy_file.hpp"

namespace hansa {

SiteConfig ActivePolicy::with_pools_of_now(SiteConfig config) const {
  if (pools_of_now_) config.pools = pools_of_now_();
  return config;
}

Status ActivePolicy::open(const JudgedPolicy& policy, const SiteConfig& config, bool declines_guests) {
  auto prices = load_prices(config);
  if (!prices) return prices.error();
  prices_ = std::move(*prices);
  started_with_ = config;
  declines_guests_ = declines_guests;
  take_up(policy, config);
  return success();
}

void ActivePolicy::announce_to(Announce announce) {
  const std::lock_guard lock(mutex_);
  announce_ = std::move(announce);
}

Status ActivePolicy::allows(const JudgedPolicy& policy, const SiteConfig& written) const {
  const std::lock_guard lock(mutex_);
  // On a full disk, nothing but this daemon may remember that there was a file.
  if (policy.source == JudgedPolicy::Source::none && in_force_.source != JudgedPolicy::Source::none)
    return not_found({ReasonCode::policy_missing, {{"path", written.policy}}});
  if (policy.text == in_force_.text || !started_with_.backend.traits().pools_from.empty()) return success();
  for (const auto& pool : started_with_.pools) {
    if (std::ranges::count(written.pools, pool.name, &Pool::name) == 0)
      return refusal({ReasonCode::reload_needs_restart, {{"pool", pool.name}}});
  }
  return success();
}

void ActivePolicy::take_up(const JudgedPolicy& policy, const SiteConfig& written) {
  keep_last_policy(policy, started_with_);
  // The site's offset changes only at a restart, as its months do.
  auto rules = parse_policy(policy.text, written.policy, started_with_.billing.utc_offset_minutes);
  const std::lock_guard lock(mutex_);
  in_force_ = policy;
  if (rules) in_force_.rules = std::move(*rules);
  path_ = written.policy;
  renew();
}

void ActivePolicy::renew() {
  auto rules = with_prices(in_force_.rules, prices_);
  if (declines_guests_) rules.guests.insert(rules.guests.begin(), {.name = "protection-lost", .accept = false});
  policy_ = make_policy(std::move(rules));
  if (announce_) announce_(policy_);
}

std::vector<Reason> ActivePolicy::unknown_pools(const std::set<std::string>& known) const {
  const std::lock_guard lock(mutex_);
  return unknown_pools_in(in_force_.rules, known);
}

std::shared_ptr<const Policy> ActivePolicy::policy() const {
  const std::lock_guard lock(mutex_);
  return policy_;
}

Result<std::shared_ptr<const Policy>> ActivePolicy::read_draft(const SiteConfig& config,
                                                               const std::string& text) const {
  auto draft = judge_policy(text, "the draft", config, ::geteuid());
  if (!draft) return draft.error();
  const std::lock_guard lock(mutex_);
  return make_policy(with_prices(std::move(draft->rules), prices_));
}

Result<PriceList> ActivePolicy::change_price(const SiteConfig& config, const std::string& pool,
                                             std::optional<PoolPrice> price) {
  const std::lock_guard one_change(changing_prices_);
  auto prices = prices_;
  if (prices.erase(pool) == 0 && std::ranges::count(with_pools_of_now(config).pools, pool, &Pool::name) == 0)
    return not_found(ReasonCode::price_pool_unknown);
  if (price) prices[pool] = *price;
  if (auto saved = save_prices(prices, config); !saved) return saved.error();
  const std::lock_guard lock(mutex_);
  prices_ = std::move(prices);
  renew();
  return price_list(in_force_.rules, prices_, with_pools_of_now(config));
}

PolicyAccess ActivePolicy::access(const SiteConfig& config) {
  const auto show = [this] {
    const std::lock_guard lock(mutex_);
    return ShownPolicy{path_, in_force_.text + remark_on(prices_)};
  };
  const auto prices = [this, config] {
    const std::lock_guard lock(mutex_);
    return price_list(in_force_.rules, prices_, with_pools_of_now(config));
  };
  return {.read = std::bind_front(&ActivePolicy::read_draft, this, config),
          .show = show,
          .prices = prices,
          .change_price = std::bind_front(&ActivePolicy::change_price, this, config)};
}

}  // namespace hansa
