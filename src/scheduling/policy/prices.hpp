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

// By the pool's name, else by the longest pattern that means it.
std::optional<double> price_in(const std::map<std::string, double>& prices, const std::string& pool);
// Likewise, and else that of the pool from which it was derived. A pattern such as "*", which takes in that pool too
// without spelling out its name, is not meant for the derived pool itself: it may raise that price, but not lower it.
std::optional<double> price_in(const std::map<std::string, double>& prices, const Pool& pool);

// The price of a unit and hour, averaged over the run. At each moment the first rule that holds sets it.
double average_price(const PolicyRules& rules, const PricedRun& run);

// The moments between these two at which a rule may begin or end to hold, ascending.
std::vector<WallTime> edges_of_prices(const PolicyRules& rules, WallTime from, WallTime until);

}  // namespace hansa
