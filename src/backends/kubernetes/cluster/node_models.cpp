#include "src/backends/kubernetes/cluster/node_models.hpp"

#include <algorithm>
#include <sstream>

#include "hansa/types/letter_case.hpp"
#include "src/backends/shared/environment/accelerators.hpp"

namespace hansa::kubernetes {
namespace {

// The resources as the vendors' device plugins name them. A vendor's first entry is its default.
struct KnownResource {
  std::string_view vendor, resource, model;
};
constexpr KnownResource known_resources[] = {{"NVIDIA", "nvidia.com/gpu", "nvidia-gpu"},
                                             {"AMD", "amd.com/gpu", "amd-gpu"},
                                             {"Huawei Ascend", "huawei.com/Ascend910", "huawei-ascend910"},
                                             {"Huawei Ascend", "huawei.com/Ascend310P", "huawei-ascend310p"},
                                             {"Huawei Ascend", "huawei.com/Ascend310", "huawei-ascend310"},
                                             {"Huawei Ascend", "huawei.com/ascend-1980", "huawei-ascend910"},
                                             {"Huawei Ascend", "huawei.com/ascend-310", "huawei-ascend310"},
                                             {"Huawei Ascend", "huawei.com/Ascend910B", "huawei-ascend910b"},
                                             {"Huawei Ascend", "huawei.com/Ascend910B2", "huawei-ascend910b"},
                                             {"Huawei Ascend", "huawei.com/Ascend910B3", "huawei-ascend910b"},
                                             {"Huawei Ascend", "huawei.com/Ascend910B4", "huawei-ascend910b"},
                                             {"Huawei Ascend", "huawei.com/npu", "huawei-ascend"},
                                             {"Hygon", "hygon.com/dcu", "hygon-dcu"},
                                             {"Intel Gaudi", "habana.ai/gaudi", "habana-gaudi"},
                                             {"Intel", "gpu.intel.com/i915", "intel-gpu"},
                                             {"Cambricon", "cambricon.com/mlu", "cambricon-mlu"}};

// A resource with one of these in its name is a network card, another device, or an accelerator's memory or cores.
constexpr std::string_view no_accelerator_words[] = {"rdma",    "roce",     "hca",  "sriov", "mlnx", "mellanox",
                                                     "network", "hostdev",  "-eni", "/eni",  "vpc.", "kubernetes.io",
                                                     "k8s.io",  "kubevirt", "fuse", "sgx",   "mem",  "-core"};

bool has_part(std::string_view text, std::string_view part) {
  return text.find(part) != text.npos;
}

std::set<std::string> extended_resources(const ClusterFacts& facts) {
  std::set<std::string> names;
  const auto add = [&](const Amounts& amounts, std::string_view prefix) {
    for (const auto& [name, amount] : amounts) {
      if (amount > 0 && name.starts_with(prefix) && has_part(name, "/")) names.insert(name.substr(prefix.size()));
    }
  };
  for (const auto& [name, quota] : facts.quotas) add(quota.hard, "requests.");
  if (!facts.nodes) return names;
  for (const auto& [name, node] : *facts.nodes) add(node.capacity, "");
  return names;
}

bool is_slice_resource(const std::string& resource) {
  return resource.starts_with("nvidia.com/mig-") || resource == "nvidia.com/gpu.shared";
}

std::string unshared(const std::string& resource) {
  return resource.substr(0, resource.find(".shared"));
}

// Shortens "NVIDIA-A100-SXM4-80GB" to "a100", and "NVIDIA-GeForce-RTX-4090" to "rtx4090".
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

// The Ascend chip by the node's labels: "910b" for "910B3", "module-910b-8" or "ascend-snt9b". Empty if none names it.
std::string ascend_chip(const NodeFacts& node) {
  constexpr std::pair<const char*, const char*> chips[] = {{"910c", "910c"}, {"910_93", "910c"}, {"snt9c", "910c"},
                                                           {"-a3-", "910c"}, {"910b", "910b"},   {"snt9b", "910b"},
                                                           {"310p", "310p"}, {"snt3p", "310p"},  {"310b", "310b"}};
  for (const char* key : {"node.kubernetes.io/npu.chip.name", "accelerator-type", "servertype",
                          "accelerator/huawei-npu", "accelerator"}) {
    const auto value = in_lower_case(node.label(key));
    for (const auto& [part, chip] : chips) {
      if (has_part(value, part)) return chip;
    }
  }
  return {};
}

std::string model_of_resource(const std::string& resource) {
  const auto* known = std::ranges::find(known_resources, is_slice_resource(resource) ? "nvidia.com/gpu" : resource,
                                        &KnownResource::resource);
  if (known != std::end(known_resources)) return std::string(known->model);
  return in_lower_case(resource.substr(0, resource.find_first_of(".-/")) + "-" +
                       resource.substr(resource.find('/') + 1));
}

std::string mig_profile(const NodeFacts& node, const std::string& resource, const std::string& product) {
  if (resource.starts_with("nvidia.com/mig-")) return unshared(resource).substr(resource.find('-') + 1);
  const auto at = product.find("-mig-");
  if (at == product.npos) return node.label("cloud.google.com/gke-gpu-partition-size");
  const auto rest = product.substr(at + 5);
  return rest.substr(0, rest.find("-shared"));
}

// Some device plugins don't mark time-sharing, and just offer more units than the node has devices.
bool is_time_shared(const NodeFacts& node, const std::string& resource, const std::string& product) {
  if (resource.ends_with(".shared") || product.ends_with("-shared")) return true;
  if (amount_of(node.capacity, resource + ".shared") > 0) return false;
  const auto devices = thousandths_of(node.label(resource + ".count"));
  const auto replicas = thousandths_of(node.label(resource + ".replicas"));
  const auto strategy = node.label(resource + ".sharing-strategy");
  return replicas > one_unit || (replicas == 0 && !strategy.empty() && strategy != "none") ||
         (devices > 0 && amount_of(node.capacity, resource) > devices) ||
         node.labels.contains("cloud.google.com/gke-gpu-sharing-strategy");
}

}  // namespace

std::string usual_resource(const std::string& model) {
  std::string usual;
  for (const auto& known : known_resources) {
    if (known.vendor != vendor_of(model).name) continue;
    const auto chip = known.model.substr(known.model.find('-') + 1);
    if (chip != "ascend" && has_part(in_lower_case(model), chip)) return std::string(known.resource);
    if (usual.empty()) usual = known.resource;
  }
  return usual;
}

std::vector<std::string> accelerator_resources(const ClusterFacts& facts, const std::vector<std::string>& named) {
  std::vector<std::string> all;
  const auto add = [&](std::string_view resource) {
    if (std::ranges::count(all, resource) == 0) all.emplace_back(resource);
  };
  for (const auto& each : named) add(each.substr(each.find('=') + 1));
  for (const auto& known : known_resources) add(known.resource);
  for (const auto& each : extended_resources(facts)) {
    if (is_slice_resource(each)) add(each);
  }
  return all;
}

std::set<std::string> unknown_resources(const ClusterFacts& facts, const std::vector<std::string>& named) {
  auto names = extended_resources(facts);
  for (const auto& known : accelerator_resources(facts, named)) names.erase(known);
  std::erase_if(names, [](const std::string& name) {
    return std::ranges::any_of(no_accelerator_words, [&](auto word) { return has_part(name, word); });
  });
  return names;
}

std::vector<std::string> resources_of_node(const NodeFacts& node, const std::vector<std::string>& resources) {
  std::vector<std::string> found;
  for (const auto& each : resources) {
    const bool counts = found.empty() || (found.front().starts_with("nvidia.com/") && each.starts_with("nvidia.com/"));
    if (counts && amount_of(node.capacity, each) > 0) found.push_back(each);
  }
  return found;
}

std::string product_label(const NodeFacts& node, const std::string& resource) {
  for (const char* ending : {".product", ".product-name"}) {
    if (auto key = unshared(resource) + ending; node.labels.contains(key)) return key;
  }
  return is_slice_resource(resource) ? product_label(node, "nvidia.com/gpu") : "";
}

std::string slice_of_node(const NodeFacts& node, const std::string& resource) {
  const auto product = in_lower_case(node.label(product_label(node, resource)));
  auto profile = mig_profile(node, resource, product);
  std::ranges::replace(profile, '.', '-');
  return (profile.empty() ? "" : "-mig-" + profile) + (is_time_shared(node, resource, product) ? "-shared" : "");
}

std::string model_of_node(const NodeFacts& node, const std::string& resource) {
  if (resource.empty()) return {};
  auto model = model_of_resource(resource);
  const bool is_ascend = resource.starts_with("huawei.com/") &&
                         std::ranges::count(known_resources, resource, &KnownResource::resource) > 0;
  if (const auto chip = is_ascend ? ascend_chip(node) : ""; !chip.empty()) model = "huawei-ascend" + chip;
  if (const auto product = node.label(product_label(node, resource)); !product.empty())
    model = model.substr(0, model.find('-') + 1) + short_product(product);
  return model + slice_of_node(node, resource);
}

}  // namespace hansa::kubernetes
