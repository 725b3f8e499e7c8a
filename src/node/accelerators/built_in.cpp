#include "src/node/accelerators/built_in.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include "src/base/text/pattern.hpp"
#include "src/node/accelerators/tool_output.hpp"

namespace hansa {
namespace {

// The driver writes the chip gfx1036 as 100306. The whole family gfx115x is built in.
bool is_chip_of_amd_processor(unsigned long version) {
  constexpr std::array chips{70'000ul,  80'001ul,  90'002ul,  90'009ul,  90'012ul, 100'103ul,
                             100'303ul, 100'305ul, 100'306ul, 100'307ul, 110'003ul};
  return std::ranges::count(chips, version) > 0 || version / 100 == 1'105;
}

std::string kfd_properties_of(const std::string& render_node, const CardPlace& place) {
  for (const auto& node : paths_matching("/sys/class/kfd/kfd/topology/nodes/*", place.root)) {
    auto text = driver_file_text(node + "/properties");
    if ("renderD" + value_after("drm_render_minor ", text) == render_node) return text;
  }
  return {};
}

// The third byte of gpu_metrics is its format, which is 1 for a card and higher for a processor. That also finds chips
// that are newer than the list. An MI300A shares its package with a processor, but is an accelerator.
std::optional<bool> is_amd_built_in(const std::string& properties, const std::string& folder) {
  const auto property = [&](const char* name) {
    return std::strtoul(value_after(name, properties).c_str(), nullptr, 10);
  };
  const auto chip = property("gfx_target_version ");
  if (chip / 100 == 904) return false;
  const auto metrics = driver_file_text(folder + "/gpu_metrics");
  if (is_chip_of_amd_processor(chip) || property("cpu_cores_count ") > 0 || (metrics.size() > 2 && metrics[2] > 1))
    return true;
  return chip > 0 ? std::optional(false) : std::nullopt;
}

// Intel's processors have their graphics at one fixed address.
std::optional<bool> is_intel_built_in(const std::string& folder) {
  std::error_code error;
  auto bus = bus_address_in(std::filesystem::read_symlink(folder, error).filename());
  if (bus.empty()) bus = value_after("PCI_SLOT_NAME=", driver_file_text(folder + "/uevent"));
  return bus.empty() ? std::nullopt : std::optional(bus == "0000:00:02.0");
}

}  // namespace

std::optional<bool> is_built_in(const AcceleratorVendor& vendor, const Card& card, const CardPlace& place) {
  const std::string render_node = std::filesystem::path(card.devices.front()).filename();
  const auto folder = place.root + "/sys/class/drm/" + render_node + "/device";
  if (vendor.name == "AMD") return is_amd_built_in(kfd_properties_of(render_node, place), folder);
  return vendor.name == "Intel" ? is_intel_built_in(folder) : std::optional(false);
}

bool names_built_in(const AcceleratorVendor& vendor, const std::string& product) {
  constexpr const char* of_amd =
      R"(radeon ?(\(tm\))? (graphics|vega ([0-9]|1[01]) |vega (mobile|series)|[0-9]{3}m|80[0-9]0s)|ryzen|athlon|)"
      "raven|picasso|renoir|lucienne|cezanne|barcelo|rembrandt|mendocino|raphael|phoenix|granite ridge|strix|krackan";
  constexpr const char* of_intel = R"(hd graphics|iris.* graphics|arc ?(\(tm\))? (graphics|1[0-9]0[tv])|^graphics *$)";
  if (!chip_in(product, vendor).empty() || !find_matches("xe max", product, 0).empty()) return false;
  const char* pattern = vendor.name == "AMD" ? of_amd : vendor.name == "Intel" ? of_intel : nullptr;
  return pattern != nullptr && !find_matches(pattern, product + " ", 0).empty();
}

}  // namespace hansa
