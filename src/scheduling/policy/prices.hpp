// Prices that depend on the hour, the day and the origin.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "src/scheduling/policy/lineage.hpp"
#include "src/scheduling/policy/rules.hpp"

namespace hansa {

struct PricedRun {
  Lineage pool;
  std::string_view origin;  // empty: this site, for which rules that name sites never hold
  double list_price = 0;
  WallTime start;
  Duration length{0};
};

// The price under the pool's name, or else under the longest pattern that matches it.
std::optional<double> price_in(const std::map<std::string, double>& prices, const std::string& pool);
// Like the above, but falls back to the pool from which this one was derived. A pattern such as "*", which matches that
// pool too without spelling out its name, may raise the inherited price but not lower it.
std::optional<double> price_in(const std::map<std::string, double>& prices, const Pool& pool);

// The price of a unit and hour, averaged over the run. At each moment the first rule that holds sets it.
double average_price(const PolicyRules& rules, const PricedRun& run);

// The moments between `from` and `until` at which a price rule may begin or cease to hold, ascending.
std::vector<WallTime> edges_of_prices(const PolicyRules& rules, WallTime from, WallTime until);

}  // namespace hansa
