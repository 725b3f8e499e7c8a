// The environment variables that tell a program which accelerators of its machine are its own.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "src/node/accelerators/vendors.hpp"

namespace hansa {

std::vector<std::string_view> accelerator_variables(std::string_view model);

using EnvironmentMap = std::map<std::string, std::string>;
// Sets the variables to `devices`, and drops all earlier values, such as the submitter's CUDA_VISIBLE_DEVICES.
void show_accelerators(std::string_view model, const std::vector<std::uint32_t>& devices, EnvironmentMap& environment);
void hide_accelerators(EnvironmentMap& environment);

// Lists each device that the environment shows to a job as one entry: "CUDA_VISIBLE_DEVICES=2".
std::vector<std::string> devices_shown(const std::vector<std::string>& environment);

std::vector<std::string> accelerator_nodes(const std::string& folder);

}  // namespace hansa
