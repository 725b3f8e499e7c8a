#include "protocol/controller/api/site_queries.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>

namespace hansa {

// For a site that can start no job: its planner still counts the units that were free when it last could.
static void show_nothing_free(PoolDigest& pool) {
  constexpr auto unknown_wait_s = std::numeric_limits<std::uint32_t>::max();
  pool = {.pool = pool.pool,
          .queued_unit_seconds = pool.queued_unit_seconds,
          .wait_small_s = unknown_wait_s,
          .wait_middle_s = unknown_wait_s,
          .wait_large_s = unknown_wait_s,
          .counts = pool.counts};
}

std::vector<PoolDigest> SiteQueries::own_pools(Now now) const {
  auto digests = of_.planner.digest(now.instant);
  for (std::size_t i = 0; i < digests.size(); ++i) {
    if (!of_.condition.backend_problem.empty() || of_.condition.has_failed_trial()) show_nothing_free(digests[i]);
    auto& counts = digests[i].counts;
    if (!of_.condition.backend_problem.empty()) counts.reset();
    if (counts && of_.condition.closed_to_guests()) counts->unavailable = of_.planner.pools()[i].units() - counts->used;
  }
  return digests;
}

SiteList SiteQueries::list(Now now) const {
  SiteList list;
  list.sites.push_back({.self = true,
                        .connected = true,
                        .draining = of_.condition.draining,
                        .drain = present_drain(of_.condition.maintenance, now.wall),
                        .windows = closed_times(of_.condition.maintenance),
                        .pools = own_pools(now),
                        .waiting = of_.waiting.units()});
  if (const auto* own = of_.membership.own_record()) list.sites.front().record = *own;
  for (const auto& [site, member] : of_.membership.members()) {
    SiteView view{.record = *member.record,
                  .state = member.state,
                  .connected = of_.links.contains(site),
                  .rtt = member.rtt.smoothed()};
    view.lacks_link = of_.membership.missing_link(member.site()).has_value();
    const auto& closed = of_.condition.closed_ports;
    if (const auto port = closed.find(site); port != closed.end()) view.closed_port = port->second;
    if (member.digest) {
      view.draining = member.digest->value.draining;
      view.pools = member.digest->value.pools;
      view.waiting = member.digest->value.waiting;
      view.passed = member.digest->value.passed;
      view.age = now.instant - std::max(member.digest_at, member.heard_at);  // an idle site sends no new digest
    }
    list.sites.push_back(std::move(view));
  }
  bool all_said = true;
  for (const auto& peer : of_.peers.known()) {
    const auto* member = of_.membership.find(peer.site);
    if (!member) list.not_heard.push_back(peer.site);
    all_said = all_said && member && member->digest;
  }
  list.expects_news = !all_said && now.instant < of_.peers.last_added() + options_.greet_peers_within;
  return list;
}

SiteStatus SiteQueries::status(Now now) const {
  SiteStatus status{.site = options_.site,
                    .region = options_.region,
                    .store = store_,
                    .version = options_.version,
                    .backend = options_.backend,
                    .limits = abilities_.limits,
                    .not_enforced = abilities_.not_enforced,
                    .denials = abilities_.denials,
                    .ready = of_.condition.ready && !of_.condition.awaits_trial(),
                    .degraded = !of_.condition.problem().empty(),
                    .problem = of_.condition.problem(),
                    .draining = of_.condition.draining,
                    .drain = present_drain(of_.condition.maintenance, now.wall),
                    .windows = closed_times(of_.condition.maintenance)};
  if (const auto lost = of_.trust.lost_standing(); !lost.empty() && !status.degraded) {
    status.degraded = true;
    status.problem = to_text(lost);
  }
  status.jobs_running = of_.origin.running_count();
  status.jobs_pending = of_.origin.active_count() - of_.origin.running_count();
  status.runs_here = of_.queue.started();
  status.disk_free_bytes = of_.condition.disk_free_bytes;
  status.runs_queued_here = of_.planner.queue_length();
  status.sites_connected = of_.links.size();
  status.sites_known = of_.peers.size();
  return status;
}

// Counts runs by state, and undelivered results: the host repeats a run's end until the origin acknowledges it.
void SiteQueries::count_runs(Now now, SiteFigures& figures) const {
  for (const auto& [key, run] : of_.host.runs()) {
    ++figures.runs[Host::waits(run) ? "waiting" : Host::occupies(run) ? "active" : "over"];
    const auto state = run.record.state;
    const bool is_over = state == RunState::finished || state == RunState::returned;
    if (!is_over || run.record.answered || run.record.origin == options_.site) continue;
    ++figures.results_undelivered;
    figures.results_oldest = std::max(figures.results_oldest, now.instant - run.since);
  }
}

SiteFigures SiteQueries::figures(Now now) const {
  SiteFigures figures{.status = status(now), .jobs = of_.jobs.count_by_state(), .sites_connected = of_.links.size()};
  figures.sites_without_files = of_.condition.closed_ports.size();
  figures.longest_wait = of_.jobs.longest_wait(now);
  figures.membership_expires = of_.trust.membership_expires();
  count_runs(now, figures);
  for (const auto& [site, member] : of_.membership.members()) ++figures.sites[std::string(to_word(member.state))];
  of_.tally.fill(figures);
  return figures;
}

}  // namespace hansa
