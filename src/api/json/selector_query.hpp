// A JobSelector as the parameters of a request. The command writes them, and the gateway reads them.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hansa/types/job_selector.hpp"
#include "hansa/types/reason.hpp"

namespace hansa::gateway {

using Parameters = std::vector<std::pair<std::string, std::string>>;

// How many jobs one cancellation may name. Taking a task out of a long array takes up to a millisecond.
inline constexpr std::size_t named_jobs_max = 1'000;

// A daemon of release 0.5.0 or older ignores some of them, and then lists more jobs, never fewer.
Parameters selector_parameters(const JobSelector& selector);

// Returns what is wrong, if anything. It skips the parameters that are not a selector's.
Reason read_selector(const Parameters& parameters, JobSelector& selector);
std::vector<std::string> states_in(const Parameters& parameters);
bool is_selector_parameter(std::string_view name);

// As parse_job_name(), but a number alone is a name with an empty site. The second function is its reverse.
Result<JobName> parse_job_word(std::string_view word);
std::string job_word(const JobName& name);

}  // namespace hansa::gateway
