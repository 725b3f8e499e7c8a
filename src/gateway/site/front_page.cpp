#include "src/gateway/site/front_page.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "messages/gateway.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/summed_pools.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa {
namespace {

constexpr std::chrono::seconds front_fresh_for{2};
constexpr std::size_t front_rows_max = 200;

struct FrontSum {
  std::uint64_t units = 0;
  std::uint64_t units_free = 0;
  double tflops = 0;
  double tflops_free = 0;

  void add(const Pool& pool, std::uint64_t free) {
    units += pool.units();
    units_free += free;
    tflops += pool.tflops_per_unit * static_cast<double>(pool.units());
    tflops_free += pool.tflops_per_unit * static_cast<double>(free);
  }
};

std::uint64_t free_units_in(const SiteView& site, const Pool& pool) {
  const auto digest = std::ranges::find(site.pools, pool.name, &PoolDigest::pool);
  return site.draining || digest == site.pools.end() ? 0 : digest->units_free;
}

std::string label_behind(const SiteView& site, std::string_view prefix, const std::string& otherwise) {
  for (const auto& label : site.record.value.labels) {
    if (label.starts_with(prefix)) return label.substr(prefix.size());
  }
  return otherwise;
}

// A centre's sums are other regions' machines, whose owners have not agreed to appear on this page.
std::vector<const SiteView*> sites_in_reach(const SiteList& list) {
  std::vector<const SiteView*> sites;
  for (const auto& site : list.sites) {
    if (is_centre(site)) continue;
    const bool answers = site.connected && (site.state == MemberState::alive || site.state == MemberState::suspect);
    if (site.self || answers) sites.insert(site.self ? sites.begin() : sites.end(), &site);
  }
  return sites;
}

nlohmann::ordered_json front_totals(const std::vector<const SiteView*>& sites) {
  std::map<std::pair<bool, std::string>, FrontSum> sums;
  for (const auto* site : sites) {
    for (const auto& pool : site->record.value.pools)
      sums[{pool.per_node.accelerators == 0, pool.model}].add(pool, free_units_in(*site, pool));
  }
  auto rows = nlohmann::ordered_json::array();
  for (const auto& [kind, sum] : sums) {
    if (rows.size() == front_rows_max) break;
    rows.push_back({{"model", kind.second},
                    {"unit", kind.first ? "core" : "accelerator"},
                    {"units", sum.units},
                    {"units_free", sum.units_free},
                    {"tflops", sum.tflops},
                    {"tflops_free", sum.tflops_free}});
  }
  return rows;
}

// The prices of a site that names no currency are shown in this site's currency, in which its bids are paid too.
nlohmann::ordered_json front_prices(const std::vector<const SiteView*>& sites, const std::string& currency) {
  auto rows = nlohmann::ordered_json::array();
  for (const auto* site : sites) {
    const auto& record = site->record.value;
    if (!site->self && std::count(record.labels.begin(), record.labels.end(), consent_label) == 0) continue;
    for (const auto& pool : record.pools) {
      if (rows.size() == front_rows_max) return rows;
      rows.push_back({{"site", record.site.value},
                      {"title", label_behind(*site, title_label, "")},
                      {"model", pool.model},
                      {"unit", pool.per_node.accelerators == 0 ? "core" : "accelerator"},
                      {"units", pool.units()},
                      {"units_free", free_units_in(*site, pool)},
                      {"price_per_unit_hour", pool.price_per_unit_hour},
                      {"currency", label_behind(*site, currency_label, currency)}});
    }
  }
  return rows;
}

std::string front_text(const FrontPage::About& about, const SiteList& list) {
  const auto sites = sites_in_reach(list);
  return gateway::to_text({{"name", about.name},
                           {"contact", about.contact},
                           {"join", about.join},
                           {"currency", about.currency},
                           {"sites", sites.size()},
                           {"totals", front_totals(sites)},
                           {"prices", front_prices(sites, about.currency)}});
}

}  // namespace

void FrontPage::answer(ApiHandler& handler, std::chrono::steady_clock::time_point now, gateway::Respond respond) {
  {
    const std::lock_guard lock(mutex_);
    if (now < fresh_until_ && !body_.empty()) return respond({.body = body_});
    fresh_until_ = now + front_fresh_for;
  }
  const auto render = [this](const SiteList& list) {
    auto body = front_text(about_, list);
    const std::lock_guard lock(mutex_);
    body_ = body;
    return gateway::HttpResponse{.body = std::move(body)};
  };
  handler.call({}, ListSites{}, gateway::answering<SiteList>(std::move(respond), render));
}

namespace gateway {

void get_front(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  if (!context.page.front) return respond(problem(not_found(ReasonCode::no_front_page)));
  context.page.front->answer(context.handler, std::chrono::steady_clock::now(), std::move(respond));
}

}  // namespace gateway
}  // namespace hansa
