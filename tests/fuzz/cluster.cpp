// An operator's kubeconfig and pod template, and what a plugin and the API server answer. The first byte says which.
#include "src/backends/kubernetes/cluster/cluster_load.hpp"
#include "src/backends/kubernetes/cluster/exec_plugin.hpp"
#include "src/backends/kubernetes/cluster/pool_settings.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;
using namespace hansa::kubernetes;

namespace {

// The keys that name a file are made unknown, so that no file of this machine is read.
void read_as_kubeconfig(std::string text) {
  for (const std::string key : {"tokenFile", "certificate-authority", "client-certificate", "client-key"}) {
    for (auto at = text.find(key); at != text.npos; at = text.find(key, at + 1)) {
      if (text.compare(at + key.size(), 5, "-data") != 0) text[at] = '_';
    }
  }
  const auto access = access_in({{"/nonexistent/config", text}}, {});
  if (!access) return;
  auto in_head = access->credentials.authorization + access->server.authority() + access->server.path;
  for (const auto& line : access->impersonation) in_head += line;
  fuzz::promise(in_head.find_first_of("\r\n") == in_head.npos, "a kubeconfig adds no line to a request");
}

void check_load(const std::vector<PodPool>& pools, const ClusterFacts& facts) {
  for (const auto& pool : pools) {
    if (pool.pool.per_node.accelerators > 64 || pool.pool.nodes > 64) continue;  // a use lists each of them
    for (const auto& use : cluster_load({pool}, facts, Instant{}).uses) {
      fuzz::promise(pool.pool.per_node.covers(use.allocation.per_node), "a use fits its node");
      for (const auto& share : use.allocation.nodes) fuzz::promise(share.node < pool.pool.nodes, "its node exists");
    }
  }
}

void read_as_objects(const Json& objects) {
  ClusterFacts facts;
  for (const auto& [name, node] : object_at(objects, {"nodes"}))
    (facts.nodes ? *facts.nodes : facts.nodes.emplace())[name] = node_facts(node);
  for (const auto& [name, quota] : object_at(objects, {"quotas"})) facts.quotas[name] = quota_facts(quota);
  for (const auto& [name, pod] : object_at(objects, {"pods"})) {
    if (const auto kept = pod_facts(pod, "hansa", "taihu")) facts.pods[name] = *kept;
  }
  for (const auto& [name, range] : object_at(objects, {"ranges"})) facts.ranges[name] = range_facts(range);
  PoolFinder finder({}, {}, "/nonexistent", PoolFinder::to_check);
  finder.learn_admitted("cpu", json_at(objects, {"admitted"}));
  check_load(finder.find_in(facts).value().pools, facts);
  facts.nodes.reset();
  check_load(finder.find_in(facts).value().pools, facts);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const auto text = fuzz::text_of(data + 1, size - 1);
  const int kind = data[0] % 5;
  if (kind == 0) read_as_kubeconfig(std::string(text));
  if (kind == 1) (void)parse_pod_template(text);
  if (kind == 2) (void)parse_exec_credential(text);
  if (kind >= 3) read_as_objects(Json::parse(text, nullptr, false));
  return 0;
}
