// The policy that is in force, and the text that it was read from.
//
// A reload is in two steps, so that a daemon that takes up several things at once takes up all of them or none: load()
// reads and checks, take_up() can't fail.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "src/bin/hansad/changed_prices.hpp"
#include "src/config/site_config.hpp"
#include "src/gateway/access/policy_access.hpp"

namespace hansa {

struct LoadedPolicy {
  PolicyRules rules;
  ShownPolicy shown;
  bool has_file = false;
};

class ActivePolicy {
 public:
  using Announce = std::function<void(std::shared_ptr<const Policy>)>;

  // Before open(), where pools change. If they `come_and_go`, rules may name a pool that is away.
  void follow_pools(std::function<std::vector<Pool>()> pools_of_now, bool come_and_go) {
    pools_of_now_ = std::move(pools_of_now);
    pools_come_and_go_ = come_and_go;
  }
  // At the start: takes up the policy file and the changed prices.
  Status open(const SiteConfig& config);
  // Each later policy is announced, in order.
  void announce_to(Announce announce);

  // Of the file that `config` names. A file that is gone is a mistake once there was one: an operator who moves it by
  // accident must not let everybody in.
  Result<LoadedPolicy> load(const SiteConfig& config) const;
  void take_up(LoadedPolicy loaded);

  std::shared_ptr<const Policy> policy() const;  // null: everybody is taken in
  PolicyAccess access(const SiteConfig& config);

 private:
  SiteConfig with_pools_of_now(SiteConfig config) const;
  Result<PolicyRules> read_for(const std::string& text, const std::string& name, const SiteConfig& config) const;
  void renew();  // under the mutex
  Result<std::shared_ptr<const Policy>> read_draft(const SiteConfig& config, const std::string& text) const;
  Result<PriceList> change_price(const SiteConfig& config, const std::string& pool, std::optional<PoolPrice> price);

  std::mutex changing_prices_;  // held while the disk works, which readers must not wait for
  mutable std::mutex mutex_;
  LoadedPolicy in_force_;
  ChangedPrices prices_;
  std::shared_ptr<const Policy> policy_;
  Announce announce_;
  std::function<std::vector<Pool>()> pools_of_now_;
  bool pools_come_and_go_ = false;
};

}  // namespace hansa
