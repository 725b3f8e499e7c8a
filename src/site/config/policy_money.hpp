#pragma once

#include <functional>
#include <string>

#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

// A key for an amount of money. `take` gets the amount in millionths of the currency's unit.
Key amount_key(const char* name, std::function<void(std::int64_t)> take);

Status read_prices(const toml::table& table, const std::string& file, PolicyRules& rules);
Status read_credit(const toml::table& table, const std::string& file, PolicyRules& rules);

}  // namespace hansa::policy_keys
