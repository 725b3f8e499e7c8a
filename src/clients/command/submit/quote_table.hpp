// What `submit --test-only` shows: which sites would take the job, when and at what price.
#pragma once

#include <cstddef>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa::client {

Result<int> print_quote(const std::string& body, bool json, bool coloured);

// The choice alone, on standard error, as sbatch --test-only says it.
Result<int> say_quote(const std::string& body);
// For `hansa quote`: the most that the job can cost at each site, and what its budget then has left.
Result<int> print_costs(const std::string& body, std::size_t tasks, bool coloured);

// For a table that has "hidden" in place of its prices.
std::string why_prices_are_hidden();

}  // namespace hansa::client
