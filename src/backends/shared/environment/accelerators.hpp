// Which environment variables tell a program which accelerators of its machine are its own: one table of vendors.
//
// A runtime that does not find its variable uses every device of the machine. A job without accelerators therefore has
// all variables of the table, each with the value that its runtime reads as "none". The table has what the vendors'
// documentation says or, where that is silent, what their own runtimes do.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hansa {

inline constexpr std::string_view device_numbers = "#";  // stands for "2,5": the job's devices
inline constexpr std::string_view not_set = "-";         // the variable is removed

struct DeviceVariable {
  std::string_view name;
  std::string_view with;     // its value for a job that has devices of this vendor
  std::string_view without;  // its value for a job that has no accelerators
};

struct AcceleratorVendor {
  std::string_view name;
  std::array<std::string_view, 3> words;  // one of them is part of the model of such a pool, in any case
  std::string_view node;                  // its devices below /dev; '#' stands for a number
  std::array<DeviceVariable, 3> variables;
};

std::span<const AcceleratorVendor> accelerator_vendors();
// By the vendor's name or by a chip of its own; null for an unknown model.
const AcceleratorVendor* find_vendor(std::string_view model);
// NVIDIA for an unknown model, of which the operator is warned: several vendors' runtimes read the same variable.
const AcceleratorVendor& vendor_of(std::string_view model);
// Those that hold the numbers of a job's devices.
std::vector<std::string_view> accelerator_variables(std::string_view model);

using EnvironmentMap = std::map<std::string, std::string>;
// Replaces whatever the environment says of devices, such as the submitter's own choice.
void show_accelerators(std::string_view model, const std::vector<std::uint32_t>& devices, EnvironmentMap& environment);
void hide_accelerators(EnvironmentMap& environment);

// "CUDA_VISIBLE_DEVICES=2", "CUDA_VISIBLE_DEVICES=5": the devices that an environment of "NAME=value" shows to a job.
std::vector<std::string> devices_shown(const std::vector<std::string>& environment);

// The device nodes of accelerators in `folder`, which is /dev outside of tests.
std::vector<std::string> accelerator_nodes(const std::string& folder);

}  // namespace hansa
