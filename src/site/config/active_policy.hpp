// The policy that is in force, and the text that it was read from.
//
// A reload is in two steps, so that a daemon that takes up several things at once takes up all of them or none:
// allows() checks, and take_up() can't fail.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "src/site/config/changed_prices.hpp"
#include "src/site/config/policy_access.hpp"
#include "src/site/config/policy_verdict.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

class ActivePolicy {
 public:
  using Announce = std::function<void(std::shared_ptr<const Policy>)>;

  // Before open(), where pools change.
  void follow_pools(std::function<std::vector<Pool>()> pools_of_now) { pools_of_now_ = std::move(pools_of_now); }
  // At the start: takes up the policy and the changed prices. With `declines_guests`, no rule lets a guest in.
  Status open(const JudgedPolicy& policy, const SiteConfig& config, bool declines_guests);
  // Each later policy is announced, in order.
  void announce_to(Announce announce);

  // Whether `policy`, which fits the files as `written`, may replace the one in force while the daemon runs.
  Status allows(const JudgedPolicy& policy, const SiteConfig& written) const;
  void take_up(const JudgedPolicy& policy, const SiteConfig& written);

  std::vector<Reason> unknown_pools(const std::set<std::string>& known) const;
  std::shared_ptr<const Policy> policy() const;  // null: everybody is taken in
  PolicyAccess access(const SiteConfig& config);

 private:
  SiteConfig with_pools_of_now(SiteConfig config) const;
  void renew();  // under the mutex
  Result<std::shared_ptr<const Policy>> read_draft(const SiteConfig& config, const std::string& text) const;
  Result<PriceList> change_price(const SiteConfig& config, const std::string& pool, std::optional<PoolPrice> price);

  std::mutex changing_prices_;  // held while the disk works, which readers must not wait for
  mutable std::mutex mutex_;
  JudgedPolicy in_force_;
  std::string path_;
  SiteConfig started_with_;
  ChangedPrices prices_;
  std::shared_ptr<const Policy> policy_;
  Announce announce_;
  std::function<std::vector<Pool>()> pools_of_now_;
  bool declines_guests_ = false;
};

}  // namespace hansa
