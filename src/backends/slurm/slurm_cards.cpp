#include <numeric>

#include "src/backends/slurm/slurm_supervisor.hpp"

namespace hansa {

void SlurmSupervisor::learn_cards(const UseReport& report) {
  if (measured_cards_.learn(report, pools_)) offer_pools(pools_);
}

// Reads the report no more often than the wrapper writes it, because the file lies on a shared file system.
void SlurmSupervisor::look_at_cards(const RunKey& key, SlurmRun& run) {
  if (now() < run.look_at_cards_at) return;
  const auto report = UseReport::read(control_of(key).get());
  const bool has_none = report.use.summary.exists() && report.cards.empty();
  run.look_at_cards_at = has_none ? end_of_time : now() + std::chrono::seconds(report.use.samples.size() < 10 ? 5 : 30);
  node_cards_.hear_running(key, report);
  learn_cards(report);
}

void SlurmSupervisor::hear_of_cards(const RunKey& run, const UseReport& report) {
  node_cards_.hear_ended(run, report);
  learn_cards(report);
  if (!report.cards.empty()) poll_soon();
}

// Slurm chooses among a node's cards itself, so one faulty card takes all cards of its node out of the offer.
void SlurmSupervisor::add_avoided_nodes(LoadReported& report) const {
  const auto avoided = node_cards_.avoided_nodes();
  for (std::size_t i = 0; i < pools_.pools.size() && !avoided.empty(); ++i) {
    const auto& pool = pools_.pools[i];
    const auto& names = pools_.partitions[i].nodes;
    for (std::uint32_t node = 0; node < names.size() && pool.has_accelerators(); ++node) {
      if (!avoided.contains(names[node])) continue;
      NodeShare share{.node = node, .accelerators = std::vector<std::uint32_t>(pool.per_node.accelerators)};
      std::iota(share.accelerators.begin(), share.accelerators.end(), 0);
      report.uses.push_back({.run = foreign_key(Taker::faulty_cards, i, node),
                             .foreign = true,
                             .allocation = {pool.name, {.accelerators = pool.per_node.accelerators}, {share}},
                             .end = Instant(Duration(avoided.at(names[node]))),
                             .is_down = true});
    }
  }
}

// Adds the faulty nodes to --exclude, unless Slurm would refuse the job for lack of nodes. The wrapper still checks.
PassedOptions SlurmSupervisor::avoiding_faulty_nodes(PassedOptions options, const Allocation& allocation) const {
  const auto avoided = node_cards_.avoided_nodes();
  if (avoided.empty() || allocation.per_node.accelerators == 0) return options;
  const auto& names = pools_.find(allocation.pool)->nodes;
  auto list = options.text("exclude");
  std::size_t left = names.size();
  for (const auto& name : names) {
    if (!avoided.contains(name)) continue;
    list += (list.empty() ? "" : ",") + name;
    --left;
  }
  if (left < names.size() && left >= allocation.nodes.size()) options.words["exclude"] = list;
  return options;
}

}  // namespace hansa
