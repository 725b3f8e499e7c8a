// The few fields that a site keeps of the cluster's pods, nodes and quotas.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/resources.hpp"
#include "src/backends/kubernetes/cluster/json_fields.hpp"

namespace hansa::kubernetes {

// Thousandths of each resource, by its name: "cpu", "memory", "pods", "nvidia.com/gpu".
using Amounts = std::map<std::string, double>;
inline constexpr double one_unit = 1'000, one_mib = one_unit * 1'048'576;

inline constexpr const char *disk_resource = "ephemeral-storage", *disk_quota = "requests.ephemeral-storage";

// Parses a Kubernetes quantity such as "100m", "4Gi" or "1e3" into thousandths. Returns 0 if it is malformed.
double thousandths_of(std::string_view quantity);
double amount_of(const Amounts& amounts, const std::string& name);
void add_amounts(Amounts& sum, const Amounts& more, double factor = 1);
// Converts to whole accelerators, cores and MiB, rounded down and never below 0.
NodeResources whole_resources(const Amounts& amounts, const std::string& accelerator);

struct Demand {
  Amounts requests = {}, limits = {};

  Demand& operator+=(const Demand& other);
  bool operator==(const Demand&) const = default;
};

// Returns the container's name. But a template's container without an image describes "job", unless named "agent".
std::string role_of_container(const Json& container);
Demand demand_of_container(const Json& container);
// The demand of the containers other than job and agent in a pod or a template, plus the overhead of its runtime.
Demand sidecars_of(const Json& pod);

struct PodFacts {
  // A pod of this site that is not being deleted.
  struct Own {
    RunKey run;
    std::string pool;  // `pool` and `node` say where the planner put the pod
    std::uint32_t node = 0;

    bool operator==(const Own&) const = default;
  };
  std::string node;  // empty: not scheduled
  Amounts requests;  // as the scheduler counts them
  Amounts limits;    // known only for pods in the site's namespace
  bool in_namespace = false;
  bool is_resident = false;  // a DaemonSet's pod or a static pod, which stays as long as its node
  bool is_of_site = false;
  std::optional<Own> own;

  bool operator==(const PodFacts&) const = default;
};

struct Taint {
  std::string key, value, effect;

  bool operator==(const Taint&) const = default;
};

struct NodeFacts {
  std::string name;
  std::map<std::string, std::string> labels;
  Amounts capacity, allocatable;
  std::vector<Taint> taints;  // only the taints that keep pods away
  bool is_cordoned = false, is_ready = true;

  std::string label(const std::string& key) const;
  bool operator==(const NodeFacts&) const = default;
};

struct QuotaFacts {
  Amounts hard, used;           // "cpu" and "memory" are stored as "requests.…", and "count/pods" as "pods"
  Json scopes = Json::array();  // as the expressions of a scopeSelector

  bool operator==(const QuotaFacts&) const = default;
};

// What LimitRanges allow.
struct RangeFacts {
  Amounts least = {}, most = {}, usual_limit = {}, ratio = {};  // per container; `ratio` is limit to request
  Amounts least_of_pod = {}, most_of_pod = {};

  void narrow(const RangeFacts& other);
  bool operator==(const RangeFacts&) const = default;
};

// The maps' keys are the objects' names, and for pods "namespace/name".
struct ClusterFacts {
  std::map<std::string, PodFacts> pods;
  std::optional<std::map<std::string, NodeFacts>> nodes;  // nothing: the site may not list nodes
  std::map<std::string, QuotaFacts> quotas;
  std::map<std::string, RangeFacts> ranges = {};
};

bool is_pod_of_site(const Json& pod, const std::string& namespace_name, const std::string& site);
// Returns nothing for a pod that takes no resources: it has ended, or it is unscheduled in another namespace.
std::optional<PodFacts> pod_facts(const Json& pod, const std::string& namespace_name, const std::string& site);
NodeFacts node_facts(const Json& node);
QuotaFacts quota_facts(const Json& quota);
RangeFacts range_facts(const Json& range);

}  // namespace hansa::kubernetes
