#include "src/site/history/sample.hpp"

#include <algorithm>
#include <span>

#include "hansa/types/utf8.hpp"
#include "src/api/json/summed_pools.hpp"

namespace hansa::history {
namespace {

std::string bounded_name(std::string_view name) {
  return cut_to_bytes(shown_as_utf8(name), 128);
}

// An absurd figure from a peer counts as 0, so that it can't turn the federation's sums into infinity or NaN.
double plausible(double figure) {
  return figure >= 0 && figure <= 1e9 ? figure : 0;
}

std::string currency_in(const SiteRecord& record) {
  for (const auto& label : record.labels) {
    if (label.starts_with(currency_label)) return bounded_name(standard_currency(label.substr(currency_label.size())));
  }
  return {};
}

Figures figures_of(const Pool& pool, const std::vector<PoolDigest>& digests) {
  const auto units = plausible(static_cast<double>(pool.units()));
  const auto speed = plausible(pool.tflops_per_unit);
  Figures figures{.units = units, .tflops = units * speed, .list_price = units * plausible(pool.price_per_unit_hour)};
  const auto digest = std::ranges::find(digests, pool.name, &PoolDigest::pool);
  if (digest == digests.end() || !digest->counts) return figures;
  figures.known_units = units;
  figures.used = std::min(units, static_cast<double>(digest->counts->used));
  figures.unavailable = std::min(units - figures.used, static_cast<double>(digest->counts->unavailable));
  figures.used_tflops = figures.used * speed;
  return figures;
}

void add_site(const SiteView& site, Sample& sample) {
  const auto& record = site.record.value;
  Series series{.site = record.site.value, .region = bounded_name(record.region), .currency = currency_in(record)};
  sample[series] = {.seen = 1, .tells_waiting = site.waiting ? 1.0 : 0.0};
  const auto of_model = [&](const std::string& model) -> Figures& {
    series.model = bounded_name(model.empty() ? other_model : model);
    return sample[series];
  };
  for (const auto& pool : record.pools) of_model(counted_model(pool)).add(figures_of(pool, site.pools));
  if (!site.waiting) return;
  for (const auto& each : std::span(*site.waiting).first(std::min(site.waiting->size(), WaitingUnits::models_max)))
    of_model(each.model).waiting += plausible(static_cast<double>(each.units));
}

// A region is seen while a centre that shows it is seen. Centres do not tell what waits there.
void add_other_region(const SummedPool& summed, Sample& sample) {
  Series series{.site = behind_centres, .region = bounded_name(summed.pool->behind->region)};
  sample[series].seen = 1;
  series.model = bounded_name(counted_model(*summed.pool));
  series.currency = currency_in(summed.centre->record.value);
  sample[series].add(figures_of(*summed.pool, summed.centre->pools));
}

// What one region, or the federation, has and waits for.
struct Balance {
  std::map<std::string, Figures> models;
  double idle_accelerators = 0;

  void add(const std::string& model, const Figures& figures) {
    models[model].add(figures);
    if (model != cores_model) idle_accelerators += figures.idle();
  }
};

// The federation's balance has the empty key.
std::map<std::string, Balance> balances_of(const Sample& sample) {
  std::map<std::string, Balance> balances;
  for (const auto& [series, figures] : sample) {
    if (series.model.empty() || series.is_of_other_region()) continue;
    balances[""].add(series.model, figures);
    for (const auto& region : regions_containing(series.region)) balances[region].add(series.model, figures);
  }
  return balances;
}

}  // namespace

void Figures::add(const Figures& other, double factor) {
  for (const auto figure : all_figures) this->*figure += other.*figure * factor;
}

// An isolated site marks no peer as failed, so its list is stale. It then samples only itself.
Sample sample_of(const SiteList& list) {
  const bool hears_others =
      std::ranges::any_of(list.sites, [](const auto& site) { return site.connected && !site.self && !site.is_outer; });
  const auto is_seen = [&](const SiteView& site) {
    return site.self || (hears_others && site.state == MemberState::alive);
  };
  Sample sample;
  for (const auto& site : list.sites) {
    if (is_seen(site) && !is_centre(site) && !site.record.value.site.empty()) add_site(site, sample);
  }
  for (const auto& [series, missing] : missing_units(sample)) {
    if (series.site.empty()) sample[series].shortage = 1;
  }
  for (const auto& summed : summed_pools(list)) {
    if (is_seen(*summed.centre)) add_other_region(summed, sample);
  }
  return sample;
}

// Shortage is decided for each sample, because a day's means would hide a shortage of some hours.
std::map<Series, MissingUnits> missing_units(const Sample& sample) {
  std::map<Series, MissingUnits> missing;
  if (std::ranges::none_of(sample, [](const auto& each) { return each.second.waiting > 0; })) return missing;
  const auto balances = balances_of(sample);
  for (const auto& [region, balance] : balances) {
    for (const auto& [model, sum] : balance.models) {
      const double count = sum.waiting - (model == any_model ? balance.idle_accelerators : sum.idle());
      const bool is_supplied = model == any_model || balances.at("").models.at(model).units > 0;
      if (count > 0) missing[{region.empty() ? "" : within_a_region, region, model}] = {count, is_supplied};
    }
  }
  return missing;
}

std::vector<std::string> regions_containing(const std::string& region) {
  std::vector<std::string> regions;
  for (std::size_t end = 1; end <= region.size(); ++end) {
    if (end == region.size() || region[end] == '/') regions.push_back(region.substr(0, end));
  }
  return regions;
}

}  // namespace hansa::history
