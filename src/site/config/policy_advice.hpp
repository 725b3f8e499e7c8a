// Finds likely mistakes in a valid policy: names that match nothing, and keys under the wrong table.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "hansa/types/reason.hpp"
#include "src/scheduling/policy/rules.hpp"

namespace hansa {

// One reason for each name or pattern that matches none of the known ones.
std::vector<Reason> unknown_pools_in(const PolicyRules& rules, const std::set<std::string>& pools);
std::vector<Reason> unknown_sites_in(const PolicyRules& rules, const std::set<std::string>& sites);

// Whether the keys of a table, such as "[credit]", are names that the operator chooses.
bool has_free_keys(const std::string& table);
// Finds settings that were appended to a table with free keys, where they parse as names and have no effect.
std::vector<Reason> misplaced_policy_keys(const PolicyRules& rules);

// Finds the ranges in [network] allow that no guest can reach.
std::vector<Reason> futile_ranges_in(const PolicyRules& rules);

// Where a setting of this name belongs, as in "below [guests], [send]". Empty if the policy has no such setting.
Reason place_of_policy_key(const std::string& key);

}  // namespace hansa
