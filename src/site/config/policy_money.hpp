// The tables of the policy file that speak of money: [prices] and [credit].
#pragma once

#include <functional>
#include <string>

#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

// Gives millionths.
Key amount_key(const char* name, std::function<void(std::int64_t)> take);

Status read_prices(const toml::table& table, const std::string& file, PolicyRules& rules);
Status read_credit(const toml::table& table, const std::string& file, PolicyRules& rules);

}  // namespace hansa::policy_keys
