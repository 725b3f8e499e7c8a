#include "src/clients/command/slurm/sinfo_columns.hpp"

#include <algorithm>

#include "hansa/types/host_list.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

std::uint64_t count_in(const nlohmann::json& pool, const char* field) {
  return static_cast<std::uint64_t>(std::max(0.0, number_of(pool, field)));
}

std::uint64_t units_per_node(const nlohmann::json& pool) {
  return std::max<std::uint64_t>(1, count_in(pool, "units") / std::max<std::uint64_t>(1, count_in(pool, "nodes")));
}

std::string_view compact_node_state(std::string_view state) {
  if (state == "allocated") return "alloc";
  if (state == "mixed") return "mix";
  if (state == "drained") return "drain";
  if (state == "unknown") return "unk";
  return state;
}

struct Shares {
  std::uint64_t taken = 0, idle = 0, other = 0;

  std::uint64_t all() const { return taken + idle + other; }
  std::string in_use() const { return std::to_string(taken) + "/" + std::to_string(idle); }
  std::string text() const { return in_use() + "/" + std::to_string(other) + "/" + std::to_string(all()); }
};

// Estimates how many of `all` cores or cards on a pool's mixed nodes are idle, from the share of their free units.
std::uint64_t idle_in_mixed(const NodeGroup& group, std::uint64_t all) {
  const auto& pool = *group.pool;
  const auto per_node = units_per_node(pool);
  const auto free = count_in(pool, "units_free") - count_in(pool, "nodes_free") * per_node;
  const auto mixed = count_in(pool, "nodes") - count_in(pool, "nodes_free");
  const auto share = static_cast<double>(free) / static_cast<double>(mixed * per_node);
  return std::min(all, static_cast<std::uint64_t>(share * static_cast<double>(all)));
}

// Counts the line's nodes by state, or their cores or cards if `per_node` names that field of the pool.
Shares shares_of(const SinfoLine& line, const char* per_node = nullptr) {
  Shares shares;
  for (const auto& group : line.groups) {
    const auto all = group.nodes * (per_node != nullptr ? count_in(*group.pool, per_node) : 1);
    const bool is_mixed = group.state == "mixed";
    const auto idle = group.state == "idle" ? all : is_mixed && per_node != nullptr ? idle_in_mixed(group, all) : 0;
    shares.idle += idle;
    (is_mixed || group.state == "allocated" ? shares.taken : shares.other) += all - idle;
  }
  return shares;
}

using Line = const SinfoLine&;

const nlohmann::json& pool_in(Line line) {
  return *line.groups.front().pool;
}

std::string_view state_in(Line line) {
  return line.groups.front().state;
}

std::string why_unavailable(Line line) {
  if (state_in(line) == "drained") return "site is draining";
  return line.groups.front().answers() ? "none" : "site does not answer";
}

std::string accelerators_named(const nlohmann::json& pool, std::uint64_t count) {
  const auto model = text_of(pool, "model");
  if (count_in(pool, "accelerators_per_node") == 0) return {};
  return "gpu:" + (model.empty() ? "" : model + ":") + std::to_string(count);
}

// The accelerators in use per node, as an average rounded up, since sites report only the sum.
std::string accelerators_used(Line line) {
  const auto nodes = std::max<std::uint64_t>(1, shares_of(line).all());
  return accelerators_named(pool_in(line), (shares_of(line, "accelerators_per_node").taken + nodes - 1) / nodes);
}

std::string partition_in(Line line) {
  const auto name = text_of(pool_in(line), "pool");
  return line.is_strict && name == line.default_pool ? name + "*" : name;
}

std::string nodes_in(Line line) {
  if (!line.is_strict) return text_of(pool_in(line), "site") + ":" + text_of(pool_in(line), "pool");
  std::vector<std::string> names;
  for (const auto& group : line.groups) {
    for (std::uint64_t i = 0; i < group.nodes; ++i) names.push_back(node_name(*group.pool, group.first + i));
  }
  return compact_host_list(names);
}

std::string features_in(Line line) {
  if (!line.is_strict) return text_of(pool_in(line), "model");
  std::string list;
  for (const auto& feature : list_of(pool_in(line), "features")) {
    if (feature.is_string()) list += (list.empty() ? "" : ",") + feature.get<std::string>();
  }
  return list;
}

std::string cores_in(Line line) {
  return std::to_string(count_in(pool_in(line), "cores_per_node"));
}

std::string usual_time_in(Line line) {
  const auto limit = number_of(pool_in(line), "time_limit_usual_s");
  const auto most = number_of(pool_in(line), "time_limit_max_s");
  return format_elapsed(limit > 0 ? limit : most > 0 ? std::min(most, 3'600.0) : 3'600);
}

std::string longest_time_in(Line line) {
  const auto most = number_of(pool_in(line), "time_limit_max_s");
  return most > 0 ? format_elapsed(most) : "infinite";
}

std::string job_sizes_in(Line line) {
  const auto most = count_in(pool_in(line), "nodes_max");
  if (most == 1) return "1";
  return "1-" + (most > 0 ? std::to_string(most) : "infinite");
}

constexpr Column<SinfoLine> columns_of_pools[] = {
    {'a', "Available", "AVAIL", [](Line line) { return std::string(state_in(line) == "down" ? "down" : "up"); }},
    {'b', "features_act", "ACTIVE_FEATURES", features_in, "(null)"},
    {'c', "CPUs", "CPUS", cores_in},
    {'d', "Disk", "TMP_DISK", nullptr, "0"},
    {'e', "FreeMem", "FREE_MEM", nullptr, "N/A"},
    {'f', "Features", "AVAIL_FEATURES", features_in, "(null)"},
    {'g', "Groups", "GROUPS", nullptr, "all"},
    {'h', "OverSubscribe", "OVERSUBSCRIBE", nullptr, "NO"},
    {'l', "Time", "TIMELIMIT", longest_time_in},
    {'m', "Memory", "MEMORY",
     [](Line line) { return std::to_string(count_in(pool_in(line), "memory_bytes_per_node") >> 20); }},
    {'n', "NodeHost", "HOSTNAMES", nodes_in},
    {'o', "NodeAddr", "NODE_ADDR", nodes_in},
    {'p', "PriorityTier", "PRIO_TIER", nullptr, "1"},
    {'r', "Root", "ROOT", nullptr, "no"},
    {'s', "Size", "JOB_SIZE", job_sizes_in},
    {'t', "StateCompact", "STATE", [](Line line) { return std::string(compact_node_state(state_in(line))); }},
    {'u', "User", "USER", nullptr, "Unknown"},
    {'v', "Version", "VERSION", nullptr, slurm_version},
    {'w', "Weight", "WEIGHT", nullptr, "1"},
    {'z', "SocketCoreThread", "S:C:T", [](Line line) { return cores_in(line) + ":1:1"; }},
    {'A', "NodeAI", "NODES(A/I)", [](Line line) { return shares_of(line).in_use(); }},
    {'B', "MaxCPUsPerNode", "MAX_CPUS_PER_NODE", nullptr, "UNLIMITED"},
    {'C', "CPUsState", "CPUS(A/I/O/T)", [](Line line) { return shares_of(line, "cores_per_node").text(); }},
    {'D', "Nodes", "NODES", [](Line line) { return std::to_string(shares_of(line).all()); }},
    {'E', "Reason", "REASON", why_unavailable},
    {'F', "NodeAIOT", "NODES(A/I/O/T)", [](Line line) { return shares_of(line).text(); }},
    {'G', "Gres", "GRES",
     [](Line line) { return accelerators_named(pool_in(line), count_in(pool_in(line), "accelerators_per_node")); },
     "(null)"},
    {'H', "TimeStamp", "TIMESTAMP", nullptr, "Unknown"},
    {'I', "PriorityJobFactor", "PRIO_JOB_FACTOR", nullptr, "1"},
    {'L', "DefaultTime", "DEFAULTTIME", usual_time_in},
    {'M', "PreemptMode", "PREEMPT_MODE", nullptr, "OFF"},
    {'N', "NodeList", "NODELIST", nodes_in},
    {'O', "CPUsLoad", "CPU_LOAD", nullptr, "N/A"},
    {'P', "Partition", "PARTITION", partition_in},
    {'R', "PartitionName", "PARTITION", [](Line line) { return text_of(pool_in(line), "pool"); }},
    {'S', "AllocNodes", "ALLOCNODES", nullptr, "all"},
    {'T', "StateLong", "STATE", [](Line line) { return std::string(state_in(line)); }},
    {'U', "UserLong", "USER", nullptr, "Unknown"},
    {'V', "Cluster", "CLUSTER", [](Line line) { return text_of(pool_in(line), "site"); }},
    {'X', "Sockets", "SOCKETS", cores_in},
    {'Y', "Cores", "CORES", nullptr, "1"},
    {'Z', "Threads", "THREADS", nullptr, "1"},
    {0, "AllocMem", "ALLOCMEM", nullptr, "N/A"},
    {0, "Comment", "COMMENT", nullptr, "(null)"},
    {0, "Extra", "EXTRA", nullptr, "(null)"},
    {0, "GresUsed", "GRES_USED", accelerators_used, "(null)"},
    {0, "Port", "PORT", nullptr, "N/A"},
    {0, "Priority", "PRIO_TIER", nullptr, "1"},
    {0, "StateComplete", "STATECOMPLETE", [](Line line) { return std::string(state_in(line)); }},
};

}  // namespace

// Splits a pool's nodes by state. Sites report only free nodes and free units, so all busy nodes get the same state.
std::vector<NodeGroup> groups_of(const nlohmann::json& pool) {
  const auto nodes = count_in(pool, "nodes");
  const auto state = text_of(pool, "state");
  if (state == "failed" || state == "left") return {{&pool, 0, nodes, "down"}};
  if (state == "suspect" || text_of(pool, "units_free").empty()) return {{&pool, 0, nodes, "unknown"}};
  if (flag_of(pool, "draining")) return {{&pool, 0, nodes, "drained"}};
  const auto idle = std::min(nodes, count_in(pool, "nodes_free"));
  const auto units_free = count_in(pool, "units_free");
  const bool partly = units_free > idle * units_per_node(pool);
  std::vector<NodeGroup> groups;
  if (idle < nodes) groups.push_back({&pool, 0, nodes - idle, partly ? "mixed" : "allocated"});
  if (idle > 0 || nodes == 0) groups.push_back({&pool, nodes - idle, idle, "idle"});
  return groups;
}

bool NodeGroup::is_in(std::string_view word) const {
  if (word == "no_respond") return !answers();
  return word == "all" || word == compact_node_state(state) || state.starts_with(word);
}

std::string node_name(const nlohmann::json& pool, std::uint64_t node) {
  return text_of(pool, "site") + "-" + text_of(pool, "pool") + "-" + std::to_string(node);
}

Listing<SinfoLine>::Columns pool_columns() {
  return columns_of_pools;
}

}  // namespace hansa::client
