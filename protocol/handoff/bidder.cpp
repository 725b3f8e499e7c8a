#include "protocol/handoff/bidder.hpp"

namespace hansa {

BidId Bidder::mint(IdSource& ids, const SiteName& caller, const Shared<JobRequest>& request, Instant valid_until) {
  const BidId bid{ids.draw()};
  live_.emplace(bid, LiveBid{caller, request});
  ++per_caller_[caller];
  if (request->route->exists()) ++per_caller_[name_of_owner(caller, request->route->owner)];
  expiry_.set(bid, valid_until);
  return bid;
}

void Bidder::choose_variant(const BidId& bid, const Shared<JobRequest>& called, const Shared<JobRequest>& variant) {
  auto& live = live_.at(bid);
  live.request = called;
  if (!variant.same_object(live.request)) live.variant = variant;
}

Shared<JobRequest> Bidder::with_variant(const BidId& bid, const Shared<JobRequest>& awarded) const {
  const auto found = live_.find(bid);
  auto request = awarded;
  if (found != live_.end() && found->second.variant) {
    request = *found->second.variant;
    auto& as_run = request.edit();
    as_run.home = awarded->home;
    as_run.route = awarded->route;
  } else if (awarded->system->exists()) {
    request.edit().system = {};  // the origin left it out of its call, so the job runs in this site's software
  }
  return request;
}

bool Bidder::is_live(const BidId& bid, const SiteName& caller) const {
  const auto found = live_.find(bid);
  return found != live_.end() && found->second.caller == caller;
}

bool Bidder::is_for(const BidId& bid, const JobRequest& request) const {
  const auto found = live_.find(bid);
  if (found == live_.end()) return false;
  const auto& called = *found->second.request;
  if (called == request) return true;
  auto as_called = request;
  if (called.home != request.home) as_called.home = request.home->for_bidders(called.home->has_folder());
  if (!called.system->exists()) as_called.system = {};
  if (auto* route = as_called.route.if_set()) route->passage.clear();
  return called == as_called;
}

bool Bidder::use_up(const BidId& bid, const SiteName& caller) {
  if (!is_live(bid, caller)) return false;
  kill(live_.find(bid));
  return true;
}

void Bidder::expire(Instant now) {
  for (const auto& bid : expiry_.take_due(now)) {
    if (const auto found = live_.find(bid); found != live_.end()) kill(found);
  }
}

std::size_t Bidder::live_count_of(const SiteName& caller) const {
  const auto found = per_caller_.find(caller);
  return found == per_caller_.end() ? 0 : found->second;
}

bool Bidder::is_at_limit(const SiteName& caller, const JobRequest& request, std::size_t most) const {
  return live_count_of(caller) >= most ||
         (request.route->exists() && 4 * live_count_of(name_of_owner(caller, request.route->owner)) >= most);
}

void Bidder::kill(std::map<BidId, LiveBid>::iterator bid) {
  const auto count_down = [this](const SiteName& name) {
    if (--per_caller_.at(name) == 0) per_caller_.erase(name);
  };
  const auto& live = bid->second;
  count_down(live.caller);
  if (live.request->route->exists()) count_down(name_of_owner(live.caller, live.request->route->owner));
  expiry_.clear(bid->first);
  dead_.push_back(bid->first);
  live_.erase(bid);
}

}  // namespace hansa
