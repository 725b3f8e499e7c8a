#include "src/node/accelerators/card_probe.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "src/base/os/helper_path.hpp"
#include "src/base/os/subprocess.hpp"

namespace hansa {

const char* probe_runtime_of(const AcceleratorVendor& vendor) {
  switch (vendor.interface) {
    case CardInterface::nvidia:
      return "cuda";
    case CardInterface::kfd:
      return "hip";
    case CardInterface::ascend:
      return "acl";
    case CardInterface::cambricon:
      return "cnrt";
    case CardInterface::none:
      break;
  }
  return "none";
}

std::vector<std::string> probe_environment(const AcceleratorVendor& vendor, const std::string& number,
                                           const std::string& id) {
  std::vector<std::string> variables{"HANSA_GPUS=1", "HANSA_GPU_IDS=" + id};
  for (const auto& [name, with, without] : vendor.variables) {
    if (!name.empty() && with != not_set)
      variables.push_back(std::string(name) + "=" + (with == device_numbers ? number : std::string(with)));
  }
  for (char** each = ::environ; *each != nullptr; ++each) {
    if (std::strstr(*each, "_VISIBLE_DEVICES=") == nullptr)
      variables.emplace_back(*each);  // of duplicate names the first wins, so those above take precedence
  }
  return variables;
}

// The card's number is looked up at each call, because the numbers shift when another card disappears.
ProbeVerdict CardProbe::run(const AcceleratorVendor& vendor, const std::string& id) {
  if (vendor.interface == CardInterface::none) return ProbeVerdict::untested;
  std::erase_if(stuck_, [](const auto& each) { return ::waitpid(each.second, nullptr, WNOHANG) != 0; });
  const auto present = find_cards(vendor, this_machine());
  const auto card = std::ranges::find(present, id, &Card::id);
  const bool is_stuck = std::ranges::any_of(stuck_, [&](const auto& each) { return each.first == id; });
  if (card == present.end() || is_stuck) return ProbeVerdict::failed;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  pid_t probe = 0;
  const auto end = run_without_waiting({.words = {helper_path(probe_name), probe_runtime_of(vendor)},
                                        .environment = probe_environment(vendor, std::to_string(card->number), id)},
                                       [&](pid_t pid) {
                                         probe = pid;
                                         return std::chrono::steady_clock::now() < deadline && goes_on_();
                                       });
  if (end.was_stopped && end.code < 0) stuck_.emplace_back(id, probe);
  if (end.start_error != 0 || end.out.contains(R"("call":"dlopen")")) return ProbeVerdict::untested;
  const bool has_passed = end.code == 0 && end.out.contains(R"({"passed":true)");
  return has_passed ? ProbeVerdict::passed : ProbeVerdict::failed;
}

}  // namespace hansa
