// Sites from CSV, from sinfo and from hansa sites, and their round trips.
#include <algorithm>
#include <set>

#include "src/client/text/json_read.hpp"
#include "src/job_description/formats.hpp"
#include "src/replay/trace.hpp"

namespace hansa::replay {
namespace {

constexpr double pool_nodes_max = 200'000;
constexpr double node_gpus_max = 1'024;
constexpr const char* how_to_get_sites =
    "; write the columns site,nodes,gpus_per_node,cpus, or use: sinfo --Node --format '%N|%D|%c|%m|%G'";

std::uint32_t whole(double amount, double most) {
  return static_cast<std::uint32_t>(std::clamp(amount, 0.0, most));
}

// Equal nodes are one pool.
TraceSite& add_pool(std::vector<TraceSite>& sites, const std::string& name, Pool pool) {
  auto site = std::find_if(sites.begin(), sites.end(), [&](const auto& each) { return each.name == name; });
  if (site == sites.end()) site = sites.insert(site, {.name = name});
  if (sites.size() > 1'000) throw BadInput("a simulation has at most 1,000 sites");
  for (auto& known : site->pools) {
    if (!pool.name.empty() || known.per_node != pool.per_node) continue;
    known.nodes = whole(known.nodes + pool.nodes, pool_nodes_max);
    return *site;
  }
  if (pool.name.empty())
    pool.name =
        (pool.has_accelerators() ? "gpu" : "cpu") + (site->pools.empty() ? "" : std::to_string(site->pools.size() + 1));
  if (pool.has_accelerators() && pool.model.empty()) pool.model = "gpu";
  if (pool.nodes > 0) site->pools.push_back(std::move(pool));
  return *site;
}

// "gpu:a100:4(S:0-1),shard:8"
double gpus_in(const std::string& gres) {
  double count = 0;
  for (auto item : client::split(gres, ',')) {
    item = item.substr(0, item.find('('));
    if (item.starts_with("gpu:")) count += number_in(item.substr(item.rfind(':') + 1)).value_or(1);
  }
  return count;
}

// sinfo tells what each node has, and names a node once for each of its partitions.
void sites_of_sinfo(Records& table, const std::string& site, std::vector<TraceSite>& sites) {
  const auto names = table.column({"NODELIST", "HOSTNAMES"}), nodes = table.column({"NODES"}),
             cpus = table.column({"CPUS"});
  if (!cpus || (!nodes && !names))
    table.fail(std::string(cpus ? "the column NODES" : "the column CPUS") + " is missing" + how_to_get_sites);
  for (std::set<std::string> seen; table.next();) {
    if (names && !seen.insert(table.text(names)).second) continue;
    const NodeResources node{whole(gpus_in(table.text(table.column({"GRES"}))), node_gpus_max),
                             whole(table.number(cpus, 1e6), 1e6),
                             whole(table.number(table.column({"MEMORY"}), 1e9), 1e9)};
    add_pool(sites, site,
             {.nodes = whole(nodes ? table.number(nodes, pool_nodes_max) : 1, pool_nodes_max), .per_node = node});
  }
}

// Cores and memory are those of the whole line.
void sites_of_csv(Records& table, std::vector<TraceSite>& sites) {
  if (!table.column({"nodes", "gpus_per_node"}))
    table.fail(std::string("the column nodes is missing") + how_to_get_sites);
  while (table.next()) {
    const auto amount = [&](const char* name, double most = trace_count_max) {
      return table.number(table.column({name}), most);
    };
    auto gpus = amount("gpus_per_node", node_gpus_max);
    auto nodes = amount("nodes", pool_nodes_max);
    if (nodes == 0 && gpus > 0) nodes = amount("gpus") / gpus;
    if (nodes < 1) table.fail("a site needs at least one node");
    if (gpus == 0) gpus = amount("gpus") / nodes;
    const NodeResources node{whole(gpus, node_gpus_max), whole(amount("cpus") / nodes, 1e6),
                             whole(amount("mem_gb", 1e9) * 1024 / nodes, 1e9)};
    if (node.accelerators + node.cores == 0) table.fail("each node needs gpus or cpus; cpus counts those of all nodes");
    const auto name = table.text(table.column({"site"}));
    if (client::in_capitals(name) == "TOTAL") table.fail("a line of totals would count as a site: remove it");
    if (name.empty()) table.fail("the site has no name");
    add_pool(sites, name, {.nodes = whole(nodes, pool_nodes_max), .per_node = node});
  }
}

// A trace's run times hold everywhere, so speeds are left out.
void sites_of_federation(const TextFile& file, std::vector<TraceSite>& sites) {
  using namespace client;
  for (const auto& site : list_of(nlohmann::json::parse(file.text, nullptr, false), "sites")) {
    if (text_of(site, "state") == "left") continue;
    for (const auto& pool : list_of(site, "pools")) {
      const NodeResources node{whole(number_of(pool, "accelerators_per_node"), node_gpus_max),
                               whole(number_of(pool, "cores_per_node"), 1e6),
                               whole(number_of(pool, "memory_bytes_per_node") / (1 << 20), 1e9)};
      const Pool made{.name = text_of(pool, "pool"),
                      .model = text_of(pool, "model"),
                      .nodes = whole(number_of(pool, "nodes"), pool_nodes_max),
                      .per_node = node,
                      .price_per_unit_hour = number_of(pool, "price_per_unit_hour")};
      add_pool(sites, text_of(site, "site"), made).region = text_of(site, "region");
    }
  }
}

}  // namespace

void read_sites(const TextFile& file, const std::string& site, std::vector<TraceSite>& sites) {
  const auto before = sites.size();
  if (file.first_mark() == '{') {
    sites_of_federation(file, sites);
  } else if (Records table(file); table.next()) {
    table.find_header({"site", "CPUS"});
    const bool has_sites = table.column({"site"}).has_value();
    if (!has_sites && table.column({"gpus", "gpus_per_node"}))
      table.fail(std::string("the column site is missing") + how_to_get_sites);
    has_sites ? sites_of_csv(table, sites) : sites_of_sinfo(table, site, sites);
  }
  if (sites.size() == before) throw BadInput(file.name + " adds no site" + how_to_get_sites);
}

std::vector<std::vector<double>> read_round_trips(const TextFile& file, std::size_t sites) {
  Records table(file);
  std::vector<std::vector<double>> rows(sites);
  for (auto& row : rows) {
    if (!table.next() || table.size() < sites)
      table.fail("a row and a column are needed for each of the " + std::to_string(sites) + " sites");
    while (row.size() < sites) row.push_back(table.number(row.size(), 10'000));
  }
  return rows;
}

}  // namespace hansa::replay
