// Centre: its life, what it publishes, and what it shows its operator.
#include "protocol/centre/centre.hpp"

#include <algorithm>
#include <set>

#include "messages/centres.hpp"
#include "messages/health.hpp"

namespace hansa {
namespace {

constexpr const char* outward_fact = "runs_passed_outward";
constexpr const char* inward_fact = "runs_passed_inward";

std::uint64_t fact_in(const StoredState& stored, const char* name) {
  const auto found = stored.facts.find(name);
  return found == stored.facts.end() ? 0 : found->second;
}

}  // namespace

Centre::Centre(const StoreId& store, Parts parts, Rng rng)
    : store_(store),
      of_(std::move(parts)),
      outer_(store, of_.options.centre->sums_every.value_or(of_.options.membership.period), Rng{rng.next()}),
      for_members_(neighbours_, CentreSide::outer, of_.options.centre->margin, of_.options.publisher),
      for_outside_(neighbours_, CentreSide::inner, of_.options.centre->margin, of_.options.publisher),
      broker_(
          store,
          {of_.options, of_.condition, neighbours_, pseudonyms_, of_.policy, of_.score, of_.billing.credit, of_.ids},
          Rng{rng.next()}) {
  of_.billing.site.passed = &charges_;
}

Centre::~Centre() {
  of_.billing.site.passed = nullptr;
}

void Centre::restore(Now now, const StoredState& stored, Effects& out) {
  transit_.restore(now, passages_in(stored.documents), Duration(fact_in(stored, Uptime::fact)), out);
  search_.restore(stored.documents);
  charges_.restore(now, stored.documents);
  totals_ = {.outward = fact_in(stored, outward_fact), .inward = fact_in(stored, inward_fact)};
}

void Centre::open_passage(Now now, const SiteName& from, const AwardTask& task, const Broker::Offer& offer,
                          Effects& out) {
  const auto& origin_key = *of_.peers.identity_of(from);
  Passage passage{.origin = from,
                  .origin_key = origin_key,
                  .run = task.run,
                  .request = summary_of(task.request),
                  .host = offer.host,
                  .alias = pseudonyms_.alias_of(task.run.job.store),
                  .user_at_host = pseudonyms_.passed_on(*task.request, origin_key, {})->user,
                  .bid = offer.bid,
                  .pool = offer.pool,
                  .is_outward = outer_.knows(offer.host),
                  .awarded_at = now.wall,
                  .gets_system = offer.gets_system,
                  .host_store = offer.host_store,
                  .owes_charge = offer.sold->exists()};
  if (passage.owes_charge) {
    passage.sold = task.agreement;
    passage.bought = charges_.sign(now, passage, *offer.bought);
  }
  out.persist.emplace_back(passage.is_outward ? PutFact{outward_fact, ++totals_.outward}
                                              : PutFact{inward_fact, ++totals_.inward});
  transit_.open(now, std::move(passage), out);
  charges_.opened(now, *transit_.find(task.run), out);
  // The host may have got a new store since its bid.
  if (const auto store = of_.stores.of(offer.host); store && *store != offer.host_store)
    transit_.host_store_believed(now, offer.host, *store, out);
}

bool Centre::step(Now now, const SiteName& from, const Sums& message) {
  if (!outer_.step(now, from, message)) return false;
  if (message.record) for_members_.records_changed();
  return true;
}

void Centre::record_learned() {
  for_outside_.records_changed();
}

void Centre::follow_peers(Now now) {
  if (!neighbours_.follow_peers(now.instant)) return;
  for_members_.records_changed();
  for_outside_.records_changed();
}

void Centre::forget(Now now, const SiteName& site, Forgotten& counts, Effects& out) {
  transit_.forget(now, site, counts, out);
  search_.excuse(site, out);
}

bool Centre::deals_with(const SiteName& site) const {
  const auto is_of_site = [&](const auto& entry) { return entry.second.origin == site || entry.second.host == site; };
  return outer_.knows(site) || std::ranges::any_of(transit_.passages(), is_of_site);
}

void Centre::settle(Now now, Effects& out) {
  follow_peers(now);
  charges_.follow(now, out);
  if (!greeting_ && of_.membership.own_record() != nullptr) greeting_ = *of_.membership.own_record();
  if (greeting_) publish(now, out);
}

void Centre::publish(Now now, Effects& out) {
  const bool is_closed = of_.condition.closed_to_guests().has_value();
  for (auto* summary : {&for_members_, &for_outside_}) {
    summary->publisher().after_event();
    const auto news = summary->review(now.instant, is_closed);
    if (news.record) {
      auto record = of_.plain_record();
      summary->describe(record);
      summary == &for_members_ ? of_.membership.set_own_record(std::move(record)) : outer_.publish(std::move(record));
    }
    if (!news.digest) continue;
    CapacityDigest digest{.site = of_.options.site, .draining = is_closed, .pools = summary->digests()};
    digest.waiting.emplace();
    digest.passed = counts();
    summary == &for_members_ ? of_.membership.publish(std::move(digest), out) : outer_.publish(std::move(digest));
  }
}

PassedRunCounts Centre::counts() const {
  auto counts = totals_;
  for (const auto& run : transit_.open_runs())
    ++(transit_.find(run)->is_outward ? counts.outward_open : counts.inward_open);
  return counts;
}

// An origin believes such a report for a few of these intervals, so nobody has to take it back.
void Centre::report_silent_hosts(Now now, Effects& out) {
  if (now.instant < next_look_at_hosts_) return;
  next_look_at_hosts_ = now.instant + std::chrono::seconds(5);
  for (const auto* runs : {&transit_.open_runs(), &transit_.runs_with_files()}) {
    for (const auto& run : *runs) {
      const auto& passage = *transit_.find(run);
      if (passage.state != PassageState::awarded && !neighbours_.hears_of(passage.host))
        out.send.push_back({passage.origin, Progress{.run = run, .host_is_silent = true}});
    }
  }
}

void Centre::tick(Now now, Effects& out) {
  broker_.tick(now, out);
  transit_.tick(now, out);
  search_.tick(now, out);
  if (now.instant - of_.condition.started_at > of_.options.know_peers_within) report_silent_hosts(now, out);
}

std::optional<Instant> Centre::deadline() const {
  auto first = earlier_of(earlier_of(broker_.deadline(), transit_.deadline()), search_.deadline());
  if (greeting_) first = earlier_of(first, std::min(for_members_.deadline(), for_outside_.deadline()));
  return first;
}

void Centre::complete(Now now, SiteList& list) const {
  list.sites.front().pools = for_members_.digests();
  list.sites.front().passed = counts();
  for (const auto& peer : of_.peers.outer()) {
    const auto* site = outer_.capacity().find(peer.site);
    if (site == nullptr) {
      list.not_heard.push_back(peer.site);
      continue;
    }
    const auto link = outer_.facts(peer.site);
    SiteView view{.state = link.state, .connected = link.connected, .draining = site->is_draining(), .rtt = link.rtt};
    view.record.value = site->record;
    view.is_outer = true;
    if (site->digest) {
      view.age = link.state == MemberState::alive ? Duration{0} : now.instant - site->digest_at;
      view.pools = site->digest->pools;
      view.passed = site->digest->passed;
    }
    list.sites.push_back(std::move(view));
  }
}

void Centre::count_runs(SiteStatus& status) const {
  for (const auto& run : transit_.open_runs())
    ++(transit_.find(run)->state == PassageState::started ? status.runs_here : status.runs_queued_here);
}

void Centre::add_problems(Now now, std::vector<SiteProblem>& problems) const {
  const auto add = [&](ReasonId code, const SiteName& site, Instant since) {
    const WallTime at{now.wall.unix_ms - (now.instant - since) / std::chrono::milliseconds(1)};
    problems.push_back({.what = {code, {{"site", site.value}}}, .since = at, .is_warning = true});
  };
  for (const auto& [site, since] : outer_.silent()) add(ReasonCode::outer_peer_silent, site, since);
  std::set<SiteName> removed;
  for (const auto& run : transit_.open_runs()) {
    const auto& host = transit_.find(run)->host;
    if (of_.peers.identity_of(host) == nullptr && removed.insert(host).second)
      problems.push_back({.what = {ReasonCode::member_failed, {{"site", host.value}}}, .is_warning = true});
  }
  if (now.instant - of_.peers.last_added() < std::chrono::minutes(1)) return;
  for (const auto& site : search_.awaited()) add(ReasonCode::centre_awaits_passages, site, of_.condition.started_at);
}

}  // namespace hansa
