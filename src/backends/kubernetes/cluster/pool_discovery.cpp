#include "src/backends/kubernetes/cluster/pool_discovery.hpp"

#include <algorithm>
#include <sstream>

#include "hansa/types/architecture.hpp"
#include "hansa/types/letter_case.hpp"
#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/cluster/quota_room.hpp"
#include "src/backends/shared/environment/accelerators.hpp"

namespace hansa::kubernetes {
namespace {

// As the vendors' device plugins name them. The first of a vendor is its usual one.
struct KnownResource {
  std::string_view vendor, resource, model;
};
constexpr KnownResource known_resources[] = {{"NVIDIA", "nvidia.com/gpu", "nvidia-gpu"},
                                             {"AMD", "amd.com/gpu", "amd-gpu"},
                                             {"Huawei Ascend", "huawei.com/Ascend910", "huawei-ascend910"},
                                             {"Huawei Ascend", "huawei.com/Ascend310P", "huawei-ascend310p"},
                                             {"Huawei Ascend", "huawei.com/Ascend310", "huawei-ascend310"},
                                             {"Hygon", "hygon.com/dcu", "hygon-dcu"},
                                             {"Intel Gaudi", "habana.ai/gaudi", "habana-gaudi"},
                                             {"Intel", "gpu.intel.com/i915", "intel-gpu"},
                                             {"Cambricon", "cambricon.com/mlu", "cambricon-mlu"}};

// The operator's come first.
std::vector<std::string> accelerator_resources(const std::vector<std::string>& named) {
  std::vector<std::string> all;
  const auto add = [&](std::string_view resource) {
    if (std::ranges::count(all, resource) == 0) all.emplace_back(resource);
  };
  for (const auto& each : named) add(each.substr(each.find('=') + 1));
  for (const auto& known : known_resources) add(known.resource);
  return all;
}

// "a100" of "NVIDIA-A100-SXM4-80GB", "rtx4090" of "NVIDIA-GeForce-RTX-4090".
std::string short_product(const std::string& product) {
  auto lower = in_lower_case(product);
  std::ranges::replace(lower, '_', '-');
  std::istringstream words(lower);
  for (std::string word, last; std::getline(words, word, '-'); last = word) {
    const auto digit = word.find_first_of("0123456789");
    if (digit != std::string::npos) return digit == 0 ? last + word : word;
  }
  return lower;
}

// "example-npu" of "example.com/npu".
std::string model_of(const std::string& resource, const std::string& product) {
  const auto* known = std::ranges::find(known_resources, resource, &KnownResource::resource);
  const auto model = known != std::end(known_resources)
                         ? std::string(known->model)
                         : in_lower_case(resource.substr(0, resource.find_first_of(".-/")) + "-" +
                                         resource.substr(resource.find('/') + 1));
  return product.empty() ? model : model.substr(0, model.find('-') + 1) + short_product(product);
}

PodPool pool_for(const std::string& resource, const std::string& product, const std::vector<std::string>& named) {
  if (resource.empty()) return {.pool = {.name = "cpu"}};
  const auto model = model_of(resource, product);
  PodPool made{.pool = {.name = model.substr(model.find('-') + 1), .model = model}, .resource = resource};
  const auto has_name = [&](const auto& each) { return each.ends_with("=" + resource) && !each.starts_with("*="); };
  if (const auto given = std::ranges::find_if(named, has_name); product.empty() && given != named.end())
    made.pool.name = given->substr(0, given->find('='));
  return made;
}

void make_name_unique(Pool& pool, const std::vector<PodPool>& others) {
  const auto plain = pool.name;
  const auto has_its_name = [&](const PodPool& other) { return other.pool.name == pool.name; };
  for (int number = 2; std::ranges::any_of(others, has_its_name); ++number)
    pool.name = plain + "-" + std::to_string(number);
}

PodPool pool_of_node(const NodeFacts& node, const std::string& resource, const std::vector<std::string>& named) {
  const auto label = resource + (node.labels.contains(resource + ".product") ? ".product" : ".product-name");
  auto made = pool_for(resource, node.label(label), named);
  if (node.labels.contains(label)) made.selector[label] = node.label(label);
  if (const auto own = architecture_named(node.label(architecture_label)); own != usual_architecture)
    made.pool.architecture = own;
  made.node_size = size_of_node(node, resource);
  return made;
}

// Kubernetes sets these itself, and takes them away again.
bool is_passing(const Taint& taint) {
  return taint.key.starts_with("node.kubernetes.io/");
}

class NodeSurvey {
 public:
  NodeSurvey(const ClusterFacts& facts, const std::vector<std::string>& named, const ApplySettings& apply)
      : nodes_(facts.nodes.value_or(std::map<std::string, NodeFacts>())), named_(named), apply_(apply) {
    for (const auto& [name, pod] : facts.pods) {
      if (pod.is_resident && nodes_.contains(pod.node)) add_amounts(nodes_[pod.node].allocatable, pod.requests, -1);
    }
  }

  // Nodes that have none of `resources` count as nodes without accelerators.
  Status add_pools(const std::vector<std::string>& resources) {
    for (auto& made : kinds(resources)) {
      make_name_unique(made.pool, pools);
      if (auto applied = apply_(made); !applied) return applied;
      if (selected_architecture(made) != architecture_of(made.pool)) continue;
      count_nodes(made);
      if (made.pool.nodes > 0) pools.push_back(std::move(made));
    }
    return success();
  }

  std::vector<PodPool> pools;

 private:
  // Those with most untainted nodes first, so that they get the plain names.
  std::vector<PodPool> kinds(const std::vector<std::string>& resources) const {
    std::map<std::string, PodPool> by_kind;
    for (const auto& entry : nodes_) {
      const auto& node = entry.second;
      const auto has = std::ranges::find_if(resources, [&](auto& each) { return amount_of(node.capacity, each) > 0; });
      const auto made = pool_of_node(node, has == resources.end() ? "" : *has, named_);
      const auto kind = made.resource + dumped(made.selector) + made.pool.architecture + made.node_size;
      by_kind.try_emplace(kind, made).first->second.pool.nodes += std::ranges::all_of(node.taints, is_passing) ? 1 : 0;
    }
    std::vector<PodPool> all;
    for (auto& [kind, made] : by_kind) all.push_back(std::move(made));
    std::ranges::stable_sort(all, std::greater{}, [](const PodPool& each) { return each.pool.nodes; });
    return all;
  }

  // A node has all its accelerators in the pool, also one that is broken now.
  void count_nodes(PodPool& made) const {
    auto& pool = made.pool;
    pool.nodes = 0;
    for (const auto& [name, node] : nodes_) {
      const auto may_pass = [&](const Taint& taint) { return is_passing(taint) || is_tolerated(taint, made); };
      const auto size = whole_resources(node.allocatable, made.resource);
      if (!is_node_of(made, node) || !std::ranges::all_of(node.taints, may_pass) || size.cores == 0) continue;
      if (pool.nodes++ == 0) pool.per_node = size;
      pool.per_node = {.accelerators = whole_resources(node.capacity, made.resource).accelerators,
                       .cores = std::min(pool.per_node.cores, size.cores),
                       .memory_mib = std::min(pool.per_node.memory_mib, size.memory_mib)};
    }
  }

  std::map<std::string, NodeFacts> nodes_;  // without what their resident pods take
  const std::vector<std::string>& named_;
  const ApplySettings& apply_;
};

// Nodes of at most 8 accelerators or 32 cores. A pool of cores has two or more, so that jobs on several nodes fit.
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

std::string usual_resource(const std::string& model) {
  std::string usual;
  for (const auto& known : known_resources) {
    if (known.vendor != vendor_of(model).name) continue;
    if (in_lower_case(model).find(known.model.substr(known.model.find('-') + 1)) != std::string::npos)
      return std::string(known.resource);
    if (usual.empty()) usual = known.resource;
  }
  return usual;
}

std::string cluster_architecture(const Pool& pool) {
  const std::string own(architecture_of(pool));
  return own == "x86_64" ? "amd64" : own == "aarch64" ? "arm64" : own == "loongarch64" ? "loong64" : own;
}

std::string_view selected_architecture(const PodPool& pool) {
  return architecture_named(string_at(pool.selector, {architecture_label}));
}

Result<std::vector<PodPool>> pools_of_nodes(const ClusterFacts& facts, const std::vector<std::string>& named,
                                            const ApplySettings& apply) {
  NodeSurvey survey(facts, named, apply);
  auto added = survey.add_pools(accelerator_resources(named));
  if (added && std::ranges::count(survey.pools, "", &PodPool::resource) == 0) added = survey.add_pools({});
  if (!added) return added.error();
  return std::move(survey.pools);
}

Result<std::vector<PodPool>> pools_of_quota(const ClusterFacts& facts, const std::vector<std::string>& named,
                                            const ApplySettings& apply) {
  constexpr std::uint32_t no_limit = 1'000'000'000, cores_an_accelerator = 4, mib_a_core = 4'096;
  std::vector<PodPool> pools;
  std::uint64_t accelerators = 0;
  auto resources = accelerator_resources(named);
  resources.emplace_back();
  for (const auto& resource : resources) {
    auto made = pool_for(resource, "", named);
    make_name_unique(made.pool, pools);
    if (const auto applied = apply(made); !applied) return applied.error();
    if (const auto own = selected_architecture(made); own != usual_architecture) made.pool.architecture = own;
    auto all = whole_quota(facts, made).for_job(resource);
    if (all.accelerators == no_limit) all.accelerators = 0;
    accelerators += all.accelerators;
    if (all.cores == no_limit) all.cores = cores_an_accelerator * (resource.empty() ? accelerators : all.accelerators);
    if (all.memory_mib == no_limit) all.memory_mib = std::uint64_t{mib_a_core} * all.cores;
    if (all.cores == 0 || (!resource.empty() && all.accelerators == 0)) continue;
    guess_nodes(all, made.pool);
    pools.push_back(std::move(made));
  }
  return pools;
}

}  // namespace hansa::kubernetes
