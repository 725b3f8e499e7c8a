#include "src/backends/slurm/waiting_owners.hpp"

#include <algorithm>
#include <charconv>
#include <span>

#include "hansa/types/host_list.hpp"

namespace hansa {
namespace {

constexpr std::size_t lines_max = 64, line_length_max = 64;

bool is_owners(const slurm::Job& job) {
  return !job.has_reservation && !run_of_slurm_job(job.name);
}

// The line of waiting jobs that begins at `jobs.front()`. Its first job waits for Resources, and those behind it for
// Priority; squeue lists them in that order. An array stands in the line once for each task.
std::vector<const slurm::Job*> line_from(std::span<const slurm::Job> jobs) {
  const auto& first = jobs.front();
  if (first.state != "PENDING" || first.reason != "Resources") return {};
  std::vector<const slurm::Job*> line;
  for (const auto& job : jobs) {
    if (job.partition != first.partition || job.state != "PENDING") break;
    if (&job != &first && job.reason == "Resources") break;
    if (&job != &first && job.reason != "Priority") continue;
    if (!is_owners(job) || line.size() == line_length_max) break;
    line.resize(std::min(line.size() + job.array_tasks, line_length_max), &job);
  }
  return line;
}

// Only constraints of the form "a&b" are evaluated. Any other expression is taken to match every node.
bool has_features(const slurm::Node& node, const std::string& wanted) {
  if (wanted.empty() || wanted.find_first_of("[(*,") != std::string::npos) return true;
  return std::ranges::all_of(trimmed_cells(wanted, '&'),
                             [&](std::string_view each) { return std::ranges::count(node.features, each) > 0; });
}

std::set<std::string_view> nodes_open_to(const slurm::Job& job, const SlurmState& state) {
  const auto partitions = trimmed_cells(job.partition, ',');
  const bool names_all = !job.wanted_nodes.empty() && job.wanted_nodes.size() >= job.node_count;
  std::set<std::string_view> names;
  for (const auto& node : state.nodes) {
    if (std::ranges::count(partitions, node.partition) == 0 || !has_features(node, job.features)) continue;
    if (!job.model.empty() && !node.gres.ends_with(":" + job.model)) continue;
    if (!names_all || std::ranges::count(job.wanted_nodes, node.name) > 0) names.insert(node.name);
  }
  if (const auto listed = state.excluded_nodes.find(job.id); listed != state.excluded_nodes.end()) {
    const auto excluded = expand_host_list(listed->second);
    for (const auto& name : excluded ? *excluded : std::vector<std::string>()) names.erase(name);
  }
  return names;
}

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

// The pools in which Hansa ends lent runs itself, as Slurm does not preempt them. Pools that have Hansa's runs come
// first, because a waiting job is reported only for the first pool that fits it.
std::vector<std::size_t> pools_to_vacate(const SlurmPools& pools, const SlurmSettings& settings, bool slurm_preempts,
                                         const LoadReported& report) {
  std::vector<std::size_t> numbers;
  for (std::size_t pool = 0; pool < pools.pools.size(); ++pool) {
    const auto& facts = pools.pools[pool];
    if (!slurm_preempts || slurm::lend_options(settings.lend_arguments, facts.name, facts.derived_from).empty())
      numbers.push_back(pool);
  }
  std::stable_partition(numbers.begin(), numbers.end(), [&](std::size_t pool) {
    return std::ranges::any_of(
        report.uses, [&](const auto& use) { return !use.foreign && use.allocation.pool == pools.pools[pool].name; });
  });
  return numbers;
}

// What the job needs in the first of these pools that could run it. The caller sets the key.
std::optional<LoadReported::OwnerWaits> need_of(const slurm::Job& job, const SlurmPools& pools,
                                                const std::vector<std::size_t>& numbers, const SlurmState& state) {
  const auto open = nodes_open_to(job, state);
  if (slurm_makes_room_on(open, state)) return std::nullopt;
  for (const auto pool : numbers) {
    const auto& names = pools.partitions[pool].nodes;
    std::vector<std::uint32_t> nodes;
    for (std::uint32_t node = 0; node < std::min<std::size_t>(names.size(), pools.pools[pool].nodes); ++node) {
      if (open.contains(names[node])) nodes.push_back(node);
    }
    const auto shape = shape_in(pools.pools[pool], job);
    if (shape && shape->nodes <= nodes.size())
      return LoadReported::OwnerWaits{{}, pools.pools[pool].name, *shape, std::move(nodes)};
  }
  return std::nullopt;
}

}  // namespace

bool needs_excluded_nodes(const SlurmState& state) {
  for (std::size_t at = 0; at < state.jobs.size(); ++at) {
    for (const auto* job : line_from(std::span(state.jobs).subspan(at))) {
      const auto known = state.excluded_nodes.find(job->id);
      if (known == state.excluded_nodes.end() || !known->second.empty()) return true;
    }
  }
  return false;
}

void read_excluded_nodes(std::string_view text, SlurmState& state) {
  state.excluded_nodes.clear();
  for (const auto line : trimmed_cells(text, '\n')) {
    const auto bar = line.find('|');
    std::uint64_t id = 0;
    if (bar != line.npos && std::from_chars(line.data(), line.data() + bar, id).ec == std::errc())
      state.excluded_nodes[id] = line.substr(bar + 1);
  }
  std::erase_if(state.jobs, [&](const slurm::Job& job) {
    return job.state == "PENDING" && is_owners(job) && !state.excluded_nodes.contains(job.id);
  });
}

// Each waiting job gets a made-up RunKey: the job id of the first job in its line, and its own position as the epoch.
void add_waiting_owners(const SlurmPools& pools, const SlurmState& state, const SlurmSettings& settings,
                        bool slurm_preempts, LoadReported& report) {
  const auto numbers = pools_to_vacate(pools, settings, slurm_preempts, report);
  for (std::size_t at = 0, lines = 0; at < state.jobs.size() && lines < lines_max; ++at) {
    const auto line = line_from(std::span(state.jobs).subspan(at));
    if (line.empty()) continue;
    ++lines;
    const JobId id{.store = {}, .number = line[0]->id, .task = static_cast<std::int32_t>(line[0]->array_tasks)};
    for (std::uint32_t place = 0; place < line.size(); ++place) {
      auto need = need_of(*line[place], pools, numbers, state);
      if (!need) break;
      need->key = {.job = id, .epoch = {place + 1}};
      report.owners_wait.push_back(std::move(*need));
    }
  }
}

}  // namespace hansa
