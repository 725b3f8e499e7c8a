// What the gateway asks about policy files, whose language it does not know. Any thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "hansa/policy.hpp"
#include "hansa/types/result.hpp"
#include "messages/gateway.hpp"

namespace hansa {

struct ShownPolicy {
  std::string path;
  std::string text;  // of the one in force
};

// Of a unit for an hour.
struct PoolPrice {
  static constexpr double most = 1e9;
  double list = 0;
  std::optional<double> own;  // for this site's users
};

struct PricedPool {
  std::string pool;
  std::string model;
  PoolPrice in_force;
  PoolPrice configured;  // by the operator's files
  bool is_changed = false;
};

struct PriceList {
  std::string currency;
  bool has_rules = false;  // some hours or guests have other prices
  std::vector<PricedPool> pools;
};

struct Reloaded {
  std::vector<std::string> restart_needed;  // the changed keys that a reload does not take up
  std::vector<Reason> warnings;
};

struct PolicyAccess {
  // Puts the site's files in force: all of them, or none. Waits for the disk. `actor` is for the audit log.
  std::function<Result<Reloaded>(const std::string& actor)> reload = [](const std::string&) -> Result<Reloaded> {
    return refusal(ReasonCode::policies_unavailable);
  };
  // Null for rules that take in everybody.
  std::function<Result<std::shared_ptr<const Policy>>(const std::string& text)> read =
      [](const std::string&) -> Result<std::shared_ptr<const Policy>> {
    return refusal(ReasonCode::policies_unavailable);
  };
  std::function<ShownPolicy()> show = [] { return ShownPolicy{}; };
  std::function<PriceList()> prices = [] { return PriceList{}; };
  // Waits for the disk. Without a price, the configured one holds again.
  std::function<Result<PriceList>(const std::string& pool, std::optional<PoolPrice>)> change_price =
      [](const std::string&, std::optional<PoolPrice>) -> Result<PriceList> {
    return refusal(ReasonCode::prices_fixed);
  };
};

}  // namespace hansa
