// Sites from a scenario.toml, which the demo starts as daemons. deploy/scenarios/README.md names its keys.
#include <fmt/format.h>
#include <sstream>

#include "hansa/types/translation.hpp"
#include "src/base/toml/parse_toml.hpp"
#include "src/simulator/replay/readers.hpp"
#include "src/site/config/tables.hpp"

namespace hansa::replay {
namespace {

[[noreturn]] void fail_at(const TextFile& file, const toml::source_position& at, std::string_view why) {
  throw BadInput(tr("{}, line {}: {}", file.name, fmt::to_string(at.line), why));
}

// Reads one site of a scenario. A key that the site does not set is taken from the top level of the file.
class ScenarioSite {
 public:
  ScenarioSite(const TextFile& file, const toml::table& all, const toml::table& own)
      : file_(file), all_(all), own_(own) {}

  void add_to(std::vector<TraceSite>& sites) const {
    const auto name = own_["name"].value_or(std::string());
    const auto* pools = own_["pool"].as_array();
    if (name.empty() || pools == nullptr || !pools->is_array_of_tables())
      fail_at(file_, own_.source().begin, tr("a site needs a name and a [[site.pool]]"));
    for (const auto& table : *pools) {
      const auto pool = read_pool(*table.as_table());
      if (const auto* mistake = std::get_if<TableMistake>(&pool))
        fail_at(file_, mistake->at, to_local_text(mistake->why));
      if (std::get<Pool>(pool).nodes > pool_nodes_max || std::get<Pool>(pool).per_node.accelerators > node_gpus_max)
        fail_at(file_, table.source().begin, tr("a simulated pool has at most 200,000 nodes of 1024 accelerators"));
      add_pool(sites, name, std::get<Pool>(pool));
    }
    auto& site = add_pool(sites, name, {});
    site.region = text("region");
    site.federation = text("federation");
    site.policy_text = text("policy");
    site.rtt_ms = number("rtt_ms", rtt_ms_max);
    site.mbit_s = number("mbit_s", mbit_s_max).value_or(0);
    for (const auto* key : {"currency", "utc_offset", "carbon_g_per_kwh"}) {
      std::ostringstream value;
      value << find(key);
      if (find(key)) site.settings[std::string("billing.") + key] = value.str();
    }
  }

 private:
  toml::node_view<const toml::node> find(const char* key) const { return own_.contains(key) ? own_[key] : all_[key]; }

  std::string text(const char* key) const {
    const auto node = find(key);
    if (node && !node.is_string()) fail_at(file_, node.node()->source().begin, tr("{} must be a string", key));
    return node.value_or(std::string());
  }

  std::optional<double> number(const char* key, double most) const {
    const auto node = find(key);
    if (!node) return std::nullopt;
    const auto value = node.value_or(-1.0);
    if (!(value >= 0 && value <= most))
      fail_at(file_, node.node()->source().begin,
              tr("{} must be a number from 0 to {}", key, fmt::format("{:.0f}", most)));
    return value;
  }

  const TextFile& file_;
  const toml::table& all_;
  const toml::table& own_;
};

toml::table scenario_table(const TextFile& file) {
  auto root = parse_toml(file.text, file.name);
  if (!root) throw BadInput(to_local_text(reason_of(root.error())));
  return std::move(*root);
}

}  // namespace

std::string read_scenario(const TextFile& file, Trace& trace) {
  const auto root = scenario_table(file);
  const auto* sites = root["site"].as_array();
  if (sites == nullptr || !sites->is_array_of_tables()) throw BadInput(tr("{} has no table [[site]]", file.name));
  for (const auto& site : *sites) ScenarioSite(file, root, *site.as_table()).add_to(trace.sites);
  if (const auto* speeds = root["speeds"].as_table()) {
    for (const auto& [model, factor] : *speeds)
      set_speed(trace.speeds, std::string(model.str()), factor.value_or(0.0), file.name);
  }
  return root["extends"].value_or(std::string());
}

}  // namespace hansa::replay
