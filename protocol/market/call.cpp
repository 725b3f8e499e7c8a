#include "protocol/market/call.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "protocol/wire/limits.hpp"

namespace hansa {
namespace {

double sane_number(double value) {
  return std::isfinite(value) && value > 0 ? value : 0;
}

double lowest_price_awaited(const Call& call) {
  auto lowest = std::numeric_limits<double>::infinity();
  for (const auto& site : call.asked) {
    if (!call.has_answered(site)) lowest = std::min(lowest, site.list_price);
  }
  return lowest;
}

}  // namespace

AskedSite* Call::find(const SiteName& site) {
  const auto found = std::find_if(asked.begin(), asked.end(), [&](const AskedSite& a) { return a.site == site; });
  return found == asked.end() ? nullptr : &*found;
}

bool Call::has_bid(const SiteName& site, const Bid& bid) const {
  return std::ranges::any_of(asked, [&](const AskedSite& each) {
    if (each.site != site || !each.bid || each.bid->bids != bid.bids) return false;
    return !bid.bids.empty() || (each.bid->pool == bid.pool && each.bid->deferred == bid.deferred);
  });
}

AskedSite* Call::place_for(const SiteName& site, const Bid& bid) {
  auto* first = find(site);
  if (first == nullptr || !first->has_answered()) return first;
  if (has_answered(*first) || has_bid(site, bid)) return nullptr;
  auto further = *first;
  further.expected_units = 0;
  asked.push_back(std::move(further));
  return &asked.back();
}

bool Call::has_answered(const AskedSite& site) const {
  if (!site.bid) return site.decline.has_value();
  return site.bid->siblings == 0 || std::ranges::count(asked, site.site, &AskedSite::site) > site.bid->siblings;
}

bool Call::starts_at_once(const SiteName& site) const {
  return std::ranges::any_of(asked, [&](const AskedSite& each) {
    return each.site == site && each.bid && !each.not_paid && each.bid->earliest_start == Duration{0};
  });
}

bool Call::is_settled(const MarketOptions& options) const {
  if (std::all_of(asked.begin(), asked.end(), [this](const AskedSite& a) { return has_answered(a); })) return true;
  if (quote || request->wishes.prefer != Prefer::fastest || request->wishes.ranks_by_figure() || !aims.speeds.empty())
    return false;
  const auto awaited = lowest_price_awaited(*this);
  std::size_t at_once = 0;
  for (const auto& site : asked) {
    if (!has_answered(site)) continue;
    if (!site.bid || site.not_paid || site.bid->earliest_start > Duration{0} || site.bid->missing_bytes > 0) continue;
    if (site.transfer > options.early_transfer_max || preference_of(*site.bid, *request) + site.data_steps > 0)
      continue;
    if (aims.packs && site.looseness > 0) continue;  // a site that has yet to answer may have a tighter gap
    if (site.bid->price_per_hour <= awaited) at_once += site.bid->bids.size();
  }
  return at_once >= jobs.size();
}

Bid sane(Bid bid) {
  bid.earliest_start = std::clamp(bid.earliest_start, Duration{0}, forever);
  bid.valid_for = std::clamp(bid.valid_for, Duration{0}, Duration{std::chrono::hours(1)});
  bid.tflops = sane_number(bid.tflops);
  bid.price_per_hour = sane_number(bid.price_per_hour);
  bid.energy_per_hour = bid.energy_per_hour.sane();
  bid.siblings = std::min(bid.siblings, limits::offers_per_site_max - 1);
  return bid;
}

std::size_t preference_of(const Bid& bid, const JobRequest& request) {
  return preference_of(Pool{.name = bid.pool, .model = bid.model}, request.resources);
}

Option option_of(const AskedSite& asked, const Call& call, Instant now) {
  const auto& bid = *asked.bid;
  const auto& request = *call.request;
  const Option option{.site = asked.site,
                      .start = std::max(Duration{0}, bid.earliest_start - (now - asked.received)),
                      .transfer = asked.transfer,
                      .tflops = bid.tflops,
                      .price_per_hour = asked.selling_price.value_or(bid.price_per_hour),
                      .preference = preference_of(bid, request) + asked.data_steps,
                      .rtt = asked.rtt,
                      .region = asked.region,
                      .expected_delay = asked.expected_delay,
                      .energy_per_hour = bid.energy_per_hour,
                      .deferred = bid.deferred,
                      .looseness = asked.looseness};
  return call.aims.applied(option, now, request, bid.pool, bid.model);
}

}  // namespace hansa
