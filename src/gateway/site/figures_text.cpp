#include "src/gateway/site/figures_text.hpp"

#include <algorithm>
#include <chrono>

#include "src/site/metrics/metric_text.hpp"

namespace hansa::gateway {
namespace {

std::uint64_t in_seconds(Duration time) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, std::chrono::floor<std::chrono::seconds>(time).count()));
}

void put_jobs(const SiteFigures& figures, MetricText& out) {
  out.gauge(
      "hansa_early_failures",
      "Runs of several users that failed in a row, soon after their start. Empty labels mean a whole pool or site.");
  if (figures.failures.empty()) out.sample({{"pool", ""}, {"node", ""}}, 0);
  for (const auto& streak : figures.failures)
    out.sample({{"pool", streak.place.pool}, {"node", streak.place.node}}, static_cast<double>(streak.runs));
  out.gauge("hansa_jobs",
            "Jobs submitted at this site, by state, wherever they run; ended jobs count until they leave the history.");
  out.samples("state", figures.jobs, {"PENDING", "CONFIGURING", "RUNNING", "COMPLETING", "UNKNOWN"});
  out.counter("hansa_jobs_ended_total", "Jobs of this site that ended, by final state.");
  out.samples("state", figures.jobs_ended,
              {"COMPLETED", "FAILED", "CANCELLED", "TIMEOUT", "OUT_OF_MEMORY", "NODE_FAIL", "PREEMPTED"});
  out.gauge("hansa_runs", "Runs at this site, from all origins: waiting for units, using them, or over.");
  out.samples("phase", figures.runs, {"waiting", "active", "over"});
  out.gauge("hansa_queue_length", "Runs in this site's own queue.");
  out.sample(figures.status.runs_queued_here);
  out.gauge("hansa_queue_oldest_seconds", "How long the oldest pending job that is free to start has waited.");
  out.sample(in_seconds(figures.longest_wait));
  out.gauge("hansa_results_undelivered", "Runs that ended here and whose origins have not acknowledged it.");
  out.sample(figures.results_undelivered);
  out.gauge("hansa_results_undelivered_oldest_seconds", "How long the oldest of them has waited.");
  out.sample(in_seconds(figures.results_oldest));
}

void put_federation(const SiteFigures& figures, MetricText& out) {
  out.gauge("hansa_sites", "Other sites of the federation, by state as seen from here.");
  out.samples("state", figures.sites, {"alive", "suspect", "failed", "left"});
  out.gauge("hansa_sites_connected", "Sites that this site has a connection to.");
  out.sample(figures.sites_connected);
  out.gauge("hansa_sites_without_files", "Connected sites that no files can travel to and from.");
  out.sample(figures.sites_without_files);
  out.gauge("hansa_copy_holders", "Members that keep this site's copies and acknowledge them.");
  out.sample(figures.holders);
  out.gauge("hansa_copy_holders_wanted", "Members that should keep them: two, unless there are fewer other members.");
  out.sample(figures.holders_wanted);
  if (figures.membership_expires.known()) {
    out.gauge("hansa_membership_expiry_timestamp_seconds", "When this site's membership in its federation ends.");
    out.sample(static_cast<std::uint64_t>(figures.membership_expires.unix_ms / 1000));
  }
  out.counter("hansa_messages_sent_total", "Messages to other sites, by name: Award, Bid, Decline, Return, ….");
  out.samples("message", figures.messages_sent);
  out.counter("hansa_messages_received_total", "Messages from other sites, by name.");
  out.samples("message", figures.messages_received);
  out.counter("hansa_events_total", "Events by kind, as in /v1/events.");
  out.samples("kind", figures.events,
              {"job_submitted", "job_placed", "job_started", "job_finished", "site_alive", "site_suspect",
               "site_failed", "site_left"});
}

void put_site(const SiteStatus& status, MetricText& out) {
  out.gauge("hansa_ready", "1 when the site takes part; 0 while it restores its state after a start.");
  out.sample(status.ready ? 1 : 0);
  out.gauge("hansa_degraded", "1 while the site is degraded; /v1/status gives the reason.");
  out.sample(status.degraded ? 1 : 0);
  std::uint64_t warnings = 0;
  for (const auto& problem : status.problems) warnings += problem.is_warning ? 1 : 0;
  out.gauge("hansa_problems", "What is wrong with the site, as hansa status lists it.");
  out.sample("severity", "error", status.problems.size() - warnings);
  out.sample("severity", "warning", warnings);
  out.gauge("hansa_draining", "1 while the site is drained.");
  out.sample(status.draining ? 1 : 0);
  out.gauge("hansa_disk_free_bytes", "Free space on the disk of the state folder.");
  out.sample(status.disk_free_bytes);
  out.gauge("hansa_build_info", "Always 1; the label holds the version.");
  out.sample("version", status.version, 1);
}

}  // namespace

std::string figures_text(const SiteFigures& figures) {
  MetricText out;
  put_site(figures.status, out);
  put_jobs(figures, out);
  put_federation(figures, out);
  return out.text();
}

}  // namespace hansa::gateway
