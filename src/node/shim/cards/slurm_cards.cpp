#include "src/node/shim/cards/slurm_cards.hpp"

#include <sstream>

#include "hansa/types/gres.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/pattern.hpp"
#include "src/node/accelerators/cards.hpp"

namespace hansa {
namespace {

constexpr std::chrono::seconds slurm_patience(20);

// "3,5,6,7" for "npu:910b:4(IDX:3,5-7)".
std::string numbers_in_gres(const std::string& list) {
  constexpr unsigned long number_max = 1'023;
  std::string numbers;
  for (const auto item : slurm::split_items(list)) {
    const auto at = item.find("(IDX:");
    if (at == std::string_view::npos || !slurm::is_accelerator(slurm::parse_gres(item).name)) continue;
    for (const auto& range : find_matches("[0-9]+(-[0-9]+)?", std::string(item.substr(at)), 0)) {
      const auto last = std::min(number_max, std::strtoul(range.c_str() + (range.find('-') + 1), nullptr, 10));
      for (auto number = std::strtoul(range.c_str(), nullptr, 10); number <= last; ++number)
        numbers += (numbers.empty() ? "" : ",") + std::to_string(number);
    }
  }
  return numbers;
}

}  // namespace

// Nodes with the same cards share a line: "Nodes=dgx[40,48] CPU_IDs=0-5 Mem=0 GRES=npu:2(IDX:0-1)".
void ask_slurm_for_cards(RunSpec& spec) {
  const auto& scontrol = spec.cards.scontrol;
  if (scontrol.empty()) return;
  std::istringstream lines(
      printed_by({scontrol, "-d", "show", "job", from_environment("SLURM_JOB_ID")}, slurm_patience).value_or(""));
  std::string by_node;
  for (std::string line; std::getline(lines, line);) {
    const auto nodes = find_matches("^ +Nodes=([^ ]+) ", line, 1), gres = find_matches(" GRES(_IDX)?=([^ ]+)", line, 2);
    if (nodes.empty() || gres.empty()) continue;
    const bool is_one = nodes.front().find_first_of("[,") == std::string::npos;
    const auto names = is_one ? nodes.front()
                              : printed_by({scontrol, "show", "hostnames", nodes.front()}, slurm_patience).value_or("");
    for (const auto& name : entries_of(names)) by_node += name + "=" + numbers_in_gres(gres.front()) + " ";
  }
  if (!by_node.empty()) spec.set_variable(node_cards_variable, by_node);
}

std::string cards_on_this_node(const RunSpec& spec) {
  const auto begin = from_environment("SLURMD_NODENAME") + "=";
  for (const auto& entry : entries_of(spec.variable(node_cards_variable))) {
    if (entry.starts_with(begin)) return entry.substr(begin.size());
  }
  return {};
}

}  // namespace hansa
