// Heterogeneous capacity: pools of equal nodes, and what a job asks of them.
//
// A *unit* is one accelerator of a pool that has them, else one core. A job fits within one site, in one pool, and a
// node's share within one node. Sizes: memory in MiB, speed in FP16 TFLOPS per unit, price per unit-hour.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/cards.hpp"
#include "hansa/types/centres.hpp"
#include "hansa/types/fields.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// What one node has, or what a job takes of one node.
struct NodeResources {
  std::uint32_t accelerators = 0;
  std::uint32_t cores = 0;
  std::uint64_t memory_mib = 0;

  bool covers(const NodeResources& need) const {
    return accelerators >= need.accelerators && cores >= need.cores && memory_mib >= need.memory_mib;
  }
  NodeResources& operator+=(const NodeResources& other) {
    accelerators += other.accelerators;
    cores += other.cores;
    memory_mib += other.memory_mib;
    return *this;
  }
  NodeResources& operator-=(const NodeResources& other) {
    accelerators -= std::min(accelerators, other.accelerators);
    cores -= std::min(cores, other.cores);
    memory_mib -= std::min(memory_mib, other.memory_mib);
    return *this;
  }

  HANSA_FIELDS(accelerators, cores, memory_mib)
  auto operator<=>(const NodeResources&) const = default;
};

// How a batch system changes the size of a job on each of its nodes.
struct JobSizing {
  NodeResources least = {};
  NodeResources overhead = {};  // is planned, but neither given to the job nor billed: a pod's sidecars
  // Memory of a job that names none, with the overhead: the larger of both shares. 0: the pool has no such rule.
  std::uint64_t mib_per_core = 0, mib_per_accelerator = 0;
  std::uint64_t node_mib_max = 0;
  std::uint64_t quota_mib = 0;           // on all its nodes together; 0: there is none
  std::uint64_t quota_overhead_mib = 0;  // that each of them costs of the quota

  HANSA_FIELDS(least, overhead, mib_per_core, mib_per_accelerator, node_mib_max, quota_mib, quota_overhead_mib)
  bool operator==(const JobSizing&) const = default;
};

struct Pool {
  std::string name;   // as the operator calls it, unique within the site: "a100"
  std::string model;  // "nvidia-a100", "huawei-ascend910b"; empty for a CPU pool
  std::uint32_t nodes = 0;
  NodeResources per_node;
  double tflops_per_unit = 0;  // 0 for unknown
  double price_per_unit_hour = 0;
  std::string partition = {};           // of the batch system, if that has another name; it may have several pools
  std::vector<std::string> lacks = {};  // labels of the site that no node of this pool has
  Duration time_limit_usual{0};         // of jobs that name none; 0: the site's
  std::string architecture = {};        // "aarch64"; empty: x86_64
  double watts_per_unit = 0;            // under load, with its share of the node and of cooling; 0: unknown
  JobSizing sizing = {};
  CardFacts card = {};
  Duration time_limit_max{0};   // of one job, as the batch system demands; 0: none
  std::uint32_t nodes_max = 0;  // likewise
  Rare<PoolBehind> behind = {};
  // Only the pool's own site knows these two. They are neither sent nor stored.
  bool is_free = false;  // its price is 0 because the operator said so
  // The pools from which Hansa split this one off, the nearest first. Their prices and rules hold for it too.
  std::vector<std::string> derived_from = {};

  bool has_accelerators() const { return per_node.accelerators > 0; }
  std::uint32_t units_per_node() const { return has_accelerators() ? per_node.accelerators : per_node.cores; }
  std::uint64_t units() const { return std::uint64_t{nodes} * units_per_node(); }
  bool is_called(std::string_view word) const { return word == name || (!partition.empty() && word == partition); }
  bool is_derived_from(std::string_view pool) const { return std::ranges::count(derived_from, pool) > 0; }
  bool has_job_limits() const { return time_limit_max > Duration{0} || nodes_max > 0; }

  HANSA_FIELDS(name, model, nodes, per_node, tflops_per_unit, price_per_unit_hour, partition, lacks, time_limit_usual,
               appended_group, architecture, appended_group, watts_per_unit, appended_group, sizing, appended_group,
               card, appended_group, time_limit_max, nodes_max, appended_group, behind)
  bool operator==(const Pool&) const = default;
};

// How a job is spread over more nodes than it asks for where one is too small: evenly, in equal parts. Sites that do
// not know of it offer only nodes that are large enough.
struct Spread {
  std::uint32_t parts = 0;      // of the whole job: its tasks, or its accelerators; 0: it is not spread
  std::uint32_t nodes_max = 0;  // 0: any number
  bool accelerators = false;    // are shared out with the parts; else each node has as many as the request says
  bool memory = false;
  bool grows = false;  // takes up to nodes_max that are free at its start; without parts, each with the same share

  HANSA_FIELDS(parts, nodes_max, accelerators, memory, appended_group, grows)
  bool operator==(const Spread&) const = default;
};

// A kind of machine for which a job has its own image, script or variables (variants.hpp).
struct Variant {
  std::string model;  // "a100"; "cpu": a pool without accelerators, where the job then asks for none
  std::vector<std::string> architectures = {};  // that it can run on; empty: any

  HANSA_FIELDS(model, architectures)
  bool operator==(const Variant&) const = default;
};

// What a job asks for. Either nodes × per_node, or compute as such (pflops > 0): then accelerators (or cores) are
// counted from the pool's own speed.
struct ResourceRequest {
  std::uint32_t nodes = 1;
  NodeResources per_node{.accelerators = 0, .cores = 1, .memory_mib = 0};
  double pflops = 0;
  std::vector<std::string> models;  // acceptable ones, most preferred first; empty: any that has what is needed
  std::vector<std::string> labels;  // what the site must have: "apptainer", "cuda>=12"
  Duration time_limit = std::chrono::hours(1);
  bool exclusive = false;          // whole nodes: what else they have is taken as well
  std::vector<std::string> pools;  // preferred ones, by name, rather than needed; most preferred first
  Spread spread = {};
  bool whole_memory = false;                    // all that each node has
  bool home_pools_only = false;                 // at the job's own site `pools` are needed, as far as it has them
  std::vector<std::string> architectures = {};  // that the job can run on; empty: any
  std::vector<Variant> variants = {};           // none, or one for each of `models`
  // For a job that names no memory.
  bool memory_by_share = false;  // it gets its memory_share() of each node; a host decides that for its guests
  NodeResources home_node = {};  // and then at least its share of such a node
  Rare<CardNeeds> card = {};

  HANSA_FIELDS(nodes, per_node, pflops, models, labels, time_limit, exclusive, pools, spread, whole_memory,
               home_pools_only, appended_group, architectures, variants, appended_group, memory_by_share, home_node,
               appended_group, card)
  bool operator==(const ResourceRequest&) const = default;
};

// A request made concrete for one pool.
struct Shape {
  std::uint32_t nodes = 0;
  NodeResources per_node;

  std::uint64_t units(const Pool& pool) const {
    return std::uint64_t{nodes} * (pool.has_accelerators() ? per_node.accelerators : per_node.cores);
  }

  HANSA_FIELDS(nodes, per_node)
  auto operator<=>(const Shape&) const = default;
};

// How `request` would look in `pool`, or nothing if the pool could never hold it, even when empty.
// A job without accelerators takes a CPU pool; it enters an accelerator pool only if it names that pool or its model.
std::optional<Shape> shape_in(const Pool& pool, const ResourceRequest& request);
// Which limit on a single job keeps the request out of a pool that could hold it otherwise; empty: none does.
Reason limit_passed_in(const Pool& pool, const ResourceRequest& request);

// The part of a node's memory that goes with the cores or the accelerators taken, and so costs nothing more.
std::uint64_t memory_share(const NodeResources& node, const NodeResources& taken);
// On each node, by the pool's sizing, for a job that names none. `wished_mib` counts as far as the bounds allow.
std::uint64_t sized_memory(const JobSizing& sizing, const Shape& shape, std::uint64_t wished_mib = 0);

// One in how many such jobs the empty pool can run at once: from 0 to 1.
double share_of_pool(const Pool& pool, const Shape& shape);

// The most nodes that a job would take if they were free; 0 for one that takes only what it needs.
std::uint32_t nodes_wanted(const ResourceRequest& request);
// The request on `nodes` of a pool that could hold it, which are no fewer than it needs there.
Shape shape_over(std::uint32_t nodes, const Pool& pool, const ResourceRequest& request);

// Whether a user's word for a model ("a100", "nvidia-a100", "a100-80g", the pool's own name) means this pool.
bool names_model(std::string_view word, const Pool& pool);

// Whether the pool's accelerators have the memory and the driver that the request needs.
bool has_card_memory(const Pool& pool, const ResourceRequest& request);
bool has_driver_for(const Pool& pool, const ResourceRequest& request);

// The first of the request's variants that can run in the pool; null: none.
const Variant* variant_for(const Pool& pool, const ResourceRequest& request);

// 0 for the most preferred model, and so on; models.size() for a pool that is acceptable without being named. Beyond
// that, one more for each step down the list of preferred pools.
std::size_t preference_of(const Pool& pool, const ResourceRequest& request);

// The pools that a job of the site's own user must keep to, by name; empty: any.
std::vector<std::string> home_pools(const std::vector<Pool>& pools, const ResourceRequest& request);

// Whether labels that a site has ("cuda=12.2", "apptainer") meet what a job asks ("cuda>=12", "apptainer").
bool labels_meet(const std::vector<std::string>& site, const std::vector<std::string>& wanted);

// "name=a100,model=nvidia-a100,nodes=48,accelerators=8,cpus=128,memory_gb=1024,tflops=312,price=6.8"
Result<Pool> parse_pool(std::string_view text);

// "8 accelerators of a100 or h800, 64 cores, 512 GiB on each of 2 nodes", for messages.
std::string describe(const ResourceRequest& request);

// Which nodes of which pool, and which accelerators on each, a run was given.
struct NodeShare {
  std::uint32_t node = 0;  // index within the pool
  std::vector<std::uint32_t> accelerators;

  HANSA_FIELDS(node, accelerators)
  bool operator==(const NodeShare&) const = default;
};

struct Allocation {
  std::string pool;
  NodeResources per_node;
  std::vector<NodeShare> nodes;

  HANSA_FIELDS(pool, per_node, nodes)
  bool operator==(const Allocation&) const = default;
};

}  // namespace hansa
