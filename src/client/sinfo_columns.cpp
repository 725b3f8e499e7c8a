#include "src/client/sinfo_columns.hpp"

#include <algorithm>

#include "src/client/json_read.hpp"

namespace hansa::client {
namespace {

constexpr FormatName sinfo_fields[] = {
    {'P', "PARTITION", "partition"},
    {'R', "PARTITION", "partitionname"},
    {'a', "AVAIL", "available"},
    {'l', "TIMELIMIT", "time"},
    {'D', "NODES", "nodes"},
    {'F', "NODES(A/I/O/T)", "nodeaiot"},
    {'C', "CPUS(A/I/O/T)", "cpusstate"},
    {'t', "STATE", "statecompact"},
    {'T', "STATE", "statelong"},
    {'N', "NODELIST", "nodelist"},
    {'n', "HOSTNAMES", "nodehost"},
    {'c', "CPUS", "cpus"},
    {'m', "MEMORY", "memory"},
    {'G', "GRES", "gres"},
    {'f', "AVAIL_FEATURES", "features"},
    {'b', "ACTIVE_FEATURES", "features_act"},
    {'V', "CLUSTER", "cluster"},
    {'w', "WEIGHT", "weight"},
    {'E', "REASON", "reason"},
    {'e', "FREE_MEM", "freemem"},
    {'O', "CPU_LOAD", "cpusload"},
    {'s', "JOB_SIZE", "size"},
    {'r', "ROOT", "root"},
    {'h', "OVERSUBS", "oversubscribe"},
    {'g', "GROUPS", "groups"},
    {'A', "NODES(A/I)", "nodeai"},
    {'u', "USER", "user"},
    {'H', "TIMESTAMP", "timestamp"},
};

// The rest of those in sinfo(1), which sites do not announce.
constexpr std::string_view other_sinfo_fields =
    " allocmem allocnodes comment cores defaulttime disk extra gresused maxcpuspernode nodeaddr port preemptmode "
    "priority priorityjobfactor prioritytier socketcorethread sockets statecomplete threads userlong version ";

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

// Of `all` that the mixed nodes of a pool have, as many as of their units.
std::uint64_t idle_in_mixed(const NodeGroup& group, std::uint64_t all) {
  const auto per_node = units_per_node(group.pool);
  const auto free = count_in(group.pool, "units_free") - count_in(group.pool, "nodes_free") * per_node;
  const auto share = static_cast<double>(free) / static_cast<double>(group.nodes * per_node);
  return std::min(all, static_cast<std::uint64_t>(share * static_cast<double>(all)));
}

// Of the line's nodes, or of their cores.
Shares shares_of(const SinfoLine& line, bool of_cores) {
  Shares shares;
  for (const auto& group : line) {
    const auto all = group.nodes * (of_cores ? count_in(group.pool, "cores_per_node") : 1);
    const bool is_mixed = group.state == "mixed";
    const auto idle = group.state == "idle" ? all : is_mixed && of_cores ? idle_in_mixed(group, all) : 0;
    shares.idle += idle;
    (is_mixed || group.state == "allocated" ? shares.taken : shares.other) += all - idle;
  }
  return shares;
}

std::string why_unavailable(const NodeGroup& group) {
  if (group.state == "drained") return "site is draining";
  return group.answers() ? "none" : "site does not answer";
}

std::string accelerators_of(const nlohmann::json& pool) {
  const auto count = count_in(pool, "accelerators_per_node");
  const auto model = text_of(pool, "model");
  return count == 0 ? "(null)" : "gpu:" + (model.empty() ? "" : model + ":") + std::to_string(count);
}

}  // namespace

// A site's digest tells how many nodes are wholly free and how many units in all: the rest are mixed or allocated.
std::vector<NodeGroup> groups_of(const nlohmann::json& pool) {
  const auto nodes = count_in(pool, "nodes");
  const auto state = text_of(pool, "state");
  if (state == "failed" || state == "left") return {{pool, nodes, "down"}};
  if (state == "suspect" || text_of(pool, "units_free").empty()) return {{pool, nodes, "unknown"}};
  if (flag_of(pool, "draining")) return {{pool, nodes, "drained"}};
  const auto idle = std::min(nodes, count_in(pool, "nodes_free"));
  const auto units_free = count_in(pool, "units_free");
  const bool partly = units_free > idle * units_per_node(pool);
  std::vector<NodeGroup> groups;
  if (idle < nodes) groups.push_back({pool, nodes - idle, partly ? "mixed" : "allocated"});
  if (idle > 0 || nodes == 0) groups.push_back({pool, idle, "idle"});
  return groups;
}

bool NodeGroup::is_in(std::string_view word) const {
  return word == "all" || word == compact_node_state(state) || state.starts_with(word);
}

std::span<const FormatName> sinfo_names() {
  return sinfo_fields;
}

Result<LineFormat> parse_sinfo_fields(std::string_view list) {
  return parse_long_format(list, sinfo_fields, other_sinfo_fields);
}

std::string sinfo_value(char letter, const SinfoLine& line) {
  const auto& group = line.front();
  const auto& pool = group.pool;
  switch (letter) {
    case 'P':
    case 'R':
      return text_of(pool, "pool");
    case 'a':
      return group.state == "down" ? "down" : "up";
    case 'l':
      return "infinite";
    case 'D':
      return std::to_string(shares_of(line, false).all());
    case 'A':
      return shares_of(line, false).in_use();
    case 'F':
    case 'C':
      return shares_of(line, letter == 'C').text();
    case 'E':
      return why_unavailable(group);
    case 't':
      return std::string(compact_node_state(group.state));
    case 'T':
      return std::string(group.state);
    case 'N':
    case 'n':
      return text_of(pool, "site") + ":" + text_of(pool, "pool");
    case 'c':
      return std::to_string(count_in(pool, "cores_per_node"));
    case 'm':
      return std::to_string(count_in(pool, "memory_bytes_per_node") >> 20);
    case 'G':
      return accelerators_of(pool);
    case 'f':
    case 'b':
      return text_of(pool, "model").empty() ? "(null)" : text_of(pool, "model");
    case 'V':
      return text_of(pool, "site");
    default:
      return "N/A";
  }
}

}  // namespace hansa::client
