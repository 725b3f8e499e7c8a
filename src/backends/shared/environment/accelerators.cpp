#include "src/backends/shared/environment/accelerators.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <mutex>

#include "src/backends/shared/environment/allocation_text.hpp"

#include "hansa/types/letter_case.hpp"
#include "src/backends/accelerators/chips.hpp"

namespace hansa {
namespace {

// Where one runtime is built on another, only the lower one has numbers: the upper one counts what that leaves. So HIP
// counts within ROCR_VISIBLE_DEVICES and SYCL within ZE_AFFINITY_MASK. An empty ZE_AFFINITY_MASK shows all devices.
constexpr std::array vendors{
    AcceleratorVendor{"NVIDIA",
                      {"nvidia"},
                      "nvidia#",
                      {{{"CUDA_VISIBLE_DEVICES", device_numbers, ""},
                        {"CUDA_DEVICE_ORDER", "PCI_BUS_ID", not_set},    // else unlike devices are numbered by speed
                        {"NVIDIA_VISIBLE_DEVICES", not_set, "void"}}}},  // for containers that the job starts
    AcceleratorVendor{"AMD",
                      {"amd", "instinct", "radeon"},
                      "kfd",
                      {{{"ROCR_VISIBLE_DEVICES", device_numbers, ""},
                        {"HIP_VISIBLE_DEVICES", not_set, ""},
                        {"GPU_DEVICE_ORDINAL", not_set, not_set}}}},
    AcceleratorVendor{"Hygon", {"hygon", "dcu"}, "kfd", {{{"HIP_VISIBLE_DEVICES", device_numbers, ""}}}},
    AcceleratorVendor{
        "Intel Gaudi", {"gaudi", "habana"}, "accel", {{{"HABANA_VISIBLE_MODULES", device_numbers, not_set}}}},
    AcceleratorVendor{"Intel",
                      {"intel"},
                      "dri",
                      {{{"ZE_AFFINITY_MASK", device_numbers, "-1"}, {"ONEAPI_DEVICE_SELECTOR", not_set, "!*:gpu"}}}},
    AcceleratorVendor{
        "Huawei Ascend",
        {"ascend", "huawei"},
        "davinci#",
        {{{"ASCEND_VISIBLE_DEVICES", device_numbers, not_set}, {"ASCEND_RT_VISIBLE_DEVICES", device_numbers, "-1"}}}},
    AcceleratorVendor{
        "Cambricon", {"cambricon", "mlu"}, "cambricon_dev#", {{{"MLU_VISIBLE_DEVICES", device_numbers, ""}}}},
    AcceleratorVendor{
        "Moore Threads", {"moore", "mthreads", "mtt"}, "", {{{"MUSA_VISIBLE_DEVICES", device_numbers, ""}}}},
    AcceleratorVendor{"Kunlunxin", {"kunlun"}, "xpu#", {{{"XPU_VISIBLE_DEVICES", device_numbers, ""}}}},
    AcceleratorVendor{"Enflame", {"enflame"}, "", {{{"TOPS_VISIBLE_DEVICES", device_numbers, ""}}}},
    AcceleratorVendor{"Biren", {"biren"}, "biren", {{{"SUPA_VISIBLE_DEVICES", device_numbers, ""}}}},
    AcceleratorVendor{"Iluvatar", {"iluvatar"}, "", {{{"CUDA_VISIBLE_DEVICES", device_numbers, ""}}}},
    AcceleratorVendor{"MetaX", {"metax"}, "", {{{"CUDA_VISIBLE_DEVICES", device_numbers, ""}}}},
};

template <class Visit>
void each_variable(Visit visit) {
  for (const auto& vendor : vendors) {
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

// "nvidia0" is "nvidia#", and "nvidiactl" is itself.
std::string kind_of_node(std::string name) {
  const auto end = name.find_last_not_of("0123456789") + 1;
  return end == name.size() ? name : name.substr(0, end) + "#";
}

}  // namespace

std::span<const AcceleratorVendor> accelerator_vendors() {
  return vendors;
}

static const AcceleratorVendor* vendor_named_in(std::string_view model) {
  const auto lower = in_lower_case(model);
  const auto found = std::find_if(vendors.begin(), vendors.end(), [&](const AcceleratorVendor& vendor) {
    return std::any_of(vendor.words.begin(), vendor.words.end(),
                       [&](auto word) { return !word.empty() && lower.find(word) != lower.npos; });
  });
  return found == vendors.end() ? nullptr : &*found;
}

// Each start of a job asks, and the search for a chip takes a millisecond. A site has few models.
const AcceleratorVendor* find_vendor(std::string_view model) {
  if (const auto* named = vendor_named_in(model); named != nullptr || model.empty()) return named;
  static std::mutex mutex;
  static std::map<std::string, const AcceleratorVendor*> by_chip;
  const std::lock_guard lock(mutex);
  const auto [entry, is_new] = by_chip.try_emplace(std::string(model));
  if (const auto chip = is_new ? find_chip(entry->first) : std::nullopt) entry->second = vendor_named_in(chip->vendor);
  return entry->second;
}

const AcceleratorVendor& vendor_of(std::string_view model) {
  const auto* found = find_vendor(model);
  return found != nullptr ? *found : vendors.front();
}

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
  std::vector<std::string> nodes;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const auto kind = kind_of_node(at->path().filename().string());
    const bool known = std::any_of(vendors.begin(), vendors.end(), [&](const auto& each) { return each.node == kind; });
    if (known) nodes.push_back(at->path().string());
  }
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

}  // namespace hansa
