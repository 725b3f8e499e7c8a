// Detects the format of a file of sites, and reads CSV and the output of `hansa sites --json`.
#include <fmt/format.h>
#include <algorithm>
#include <span>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/simulator/replay/readers.hpp"

namespace hansa::replay {
namespace {

std::uint32_t whole(double amount, double most) {
  return static_cast<std::uint32_t>(std::clamp(amount, 0.0, most));
}

class SiteColumns {
 public:
  explicit SiteColumns(Records& table) : table_(table) {
    if (!nodes_ && !gpus_per_node_) table.fail(tr("the column {} is missing{}", "nodes", tr(how_to_get_sites)));
  }

  void add_to(Trace& trace) const {
    if (table_.text(site_).empty()) table_.fail(tr("the site has no name"));
    const auto pool = read_pool();
    auto& site = add_pool(trace.sites, table_.text(site_), pool);
    if (has(region_)) site.region = table_.text(region_);
    if (has(rtt_)) site.rtt_ms = table_.number(rtt_, rtt_ms_max);
    if (has(bandwidth_)) site.mbit_s = table_.number(bandwidth_, mbit_s_max);
    if (has(currency_)) site.settings["billing.currency"] = "'" + table_.text(currency_) + "'";
    if (has(carbon_)) site.settings["billing.carbon_g_per_kwh"] = fmt::to_string(table_.number(carbon_, 10'000));
    if (has(cache_))
      site.settings["volumes.cache_bytes_max"] = fmt::format("{:.0f}", table_.number(cache_, 1e6) * (1 << 30));
    if (has(speed_) && pool.model.empty()) table_.fail(tr("a speed needs a model: add the column model"));
    if (has(speed_)) set_speed(trace.speeds, pool.model, table_.number(speed_, 1e6), table_.name());
  }

 private:
  bool has(Records::Column column) const { return !table_.text(column).empty(); }

  // If any line fills the column, all must. A pool that is free or draws no power by mistake would falsify the totals.
  double read_rate(Records::Column column, double most) const {
    const auto is_filled = [](const std::string& cell) { return cell.empty() ? '\0' : 'y'; };
    return column && table_.convention_of(*column, is_filled) != 0 ? table_.stated_number(column, most) : 0;
  }

  // The columns for cpus and memory give the totals of all nodes of the line.
  Pool read_pool() const {
    const auto all_gpus = table_.number(gpus_, trace_count_max);
    auto gpus = table_.number(gpus_per_node_, node_gpus_max);
    auto nodes = table_.number(nodes_, pool_nodes_max);
    if (nodes == 0 && gpus > 0) nodes = all_gpus / gpus;
    if (nodes < 1) table_.fail(tr("a site needs at least one node"));
    if (gpus == 0) gpus = all_gpus / nodes;
    const auto cores = has(cpus_per_node_) ? table_.number(cpus_per_node_, 1e6) : table_.number(cpus_, 1e7) / nodes;
    const NodeResources node{whole(gpus, node_gpus_max), whole(cores, 1e6),
                             whole(table_.number(memory_, 1e9) * 1024 / nodes, 1e9)};
    if (node.accelerators + node.cores == 0)
      table_.fail(tr("each node needs gpus or cpus; cpus counts those of all nodes"));
    return {.name = table_.text(pool_),
            .model = node.accelerators > 0 ? table_.text(model_) : "",
            .nodes = whole(nodes, pool_nodes_max),
            .per_node = node,
            .price_per_unit_hour = read_rate(price_, 1e9),
            .watts_per_unit = read_rate(watts_, 1e6)};
  }

  Records& table_;
  Records::Column site_ = table_.column({"site", "cluster", "站点", "集群"}), pool_ = table_.column({"pool"});
  Records::Column nodes_ = table_.column({"nodes", "num_nodes", "节点数"}), model_ = table_.column({"model", "型号"});
  Records::Column gpus_ = table_.column({"gpus", "gpu", "accelerators", "npus", "卡数"});
  Records::Column gpus_per_node_ = table_.column({"gpus_per_node", "accelerators_per_node"});
  Records::Column cpus_ = table_.column({"cpus", "cpu", "cores", "核数"});
  Records::Column cpus_per_node_ = table_.column({"cpus_per_node", "cores_per_node"});
  Records::Column memory_ = table_.column({"mem_gb", "memory_gb"}), speed_ = table_.column({"speed"});
  Records::Column price_ = table_.column({"price", "price_per_unit_hour", "单价"});
  Records::Column currency_ = table_.column({"currency"}), watts_ = table_.column({"watts", "watts_per_unit"});
  Records::Column carbon_ = table_.column({"carbon_g_per_kwh"}), region_ = table_.column({"region"});
  Records::Column rtt_ = table_.column({"rtt_ms"}), bandwidth_ = table_.column({"mbit_s"});
  Records::Column cache_ = table_.column({"cache_gb"});
};

// Derives no speeds of models from the pools, because peak TFLOPS do not predict how fast a job runs.
void sites_of_federation(const TextFile& file, std::vector<TraceSite>& sites) {
  using namespace client;
  const auto answer = nlohmann::json::parse(file.text, nullptr, false);
  if (!answer.contains("sites"))
    throw BadInput(tr("{} is cut short, or not what hansa sites --json prints", file.name));
  for (const auto& site : list_of(answer, "sites")) {
    if (text_of(site, "state") == "left" || flag_of(site, "is_centre")) continue;
    add_pool(sites, text_of(site, "site"), {}).region = text_of(site, "region");  // a platform may have no pools
    for (const auto& pool : list_of(site, "pools")) {
      const NodeResources node{whole(number_of(pool, "accelerators_per_node"), node_gpus_max),
                               whole(number_of(pool, "cores_per_node"), 1e6),
                               whole(number_of(pool, "memory_bytes_per_node") / (1 << 20), 1e9)};
      const Pool made{.name = text_of(pool, "pool"),
                      .model = text_of(pool, "model"),
                      .nodes = whole(number_of(pool, "nodes"), pool_nodes_max),
                      .per_node = node,
                      .tflops_per_unit = std::clamp(number_of(pool, "tflops_per_unit"), 0.0, 1e9),
                      .price_per_unit_hour = std::clamp(number_of(pool, "price_per_unit_hour"), 0.0, 1e9),
                      .watts_per_unit = std::clamp(number_of(pool, "watts_per_unit"), 0.0, 1e6)};
      add_pool(sites, text_of(site, "site"), made);
    }
  }
}

// One line of a site gives its carbon intensity, so only the whole table shows that a site has none.
void check_carbon_of_all(const std::string& file, std::span<const TraceSite> sites) {
  const auto has_carbon = [](const TraceSite& site) { return site.settings.contains("billing.carbon_g_per_kwh"); };
  const auto lacking = std::ranges::find_if_not(sites, has_carbon);
  if (lacking != sites.end() && std::ranges::any_of(sites, has_carbon))
    throw BadInput(tr("{}: the site {} has no carbon_g_per_kwh, so its CO2 would count as 0: give every site a number",
                      file, lacking->name));
}

void sites_of_table(Records& table, const std::string& site, Trace& trace) {
  table.find_header({"nodes", "num_nodes", "节点数", "gpus_per_node", "CPUS", "NODELIST", "HOSTNAMES", "S:C:T",
                     "NODES(A/I/O/T)", "CPUS(A/I/O/T)"});
  const bool is_sinfo = table.column({"NODELIST", "HOSTNAMES", "GRES", "PARTITION"}).has_value();
  if (table.column({"site"}) || (!is_sinfo && table.column({"cluster", "站点", "集群"}))) {
    const SiteColumns columns(table);
    const auto before = trace.sites.size();
    while (table.next()) columns.add_to(trace);
    check_carbon_of_all(table.name(), std::span(trace.sites).subspan(before));
    return table.note_unused_columns(trace.notes);
  }
  if (table.column({"gpus", "gpus_per_node"}))
    table.fail(tr("the column {} is missing{}", "site", tr(how_to_get_sites)));
  sites_of_sinfo(table, site, trace);
}

}  // namespace

TraceSite& add_pool(std::vector<TraceSite>& sites, const std::string& name, Pool pool) {
  auto site = std::find_if(sites.begin(), sites.end(), [&](const auto& each) { return each.name == name; });
  if (site == sites.end()) site = sites.insert(site, {.name = name});
  if (sites.size() > 1'000) throw BadInput(tr("a simulation has at most 1,000 sites"));
  if (pool.nodes == 0) return *site;
  if (pool.has_accelerators() && pool.model.empty()) pool.model = "gpu";
  for (auto& known : site->pools) {
    auto same = pool;
    same.nodes = known.nodes;
    if (same.name.empty()) same.name = known.name;
    if (same.name == known.name && same != known && !pool.name.empty())
      throw BadInput(tr("the site {} has two different pools called {}", name, pool.name));
    if (same != known) continue;
    known.nodes = whole(known.nodes + pool.nodes, pool_nodes_max);
    return *site;
  }
  if (site->pools.size() == 1'000) throw BadInput(tr("a simulated site has at most 1,000 kinds of nodes"));
  if (pool.name.empty())
    pool.name =
        (pool.has_accelerators() ? "gpu" : "cpu") + (site->pools.empty() ? "" : std::to_string(site->pools.size() + 1));
  site->pools.push_back(std::move(pool));
  return *site;
}

void set_speed(Speeds& speeds, const std::string& model, double factor, const std::string& where) {
  if (!(factor >= 0.01 && factor <= 100))
    throw BadInput(tr("{}: the speed of {} must be a factor from 0.01 to 100", where, model));
  speeds[model] = factor;
}

void read_sites(const TextFile& file, const std::string& site, Trace& trace) {
  const auto before = trace.sites.size();
  if (file.first_mark() == '{') {
    sites_of_federation(file, trace.sites);
  } else if (Records table(file); table.next()) {
    sites_of_table(table, site, trace);
  }
  if (trace.sites.size() == before) throw BadInput(tr("{} adds no site{}", file.name, tr(how_to_get_sites)));
}

}  // namespace hansa::replay
