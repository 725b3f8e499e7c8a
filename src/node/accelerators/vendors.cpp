#include "src/node/accelerators/vendors.hpp"

#include <algorithm>
#include <map>
#include <mutex>

#include "hansa/types/letter_case.hpp"
#include "src/base/text/pattern.hpp"

namespace hansa {
namespace {

constexpr const char* listed_gpu = "^GPU ?#?[0-9]+[ :]+([^(:]+)";
constexpr const char* card_series = "card series\"?:[ \t\"]*([^\"]*)";
constexpr const char* nvidia_chips =
    "(k[248]0|m[46]0|p40?|[pv]100s?|t4|a(2|10g?|16|[34]0|[2-6][05]00)|[ah][18]00|h20|g?h200|g?b[123]00|l(2|4|20|40s?)|"
    "([rg]tx[ _-]?(pro[ _-]?)?a?[0-9]{4}|[1-5]0[5-9]0)( ?(ti|d|ada))?)";
constexpr std::string_view render_nodes = "/dev/dri/renderD*";

// Where one runtime is built on another, only the lower one uses the machine's numbers; the upper one counts the cards
// that remain. So HIP counts within ROCR_VISIBLE_DEVICES, and SYCL within ZE_AFFINITY_MASK (empty shows all cards).
constexpr AcceleratorVendor vendors[] = {
    {.name = "NVIDIA",
     .words = {"nvidia"},
     .variables = {{{"CUDA_VISIBLE_DEVICES", device_numbers, ""},
                    {"CUDA_DEVICE_ORDER", "PCI_BUS_ID", not_set},   // CUDA's default order is fastest first
                    {"NVIDIA_VISIBLE_DEVICES", not_set, "void"}}},  // for containers that the job starts
     .naming = {"nvidia-", nvidia_chips, "nvidia-smi -L", listed_gpu},
     .files = {.cards = "/dev/nvidia[0-9]*", .shared = "/dev/@(nvidiactl|nvidia-uvm*|nvidia-modeset|dxg)"},
     .interface = CardInterface::nvidia,
     .driver = {.needed = "/libcuda.so",
                .paths =
                    "/etc/OpenCL/vendors/nvidia.icd /etc/vulkan/icd.d/nvidia_icd*.json /usr/share/nvidia/nvoptix.bin "
                    "/usr/share/vulkan/icd.d/nvidia_icd*.json /usr/share/glvnd/egl_vendor.d/10_nvidia.json",
                .libraries =
                    "libcuda libnvidia- libnvcuvid. libnvoptix. libEGL_nvidia. libGLX_nvidia. libGLESv2_nvidia.",
                .programs = "nvidia-smi nvidia-cuda-mps-control nvidia-cuda-mps-server"}},
    {.name = "AMD",
     .words = {"amd", "instinct", "radeon"},
     .variables = {{{"ROCR_VISIBLE_DEVICES", device_numbers, ""},
                    {"HIP_VISIBLE_DEVICES", not_set, ""},
                    {"GPU_DEVICE_ORDINAL", not_set, not_set}}},
     .naming = {"amd-", "(mi[0-9]{2,3}[ax]?|rx ?[0-9]{4}( ?xtx?)?)", "rocm-smi --showproductname", card_series},
     .files = {.cards = render_nodes, .shared = "/dev/kfd", .software = "/opt/@(rocm*|amdgpu)", .pci_vendor = 0x1002},
     .interface = CardInterface::kfd},
    {.name = "Hygon",
     .words = {"hygon", "dcu"},
     .variables = {{{"HIP_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"hygon-", "([kz]100(l|[ _-]?ai)?|bw[0-9]{3,4})", "hy-smi --showproductname --json", card_series},
     .files =
         {.cards = render_nodes, .shared = "/dev/@(kfd|mkfd)", .software = "/opt/@(dtk*|hyhal)", .pci_vendor = 0x1d94},
     .interface = CardInterface::kfd,
     .driver = {.paths = "/opt/hyhal", .library_folders = "/opt/hyhal/lib"}},
    {.name = "Intel Gaudi",
     .words = {"gaudi", "habana"},
     .variables = {{{"HABANA_VISIBLE_MODULES", device_numbers, not_set}}},
     .naming = {"intel-gaudi-", "(hl-?[0-9]{3})[a-z]?", "hl-smi -Q name -f csv,noheader", "^(HL-?[0-9].*)"},
     .files = {.cards = "/dev/accel/accel[0-9]*",
               .shared = "/dev/accel/accel_controlD*",
               .software = "/opt/habanalabs"}},
    {.name = "Intel",
     .words = {"intel"},
     .variables = {{{"ZE_AFFINITY_MASK", device_numbers, "-1"}, {"ONEAPI_DEVICE_SELECTOR", not_set, "!*:gpu"}}},
     .naming = {"intel-", "(max[ _-]?1[0-9]{3}|flex[ _-]?1[47]0|pvc)", "xpu-smi discovery",
                "Device Name: Intel[^ ]* ([^|]*)"},
     .files = {.cards = render_nodes, .pci_vendor = 0x8086}},
    {.name = "Huawei Ascend",
     .words = {"ascend", "huawei"},
     .variables = {{{"ASCEND_VISIBLE_DEVICES", device_numbers, not_set},
                    {"ASCEND_RT_VISIBLE_DEVICES", device_numbers, "-1"}}},
     .naming = {"huawei-ascend", "(910[a-d]?|310[bp]?|atlas)([0-9][0-9a-z]*|pro[ab]|premiuma)?", "npu-smi info -m",
                "^[ \t0-9]+Ascend ?(.*)"},
     .files = {.cards = "/dev/davinci[0-9]*", .shared = "/dev/@(davinci_manager|devmm_svm|hisi_hdc|dvpp_cmdlist)"},
     .interface = CardInterface::ascend,
     .driver = {.needed = "/driver",
                .paths = "/usr/local/Ascend/driver /usr/local/dcmi /etc/ascend_install.info /etc/hccn.conf",
                .library_folders = "/usr/local/Ascend/driver/lib64 /usr/local/Ascend/driver/lib64/common "
                                   "/usr/local/Ascend/driver/lib64/driver",
                .programs = "npu-smi"}},
    {.name = "Cambricon",
     .words = {"cambricon", "mlu"},
     .variables = {{{"MLU_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"cambricon-", "(mlu[0-9]{3})", "cnmon info", "Product Name[ \t]*:(.*)"},
     .files = {.cards = "/dev/cambricon_dev[0-9]*",
               .of_each_card = "/dev/cambricon_ipcm# /dev/cambr-msgq:# /dev/cambr-rpc:# /dev/cmsg_ctrl# /dev/commu#",
               .shared = "/dev/cambricon_@(ctl|gdr)"},
     .interface = CardInterface::cambricon,
     .driver = {.programs = "cnmon"}},
    {.name = "Moore Threads",
     .words = {"moore", "mthreads", "mtt"},
     .variables = {{{"MUSA_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"mthreads-", "(s[2-5]000)", "mthreads-gmi -L", listed_gpu},
     .files = {.cards = "/dev/mtgpu.[0-9]*"}},
    {.name = "Kunlunxin",
     .words = {"kunlun"},
     .variables = {{{"XPU_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"kunlunxin-", "(p800|r[23]00)"},
     .files = {.cards = "/dev/xpu[0-9]*", .shared = "/dev/xpuctrl"}},
    {.name = "Enflame",
     .words = {"enflame"},
     .variables = {{{"TOPS_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"enflame-", "(s60|gcu)"},
     .files = {.cards = "/dev/gcu[0-9]*", .shared = "/dev/gcuctl", .software = "/opt/tops"}},
    {.name = "Biren",
     .words = {"biren"},
     .variables = {{{"SUPA_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"biren-", "(br1[0-9]{2})[a-z]?"},
     .files = {.cards = "/dev/biren/card_[0-9]*", .shared = "/dev/biren-m"}},
    {.name = "Iluvatar",
     .words = {"iluvatar"},
     .variables = {{{"CUDA_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"iluvatar-", "((bi|mr)[_-]?v?[0-9]{2,3})", "ixsmi -L", listed_gpu},
     .files = {.cards = "/dev/iluvatar[0-9]*"}},
    {.name = "MetaX",
     .words = {"metax"},
     .variables = {{{"CUDA_VISIBLE_DEVICES", device_numbers, ""}}},
     .naming = {"metax-", "((mx)?c[56][0-9]{2})", "mx-smi -L", "^GPU ?#?[0-9]+[ :]+([^ ]+)"},
     .files =
         {.cards = render_nodes, .shared = "/dev/mxcd", .software = "/opt/@(maca*|mxdriver)", .pci_vendor = 0x9999}},
};

const AcceleratorVendor* vendor_named_in(std::string_view model) {
  const auto lower = in_lower_case(model);
  const auto is_in_model = [&](auto word) { return !word.empty() && lower.contains(word); };
  const auto* found =
      std::ranges::find_if(vendors, [&](const auto& each) { return std::ranges::any_of(each.words, is_in_model); });
  return found == std::end(vendors) ? nullptr : found;
}

// NVIDIA comes last, because Iluvatar has a V100 too.
const AcceleratorVendor* maker_of_chip(const std::string& model) {
  for (const auto& vendor : accelerator_vendors().subspan(1)) {
    if (!chip_in(model, vendor).empty()) return &vendor;
  }
  return chip_in(model, vendors[0]).empty() ? nullptr : &vendors[0];
}

}  // namespace

std::span<const AcceleratorVendor> accelerator_vendors() {
  return vendors;
}

// Results are cached: each job start calls this, the search for a chip takes a millisecond, and a site has few models.
const AcceleratorVendor* find_vendor(std::string_view model) {
  if (model == "npu") return vendor_named_in("ascend");  // Slurm's GRES "npu" without a type
  if (const auto* named = vendor_named_in(model); named != nullptr || model.empty()) return named;
  static std::mutex mutex;
  static std::map<std::string, const AcceleratorVendor*> by_chip;
  const std::lock_guard lock(mutex);
  const auto [entry, is_new] = by_chip.try_emplace(std::string(model));
  if (is_new) entry->second = maker_of_chip(entry->first);
  return entry->second;
}

const AcceleratorVendor& vendor_of(std::string_view model) {
  const auto* found = find_vendor(model);
  return found != nullptr ? *found : vendors[0];
}

std::string chip_in(const std::string& text, const AcceleratorVendor& vendor) {
  const auto found = find_matches(std::string("[^a-z0-9]") + vendor.naming.chips + "[^a-z0-9]", " " + text + " ", 1);
  auto name = found.empty() ? "" : in_lower_case(found.front());
  std::erase_if(name, [](char c) { return c == ' ' || c == '_' || c == '-'; });
  return name;
}

}  // namespace hansa
