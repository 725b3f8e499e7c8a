#include "src/node/accelerators/cards.hpp"

#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/node/accelerators/tool_output.hpp"

namespace hansa {
namespace {

bool is_there(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

std::string last_part(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

Card card_of_device(const AcceleratorVendor& vendor, const std::string& device, const CardPlace& place) {
  Card card{.id = last_part(device), .devices = {device}};
  const auto number = device.substr(device.find_last_not_of("0123456789") + 1);
  for (auto path : entries_of(vendor.files.of_each_card)) {
    path = place.root + path.replace(path.find('#'), 1, number);
    if (is_there(path)) card.devices.push_back(path);
  }
  return card;
}

Cards cards_by_devices(const AcceleratorVendor& vendor, const CardPlace& place) {
  Cards cards;
  for (const auto& device : paths_matching(vendor.files.cards, place.root)) {
    const auto maker = driver_file_text(place.root + "/sys/class/drm/" + last_part(device) + "/device/vendor");
    if (vendor.files.pci_vendor == 0 || std::strtoul(maker.c_str(), nullptr, 16) == vendor.files.pci_vendor)
      cards.push_back(card_of_device(vendor, device, place));
  }
  return cards;
}

// nvidia-smi and CUDA count along the PCI bus, and the numbers in /dev may have another order. A container may have the
// devices of only some cards.
Cards nvidia_cards(const AcceleratorVendor& vendor, const CardPlace& place) {
  auto cards = cards_by_devices(vendor, place);
  const auto folders = paths_matching("/proc/driver/nvidia/gpus/*", place.root);
  for (std::size_t i = 0; i < folders.size(); ++i) {
    const auto text = driver_file_text(folders[i] + "/information");
    const auto minor = value_after("Device Minor:", text), uuid = value_after("GPU UUID:", text);
    const auto card = std::ranges::find(cards, "nvidia" + (minor.empty() ? std::to_string(i) : minor), &Card::id);
    if (card == cards.end()) continue;
    card->bus = bus_address_in(last_part(folders[i]));
    card->id = uuid.starts_with("GPU-") && uuid.find('?') == std::string::npos ? uuid : card->bus;
    card->product = value_after("Model:", text);
  }
  std::ranges::stable_sort(cards, {}, &Card::bus);
  return cards;
}

// Lists the cards in KFD's topology, since an MI300 has eight render nodes. As in ROCm, a card without one is skipped.
Cards kfd_cards(const AcceleratorVendor& vendor, const CardPlace& place) {
  const auto nodes = paths_matching("/sys/class/kfd/kfd/topology/nodes/*", place.root);
  if (nodes.empty()) return cards_by_devices(vendor, place);
  Cards cards;
  for (const auto& node : nodes) {
    const auto text = driver_file_text(node + "/properties");
    const auto property = [&](const char* name) { return std::strtoul(value_after(name, text).c_str(), nullptr, 10); };
    const auto minor = property("drm_render_minor "), location = property("location_id ");
    const auto device = place.root + "/dev/dri/renderD" + std::to_string(minor);
    if (property("vendor_id ") != vendor.files.pci_vendor || (minor > 0 && !is_there(device))) continue;
    std::array<char, 64> bus{};
    std::snprintf(bus.data(), bus.size(), "%04lx:%02lx:%02lx.%lx", property("domain "), location >> 8,
                  location >> 3 & 31, location & 7);
    cards.push_back({.id = location == 0 ? last_part(device) : bus.data(), .bus = bus.data(), .devices = {device}});
  }
  return cards;
}

}  // namespace

CardPlace this_machine() {
  return {.root = "",
          .search_path = from_environment("PATH") +
                         ":/usr/bin:/usr/local/bin:/usr/local/sbin:/opt/rocm/bin:/opt/hyhal/bin:"
                         "/usr/local/corex/bin:/opt/mxdriver/bin"};
}

Cards find_cards(const AcceleratorVendor& vendor, const CardPlace& place) {
  auto cards = vendor.interface == CardInterface::nvidia ? nvidia_cards(vendor, place)
               : vendor.interface == CardInterface::kfd  ? kfd_cards(vendor, place)
                                                         : cards_by_devices(vendor, place);
  for (std::uint32_t number = 0; auto& card : cards) card.number = number++;
  return cards;
}

void make_missing_devices(const AcceleratorVendor& vendor, const CardPlace& place) {
  if (vendor.interface != CardInterface::nvidia || !is_there(place.root + "/proc/driver/nvidia")) return;
  const auto run_without = [&](const char* device, std::vector<std::string> words) {
    words.front() = find_program(words.front(), place.search_path);
    if (!is_there(place.root + device) && !words.front().empty()) printed_by(words, std::chrono::seconds(10));
  };
  run_without("/dev/nvidiactl", {"nvidia-smi", "-L"});
  run_without("/dev/nvidia-uvm", {"nvidia-modprobe", "-u", "-c0"});
}

std::string nvidia_driver_version(const CardPlace& place) {
  for (const auto& word :
       entries_of(value_after("NVRM version:", driver_file_text(place.root + "/proc/driver/nvidia/version")))) {
    if (word.contains('.') && word.find_first_not_of("0123456789.") == std::string::npos) return word;
  }
  return {};
}

std::string name_of(const Card& card) {
  return std::to_string(card.number) + (card.id.empty() ? "" : " (" + card.id + ")");
}

Reason why_faulty(const Card& card, const std::string& node) {
  const ReasonId codes[] = {ReasonCode::none, ReasonCode::card_lost, ReasonCode::card_has_errors,
                            ReasonCode::card_is_divided, ReasonCode::card_is_filled};
  if (card.fault == CardFault::none) return {};
  return {codes[static_cast<std::size_t>(card.fault)], {{"card", name_of(card)}, {"node", node}}};
}

std::vector<std::string> entries_of(std::string_view list) {
  std::vector<std::string> entries;
  std::istringstream words{std::string(list)};
  for (std::string word; words >> word;) entries.push_back(word);
  return entries;
}

// A static program can't use glob(3), which looks up users. Each folder is read once, because the start of every job
// looks in /dev for the cards of all vendors.
std::vector<std::string> paths_matching(std::string_view patterns, const std::string& root) {
  std::map<std::string, std::vector<std::string>> by_folder;
  for (const std::filesystem::path pattern : entries_of(patterns))
    by_folder[root + pattern.parent_path().string()].push_back(pattern.filename());
  std::vector<std::string> paths;
  for (const auto& [folder, wanted] : by_folder) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder, error), end; entry != end; entry.increment(error)) {
      const auto matches = [name = last_part(entry->path())](const std::string& pattern) {
        return ::fnmatch(pattern.c_str(), name.c_str(), FNM_EXTMATCH) == 0;
      };
      if (std::ranges::any_of(wanted, matches)) paths.push_back(entry->path());
    }
  }
  std::ranges::sort(paths, {}, [](const std::string& path) { return std::pair(path.size(), path); });
  return paths;
}

std::string driver_file_text(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

}  // namespace hansa
