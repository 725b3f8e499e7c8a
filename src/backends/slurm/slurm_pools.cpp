#include "src/backends/slurm/slurm_pools.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

namespace hansa {
namespace {

using Kind = std::tuple<std::string, std::uint32_t, std::uint32_t, std::uint64_t>;

Kind kind_of(const slurm::Node& node) {
  return {node.gres, node.accelerators, node.cpus, node.memory_mib};
}

// "gpu:a100" → "a100".
std::string model_of(const slurm::Node& node) {
  const auto colon = node.gres.find(':');
  if (colon == std::string::npos) return node.gres;
  auto model = node.gres.substr(colon + 1);
  std::transform(model.begin(), model.end(), model.begin(), [](unsigned char c) { return std::tolower(c); });
  return model;
}

std::string partition_of(const std::string& pool, const SlurmSettings& settings) {
  for (const auto& each : settings.partitions) {
    if (each.starts_with(pool + "=")) return each.substr(pool.size() + 1);
  }
  return pool;
}

std::string pool_for(const std::string& partition, const SlurmSettings& settings) {
  for (const auto& each : settings.partitions) {
    const auto equals = each.find('=');
    if (equals != std::string::npos && each.substr(equals + 1) == partition) return each.substr(0, equals);
  }
  return partition;
}

using Nodes = std::vector<const slurm::Node*>;

std::map<Kind, Nodes> kinds_in(const std::string& partition, const std::vector<slurm::Node>& nodes) {
  std::map<Kind, Nodes> kinds;
  for (const auto& node : nodes) {
    if (node.partition == partition) kinds[kind_of(node)].push_back(&node);
  }
  return kinds;
}

void add_pool(SlurmPools& out, Pool pool, const std::string& partition, const Nodes& nodes, bool mixed) {
  SlurmPool known{.pool = pool.name, .partition = partition, .gres = {}, .nodes = {}, .mixed = mixed};
  if (!nodes.empty()) {
    const auto& first = *nodes.front();
    pool.nodes = static_cast<std::uint32_t>(nodes.size());
    pool.per_node = {.accelerators = first.accelerators, .cores = first.cpus, .memory_mib = first.memory_mib};
    pool.time_limit_usual = std::chrono::seconds(first.time_limit_usual_s);
    known.gres = first.gres;
  }
  if (partition != pool.name) pool.partition = partition;
  for (const auto* node : nodes) {
    known.nodes.push_back(node->name);
    known.features.insert(node->features.begin(), node->features.end());
  }
  out.pools.push_back(std::move(pool));
  out.partitions.push_back(std::move(known));
}

// Of a partition's kinds of nodes, the one that has what was declared; among several, that with most nodes.
const Nodes* nodes_for(const Pool& pool, const std::map<Kind, Nodes>& kinds) {
  const Nodes* best = nullptr;
  bool best_named = false;
  for (const auto& [kind, nodes] : kinds) {
    if ((nodes.front()->accelerators > 0) != pool.has_accelerators() && kinds.size() > 1) continue;
    const bool named = !pool.model.empty() && names_model(model_of(*nodes.front()), pool);
    const bool better =
        best == nullptr || (named && !best_named) || (named == best_named && nodes.size() > best->size());
    if (!better) continue;
    best = &nodes;
    best_named = named;
  }
  return best;
}

void discover(SlurmPools& out, const std::vector<slurm::Node>& nodes, const SlurmSettings& settings) {
  std::vector<std::string> partitions;
  for (const auto& node : nodes) {
    if (std::find(partitions.begin(), partitions.end(), node.partition) == partitions.end())
      partitions.insert(node.partition_is_default ? partitions.begin() : partitions.end(), node.partition);
  }
  for (const auto& partition : partitions) {
    if (slurm::is_for_lent_jobs(settings.lend_arguments, partition)) continue;
    const auto kinds = kinds_in(partition, nodes);
    std::size_t number = 0;
    for (const auto& [kind, members] : kinds) {
      Pool pool{.name = pool_for(partition, settings), .model = model_of(*members.front())};
      if (++number > 1) pool.name += "-" + std::to_string(number);
      add_pool(out, std::move(pool), partition, members, kinds.size() > 1);
    }
  }
}

void note_features(SlurmPools& out) {
  std::set<std::string> all;
  for (const auto& pool : out.partitions) all.insert(pool.features.begin(), pool.features.end());
  out.labels.assign(all.begin(), all.end());
  for (std::size_t i = 0; i < out.pools.size(); ++i) {
    const auto& own = out.partitions[i].features;
    if (out.partitions[i].nodes.empty()) continue;  // not known yet
    std::set_difference(all.begin(), all.end(), own.begin(), own.end(), std::back_inserter(out.pools[i].lacks));
  }
}

}  // namespace

const SlurmPool* SlurmPools::find(const std::string& pool) const {
  const auto found =
      std::find_if(partitions.begin(), partitions.end(), [&](const SlurmPool& each) { return each.pool == pool; });
  return found == partitions.end() ? nullptr : &*found;
}

SlurmPools see_pools(const std::vector<Pool>& declared, const std::vector<slurm::Node>& nodes,
                     const SlurmSettings& settings) {
  SlurmPools out;
  for (const auto& pool : declared) {
    const auto partition = partition_of(pool.name, settings);
    const auto kinds = kinds_in(partition, nodes);
    const auto* members = nodes_for(pool, kinds);
    add_pool(out, pool, partition, members != nullptr ? *members : Nodes{}, kinds.size() > 1);
  }
  if (declared.empty()) discover(out, nodes, settings);
  note_features(out);
  return out;
}

}  // namespace hansa
