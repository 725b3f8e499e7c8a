// Controller: runs that outlive a journal, and the daemon that used that journal before.
#include <algorithm>

#include "messages/health.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/controller/controller.hpp"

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
          .was_awarded = was_awarded};
}

void Controller::hear_backend(Now now, const StrayRunsStopped& event, Effects& out) {
  if (condition_.degraded == to_text(Reason(ReasonCode::fenced_out))) condition_.degraded.clear();
  for (const auto& spared : event.spared) host_.take_spared(now, spared, out);
  restored_.strays_stopped(event.stopped, out);
  open_to_peers(now, out);
}

// A daemon that another has replaced has an outdated journal, so it becomes a restored site, as in H55.
void Controller::hear_backend(Now now, const FencedOut& event, Effects& out) {
  condition_.degraded = to_text(Reason(ReasonCode::fenced_out));
  if (event.was_replaced) out.persist.emplace_back(PutDocument{documents::place, documents::outdated});
  out.events.push_back({.kind = event.was_replaced ? "journal_is_outdated" : "site_runs_twice",
                        .at = now.wall,
                        .site = options_.site,
                        .text = condition_.degraded});
  if (!event.was_replaced && !restored_.copied_from().is_zero()) takeover_.fenced_out(now, out);
}

// Once all peers have answered, copied_from() is zero, and reports of the original no longer block this site.
void Controller::follow_reports_of_original() {
  condition_.original = restored_.copied_from().is_zero() ? Reason() : takeover_.objection();
}

// Connect only when ready. A fenced-out daemon would take its original's connections, and deny files of unknown runs.
void Controller::connect_when_ready(Effects& out) {
  if (!parts_.abilities.spares_runs) return;
  if (out.roster) roster_ = std::exchange(out.roster, std::nullopt);
  if (condition_.ready) out.roster = std::exchange(roster_, std::nullopt);
}

}  // namespace hansa
