#include "src/backends/kubernetes/cluster/pool_discovery.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "hansa/types/architecture.hpp"
#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/cluster/node_models.hpp"
#include "src/backends/kubernetes/cluster/quota_room.hpp"

namespace hansa::kubernetes {
namespace {

PodPool pool_for(const NodeFacts& node, const std::string& resource, const std::vector<std::string>& named) {
  if (resource.empty()) return {.pool = {.name = "cpu"}};
  const auto model = model_of_node(node, resource);
  PodPool made{.pool = {.name = model.substr(model.find('-') + 1), .model = model}, .resource = resource};
  const auto has_name = [&](const auto& each) { return each.ends_with("=" + resource) && !each.starts_with("*="); };
  if (const auto label = product_label(node, resource); !label.empty()) {
    made.selector[label] = node.label(label);
  } else if (const auto given = std::ranges::find_if(named, has_name); given != named.end()) {
    made.pool.name = given->substr(0, given->find('='));
  }
  return made;
}

std::string unique_name(const std::string& plain, const std::set<std::string>& taken) {
  auto name = plain;
  for (int number = 2; taken.contains(name); ++number) name = plain + "-" + std::to_string(number);
  return name;
}

PodPool pool_of_node(const NodeFacts& node, const std::string& resource, const std::vector<std::string>& named) {
  auto made = pool_for(node, resource, named);
  if (const auto own = architecture_named(node.label(architecture_label)); own != usual_architecture)
    made.pool.architecture = own;
  made.node_size = size_of_node(node, resource);
  return made;
}

// The pool's key in NamesOfKinds. Call this before the operator's settings change the selector.
std::string kind_of_pool(const PodPool& made) {
  return dumped(Json::array({made.resource, made.pool.model, made.selector, made.pool.architecture, made.node_size,
                             made.other_resources.empty()}));
}

std::string earlier_name(const PodPool& made, const NodeFacts& node, const std::vector<std::string>& named) {
  if (made.selector.empty()) return pool_for({}, made.resource, named).pool.name;
  const bool has_own_resource = !slice_of_node({}, made.resource).empty();
  const auto& name = made.pool.name;
  return has_own_resource ? name : name.substr(0, name.size() - slice_of_node(node, made.resource).size());
}

// The pool names whose settings this pool inherits: "a100-shared" and "a100". Call before name_pool() adds a number.
std::vector<std::string> plain_names_of(const PodPool& made) {
  std::vector<std::string> names{made.pool.name};
  const auto slice = std::min(names[0].find("-mig-"), names[0].find("-shared"));
  if (slice != std::string::npos) names.push_back(made.pool.name.substr(0, slice));
  return names;
}

void derive_pool(PodPool& made, const std::vector<std::string>& plain_names) {
  auto& pool = made.pool;
  for (const auto* names : {&std::as_const(made).former_pools, &plain_names}) {
    for (const auto& name : *names) {
      if (name != pool.name && !pool.is_derived_from(name)) pool.derived_from.push_back(name);
    }
  }
}

// The key in PoolOrigins::pool_of_node. A node can be in an accelerator pool and a CPU pool, so it has a key for each.
std::string key_of_node(const std::string& node, const PodPool& made) {
  return node + (made.resource.empty() ? "" : "+");
}

// Kubernetes sets these taints itself, and removes them again.
bool is_transient_taint(const Taint& taint) {
  return taint.key.starts_with("node.kubernetes.io/");
}

class NodeSurvey {
 public:
  NodeSurvey(const ClusterFacts& facts, const std::vector<std::string>& named, const ApplySettings& apply,
             NamesOfKinds& names, const PoolOrigins& before)
      : nodes_(facts.nodes.value_or(std::map<std::string, NodeFacts>())),
        named_(named),
        apply_(apply),
        names_(names),
        before_(before) {
    // Remember the last pool of every node that still exists: a node that is in no pool now may join another one later.
    origins = before;
    std::erase_if(origins.pool_of_node,
                  [this](const auto& each) { return !nodes_.contains(each.first.substr(0, each.first.find('+'))); });
    for (const auto& [name, pod] : facts.pods) {
      if (pod.own) busy_.emplace(pod.own->pool, pod.node);
      if (pod.is_resident && nodes_.contains(pod.node)) add_amounts(nodes_[pod.node].allocatable, pod.requests, -1);
    }
  }

  Status add_pools(const std::vector<std::string>& resources) {
    auto all = kinds(resources);
    for (const auto& each : all) {
      const auto known = names_.find(kind_of_pool(each));
      if (known == names_.end()) continue;
      taken_.insert(known->second);
      if (each.resource.empty() && each.pool.nodes == 0) has_cpu_nodes = true;
    }
    for (auto& made : all) {
      const auto kind = kind_of_pool(made);
      const auto plain_names = plain_names_of(made);
      name_pool(kind, made);
      derive_pool(made, plain_names);
      if (auto applied = apply_(made); !applied) return applied;
      if (selected_architecture(made) != architecture_of(made.pool)) continue;
      count_nodes(made);
      if (made.pool.nodes > 0) add_pool(kind, std::move(made));
    }
    return success();
  }

  bool gives_earlier_names = false;
  bool has_cpu_nodes = false;  // includes known CPU nodes that have been tainted since
  std::vector<PodPool> pools;
  PoolOrigins origins;

 private:
  std::vector<std::string> former_pools_of(const std::string& pool) const {
    const auto known = before_.former_pools.find(pool);
    return known == before_.former_pools.end() ? std::vector<std::string>() : known->second;
  }

  std::string former_pool_of(const PodPool& made) const {
    for (const auto& [name, node] : nodes_) {
      const auto known = before_.pool_of_node.find(key_of_node(name, made));
      if (known != before_.pool_of_node.end() && is_node_of(made, node)) return known->second;
    }
    return {};
  }

  // Names the pool. A numbered pool such as "a100-2" keeps its name even if all of its nodes change their kind.
  void name_pool(const std::string& kind, PodPool& made) const {
    auto& name = made.pool.name;
    const auto former = names_.contains(kind) ? names_.at(kind) : former_pool_of(made);
    const bool is_numbered =
        former.starts_with(name + "-") && former.find_first_not_of("0123456789", name.size() + 1) == former.npos;
    name = names_.contains(kind) || (is_numbered && !taken_.contains(former)) ? former : unique_name(name, taken_);
    made.former_pools = former_pools_of(former);
    if (!former.empty()) made.former_pools.insert(made.former_pools.begin(), former);
    std::erase(made.former_pools, name);
  }

  // A node with both whole accelerators and slices is noted under the pool of whole ones, which has the shortest name.
  void note_origins(const PodPool& made) {
    origins.former_pools[made.pool.name] = made.former_pools;
    if (made.former_pools.empty()) origins.former_pools.erase(made.pool.name);
    for (const auto& [name, node] : nodes_) {
      if (!is_node_of(made, node)) continue;
      const auto key = key_of_node(name, made);
      auto& pool = origins.pool_of_node[key];
      if (noted_.insert(key).second || made.pool.name.size() < pool.size()) pool = made.pool.name;
    }
  }

  void add_pool(const std::string& kind, PodPool made) {
    note_origins(made);
    taken_.insert(made.pool.name);
    if (made.resource.empty()) has_cpu_nodes = true;
    std::erase_if(names_, [&](const auto& each) { return each.second == made.pool.name; });
    names_[kind] = made.pool.name;
    pools.push_back(std::move(made));
  }

  // One pool for each kind of node. Kinds with the most untainted nodes come first, so they get the unnumbered names.
  std::vector<PodPool> kinds(const std::vector<std::string>& resources) const {
    std::map<std::string, PodPool> by_kind;
    for (const auto& entry : nodes_) {
      const auto& node = entry.second;
      auto own = resources_of_node(node, resources);
      if (own.empty()) own.emplace_back();
      for (const auto& resource : own) {
        auto made = pool_of_node(node, resource, named_);
        if (resource.empty()) made.other_resources = resources;
        if (gives_earlier_names) made.pool.name = earlier_name(made, node, named_);
        const auto order = made.resource + dumped(made.selector) + made.pool.architecture + made.node_size;
        by_kind.try_emplace((gives_earlier_names ? order + " " : "") + kind_of_pool(made), made)
            .first->second.pool.nodes += std::ranges::all_of(node.taints, is_transient_taint) ? 1 : 0;
      }
    }
    std::vector<PodPool> all;
    for (auto& [kind, made] : by_kind) all.push_back(std::move(made));
    std::ranges::stable_sort(all, std::greater{}, [](const PodPool& each) { return each.pool.nodes; });
    return all;
  }

  // Sets the pool's node count and size. Accelerators come from a node's `capacity`, which still includes broken ones,
  // so that the pool does not shrink. A tainted node stays in the pool while it has runs of this site.
  void count_nodes(PodPool& made) const {
    auto& pool = made.pool;
    pool.nodes = 0;
    for (const auto& [name, node] : nodes_) {
      const bool is_busy = busy_.contains({pool.name, name});
      const auto admits_pods = [&](const Taint& taint) {
        return is_busy || is_transient_taint(taint) || is_tolerated(taint, made);
      };
      const auto size = whole_resources(node.allocatable, made.resource);
      if (!is_node_of(made, node) || !std::ranges::all_of(node.taints, admits_pods) || size.cores == 0) continue;
      if (pool.nodes++ == 0) pool.per_node = size;
      pool.per_node = {.accelerators = whole_resources(node.capacity, made.resource).accelerators,
                       .cores = std::min(pool.per_node.cores, size.cores),
                       .memory_mib = std::min(pool.per_node.memory_mib, size.memory_mib)};
    }
  }

  std::map<std::string, NodeFacts> nodes_;  // `allocatable` is reduced by what resident pods request
  const std::vector<std::string>& named_;
  const ApplySettings& apply_;
  NamesOfKinds& names_;
  const PoolOrigins& before_;
  std::set<std::string> noted_;                         // keys of `origins` that this survey has set
  std::set<std::string> taken_;                         // the pool names in use
  std::set<std::pair<std::string, std::string>> busy_;  // each pool and node where the site has a pod
};

// Splits a quota into nodes of at most 8 accelerators or 32 cores. A CPU pool gets two or more, for multi-node jobs.
void guess_nodes(NodeResources all, Pool& pool) {
  const auto parts = [](std::uint64_t whole, std::uint64_t part) { return (whole + part - 1) / part; };
  const std::uint32_t units = all.accelerators > 0 ? all.accelerators : all.cores;
  const std::uint32_t each = all.accelerators > 0 ? std::min(units, 8u) : std::min((units + 1) / 2, 32u);
  pool.nodes = static_cast<std::uint32_t>(std::min<std::uint64_t>(parts(units, each), 5'000));
  pool.per_node = {.accelerators = all.accelerators > 0 ? each : 0,
                   .cores = static_cast<std::uint32_t>(parts(std::uint64_t{all.cores} * each, units)),
                   .memory_mib = parts(all.memory_mib * each, units)};
}

}  // namespace

std::string cluster_architecture(const Pool& pool) {
  const std::string own(architecture_of(pool));
  return own == "x86_64" ? "amd64" : own == "aarch64" ? "arm64" : own == "loongarch64" ? "loong64" : own;
}

std::string_view selected_architecture(const PodPool& pool) {
  return architecture_named(string_at(pool.selector, {architecture_label}));
}

Result<std::vector<PodPool>> pools_of_nodes(const ClusterFacts& facts, const std::vector<std::string>& named,
                                            const ApplySettings& apply, NamesOfKinds& names, PoolOrigins& origins) {
  NodeSurvey survey(facts, named, apply, names, origins);
  auto added = survey.add_pools(accelerator_resources(facts, named));
  if (added && !survey.has_cpu_nodes) added = survey.add_pools({});
  if (!added) return added.error();
  origins = std::move(survey.origins);
  return std::move(survey.pools);
}

NamesOfKinds earlier_names(const ClusterFacts& facts, const std::vector<std::string>& named,
                           const ApplySettings& apply) {
  NamesOfKinds names;
  const PoolOrigins none;
  NodeSurvey survey(facts, named, apply, names, none);
  survey.gives_earlier_names = true;
  return survey.add_pools(accelerator_resources(facts, named)) ? names : NamesOfKinds();
}

Result<std::vector<PodPool>> pools_of_quota(const ClusterFacts& facts, const std::vector<std::string>& named,
                                            const ApplySettings& apply) {
  constexpr std::uint32_t no_limit = 1'000'000'000, cores_an_accelerator = 4, mib_a_core = 4'096;
  std::vector<PodPool> pools;
  std::set<std::string> taken;
  std::uint64_t accelerators = 0;
  auto resources = accelerator_resources(facts, named);
  resources.emplace_back();
  for (const auto& resource : resources) {
    auto made = pool_for({}, resource, named);
    const auto plain_names = plain_names_of(made);
    made.pool.name = unique_name(made.pool.name, taken);
    derive_pool(made, plain_names);
    if (const auto applied = apply(made); !applied) return applied.error();
    if (const auto own = selected_architecture(made); own != usual_architecture) made.pool.architecture = own;
    auto all = whole_quota(facts, made).for_job(resource);
    if (all.accelerators == no_limit) all.accelerators = 0;
    accelerators += all.accelerators;
    if (all.cores == no_limit) all.cores = cores_an_accelerator * (resource.empty() ? accelerators : all.accelerators);
    if (all.memory_mib == no_limit) all.memory_mib = std::uint64_t{mib_a_core} * all.cores;
    if (all.cores == 0 || (!resource.empty() && all.accelerators == 0)) continue;
    guess_nodes(all, made.pool);
    taken.insert(made.pool.name);
    pools.push_back(std::move(made));
  }
  return pools;
}

}  // namespace hansa::kubernetes
