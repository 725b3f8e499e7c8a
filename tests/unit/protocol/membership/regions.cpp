#include "tests/unit/protocol/membership/regions.hpp"

namespace hansa::testing {

Regions::Regions(int regions, int sites_each, NetworkOptions network)
    : sites_each_(sites_each), told_(static_cast<std::size_t>(regions) * sites_each) {
  std::uint64_t seed = 0;
  for (int i = 0; i < regions; ++i) regions_.emplace_back(sites_each, ++seed, MembershipOptions{}, network);
  for (int i = 0; regions > 1 && i < sites_each; ++i)
    columns_.emplace_back(regions, ++seed, MembershipOptions{}, network);
}

void Regions::run_for(Duration duration) {
  constexpr auto step = milliseconds(100);
  for (const auto end = age() + duration; age() < end;) {
    for_all([&](Federation& each) { each.run_for(step); });
    for (int index = 0; !columns_.empty() && index < size(); ++index) tell_sum(index);
    for_all([](Federation& each) {
      for (int i = 0; i < each.size(); ++i) each.host(i).events = {};
    });
  }
}

void Regions::tell_sum(int index) {
  auto& told = told_[index];
  const int place = index % sites_each_, region = index / sites_each_;
  const auto& host = regions_[region].host(place);
  told.has_news = told.has_news || !host.events.empty();
  if (!host.machine || !told.has_news || age() < told.sum_at + sum_interval) return;
  told.has_news = false;
  auto sum = told.units;
  for (const auto& [name, member] : host.machine->members()) {
    if (member.reachable() && member.digest) sum += member.digest->value.pools.front().units_free;
  }
  if (std::exchange(told.sum, sum) == sum) return;
  told.sum_at = age();
  auto& column = columns_[place];
  column.at(region).publish(column.digest(region, sum));
  column.perform(region);
  const bool is_awaited = watched_.index >= 0 && watched_.index / sites_each_ == region;
  if (is_awaited && watched_.sum_versions[place] == 0 && units_seen(index, watched_.index) >= watched_.units)
    watched_.sum_versions[place] = column.at(region).own_digest()->value.version.value;
}

void Regions::settle() {
  for_all([](Federation& each) { each.run_for(std::chrono::seconds(120)); });  // one after the other is quicker
  constexpr int periods = 10;
  const double messages_at_rest = 2.2 * periods * size() * (columns_.empty() ? 1 : 2);
  for (double before = -messages_at_rest - 1; totals().messages - before > messages_at_rest;) {
    before = totals().messages;
    run_for(std::chrono::seconds(periods));
  }
  run_for(2 * sum_interval);
}

void Regions::set_loss(double share) {
  for_all([&](Federation& each) { each.set_loss(share); });
}

std::uint64_t Regions::grow(int index) {
  auto& region = region_of(index);
  const int place = index % sites_each_;
  told_[index].has_news = true;
  region.at(place).publish(region.digest(place, ++told_[index].units));
  region.perform(place);
  return told_[index].units;
}

std::uint64_t Regions::units_seen(int by, int index) {
  return by == index ? told_[index].units : region_of(by).units_free_seen(by % sites_each_, index % sites_each_);
}

// The first call, right after grow(), begins the watch.
bool Regions::all_know(int index, std::uint64_t units) {
  if (watched_.index != index || watched_.units != units)
    watched_ = {index, units, std::vector<std::uint64_t>(sites_each_)};
  const int region = index / sites_each_;
  for (int place = 0; place < sites_each_; ++place) {
    if (units_seen(region * sites_each_ + place, index) < units) return false;
    for (int other = 0; !columns_.empty() && other < columns_[place].size(); ++other) {
      if (other == region) continue;
      const auto wanted = watched_.sum_versions[place];
      const auto& digest = columns_[place].at(other).find(site(region))->digest;
      if (wanted == 0 || !digest || digest->value.version.value < wanted) return false;
    }
  }
  return true;
}

Regions::Totals Regions::totals() {
  Totals totals;
  for_all([&](Federation& each) {
    totals.false_failures += each.false_failures();
    for (int i = 0; i < each.size(); ++i) {
      totals.bytes += static_cast<double>(each.host(i).bytes_sent);
      totals.messages += static_cast<double>(each.host(i).messages_sent);
      if (each.up(i)) totals.refutations += static_cast<double>(each.at(i).counters().refutations_total);
    }
  });
  return totals;
}

}  // namespace hansa::testing
