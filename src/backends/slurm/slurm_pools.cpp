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
    pool.time_limit_max = std::chrono::seconds(out.waived.time ? 0 : first.time_limit_max_s);
    pool.nodes_max = out.waived.nodes ? 0 : first.nodes_max;
    known.gres = first.gres;
  }
  if (partition != pool.name) pool.partition = partition;
  known.derived_from = pool.derived_from;
  for (const auto* node : nodes) {
    known.nodes.push_back(node->name);
    known.features.insert(node->features.begin(), node->features.end());
  }
  out.pools.push_back(std::move(pool));
  out.partitions.push_back(std::move(known));
}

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

std::string numbered_name(const std::string& plain, const std::set<std::string>& taken) {
  auto name = plain;
  for (int number = 2; taken.contains(name); ++number) name = plain + "-" + std::to_string(number);
  return name;
}

void discover(SlurmPools& out, const std::vector<slurm::Node>& nodes, const SlurmSettings& settings) {
  std::vector<std::string> partitions;
  for (const auto& node : nodes) {
    if (std::find(partitions.begin(), partitions.end(), node.partition) == partitions.end())
      partitions.insert(node.partition_is_default ? partitions.begin() : partitions.end(), node.partition);
  }
  std::set<std::string> taken;  // numbered names must avoid real partitions, which may be called "a100-2"
  for (const auto& partition : partitions) taken.insert(pool_for(partition, settings));
  for (const auto& partition : partitions) {
    if (slurm::is_for_lent_jobs(settings.lend_arguments, partition)) continue;
    const auto kinds = kinds_in(partition, nodes);
    std::size_t number = 0;
    for (const auto& [kind, members] : kinds) {
      Pool pool{.name = pool_for(partition, settings), .model = model_of(*members.front())};
      if (++number > 1) {
        pool.derived_from = {pool.name};
        pool.name = numbered_name(pool.name, taken);
        taken.insert(pool.name);
      }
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
    if (out.partitions[i].nodes.empty()) continue;  // the pool's nodes are not known yet
    std::set_difference(all.begin(), all.end(), own.begin(), own.end(), std::back_inserter(out.pools[i].lacks));
  }
}

std::size_t common_nodes(const SlurmPool& one, const SlurmPool& other) {
  if (one.partition != other.partition) return 0;
  const std::set<std::string> names(one.nodes.begin(), one.nodes.end());
  return static_cast<std::size_t>(
      std::ranges::count_if(other.nodes, [&](const auto& name) { return names.contains(name); }));
}

struct Kinship {
  std::size_t fresh = 0, former = 0;
  std::tuple<bool, std::size_t, bool> closeness;  // same kind of node; common nodes; the former pool is not derived
};

std::vector<Kinship> kinships_of(const SlurmPools& fresh, const SlurmPools& former) {
  std::vector<Kinship> all;
  for (std::size_t i = 0; i < fresh.pools.size(); ++i) {
    for (std::size_t k = 0; k < former.pools.size(); ++k) {
      const auto common = common_nodes(fresh.partitions[i], former.partitions[k]);
      const bool is_alike =
          fresh.pools[i].per_node == former.pools[k].per_node && fresh.partitions[i].gres == former.partitions[k].gres;
      if (common > 0) all.push_back({i, k, {is_alike, common, former.pools[k].derived_from.empty()}});
    }
  }
  std::ranges::stable_sort(all, std::greater{}, &Kinship::closeness);
  return all;
}

void name_pool(SlurmPools& pools, std::size_t i, const std::string& name, std::vector<std::string> derived_from) {
  std::erase(derived_from, name);
  auto& known = pools.partitions[i];
  known.pool = pools.pools[i].name = name;
  known.derived_from = pools.pools[i].derived_from = std::move(derived_from);
  pools.pools[i].partition = known.partition == name ? "" : known.partition;
}

// The name that the pool has from its partition, without the number that a second kind of node gets.
std::string plain_name(const Pool& pool) {
  return pool.derived_from.empty() ? pool.name : pool.derived_from.back();
}

void keep_names(SlurmPools& fresh, const SlurmPools& former) {
  const auto kinships = kinships_of(fresh, former);
  std::set<std::string> taken, plain_names;
  for (const auto& pool : fresh.pools) plain_names.insert(plain_name(pool));
  std::set<std::size_t> named;
  for (const auto& each : kinships) {
    const auto& old = former.pools[each.former];
    const auto plain = plain_name(fresh.pools[each.fresh]);
    const bool is_still_its_name = plain_name(old) == plain && (old.name == plain || !plain_names.contains(old.name));
    if (!is_still_its_name || named.contains(each.fresh) || !taken.insert(old.name).second) continue;
    named.insert(each.fresh);
    name_pool(fresh, each.fresh, old.name, old.derived_from);
  }
  for (std::size_t i = 0; i < fresh.pools.size(); ++i) {
    if (named.contains(i)) continue;
    const auto plain = plain_name(fresh.pools[i]);
    std::vector<std::string> derived_from{plain};
    if (const auto closest = std::ranges::find(kinships, i, &Kinship::fresh);
        closest != kinships.end() && plain_name(former.pools[closest->former]) == plain) {
      derived_from = former.pools[closest->former].derived_from;
      derived_from.insert(derived_from.begin(), former.pools[closest->former].name);
    }
    auto in_use = taken;
    std::ranges::copy_if(plain_names, std::inserter(in_use, in_use.end()), [&](auto& name) { return name != plain; });
    if (derived_from.size() > 1) in_use.insert(plain);  // forces a number: `plain` has other nodes' price
    name_pool(fresh, i, numbered_name(plain, in_use), std::move(derived_from));
    taken.insert(fresh.pools[i].name);
  }
}

}  // namespace

const SlurmPool* SlurmPools::find(const std::string& pool) const {
  const auto found =
      std::find_if(partitions.begin(), partitions.end(), [&](const SlurmPool& each) { return each.pool == pool; });
  return found == partitions.end() ? nullptr : &*found;
}

SlurmPools see_pools(const std::vector<Pool>& declared, const std::vector<slurm::Node>& nodes,
                     const SlurmSettings& settings, slurm::WaivedLimits waived) {
  SlurmPools out;
  out.declared = declared;
  out.waived = waived;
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
  std::size_t sum = 0;  // a sum, so that the order of the nodes does not matter
  for (const auto& node : nodes) {
    std::ostringstream facts;
    facts << node.name << ' ' << node.partition << ' ' << node.partition_is_default << ' ' << node.time_limit_usual_s
          << ' ' << node.cpus << ' ' << node.memory_mib << ' ' << node.gres << ' ' << node.accelerators << ' '
          << node.time_limit_max_s << ' ' << node.nodes_max;
    for (const auto& feature : node.features) facts << ' ' << feature;
    sum += std::hash<std::string>{}(facts.str());
  }
  return sum;
}

SlurmPools named_as_before(SlurmPools fresh, const SlurmPools& former) {
  if (fresh.declared.empty() && former.declared.empty()) keep_names(fresh, former);
  return fresh;
}

SlurmPools continued(SlurmPools fresh, const SlurmPools& former) {
  const bool are_discovered = fresh.declared.empty() && former.declared.empty();
  fresh = named_as_before(std::move(fresh), former);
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
