#include "src/backends/slurm/waiting_owners.hpp"

#include <algorithm>

namespace hansa {
namespace {

// Slurm names the first job of each partition so; those behind it wait for Priority.
bool waits_for_resources(const slurm::Job& job) {
  return job.state == "PENDING" && job.reason == "Resources" && !job.has_reservation && !run_of_slurm_job(job.name);
}

// An expression other than "a&b" is taken to hold everywhere.
bool has_features(const slurm::Node& node, const std::string& wanted) {
  if (wanted.empty() || wanted.find_first_of("[(*,") != std::string::npos) return true;
  return std::ranges::all_of(slurm::split(wanted, '&'),
                             [&](std::string_view each) { return std::ranges::count(node.features, each) > 0; });
}

std::set<std::string_view> nodes_open_to(const slurm::Job& job, const SlurmState& state) {
  const auto partitions = slurm::split(job.partition, ',');
  const bool names_all = !job.wanted_nodes.empty() && job.wanted_nodes.size() >= job.node_count;
  std::set<std::string_view> names;
  for (const auto& node : state.nodes) {
    if (std::ranges::count(partitions, node.partition) == 0 || !has_features(node, job.features)) continue;
    if (!job.model.empty() && !node.gres.ends_with(":" + job.model)) continue;
    if (!names_all || std::ranges::count(job.wanted_nodes, node.name) > 0) names.insert(node.name);
  }
  return names;
}

// Nothing if the pool's nodes are too small.
std::optional<Shape> shape_in(const Pool& pool, const slurm::Job& job) {
  const auto nodes = std::max(1u, job.node_count);
  const NodeResources each{.accelerators = (job.accelerators + nodes - 1) / nodes,
                           .cores = (job.cpus + nodes - 1) / nodes,
                           .memory_mib = job.memory_mib / nodes};
  const auto& all = pool.per_node;
  if (each.accelerators > all.accelerators || each.cores > all.cores || each.memory_mib > all.memory_mib)
    return std::nullopt;
  return Shape{nodes, job.is_exclusive ? all : each};
}

bool slurm_makes_room_on(const std::set<std::string_view>& nodes, const SlurmState& state) {
  return std::ranges::any_of(state.jobs, [&](const slurm::Job& job) {
    return job.preempted_s > 0 && job.phase() == slurm::JobPhase::on_nodes &&
           std::ranges::any_of(job.nodes, [&](const std::string& name) { return nodes.contains(name); });
  });
}

// Where Hansa decides; those with its runs first, since a job is reported for one pool only.
std::vector<std::size_t> pools_to_vacate(const SlurmPools& pools, const SlurmSettings& settings, bool slurm_preempts,
                                         const LoadReported& report) {
  std::vector<std::size_t> numbers;
  for (std::size_t pool = 0; pool < pools.pools.size(); ++pool) {
    if (!slurm_preempts || slurm::lend_options(settings.lend_arguments, pools.pools[pool].name).empty())
      numbers.push_back(pool);
  }
  std::stable_partition(numbers.begin(), numbers.end(), [&](std::size_t pool) {
    return std::ranges::any_of(
        report.uses, [&](const auto& use) { return !use.foreign && use.allocation.pool == pools.pools[pool].name; });
  });
  return numbers;
}

}  // namespace

void add_waiting_owners(const SlurmPools& pools, const SlurmState& state, const SlurmSettings& settings,
                        bool slurm_preempts, LoadReported& report) {
  constexpr std::size_t jobs_max = 64;
  const auto numbers = pools_to_vacate(pools, settings, slurm_preempts, report);
  std::size_t jobs = 0;
  for (const auto& job : state.jobs) {
    if (!waits_for_resources(job) || ++jobs > jobs_max) continue;
    const auto open = nodes_open_to(job, state);
    if (slurm_makes_room_on(open, state)) continue;
    for (const auto pool : numbers) {
      const auto& names = pools.partitions[pool].nodes;
      std::vector<std::uint32_t> nodes;
      for (std::uint32_t node = 0; node < std::min<std::size_t>(names.size(), pools.pools[pool].nodes); ++node) {
        if (open.contains(names[node])) nodes.push_back(node);
      }
      const auto shape = shape_in(pools.pools[pool], job);
      if (!shape || shape->nodes > nodes.size()) continue;
      const RunKey key{.job = {.store = {}, .number = job.id}, .epoch = {1}};
      report.owners_wait.push_back({key, pools.pools[pool].name, *shape, std::move(nodes)});
      break;
    }
  }
}

}  // namespace hansa
