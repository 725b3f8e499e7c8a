// The tables of the policy file that weigh fair shares: [weights.sites], [weights.budgets] and [weights.users].
#pragma once

#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

Status read_weights(const toml::table& table, const std::string& file, std::vector<WeightRule>& rules);

}  // namespace hansa::policy_keys
