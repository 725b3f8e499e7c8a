// Rebuilds the options that would submit a job again. The table in submit_options.cpp names each option's function.
#pragma once

#include <tuple>

#include "hansa/types/job.hpp"

namespace hansa::client {

// Omits default values, the job's dependencies, and what the job's JSON shows anyway: size, time limit and image.
std::vector<NamedOption> options_to_submit_again(const JobRequest& request, const JobPayload& payload);

// The values with which to pass one option, one for each occurrence. A flag that is set has one empty value.
using OptionValues = std::vector<std::string>;
using RepeatOption = OptionValues(const JobRequest& request, const JobPayload& payload);

RepeatOption repeat_pflops, repeat_gpu_memory, repeat_pools, repeat_labels, repeat_prefer, repeat_speeds,
    repeat_deadline, repeat_max_cost, repeat_within, repeat_datasets, repeat_mounts, repeat_output_datasets,
    repeat_workspace, repeat_workspace_copy, repeat_idle, repeat_on_partition, repeat_lease, repeat_reclaimable;

OptionValues option_values(bool is_set);
OptionValues option_values(std::uint32_t number);
OptionValues option_values(const std::string& text);
OptionValues option_values(const std::vector<std::string>& items);
OptionValues option_values(const std::vector<SiteName>& sites);
template <class Value>
OptionValues option_values(const std::optional<Value>& value) {
  return value ? option_values(*value) : OptionValues{};
}

template <class Value, class Part>
const Value& field_of_job(Value Part::*field, const JobRequest& request, const JobPayload& payload) {
  const LaunchOptions& launch = payload.passed_through;
  const auto parts =
      std::tie(request, request.resources, request.wishes, *request.home, payload, payload.passed_through, launch);
  return std::get<const Part&>(parts).*field;
}

// Rebuilds an option whose value is stored in a single field of the job, such as &PlacementWishes::region.
template <auto Field>
OptionValues repeat_field(const JobRequest& request, const JobPayload& payload) {
  return option_values(field_of_job(Field, request, payload));
}

}  // namespace hansa::client
