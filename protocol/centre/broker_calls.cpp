// Broker: whether a call is repeated, and to whom.
#include <algorithm>

#include "protocol/centre/broker.hpp"
#include "protocol/centre/summary.hpp"
#include "protocol/market/home_system.hpp"
#include "protocol/wire/decline_text.hpp"
#include "protocol/wire/limits.hpp"

namespace hansa {
namespace {

// The option that a centre can't pass on; empty if the request has none.
std::string_view option_not_passed(const JobRequest& request) {
  if (!request.wishes.rental.empty()) return "--reservation";
  if (request.wishes.within > Duration{0}) return "--within";
  return request.wishes.sites.empty() ? "" : "--sites";
}

// Only a bid tells a site's price for this job, and what it has in its cache.
bool compares_many(const CallForBids& call) {
  return !call.hold || call.request->wishes.ranks_by_figure() || call.request->may_send_volumes();
}

// Answers the questions of why_not_at() for one call: with the centre's links and policy, and the origin's consent.
class ViewOfCall final : public MarketView {
 public:
  ViewOfCall(const Broker::Parts& parts, const CallForBids& call) : of_(parts), call_(call) {}

  LinkFacts link(const SiteName& site) const override { return of_.neighbours.link(site); }
  bool isolated() const override { return false; }
  std::optional<Instant> home_start(const JobId& /*job*/, Instant /*now*/) override { return std::nullopt; }
  std::optional<Reason> why_not_sent_behind(const JobRequest& request, const SiteName& centre,
                                            const std::string& region) const override {
    return of_.policy.why_not_sent_behind(request, centre, region);
  }
  bool may_have_system(const JobSystem& /*system*/, const SiteName& site) const override {
    const auto& record = *of_.neighbours.record_of(site);
    return has_centre_label(record.labels) || may_have_system_in(record.region);
  }
  bool may_have_system_in(const std::string& region) const override {
    return std::ranges::contains(call_.regions_with_system, region);
  }

 private:
  const Broker::Parts& of_;
  const CallForBids& call_;
};

}  // namespace

std::optional<Decline> Broker::why_not_repeated(Now now, const SiteName& from, const CallForBids& call) {
  const auto& request = *call.request;
  const auto by_rule = [](Reason why) { return Decline{.reason = DeclineReason::policy, .text = std::move(why)}; };
  if (const auto wait = quota_.refuse(now.instant, from, request.route->owner))
    return Decline{.reason = DeclineReason::slow_down, .retry_after = *wait};
  if (const auto closed = of_.condition.closed_to(now.wall, request.resources.time_limit))
    return Decline{.reason = *closed, .text = code_of(*closed)};
  if (call.regions.empty()) return by_rule(ReasonCode::centre_needs_newer_origin);
  if (const auto option = option_not_passed(request); !option.empty())
    return by_rule({ReasonCode::centre_passes_no, {{"option", option}}});
  if (!of_.neighbours.may_pass(of_.neighbours.side_of(from), call.centres))
    return by_rule(ReasonCode::centre_passed_before);
  if (request.route->exists() && !of_.policy.takes_guests_of_centres())
    return by_rule(ReasonCode::centres_not_opted_into);
  if (calls_.size() >= of_.options.bids_max || bidder_.live_count() >= of_.options.bids_max ||
      bidder_.is_at_limit(from, request, of_.options.bids_per_caller_max))
    return Decline{.reason = DeclineReason::overloaded, .text = code_of(DeclineReason::overloaded)};
  return std::nullopt;
}

void Broker::step(Now now, const SiteName& from, const CallForBids& call, Effects& out) {
  const auto* key = of_.neighbours.peers().identity_of(from);
  if (key == nullptr) return;
  auto decline = why_not_repeated(now, from, call);
  const auto passed =
      decline ? Shared<JobRequest>() : of_.pseudonyms.passed_on(*call.request, *key, of_.neighbours.region_of(from));
  Reason against;
  auto candidates = decline ? std::vector<Candidate>() : find_candidates(now, from, call, *passed, against);
  if (candidates.empty()) {
    if (!decline) decline = {.reason = DeclineReason::too_busy, .text = {ReasonCode::centre_has_no_host}};
    if (against.code == ReasonCode::policy) decline->reason = DeclineReason::policy;
    if (!against.empty()) decline->text = Reason(ReasonCode::centre_has_no_host, {{"why", against}});
    decline->call = call.call;
    return out.send.push_back({from, std::move(*decline)});
  }
  keep_best(call, candidates);
  // The answer must be back before the caller stops waiting.
  const auto patience = std::clamp<Duration>(call.answer_by * 9 / 10, Duration{0}, std::chrono::seconds(3));
  last_call_ = last_call_.next();
  auto& repeated =
      calls_[last_call_] = {.caller = from, .original = call, .call = {}, .regions = {}, .sites_with_system = {}};
  repeated.call.id = last_call_;
  repeated.call.request = passed;
  repeated.call.jobs.resize(std::clamp(call.count, 1U, limits::bids_per_call_max));
  repeated.call.deadline = now.instant + patience;
  if (!call.hold) repeated.call.quote = QuoteId{};
  closings_.set(last_call_, repeated.call.deadline);
  for (const auto& candidate : candidates) repeat(now, repeated, candidate, out);
}

std::optional<Reason> Broker::why_not_asked(Now now, const CapacityView::Site& site, const JobRequest& request) const {
  const auto& name = site.record.site;
  if (!of_.neighbours.is_reached(name)) return ReasonCode::not_connected;
  if (site.is_draining()) return ReasonCode::site_draining;
  if (passing_over_.passes_over(now.instant, name)) return ReasonCode::failed_lately;
  if (const auto port = of_.condition.closed_ports.find(name);
      port != of_.condition.closed_ports.end() && (request.has_inputs(false) || request.may_send_volumes()))
    return ReasonCode::not_connected;
  return std::nullopt;
}

// `against` becomes the reason of a site in an allowed region, for the case that no site is left.
std::vector<Broker::Candidate> Broker::find_candidates(Now now, const SiteName& from, const CallForBids& call,
                                                       const JobRequest& passed, Reason& against) {
  // The centre's rules judge the real user. The origin has already applied the job's own exclusions.
  auto judged = *call.request;
  judged.wishes.excluded = passed.wishes.excluded;
  const ViewOfCall view(of_, call);
  std::vector<Candidate> candidates;
  for (const auto* site : of_.neighbours.partners(opposite(of_.neighbours.side_of(from)))) {
    const auto& record = site->record;
    const auto is_allowed = [&](const Pool& pool) {
      return std::ranges::contains(call.regions, region_of(record, pool));
    };
    if (std::ranges::none_of(record.pools, is_allowed)) continue;
    Candidate candidate{.site = site, .regions = {record.region}, .regions_with_system = {}, .outlook = {}, .rank = {}};
    auto why = why_not_asked(now, *site, judged);
    if (!why && has_centre_label(record.labels)) {
      auto open = regions_behind(view, judged, record);
      candidate.regions = std::move(open.regions);
      candidate.regions_with_system = std::move(open.with_system);
      if (candidate.regions.empty()) why = std::move(open.why_none);
    } else if (!why) {
      why = of_.policy.why_not_sent(judged, record.site);
      if (!why) why = why_not_at(view, judged, record);
      if (gets_system(view, judged, record)) candidate.regions_with_system = candidate.regions;
    }
    std::erase_if(candidate.regions, [&](const auto& region) { return !std::ranges::contains(call.regions, region); });
    if (!why) why = weigh(now, from, call, candidate);
    if (!why) candidates.push_back(std::move(candidate));
    if (why && against.code != ReasonCode::policy) against = of_.neighbours.names_beside(record.site).reason(*why);
  }
  return candidates;
}

// Finds the candidate's best pool among those that the centre's policy opens to this guest. Else returns why none is.
std::optional<Reason> Broker::weigh(Now now, const SiteName& from, const CallForBids& call, Candidate& candidate) {
  const auto& site = *candidate.site;
  const auto& request = *call.request;
  const auto side = of_.neighbours.side_of(site.record.site);
  const auto rtt = of_.neighbours.link(site.record.site).rtt;
  Reason why = ReasonCode::no_pool_fits;
  for (auto& outlook : of_.neighbours.capacity(side).outlooks(site, request, now.instant)) {
    const auto& pool = *std::ranges::find(site.record.pools, outlook.pool, &Pool::name);
    const auto region = region_of(site.record, pool);
    if (!std::ranges::contains(candidate.regions, region) || !of_.neighbours.may_pass(side, pool.behind->centres))
      continue;
    const auto ruling = of_.policy.on_passing(now, from, of_.neighbours.region_of(from), request, pool, outlook.units);
    if (!ruling.accepted) {
      why = policy_text(ruling.rule, ruling.why).why();
      continue;
    }
    const Option option{.site = site.record.site,
                        .start = outlook.start,
                        .tflops = outlook.tflops,
                        .price_per_hour = outlook.price_per_hour,
                        .preference = outlook.preference,
                        .rtt = rtt + pool.behind->round_trip,
                        .region = region};
    // Chance decides among near equals, so that several centres do not all ask the same site.
    const auto rank = of_.score.card(option, request).rank().plus(rng_.unit() * seconds(of_.options.market.near_tie));
    if (candidate.pools++ > 0 && candidate.rank <= rank) continue;
    candidate.rank = rank;
    candidate.round_trip = rtt;
    candidate.outlook = std::move(outlook);
  }
  return candidate.pools > 0 ? std::nullopt : std::optional(why);
}

// Keeps the usual few, and more while those show too little room for the call's tasks.
void Broker::keep_best(const CallForBids& call, std::vector<Candidate>& candidates) const {
  const auto& market = of_.options.market;
  std::ranges::stable_sort(candidates, {}, &Candidate::rank);
  const auto least = compares_many(call) ? market.quote_fanout : market.fanout;
  std::size_t kept = 0;
  for (std::uint64_t room = 0; kept < candidates.size(); room += candidates[kept++].outlook.at_once) {
    const bool adds_room = room < call.count && candidates[kept].outlook.at_once > 0 && kept < market.quote_fanout;
    if (kept >= least && !adds_room) break;
  }
  candidates.resize(kept);
}

void Broker::repeat(Now now, Repeated& repeated, const Candidate& candidate, Effects& out) const {
  const auto& record = candidate.site->record;
  auto call = repeated.original;
  call.call = repeated.call.id;
  call.request = repeated.call.request;
  if (!candidate.regions_with_system.empty()) {
    repeated.sites_with_system.insert(record.site);
  } else if (call.request->system->exists()) {
    call.request.edit().system = {};
  }
  call.answer_by = repeated.call.deadline - now.instant - candidate.round_trip;
  call.each_pool = candidate.pools > 1;
  call.share = ShareClaim{.user = repeated.original.share->user, .budget = {}, .of_budget = {}};
  call.regions = candidate.regions;
  call.regions_with_system = candidate.regions_with_system;
  call.centres.push_back(of_.neighbours.own_mark());
  if (!has_centre_label(record.labels)) {
    call.regions.clear();
    call.regions_with_system.clear();
    call.centres.clear();
  }
  AskedSite asked;
  asked.site = record.site;
  asked.rtt = candidate.round_trip;
  asked.units_each = candidate.outlook.units;
  asked.list_price = candidate.outlook.price_per_hour;
  repeated.call.asked.push_back(std::move(asked));
  repeated.regions[record.site] = candidate.regions;
  out.send.push_back({record.site, std::move(call)});
}

}  // namespace hansa
