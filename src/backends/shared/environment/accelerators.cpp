#include "src/backends/shared/environment/accelerators.hpp"

#include <algorithm>

#include "src/backends/shared/environment/allocation_text.hpp"
#include "src/node/accelerators/cards.hpp"

namespace hansa {
namespace {

template <class Visit>
void each_variable(Visit visit) {
  for (const auto& vendor : accelerator_vendors()) {
    for (const auto& variable : vendor.variables) {
      if (!variable.name.empty()) visit(variable);
    }
  }
}

void put(std::string_view name, std::string_view value, EnvironmentMap& environment) {
  if (value == not_set) {
    environment.erase(std::string(name));
  } else {
    environment[std::string(name)] = value;
  }
}

}  // namespace

std::vector<std::string_view> accelerator_variables(std::string_view model) {
  std::vector<std::string_view> names;
  for (const auto& variable : vendor_of(model).variables) {
    if (variable.with == device_numbers) names.push_back(variable.name);
  }
  return names;
}

void show_accelerators(std::string_view model, const std::vector<std::uint32_t>& devices, EnvironmentMap& environment) {
  each_variable([&](const DeviceVariable& variable) { put(variable.name, not_set, environment); });
  for (const auto& variable : vendor_of(model).variables) {
    if (variable.name.empty()) continue;
    put(variable.name, variable.with == device_numbers ? format_indices(devices) : std::string(variable.with),
        environment);
  }
}

void hide_accelerators(EnvironmentMap& environment) {
  each_variable([&](const DeviceVariable& variable) { put(variable.name, variable.without, environment); });
}

std::vector<std::string> devices_shown(const std::vector<std::string>& environment) {
  std::vector<std::string> shown;
  each_variable([&](const DeviceVariable& variable) {
    if (variable.with != device_numbers) return;
    const auto begin = std::string(variable.name) + "=";
    for (const auto& entry : environment) {
      if (!entry.starts_with(begin) || entry.substr(begin.size()) == variable.without) continue;
      for (std::size_t at = begin.size(); at < entry.size();) {
        const auto comma = std::min(entry.find(',', at), entry.size());
        shown.push_back(begin + entry.substr(at, comma - at));
        at = comma + 1;
      }
    }
  });
  std::sort(shown.begin(), shown.end());
  shown.erase(std::unique(shown.begin(), shown.end()), shown.end());
  return shown;
}

std::vector<std::string> accelerator_nodes(const std::string& folder) {
  constexpr auto begin = std::string_view("/dev").size();
  std::string patterns = "/kfd";
  for (const auto& vendor : accelerator_vendors())
    patterns.append(" ").append(vendor.files.cards.substr(begin, vendor.files.cards.find('/', begin + 1) - begin));
  return paths_matching(patterns, folder);
}

}  // namespace hansa
