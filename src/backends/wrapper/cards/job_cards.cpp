#include "src/backends/wrapper/cards/job_cards.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "hansa/types/mount_path.hpp"

namespace hansa {
namespace {

using DevicePaths = std::vector<std::string>;

// The last part of each path is a pattern of fnmatch(3).
struct VendorFiles {
  std::string_view vendor;  // as in accelerators.cpp
  const char* cards;
  const char* shared;            // by all cards
  const char* software = "";     // outside the system's folders
  std::string_view pci_id = {};  // where other vendors' cards have the same names
};
constexpr const char* render_nodes = "/dev/dri/renderD*";
constexpr VendorFiles vendor_files[] = {
    {"NVIDIA", "/dev/nvidia[0-9]*", "/dev/@(nvidiactl|nvidia-uvm*|nvidia-modeset|dxg)"},
    {"AMD", render_nodes, "/dev/kfd", "/opt/@(rocm*|amdgpu)", "0x1002"},
    {"Hygon", render_nodes, "/dev/@(kfd|mkfd)", "/opt/@(dtk*|hyhal)", "0x1d94"},
    {"Intel Gaudi", "/dev/accel/accel[0-9]*", "/dev/accel/accel_controlD*", "/opt/habanalabs"},
    {"Intel", render_nodes, "", "", "0x8086"},
    {"Huawei Ascend", "/dev/davinci[0-9]*", "/dev/@(davinci_manager|devmm_svm|hisi_hdc)"},
    {"Cambricon", "/dev/cambricon_dev[0-9]*", "/dev/cambricon_ctl"},
    {"Moore Threads", "/dev/mtgpu.[0-9]*", ""},
    {"Kunlunxin", "/dev/xpu[0-9]*", "/dev/xpuctrl"},
    {"Enflame", "/dev/gcu[0-9]*", "/dev/gcuctl", "/opt/tops"},
    {"Biren", "/dev/biren/card_[0-9]*", "/dev/biren-m"},
    {"Iluvatar", "/dev/iluvatar[0-9]*", ""},
    {"MetaX", render_nodes, "/dev/mxcd", "/opt/@(maca*|mxdriver)", "0x9999"},
};

// Shorter names first, so 2 comes before 10. A static program can't use glob(3), which looks up users.
DevicePaths paths_matching(const std::filesystem::path& pattern) {
  DevicePaths paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(pattern.parent_path(), error), end; entry != end;
       entry.increment(error)) {
    if (::fnmatch(pattern.c_str(), entry->path().c_str(), FNM_EXTMATCH) == 0) paths.push_back(entry->path());
  }
  std::sort(paths.begin(), paths.end(), [](const auto& one, const auto& other) {
    return std::pair(one.size(), one) < std::pair(other.size(), other);
  });
  return paths;
}

// nvidia-smi counts along the PCI bus, and the names in /dev may have another order.
DevicePaths nvidia_cards_by_bus() {
  DevicePaths cards;
  for (const auto& folder : paths_matching("/proc/driver/nvidia/gpus/*")) {
    std::ifstream facts(folder + "/information");
    for (std::string word; facts >> word;) {
      if (word == "Minor:" && facts >> word) cards.push_back("/dev/nvidia" + word);
    }
  }
  return cards;
}

DevicePaths cards_of(const VendorFiles& files) {
  auto cards = paths_matching(files.cards);
  std::erase_if(cards, [&](const std::string& card) {
    std::string id;
    return std::ifstream("/sys/class/drm" + card.substr(card.rfind('/')) + "/device/vendor") >> id &&
           id != files.pci_id;
  });
  const auto by_bus = files.vendor == "NVIDIA" ? nvidia_cards_by_bus() : DevicePaths();
  return by_bus.size() == cards.size() ? by_bus : cards;
}

// Of "0,1;4,5;".
std::set<std::size_t> card_numbers_in(const std::string& list) {
  std::set<std::size_t> numbers;
  std::istringstream in(list);
  for (std::size_t number = 0; in >> number; in.ignore()) numbers.insert(number);
  return numbers;
}

std::string counted_within(const std::set<std::size_t>& given, const std::string& list) {
  std::string counted;
  std::istringstream in(list);
  for (std::size_t number = 0; in >> number;) {
    counted += std::to_string(std::distance(given.begin(), given.find(number)));
    if (char separator = 0; in >> separator) counted += separator;
  }
  return counted;
}

// Gaudi's variable names slots, and without it the runtime takes the cards that it finds.
void count_from_zero(const std::set<std::size_t>& given, RunSpec& spec) {
  const auto of_job = spec.variable("SLURM_JOB_GPUS");
  std::erase_if(spec.environment, [](const auto& each) { return each.starts_with("HABANA_VISIBLE_MODULES="); });
  for (auto& each : spec.environment) {
    const auto name = each.substr(0, each.find('=') + 1), value = each.substr(name.size());
    const bool names_cards =
        name.ends_with("_VISIBLE_DEVICES=") || name == "ZE_AFFINITY_MASK=" || name == "GPU_DEVICE_ORDINAL=";
    if ((names_cards && value == of_job) || name == "HANSA_STEP_DEVICES=") each = name + counted_within(given, value);
  }
}

// Slurm's choice stands where its cgroup closes the other cards, or where it tells no numbers.
DevicePaths choose_cards(const DevicePaths& cards, RunSpec& spec) {
  const auto given = card_numbers_in(spec.variable("HANSA_STEP_DEVICES") + spec.variable("SLURM_JOB_GPUS"));
  auto chosen = cards;
  std::erase_if(chosen, [](const std::string& card) { return ::access(card.c_str(), R_OK) != 0; });
  if (spec.isolation.own_steps && (given.empty() || chosen.size() == given.size())) return chosen;
  chosen.clear();
  for (const auto number : given) {
    if (number < cards.size()) chosen.push_back(cards[number]);
  }
  if (!chosen.empty()) count_from_zero(given, spec);
  return chosen;
}

}  // namespace

// An operator who declares all cards shows them under the machine's numbers.
void give_accelerators(RunSpec& spec) {
  const auto is_declared = [&](const std::string& card) {
    return std::any_of(spec.shown.begin(), spec.shown.end(),
                       [&](const auto& path) { return path_is_within(card, path); });
  };
  for (const auto& files : vendor_files) {
    if (files.vendor != spec.isolation.vendor) continue;
    if (const auto cards = cards_of(files); !std::all_of(cards.begin(), cards.end(), is_declared)) {
      for (auto& path : choose_cards(cards, spec)) spec.shown.push_back(std::move(path));
    }
    for (auto& path : paths_matching(files.shared)) spec.shown.push_back(std::move(path));
    for (auto& path : paths_matching(files.software)) spec.isolation.read_only.push_back(std::move(path));
  }
}

}  // namespace hansa
