#include "src/site/metrics/operator_news.hpp"

#include <string_view>

#include "messages/health.hpp"
#include "src/base/log/log.hpp"

namespace hansa {
namespace {

struct LoggedEvent {
  std::string_view kind;
  LogSeverity severity;
};

// warn: somebody may have to do something. info: worth knowing later. What happens to each job is in /v1/events.
constexpr LoggedEvent logged_events[] = {
    {"site_alive", LogSeverity::info},         {"site_suspect", LogSeverity::info},
    {"site_failed", LogSeverity::warn},        {"site_left", LogSeverity::info},
    {"site_removed", LogSeverity::warn},       {"site_forgotten", LogSeverity::warn},
    {"site_adopted", LogSeverity::warn},       {"site_entrusted", LogSeverity::warn},
    {"custody_asked", LogSeverity::warn},      {"run_overlap", LogSeverity::warn},
    {"job_given_up", LogSeverity::warn},       {"journal_is_older", LogSeverity::warn},
    {"epoch_used_again", LogSeverity::warn},   {"files_port_closed", LogSeverity::warn},
    {"files_port_open", LogSeverity::info},    {"maintenance_began", LogSeverity::info},
    {"maintenance_ended", LogSeverity::info},  {"site_runs_twice", LogSeverity::warn},
    {"job_ran_since_copy", LogSeverity::warn}, {"journal_is_outdated", LogSeverity::warn},
    {"charge_objected", LogSeverity::warn},    {"charges_forked", LogSeverity::warn},
    {"run_reclaimed", LogSeverity::info},      {"budget_low", LogSeverity::info},
    {"bill_changed", LogSeverity::info},       {"isolation_began", LogSeverity::warn},
    {"isolation_ended", LogSeverity::info},    {"run_taken_up", LogSeverity::info},
    {"job_taken_up", LogSeverity::info},       {"rental_changed", LogSeverity::info},
    {"link_failed", LogSeverity::warn},        {"link_restored", LogSeverity::info},
    {"peer_cut_off", LogSeverity::warn},       {"files_stalled", LogSeverity::warn},
};

std::string holder_text(const ShareHolder& holder) {
  const auto party = holder.party.empty() ? "hansad" : holder.party;
  return holder.site.empty() ? party : party + "@" + holder.site;
}

}  // namespace

void log_if_notable(const FederationEvent& event) {
  for (const auto& [kind, severity] : logged_events) {
    if (kind == event.kind)
      log_event(severity, event.kind, {{"job", event.job}, {"site", event.site.value}, {"text", event.text}});
  }
}

SiteProblem problem_of(const StalledQueue& queue, WallTime now) {
  const auto waited = std::chrono::duration_cast<std::chrono::seconds>(queue.waited);
  return {.what = {ReasonCode::queue_stalled,
                   {{"queue", queue.name},
                    {"tasks", queue.tasks},
                    {"party", holder_text(queue.waiting)},
                    {"waited_s", waited.count()},
                    {"holder", holder_text(queue.holds_most)}}},
          .since = {now.unix_ms - waited / std::chrono::milliseconds(1)},
          .is_warning = true};
}

}  // namespace hansa
