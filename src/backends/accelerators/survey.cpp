#include "src/backends/accelerators/survey.hpp"

#include <glob.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "hansa/types/letter_case.hpp"
#include "src/backends/accelerators/chips.hpp"
#include "src/os/find_program.hpp"
#include "src/os/pattern.hpp"
#include "src/os/subprocess.hpp"

namespace hansa {
namespace {

struct VendorSurvey {
  std::string_view vendor;  // as find_chip() knows it
  std::string_view model_prefix;
  std::string_view command;
  const char* product;                 // matches once for each device; its first group is the product's name
  const char* files;                   // one for each device
  const char* line_in_file = nullptr;  // where several vendors have such files
};

constexpr const char* listed_gpu = "^GPU ?#?[0-9]+[ :]+([^(:]+)";
constexpr const char* card_series = "card series\"?:[ \t\"]*([^\"]*)";
constexpr const char* kfd_nodes = "/sys/class/kfd/kfd/topology/nodes/*/properties";

constexpr VendorSurvey surveys[] = {
    {"nvidia", "nvidia-", "nvidia-smi -L", listed_gpu, "/dev/nvidia[0-9]*"},
    {"amd", "amd-", "rocm-smi --showproductname", card_series, kfd_nodes, "^vendor_id 4098$"},
    {"hygon", "hygon-", "hy-smi --showproductname --json", card_series, kfd_nodes, "^vendor_id 7572$"},
    {"gaudi", "intel-gaudi-", "hl-smi -Q name -f csv,noheader", "^(HL-?[0-9].*)", "/dev/accel/accel_controlD[0-9]*"},
    {"intel", "intel-", "xpu-smi discovery", "Device Name: Intel[^ ]* ([^|]*)", nullptr},
    {"ascend", "huawei-ascend", "npu-smi info -m", "^[ \t0-9]+Ascend ?(.*)", "/dev/davinci[0-9]*"},
    {"cambricon", "cambricon-", "cnmon info", "Product Name[ \t]*:(.*)", "/dev/cambricon_dev[0-9]*"},
    {"mthreads", "mthreads-", "mthreads-gmi -L", listed_gpu, "/dev/mtgpu.[0-9]*"},
    {"kunlun", "kunlunxin-", "", nullptr, "/dev/xpu[0-9]*"},
    {"enflame", "enflame-", "", nullptr, "/dev/gcu[0-9]*"},
    {"biren", "biren-", "", nullptr, "/dev/biren/card_[0-9]*"},
    {"iluvatar", "iluvatar-", "ixsmi -L", listed_gpu, "/dev/iluvatar[0-9]*"},
    {"metax", "metax-", "mx-smi -L", "^GPU ?#?[0-9]+[ :]+([^ ]+)", nullptr}};

std::vector<std::string> paths_like(const std::string& pattern) {
  glob_t found{};
  ::glob(pattern.c_str(), 0, nullptr, &found);
  std::vector<std::string> paths(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  return paths;
}

std::string driver_text(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

std::vector<std::string> products_by_tool(const VendorSurvey& survey, const SurveyPlace& place) {
  auto words = find_matches("[^ ]+", std::string(survey.command), 0);
  if (!words.empty()) words.front() = find_program(words.front(), place.search_path);
  if (words.empty() || words.front().empty()) return {};
  const auto printed = printed_by(words, std::chrono::seconds(10)).value_or("");
  // Hygon's toolkit has a rocm-smi of its own.
  if (survey.vendor == "amd" && !find_matches("haiguang|hygon|[dh]cu\\[", printed, 0).empty()) return {};
  return find_matches(survey.product, printed, 1);
}

// Only NVIDIA's driver names its products. A container may have the nodes of only some of them.
std::vector<std::string> products_by_driver(const VendorSurvey& survey, const SurveyPlace& place) {
  if (survey.files == nullptr) return {};
  const auto count = std::ranges::count_if(paths_like(place.root + survey.files), [&](const std::string& path) {
    return survey.line_in_file == nullptr || !find_matches(survey.line_in_file, driver_text(path), 0).empty();
  });
  std::string text;
  for (const auto& path : paths_like(place.root + "/proc/driver/nvidia/gpus/*/information")) text += driver_text(path);
  auto names = find_matches("^Model:(.*)", survey.vendor == "nvidia" ? text : "", 1);
  if (std::ssize(names) != count && std::ranges::adjacent_find(names, std::not_equal_to()) != names.end())
    names.clear();
  names.resize(static_cast<std::size_t>(count));
  return names;
}

// A product that is newer than the table of chips keeps its words.
std::string chip_of_product(const std::string& product, std::string_view vendor) {
  if (const auto chip = find_chip(product, vendor)) return chip->name;
  std::string name;
  for (const auto& word : find_matches("[a-z0-9]+", in_lower_case(product.substr(0, 40)), 0)) {
    if (word != vendor) name += (name.empty() ? "" : "-") + word;
  }
  return name == "n-a" ? "" : name;
}

}  // namespace

SurveyPlace this_machine() {
  return {.root = "",
          .search_path = from_environment("PATH") +
                         ":/usr/bin:/usr/local/bin:/usr/local/sbin:/opt/rocm/bin:/opt/hyhal/bin:/usr/local/corex/bin:/"
                         "opt/mxdriver/bin"};
}

std::vector<FoundAccelerator> find_accelerators(const AcceleratorVendor& vendor, const SurveyPlace& place) {
  std::vector<FoundAccelerator> found;
  for (const auto& survey : surveys) {
    if (find_vendor(survey.vendor) != &vendor) continue;
    auto products = products_by_tool(survey, place);
    if (products.empty()) products = products_by_driver(survey, place);
    for (const auto& product : products) {
      const auto chip = chip_of_product(product, survey.vendor);
      auto model = std::string(survey.model_prefix) + chip;
      if (model.ends_with('-')) model.pop_back();
      found.push_back({model, chip});
    }
  }
  return found;
}

}  // namespace hansa
