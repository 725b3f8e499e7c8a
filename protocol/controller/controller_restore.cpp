// Controller: after a restore, handles the runs that are still alive, and a second daemon that may control them.
#include <algorithm>

#include "messages/health.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/copies/job_copy.hpp"

namespace hansa {

KnownOfRuns Controller::known_of_runs() {
  const auto was_awarded = [this](const RunKey& run, const SiteName& host) {
    if (const auto* reserved = billing_->reservations.find(run)) return reserved->host == host;
    return std::ranges::any_of(billing_->lists.of_run(options_.site, run), [&](const ChargeRow& row) {
      return row.host == host && row.fault == ChargeFault::none;
    });
  };
  return {.host = &host_,
          .store_of = [this](const SiteName& site) { return stores_.of(site); },
          .was_awarded = was_awarded,
          .unseal = [this](const JobRecord& copy) { return unsealed(copy, *parts_.signatures); }};
}

void Controller::hear_backend(Now now, const StrayRunsStopped& event, Effects& out) {
  if (condition_.degraded == to_text(Reason(ReasonCode::fenced_out))) condition_.degraded.clear();
  for (const auto& spared : event.spared) host_.take_spared(now, spared, out);
  restored_.strays_stopped(event.stopped, out);
  open_to_peers(now, out);
}

// Another daemon controls this site's runs. If it took them from this one, this journal is marked as outdated (H55).
void Controller::hear_backend(Now now, const FencedOut& event, Effects& out) {
  condition_.degraded = to_text(Reason(ReasonCode::fenced_out));
  if (event.was_replaced) out.persist.emplace_back(PutDocument{documents::place, documents::outdated});
  out.events.push_back({.kind = event.was_replaced ? "journal_is_outdated" : "site_runs_twice",
                        .at = now.wall,
                        .site = options_.site,
                        .text = condition_.degraded});
  if (!event.was_replaced && !restored_.copied_from().is_zero()) takeover_.fenced_out(now, out);
}

// Blocks new jobs while peers say that the original of this restored site still runs, until the restore is complete.
void Controller::follow_reports_of_original() {
  condition_.original = restored_.copied_from().is_zero() ? Reason() : takeover_.objection();
}

// Connect to peers only once ready: a second daemon would take the original's connections, and deny its runs' files.
void Controller::connect_when_ready(Effects& out) {
  if (!parts_.abilities.spares_runs) return;
  if (out.roster) roster_ = std::exchange(out.roster, std::nullopt);
  if (condition_.ready) out.roster = std::exchange(roster_, std::nullopt);
}

}  // namespace hansa
