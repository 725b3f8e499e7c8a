#include "src/backends/slurm/slurm_pools.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>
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
    out.pools[i].lacks.clear();
    if (out.partitions[i].nodes.empty()) continue;  // not known yet
    std::set_difference(all.begin(), all.end(), own.begin(), own.end(), std::back_inserter(out.pools[i].lacks));
  }
}

std::size_t common_nodes(const SlurmPool& one, const SlurmPool& other) {
  if (one.partition != other.partition) return 0;
  const std::set<std::string> names(one.nodes.begin(), one.nodes.end());
  return static_cast<std::size_t>(
      std::ranges::count_if(other.nodes, [&](const auto& name) { return names.contains(name); }));
}

void keep_names(SlurmPools& fresh, const SlurmPools& former) {
  for (auto& pool : fresh.partitions) pool.pool.clear();
  for (const auto& old : former.partitions) {
    const auto likeness = [&](const SlurmPool& pool) { return pool.pool.empty() ? common_nodes(pool, old) : 0; };
    const auto heir = std::ranges::max_element(fresh.partitions, {}, likeness);
    if (heir != fresh.partitions.end() && likeness(*heir) > 0) heir->pool = old.pool;
  }
  for (std::size_t i = 0; i < fresh.pools.size(); ++i) {
    auto& known = fresh.partitions[i];
    auto name = fresh.pools[i].name;
    for (int number = 2; fresh.find(name) != nullptr; ++number)
      name = fresh.pools[i].name + "-" + std::to_string(number);
    if (known.pool.empty()) known.pool = name;
    fresh.pools[i].name = known.pool;
    fresh.pools[i].partition = known.partition == known.pool ? "" : known.partition;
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
  out.declared = declared;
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

std::size_t layout_of(const std::vector<slurm::Node>& nodes) {
  std::size_t sum = 0;  // in whatever order
  for (const auto& node : nodes) {
    std::ostringstream facts;
    facts << node.name << ' ' << node.partition << ' ' << node.partition_is_default << ' ' << node.time_limit_usual_s
          << ' ' << node.cpus << ' ' << node.memory_mib << ' ' << node.gres << ' ' << node.accelerators;
    for (const auto& feature : node.features) facts << ' ' << feature;
    sum += std::hash<std::string>{}(facts.str());
  }
  return sum;
}

SlurmPools continued(SlurmPools fresh, const SlurmPools& former) {
  const bool are_discovered = fresh.declared.empty() && former.declared.empty();
  if (are_discovered) keep_names(fresh, former);
  for (std::size_t i = 0; i < former.pools.size(); ++i) {
    const auto& old = former.partitions[i];
    const auto same = std::ranges::find(fresh.partitions, old.pool, &SlurmPool::pool);
    if (same == fresh.partitions.end()) {
      if (!are_discovered ||
          std::ranges::any_of(fresh.partitions, [&](const auto& pool) { return common_nodes(pool, old) > 0; }))
        continue;
      fresh.pools.push_back(former.pools[i]);
      fresh.partitions.push_back(old);
    } else if (same->nodes.empty() && !old.nodes.empty()) {
      *same = old;
      *std::ranges::find(fresh.pools, old.pool, &Pool::name) = former.pools[i];
    }
  }
  note_features(fresh);
  return fresh;
}

}  // namespace hansa
