#include "src/clients/command/check/remedies.hpp"

#include "hansa/types/translation.hpp"

namespace hansa::client {
namespace {

struct Remedy {
  std::string_view runtime;
  int code;
  const char* text;
};

constexpr const char* open_devices =
    N_("Check that the card's files in /dev exist, and that the job's account may open them.");
constexpr const char* free_memory = N_("The card has no free memory. Look for other processes with the vendor's tool.");
constexpr const char* reset_card = N_("The card has memory errors. Reset it, and replace it if they return.");

// The error codes are those of cuda.h, hip_runtime_api.h and rt_error_codes.h.
constexpr Remedy remedies[] = {
    {"cuda", 2, free_memory},
    {"cuda", 34,
     N_("A stub of libcuda was loaded. Take the toolkit's folder stubs out of the search path for libraries.")},
    {"cuda", 46, N_("The card is in an exclusive or prohibited compute mode. Run nvidia-smi -c DEFAULT.")},
    {"cuda", 100, open_devices},
    {"cuda", 214, reset_card},
    {"cuda", 221, N_("The driver lacks libnvidia-ptxjitcompiler. Install the driver's libraries for computing.")},
    {"cuda", 304, open_devices},
    {"cuda", 802, N_("The board needs NVIDIA's fabric manager. Start nvidia-fabricmanager, in the driver's version.")},
    {"cuda", 803,
     N_("libcuda and the kernel's module have different versions. Reboot after an upgrade of the driver.")},
    {"cuda", 804, N_("This card can't use the image's newer libcuda. Upgrade the driver, or use an older image.")},
    {"cuda", 999,
     N_("Check that /dev/nvidia-uvm exists: nvidia-modprobe -u -c0 makes it. Then look for Xid errors in dmesg.")},
    {"hip", 2, free_memory},
    {"hip", 35, N_("The kernel's driver is too old for this runtime. Upgrade the driver, or use an older image.")},
    {"hip", 100, open_devices},
    {"hip", 101, open_devices},
    {"hip", 214, reset_card},
    {"acl", 207001, free_memory},
    {"acl", 207004, open_devices},
    {"acl", 207006, open_devices},
    {"acl", 507054, reset_card},
    {"acl", 507899,
     N_("The driver refused the card. Check that no container outside Hansa has it, and the rights of /dev/davinci*.")},
};

}  // namespace

std::string remedy_for(const ProbeResult& failure, const std::string& runtime, bool is_in_image) {
  const auto& call = failure.call;
  if (call == "dlopen" && runtime != "cuda")
    return is_in_image ? tr("Name an image that has the vendor's toolkit. If the driver's library is missing, name it "
                            "in backend.image_paths.")
                       : tr("Install the vendor's toolkit in its usual folder, or name an image that has it: hansa "
                            "check --image IMAGE");
  if (call == "dlopen" || call == "dlsym")
    return tr(
        "Install the driver's libraries and run ldconfig. For images you can also name them in backend.image_paths.");
  if (call == "count" || call == "identity")
    return tr(
        "The job saw other cards than it was given. Check backend.devices, or File= and ConstrainDevices under Slurm.");
  if (call == "result")
    return tr("The card gives wrong results. Take it out of the pool, and run the vendor's diagnostics.");
  if (call == "wait") return tr("Run the check again when the pool has room, or with a longer --wait.");
  if (call == "submit" || call == "start" || call == "job") return tr("Look at hansa status and at the daemon's log.");
  for (const auto& each : remedies) {
    if (each.runtime == runtime && each.code == failure.code) return tr(each.text);
  }
  return call.empty() ? "" : tr("Look this error up in the vendor's documentation, and look at dmesg.");
}

}  // namespace hansa::client
