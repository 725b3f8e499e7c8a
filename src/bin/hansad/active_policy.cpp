#include "src/bin/hansad/active_policy.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "hansa/types/utf8.hpp"
#include "messages/billing.hpp"
#include "messages/policy.hpp"
#include "src/config/policy_file.hpp"
#include "src/telemetry/log.hpp"

namespace hansa {

SiteConfig ActivePolicy::with_pools_of_now(SiteConfig config) const {
  if (pools_of_now_) config.pools = pools_of_now_();
  return config;
}

Result<PolicyRules> ActivePolicy::read_for(const std::string& text, const std::string& name,
                                           const SiteConfig& config) const {
  auto rules = parse_policy(text, name, config.billing.utc_offset_minutes);
  if (!rules) return rules.error();
  auto pools = with_pools_of_now(config).pools;
  for (const auto& declared : config.pools) {  // the same reload may bring it
    if (!pools_come_and_go_ && std::ranges::count(pools, declared.name, &Pool::name) == 0) pools.push_back(declared);
  }
  const auto fits = check_policy(*rules, pools, geteuid() == 0);
  const auto needed = pools_come_and_go_ ? check_policy_accounts(*rules, geteuid() == 0) : fits;
  if (!needed) return make_error(needed.error().kind, concerning(name, needed.error()));
  if (!fits) log_event(LogSeverity::warn, "policy", {{"path", name}, {"text", fits.error().text}});
  return rules;
}

Status ActivePolicy::open(const SiteConfig& config) {
  auto loaded = load(config);
  if (!loaded) return loaded.error();
  auto prices = load_prices(config);
  if (!prices) return prices.error();
  prices_ = std::move(*prices);
  take_up(std::move(*loaded));
  return success();
}

void ActivePolicy::announce_to(Announce announce) {
  const std::lock_guard lock(mutex_);
  announce_ = std::move(announce);
}

Result<LoadedPolicy> ActivePolicy::load(const SiteConfig& config) const {
  const std::lock_guard lock(mutex_);
  LoadedPolicy loaded{.rules = {.utc_offset_minutes = config.billing.utc_offset_minutes},
                      .shown = {.path = config.policy, .text = ""}};
  std::error_code error;
  if (!std::filesystem::exists(config.policy, error)) {
    if (!in_force_.has_file) return loaded;
    return not_found({ReasonCode::policy_missing, {{"path", config.policy}}});
  }
  std::ifstream file(config.policy, std::ios::binary);
  loaded.has_file = true;
  loaded.shown.text = text_of_file({std::istreambuf_iterator<char>(file), {}});
  if (!file) return internal_error({ReasonCode::policy_forbidden, {{"path", config.policy}}});
  auto rules = read_for(loaded.shown.text, config.policy, config);
  if (!rules) return rules.error();
  loaded.rules = std::move(*rules);
  return loaded;
}

void ActivePolicy::take_up(LoadedPolicy loaded) {
  const std::lock_guard lock(mutex_);
  in_force_ = std::move(loaded);
  renew();
}

void ActivePolicy::renew() {
  policy_ = make_policy(with_prices(in_force_.rules, prices_));
  if (announce_) announce_(policy_);
}

std::shared_ptr<const Policy> ActivePolicy::policy() const {
  const std::lock_guard lock(mutex_);
  return policy_;
}

Result<std::shared_ptr<const Policy>> ActivePolicy::read_draft(const SiteConfig& config,
                                                               const std::string& text) const {
  auto rules = read_for(text, "the draft", config);
  if (!rules) return rules.error();
  const std::lock_guard lock(mutex_);
  return make_policy(with_prices(std::move(*rules), prices_));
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
    return ShownPolicy{in_force_.shown.path, in_force_.shown.text + remark_on(prices_)};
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
