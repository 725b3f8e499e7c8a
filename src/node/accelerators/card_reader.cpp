#include "src/node/accelerators/card_reader.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>

#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/node/accelerators/tool_output.hpp"

namespace hansa {

bool CardReader::read(Cards& cards) {
  for (auto& card : cards) card.use = {};
  const bool is_known = ask_driver(cards);
  for (auto& card : cards) {
    if (card.devices.empty() || ::access(card.devices.front().c_str(), F_OK) != 0) {
      card.fault = CardFault::lost;
    } else if (vendor_.interface == CardInterface::none) {
      card.fault = CardFault::none;
    }
  }
  return is_known;
}

bool CardReader::ask_driver(Cards& cards) {
  switch (vendor_.interface) {
    case CardInterface::nvidia:
      return ask_nvidia_smi(cards, false);
    case CardInterface::kfd:
      return read_sysfs(cards);
    case CardInterface::ascend:
      return read_npu_smi(run_tool({"npu-smi", "info"}), cards);
    case CardInterface::cambricon:
      return read_cnmon(run_tool({"cnmon", "info"}), cards);
    case CardInterface::none:
      break;
  }
  return false;
}

// While one card is lost, older drivers list no card at all. Each card is then queried on its own (`singly`).
bool CardReader::ask_nvidia_smi(Cards& cards, bool singly) {
  std::vector<std::string> words{"nvidia-smi", nvidia_query, "--format=csv,noheader,nounits"};
  if (singly) words.push_back("--id=" + cards.front().id);
  bool is_cut_short = false;
  if (!read_nvidia_smi(run_tool(words), cards, is_cut_short)) return false;
  for (std::size_t i = 0; i < cards.size() && is_cut_short && !singly && !has_hung_; ++i) {
    Cards one{cards[i]};
    ask_nvidia_smi(one, true);
    cards[i] = one.front();
  }
  return true;
}

// Whether a card fails to answer. Only an active card must report its load or error count; a sleeping one never does.
static bool is_silent_in_sysfs(const std::string& folder) {
  const auto power = value_after("", driver_file_text(folder + "power/runtime_status"));
  const auto refuses = [&](const char* file, const char* name) {
    return ::access((folder + file).c_str(), R_OK) == 0 && value_after(name, driver_file_text(folder + file)).empty();
  };
  return power == "error" ||
         (power == "active" && refuses("gpu_busy_percent", "") && refuses("ras/umc_err_count", "ue:"));
}

bool CardReader::read_sysfs(Cards& cards) const {
  const auto present = find_cards(vendor_, place_);
  for (auto& card : cards) {
    if (card.devices.empty()) continue;
    const auto folder =
        place_.root + "/sys/class/drm" + card.devices.front().substr(card.devices.front().rfind('/')) + "/device/";
    const auto figure = [&](const char* file, const char* name = "", int shift = 0) {
      const auto text = value_after(name, driver_file_text(folder + file));
      return text.empty() ? not_measured : static_cast<std::int32_t>(std::strtoull(text.c_str(), nullptr, 10) >> shift);
    };
    card.use = {figure("gpu_busy_percent"), figure("mem_info_vram_used", "", 20)};
    if (const auto total = figure("mem_info_vram_total", "", 20); total > 0)
      card.memory_mib = static_cast<std::uint64_t>(total);
    if (auto product = value_after("", driver_file_text(folder + "product_name")); !product.empty())
      card.product = std::move(product);
    card.fault = std::ranges::count(present, card.id, &Card::id) == 0 || is_silent_in_sysfs(folder) ? CardFault::lost
                 : figure("ras/umc_err_count", "ue:") > 0 || figure("ras/aca_umc", "ue:") > 0       ? CardFault::errors
                                                                                                    : CardFault::none;
  }
  return true;
}

// Returns stdout and stderr together, because it is not documented on which of them nvidia-smi reports a lost card.
std::string CardReader::run_tool(std::vector<std::string> words) {
  if (stuck_ > 0 && ::waitpid(stuck_, nullptr, WNOHANG) == 0) return {};
  stuck_ = 0;
  words.front() = find_program(words.front(), place_.search_path);
  if (words.front().empty()) return {};
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  pid_t tool = 0;
  const auto end = run_without_waiting({.words = std::move(words)}, [&](pid_t pid) {
    tool = pid;
    return std::chrono::steady_clock::now() < deadline && goes_on_();
  });
  has_hung_ = end.was_stopped;
  if (has_hung_ && end.code < 0) stuck_ = tool;
  return has_hung_ ? "" : end.out + "\n" + end.err;
}

}  // namespace hansa
