#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "hansa/types/architecture.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_views.hpp"
#include "src/api/json/summed_pools.hpp"

namespace hansa::gateway {
namespace {

using Json = nlohmann::ordered_json;

// A site whose digest has not come yet has pools whose state is unknown: null, not zero.
const PoolDigest* digest_of(const SiteView& site, const std::string& pool) {
  const auto found =
      std::find_if(site.pools.begin(), site.pools.end(), [&](const auto& digest) { return digest.pool == pool; });
  return found == site.pools.end() ? nullptr : &*found;
}

template <class Number>
Json known(const PoolDigest* digest, Number PoolDigest::*field) {
  return digest ? Json(digest->*field) : Json();
}

Json known(const PoolDigest* digest, std::uint64_t UnitCounts::*field) {
  return digest != nullptr && digest->counts ? Json((*digest->counts).*field) : Json();
}

Json waiting_json(const SiteView& site) {
  if (!site.waiting) return nullptr;
  auto rows = Json::array();
  for (const auto& [model, units] : *site.waiting) rows.push_back({{"model", model}, {"units", units}});
  return rows;
}

Json pool_json(const Pool& pool, const PoolDigest* digest) {
  Json shown{{"pool", pool.name},
             {"model", pool.model},
             {"architecture", architecture_of(pool)},
             {"nodes", pool.nodes},
             {"accelerators_per_node", pool.per_node.accelerators},
             {"cores_per_node", pool.per_node.cores},
             {"memory_bytes_per_node", pool.per_node.memory_mib << 20},
             {"tflops_per_unit", pool.tflops_per_unit},
             {"price_per_unit_hour", pool.price_per_unit_hour},
             {"watts_per_unit", pool.watts_per_unit},
             {"units", pool.units()},
             {"units_free", known(digest, &PoolDigest::units_free)},
             {"units_used", known(digest, &UnitCounts::used)},
             {"units_unavailable", known(digest, &UnitCounts::unavailable)},
             {"nodes_free", known(digest, &PoolDigest::largest_nodes)},
             {"largest_units_on_node", known(digest, &PoolDigest::largest_units_on_node)},
             {"queued_unit_s", known(digest, &PoolDigest::queued_unit_seconds)},
             {"wait_small_s", known(digest, &PoolDigest::wait_small_s)},
             {"wait_middle_s", known(digest, &PoolDigest::wait_middle_s)},
             {"wait_large_s", known(digest, &PoolDigest::wait_large_s)}};
  if (pool.card.memory_mib > 0) {
    shown["accelerator_memory_bytes"] = pool.card.memory_mib << 20;
    shown["accelerator_gb"] = nominal_gib(pool.card.memory_mib);
  }
  if (pool.card.cuda > 0) shown["cuda"] = cuda_version_text(pool.card.cuda);
  if (digest != nullptr && digest->lent.units > 0) {
    shown["units_reclaimable"] = digest->lent.units;
    shown["notice_s"] = digest->lent.notice_s;
  }
  if (pool.behind->exists()) shown["region"] = pool.behind->region;
  return shown;
}

Json next_window_json(const std::vector<Maintenance>& windows) {
  return windows.empty() ? Json() : maintenance_json(windows.front());
}

Json windows_json(const std::vector<Maintenance>& windows) {
  auto rows = Json::array();
  for (const auto& window : windows) rows.push_back(maintenance_json(window));
  return rows;
}

Json closed_port_json(const ClosedPort& port) {
  return {{"site", port.site.value},
          {"endpoint", port.endpoint},
          {"since", time_json(port.since)},
          {"stalled", port.is_stalled}};
}

void add_passed_runs(const SiteView& site, Json& view) {
  if (!site.passed) return;
  view["passed"] = {{"outward", site.passed->outward},
                    {"inward", site.passed->inward},
                    {"outward_open", site.passed->outward_open},
                    {"inward_open", site.passed->inward_open}};
}

Json site_json(const SiteView& site) {
  const auto& record = site.record.value;
  Json view{{"site", record.site.value},
            {"region", record.region},
            {"state", to_word(site.state)},
            {"self", site.self},
            {"connected", site.connected},
            {"closed_port", site.closed_port ? closed_port_json(*site.closed_port) : Json()},
            {"draining", site.draining},
            {"drain", maintenance_json(site.drain)},
            {"maintenance", next_window_json(site.windows)},
            {"maintenance_windows", windows_json(site.windows)},
            {"rtt_s", site.rtt > Duration::zero() ? Json(seconds(site.rtt)) : Json()},
            {"age_s", seconds(site.age)},
            {"store", to_hex(record.store)},
            {"endpoints", record.endpoints},
            {"labels", Json::array()},
            {"datasets", record.datasets},
            {"waiting", waiting_json(site)},
            {"title", ""},
            {"currency", ""}};
  for (const auto& label : record.labels) {
    if (label.starts_with(title_label)) {
      view["title"] = label.substr(title_label.size());
    } else if (label.starts_with(contact_label)) {
      view["contact"] = contact_of(record);
    } else if (label.starts_with(currency_label)) {
      view["currency"] = label.substr(currency_label.size());
    } else if (label == isolates_label || label == sandbox_label || label == separate_network_label ||
               label.starts_with(denial_prefix)) {
      view["isolation"].push_back(label);
    } else if (label == misses_label || label == systems_label || label == user_mounts_label ||
               label == system_packages_label) {
      view["abilities"].push_back(label);
    } else if (!label.starts_with(ability_prefix)) {
      view["labels"].push_back(label);
    }
  }
  if (is_centre(site)) view["is_centre"] = true;
  if (site.is_outer) view["is_outer"] = true;
  add_passed_runs(site, view);
  auto& pools = view["pools"] = Json::array();
  for (const auto& pool : record.pools) pools.push_back(pool_json(pool, digest_of(site, pool.name)));
  return view;
}

// The labels that --constraint can ask for. Those with a colon are modules, paths and the title.
Json features_json(const std::vector<std::string>& labels, const Pool& pool) {
  auto features = Json::array();
  for (const auto& label : labels) {
    const bool is_lacking = std::find(pool.lacks.begin(), pool.lacks.end(), label) != pool.lacks.end();
    if (label.find(':') == std::string::npos && !is_lacking) features.push_back(label);
  }
  return features;
}

struct ModelSum {
  std::uint64_t sites = 0;
  std::uint64_t units = 0;
  std::uint64_t units_free = 0;
};

Json models_json(const SiteList& list) {
  std::map<std::string, ModelSum> models;
  for (const auto& site : list.sites) {
    if (!is_in_reach(site) || is_centre(site)) continue;
    for (const auto& pool : site.record.value.pools) {
      auto& sum = models[pool.model];
      const auto* digest = digest_of(site, pool.name);
      ++sum.sites;
      sum.units += pool.units();
      sum.units_free += digest ? digest->units_free : 0;
    }
  }
  auto rows = Json::array();
  for (const auto& [model, sum] : models) {
    rows.push_back({{"model", model}, {"pools", sum.sites}, {"units", sum.units}, {"units_free", sum.units_free}});
  }
  return rows;
}

Json capacity_row(const SiteView& site, const Pool& pool) {
  Json row{{"site", site.record.value.site.value},
           {"state", to_word(site.state)},
           {"draining", site.draining},
           {"age_s", seconds(site.age)},
           {"self", site.self},
           {"features", features_json(site.record.value.labels, pool)},
           {"time_limit_usual_s", seconds(pool.time_limit_usual)}};
  if (site.lacks_link) row["no_link"] = true;
  if (pool.time_limit_max > Duration{0}) row["time_limit_max_s"] = seconds(pool.time_limit_max);
  if (pool.nodes_max > 0) row["nodes_max"] = pool.nodes_max;
  row.update(pool_json(pool, digest_of(site, pool.name)));
  return row;
}

}  // namespace

Json site_list_json(const SiteList& list) {
  auto sites = Json::array();
  for (const auto& site : list.sites) sites.push_back(site_json(site));
  Json view{{"sites", std::move(sites)}};
  for (const auto& site : list.not_heard) view["not_heard"].push_back(site.value);
  if (list.expects_news) view["expects_news"] = true;
  if (auto regions = other_regions_json(list); !regions.empty()) view["other_regions"] = std::move(regions);
  return view;
}

Json capacity_json(const SiteList& list) {
  Json view{{"models", models_json(list)}, {"pools", Json::array()}};
  for (const auto& site : list.sites) {
    if (!is_centre(site)) {
      for (const auto& pool : site.record.value.pools) view["pools"].push_back(capacity_row(site, pool));
    } else if (!site.is_outer) {
      add_passed_runs(site, view["centres"].emplace_back(Json{{"site", site.record.value.site.value}}));
    }
  }
  for (const auto& summed : summed_pools(list)) view["pools"].push_back(capacity_row(*summed.centre, *summed.pool));
  return view;
}

Json problems_json(const SiteStatus& status) {
  auto problems = Json::array();
  for (const auto& problem : status.problems) {
    problems.push_back({{"text", to_text(problem.what)},
                        {"code", to_word(problem.what.code)},
                        {"values", reason_values_json(problem.what)},
                        {"since", time_json(problem.since)},
                        {"warning", problem.is_warning}});
  }
  return problems;
}

Json gap_json(const Reason& gap) {
  return {{"text", to_text(gap)}, {"code", to_word(gap.code)}, {"values", reason_values_json(gap)}};
}

Json denials_json(const SiteStatus& status) {
  auto rows = Json::array();
  for (const auto& denial : status.denials) {
    rows.push_back({{"name", denial.name}, {"what", gap_json(denial.what)}, {"denied", denial.remedy.empty()}});
    if (!denial.remedy.empty()) rows.back()["remedy"] = gap_json(denial.remedy);
  }
  return rows;
}

Json not_enforced_json(const SiteStatus& status) {
  auto gaps = Json::array();
  for (const auto& gap : status.not_enforced) gaps.push_back(gap_json(gap));
  return gaps;
}

Json status_json(const SiteStatus& status) {
  return {{"site", status.site.value},
          {"region", status.region},
          {"store", to_hex(status.store)},
          {"version", status.version},
          {"backend", status.backend},
          {"limits", status.limits},
          {"not_enforced", not_enforced_json(status)},
          {"guests", denials_json(status)},
          {"well", status.is_well()},
          {"problems", problems_json(status)},
          {"ready", status.ready},
          {"degraded", status.degraded},
          {"problem", status.problem},
          {"draining", status.draining},
          {"drain", maintenance_json(status.drain)},
          {"maintenance", next_window_json(status.windows)},
          {"maintenance_windows", windows_json(status.windows)},
          {"jobs_pending", status.jobs_pending},
          {"jobs_running", status.jobs_running},
          {"runs_here", status.runs_here},
          {"runs_queued_here", status.runs_queued_here},
          {"disk_free_bytes", status.disk_free_bytes},
          {"last_backup", time_json(status.last_backup)},
          {"sites_connected", status.sites_connected},
          {"sites_known", status.sites_known}};
}

Json event_json(const FederationEvent& event) {
  return {{"kind", event.kind},
          {"at", time_json(event.at)},
          {"job", event.job.empty() ? Json() : Json(event.job)},
          {"site", event.site.empty() ? Json() : Json(event.site.value)},
          {"user", event.user.empty() ? Json() : Json(event.user)},
          {"text", event.text}};
}

}  // namespace hansa::gateway
