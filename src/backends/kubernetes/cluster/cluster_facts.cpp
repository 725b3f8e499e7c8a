#include "src/backends/kubernetes/cluster/cluster_facts.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "src/backends/kubernetes/cluster/pod_marks.hpp"

namespace hansa::kubernetes {
namespace {

Amounts amounts_at(const Json& top, JsonPath path) {
  Amounts amounts;
  for (const auto& [name, value] : object_at(top, path))
    amounts[name] = thousandths_of(value.is_string() ? value.get<std::string>() : dumped(value));
  return amounts;
}

void raise_amounts(Amounts& most, const Amounts& other) {
  for (const auto& [name, amount] : other) most[name] = std::max(most[name], amount);
}

void lower_amounts(Amounts& least, const Amounts& other) {
  for (const auto& [name, amount] : other) {
    auto& kept = least.try_emplace(name, amount).first->second;
    kept = std::min(kept, amount);
  }
}

// Sums a pod's "requests" or "limits" as the scheduler does: init containers run one at a time, but sidecars stay.
Amounts pod_amounts(const Json& spec, const char* kind) {
  Amounts staying, most;
  for (const auto& container : array_at(spec, {"initContainers"})) {
    auto now = staying;
    add_amounts(now, amounts_at(container, {"resources", kind}));
    raise_amounts(most, now);
    if (string_at(container, {"restartPolicy"}) == "Always") staying = now;
  }
  for (const auto& container : array_at(spec, {"containers"}))
    add_amounts(staying, amounts_at(container, {"resources", kind}));
  raise_amounts(most, staying);
  raise_amounts(most, amounts_at(spec, {"resources", kind}));
  add_amounts(most, amounts_at(spec, {"overhead"}));
  return most;
}

std::optional<PodFacts::Own> own_of(const Json& metadata) {
  const auto run = parse_run_file_name(string_at(metadata, {"annotations", run_annotation}));
  if (!run || !json_at(metadata, {"deletionTimestamp"}).is_null()) return {};
  const auto place = string_at(metadata, {"annotations", place_annotation});
  const auto colon = place.rfind(':');
  if (colon == std::string::npos) return {};
  PodFacts::Own own{.run = *run, .pool = place.substr(0, colon)};
  std::from_chars(place.data() + colon + 1, place.data() + place.size(), own.node);
  return own;
}

// Kubernetes has two names for some limits of a quota, such as "cpu" and "requests.cpu". The lower limit counts.
Amounts with_one_name(const Amounts& amounts) {
  Amounts named;
  for (const auto& [name, amount] : amounts) {
    const auto usual = name == "cpu" || name == "memory" || name == disk_resource ? "requests." + name
                       : name == "count/pods"                                     ? "pods"
                                                                                  : name;
    auto& kept = named.try_emplace(usual, amount).first->second;
    kept = std::min(kept, amount);
  }
  return named;
}

}  // namespace

double thousandths_of(std::string_view quantity) {
  static const std::map<std::string_view, double> factors = {
      {"n", 1e-9},    {"u", 1e-6},    {"m", 1e-3},    {"", 1},       {"k", 1e3},     {"M", 1e6},
      {"G", 1e9},     {"T", 1e12},    {"P", 1e15},    {"E", 1e18},   {"Ki", 0x1p10}, {"Mi", 0x1p20},
      {"Gi", 0x1p30}, {"Ti", 0x1p40}, {"Pi", 0x1p50}, {"Ei", 0x1p60}};
  double number = 0;
  const auto read = std::from_chars(quantity.data(), quantity.data() + quantity.size(), number);
  const auto factor = factors.find(quantity.substr(static_cast<std::size_t>(read.ptr - quantity.data())));
  if (read.ec != std::errc() || factor == factors.end() || !(number > 0)) return 0;
  return std::min(std::round(number * factor->second * one_unit), 1e24);
}

double amount_of(const Amounts& amounts, const std::string& name) {
  const auto found = amounts.find(name);
  return found == amounts.end() ? 0 : found->second;
}

void add_amounts(Amounts& sum, const Amounts& more, double factor) {
  for (const auto& [name, amount] : more) sum[name] += factor * amount;
}

NodeResources whole_resources(const Amounts& amounts, const std::string& accelerator) {
  const auto whole = [&](const std::string& name, double unit) {
    return static_cast<std::uint32_t>(std::clamp(amount_of(amounts, name) / unit, 0.0, 1e9));
  };
  return {.accelerators = whole(accelerator, one_unit),
          .cores = whole("cpu", one_unit),
          .memory_mib = whole("memory", one_mib)};
}

Demand& Demand::operator+=(const Demand& other) {
  add_amounts(requests, other.requests);
  add_amounts(limits, other.limits);
  return *this;
}

std::string role_of_container(const Json& container) {
  const auto name = string_at(container, {"name"});
  return name == "agent" || container.contains("image") ? name : "job";
}

Demand demand_of_container(const Json& container) {
  return {amounts_at(container, {"resources", "requests"}), amounts_at(container, {"resources", "limits"})};
}

Demand sidecars_of(const Json& pod) {
  Demand all{amounts_at(pod, {"spec", "overhead"}), amounts_at(pod, {"spec", "overhead"})};
  const auto add = [&](const Json& container) {
    auto own = demand_of_container(container);
    own.requests.insert(own.limits.begin(), own.limits.end());  // a missing request defaults to the limit
    all += own;
  };
  for (const auto& each : array_at(pod, {"spec", "containers"})) {
    if (const auto role = role_of_container(each); role != "job" && role != "agent") add(each);
  }
  for (const auto& each : array_at(pod, {"spec", "initContainers"})) {
    if (string_at(each, {"restartPolicy"}) == "Always") add(each);
  }
  return all;
}

std::string NodeFacts::label(const std::string& key) const {
  const auto found = labels.find(key);
  return found == labels.end() ? "" : found->second;
}

bool is_pod_of_site(const Json& pod, const std::string& namespace_name, const std::string& site) {
  return string_at(pod, {"metadata", "namespace"}) == namespace_name &&
         string_at(pod, {"metadata", "labels", site_label}) == site;
}

std::optional<PodFacts> pod_facts(const Json& pod, const std::string& namespace_name, const std::string& site) {
  const auto &metadata = json_at(pod, {"metadata"}), &spec = json_at(pod, {"spec"});
  const auto phase = string_at(pod, {"status", "phase"});
  PodFacts facts{.node = string_at(spec, {"nodeName"}),
                 .in_namespace = string_at(metadata, {"namespace"}) == namespace_name};
  // A pod that has preempted others counts on its nominated node, because the room there is reserved for it.
  if (facts.node.empty()) facts.node = string_at(pod, {"status", "nominatedNodeName"});
  if (phase == "Succeeded" || phase == "Failed" || (facts.node.empty() && !facts.in_namespace)) return {};
  facts.requests = pod_amounts(spec, "requests");
  facts.requests["pods"] = one_unit;
  if (facts.in_namespace) facts.limits = pod_amounts(spec, "limits");
  facts.is_resident = std::ranges::any_of(array_at(metadata, {"ownerReferences"}), [](const Json& owner) {
    return string_at(owner, {"kind"}) == "DaemonSet" || string_at(owner, {"kind"}) == "Node";
  });
  facts.is_of_site = is_pod_of_site(pod, namespace_name, site);
  if (facts.is_of_site) facts.own = own_of(metadata);
  return facts;
}

NodeFacts node_facts(const Json& node) {
  NodeFacts facts{.name = string_at(node, {"metadata", "name"}),
                  .capacity = amounts_at(node, {"status", "capacity"}),
                  .allocatable = amounts_at(node, {"status", "allocatable"}),
                  .is_cordoned = json_at(node, {"spec", "unschedulable"}) == true};
  for (const auto& [name, value] : object_at(node, {"metadata", "labels"})) facts.labels[name] = string_at(value, {});
  for (const auto& each : array_at(node, {"spec", "taints"})) {
    Taint taint{string_at(each, {"key"}), string_at(each, {"value"}), string_at(each, {"effect"})};
    if (taint.effect != "PreferNoSchedule") facts.taints.push_back(std::move(taint));
  }
  facts.is_ready = std::ranges::any_of(array_at(node, {"status", "conditions"}), [](const Json& condition) {
    return string_at(condition, {"type"}) == "Ready" && string_at(condition, {"status"}) == "True";
  });
  return facts;
}

QuotaFacts quota_facts(const Json& quota) {
  QuotaFacts facts{.hard = with_one_name(amounts_at(quota, {"spec", "hard"})),
                   .used = with_one_name(amounts_at(quota, {"status", "used"})),
                   .scopes = array_at(quota, {"spec", "scopeSelector", "matchExpressions"})};
  for (const auto& scope : array_at(quota, {"spec", "scopes"}))
    facts.scopes.push_back({{"scopeName", scope}, {"operator", "Exists"}});
  return facts;
}

void RangeFacts::narrow(const RangeFacts& other) {
  raise_amounts(least, other.least);
  raise_amounts(least_of_pod, other.least_of_pod);
  lower_amounts(most, other.most);
  lower_amounts(most_of_pod, other.most_of_pod);
  lower_amounts(usual_limit, other.usual_limit);
  lower_amounts(ratio, other.ratio);
}

RangeFacts range_facts(const Json& range) {
  RangeFacts facts;
  for (const auto& each : array_at(range, {"spec", "limits"})) {
    const auto type = string_at(each, {"type"});
    const auto least = amounts_at(each, {"min"}), most = amounts_at(each, {"max"});
    const auto ratio = amounts_at(each, {"maxLimitRequestRatio"});
    if (type == "Container") facts.narrow({least, most, amounts_at(each, {"default"}), ratio});
    if (type == "Pod") facts.narrow({.ratio = ratio, .least_of_pod = least, .most_of_pod = most});
  }
  return facts;
}

}  // namespace hansa::kubernetes
