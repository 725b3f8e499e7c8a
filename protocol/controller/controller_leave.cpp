// Controller: a site settles with its peers before it leaves (B36).
//
// may_leave() makes all checks before anything changes. After that the site shares no new job with others, so the
// checks stay true while it waits for its peers.
#include "messages/centres.hpp"
#include "messages/federation.hpp"
#include "messages/link_causes.hpp"
#include "messages/rentals.hpp"
#include "protocol/billing/calls/calls.hpp"
#include "protocol/billing/rental_host.hpp"
#include "protocol/centre/centre.hpp"
#include "protocol/controller/api/guest_runs.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {
namespace {

// How long a leaving site waits for a disconnected origin to reconnect and learn that its jobs were cancelled.
constexpr Duration origin_connects_within = std::chrono::seconds(15);
constexpr Duration guests_reported_within = std::chrono::minutes(1);
constexpr Duration last_bills_within = std::chrono::seconds(5);
constexpr Duration farewell_checked_every = std::chrono::milliseconds(500);

// The signatures of both sites are enough, because the host closes no rental that is in its last day anyway.
bool has_agreed_end(const RentalContract& contract) {
  const auto is_signed = [&](RentalActKind kind, bool by_host) {
    return billing::act_of(contract, kind, by_host) != nullptr;
  };
  return is_signed(RentalActKind::close, true) ||
         (is_signed(RentalActKind::end, true) && is_signed(RentalActKind::end, false));
}

}  // namespace

Status Controller::may_leave(Now now, const LeaveFederation& call) const {
  if (!trust_.admissions->in_federation()) return refusal({ReasonCode::no_federation, {{"site", options_.site.value}}});
  if (call.at_once) return success();
  if (centre_ && !centre_->transit().open_runs().empty())
    return refusal({ReasonCode::centre_has_open_runs, {{"runs", centre_->transit().open_runs().size()}}});
  for (const auto& [id, rental] : billing_->rentals.all()) {
    if (billing::may_have_lost_days(*billing_, rental)) {
      return refusal(
          {ReasonCode::rental_days_unknown, {{"rental", rental.name()}, {"site", rental.offer().renter.value}}});
    }
    if (!rental.holds_nodes(now.wall) || !billing::is_binding(rental.contract)) continue;
    if (billing_->rentals.has_peer(rental) && !has_agreed_end(rental.contract))
      return refusal({ReasonCode::rental_under_way, {{"rental", rental.name()}}});
  }
  if (auto delivered = has_delivered_results(call); !delivered) return delivered;
  return site_actions_.may_leave(call);
}

// An origin that is down does not hold the site back, since it may never return.
Status Controller::has_delivered_results(const LeaveFederation& call) const {
  const bool is_renamed = trust_.service.lost_standing().code == ReasonCode::own_name_differs;
  for (const auto& [key, run] : host_.runs()) {
    const auto& record = run.record;
    const bool is_owed = record.state == RunState::finished && (!record.answered || record.outputs_kept);
    if (!is_owed || record.origin == options_.site) continue;
    const bool is_linked = membership_.reach(record.origin) == Reach::own_link;
    if ((is_renamed && !is_linked) || membership_.missing_link(record.origin))
      return refusal({ReasonCode::results_lack_link, {{"site", record.origin.value}}});
    const bool leave_waits_for_it = call.cancels_guests && record.outcome->state == FinalState::cancelled;
    if (is_linked && record.outputs_kept && !record.forgotten && !leave_waits_for_it) {
      return refusal({ReasonCode::results_not_fetched,
                      {{"job", format_job(record.origin, key.job)}, {"site", record.origin.value}}});
    }
  }
  return success();
}

void Controller::begin_to_leave(Now now, Ticket ticket, const Caller& caller, const LeaveFederation& call,
                                Effects& out) {
  if (leaving_ && leaving_->phase != Leaving::Phase::farewell) return leaving_->tickets.push_back(ticket);
  if (auto allowed = may_leave(now, call); !allowed) return reply(out, ticket, allowed.error());
  site_actions_.wind_down(now, out);
  leaving_ = {
      .tickets = {ticket}, .caller = caller, .began = now.instant, .until = now.instant + origin_connects_within};
  if (!call.cancels_guests) return close_accounts(now, *leaving_, out);
  cancel_guests_to_leave(now, caller, call.reason, out);
}

void Controller::cancel_guests_to_leave(Now now, const Caller& caller, const std::string& reason, Effects& out) {
  const auto why = cancelled_by_operator(options_.site, {.reason = reason});
  std::vector<std::pair<RunKey, SiteName>> guests;
  for (const auto& [key, run] : host_.runs()) {
    if (run.record.origin != options_.site && Host::occupies(run)) guests.emplace_back(key, run.record.origin);
  }
  for (const auto& [key, from] : guests) {
    host_.cancel(now, key, why, out);
    out.audit.push_back({.act = "cancel",
                         .actor = "operator " + caller.user,
                         .subject = format_job(from, key.job),
                         .text = "a guest of " + from.value + (reason.empty() ? "" : ": " + reason)});
  }
}

// Whether all guests have ended, and the origins that can be reached have the ends and results of the cancelled ones.
bool Controller::has_reported_guests(Duration waited) const {
  if (waited >= guests_reported_within) return true;
  return std::ranges::none_of(host_.runs(), [&](const auto& entry) {
    const auto& run = entry.second.record;
    if (run.origin == options_.site) return false;
    if (!has_ended_here(run)) return Host::occupies(entry.second) || entry.second.collecting;
    const bool is_owed = run.outcome->state == FinalState::cancelled && (!run.answered || run.outputs_kept);
    return is_owed && (waited < origin_connects_within || membership_.reach(run.origin) == Reach::own_link);
  });
}

void Controller::close_accounts(Now now, Leaving& leaving, Effects& out) {
  billing::CallHandler handler{now, *billing_, leaving.caller, out};
  for (const auto& [id, rental] : billing_->rentals.all()) {
    (void)handler(EndRental{rental.name()});  // may fail at a restored site; leave anyway
    if (!billing_->rentals.is_host(rental)) continue;
    // Close the rental today. The renter frees the money of the later days if it hears of that before the link ends.
    const auto days = billing::days_begun(rental.offer(), now.wall);
    if (billing::is_binding(rental.contract) && rental.holds_nodes(now.wall))
      billing_->rentals.add(now, rental, {.kind = RentalActKind::close, .why = Withdrawal::by_host, .days = days}, out);
  }
  std::set<SiteName> peers;
  for (const auto& [id, record] : billing_->lists.all()) peers.insert(billing_->lists.peer_of(record.list));
  for (const auto& peer : peers) {
    billing::close_last_bills(now, *billing_, peer, out);
    billing_->sync.ask_for_last_bills(now, peer);
  }
  leaving.phase = Leaving::Phase::bills;
  leaving.until = now.instant + last_bills_within;
}

// Leaves once all peers are settled, or after a timeout. A silent peer can import its bills from files later.
//
// After the calls are answered, the links stay up for a moment, so that the members hear of the leave. The site stays
// closed until those links are gone: a job that crossed one now could never report its end.
void Controller::leave_once_settled(Now now, Effects& out) {
  if (!leaving_) return;
  auto& leaving = *leaving_;
  if (leaving.phase == Leaving::Phase::farewell) {
    if (now.instant >= leaving.until) leaving.until = now.instant + farewell_checked_every;
    if (!trust_.admissions->in_federation() && !trust_.admissions->admitted().empty()) return;
    site_actions_.open_again();
    return leaving_.reset();
  }
  if (leaving.phase == Leaving::Phase::guests) {
    if (now.instant >= leaving.until) leaving.until = leaving.began + guests_reported_within;
    if (!has_reported_guests(now.instant - leaving.began)) return;
    close_accounts(now, leaving, out);
  }
  const auto is_settled = [this](const SiteName& peer) { return billing_->sync.is_settled(peer); };
  if (now.instant < leaving.until && !std::ranges::all_of(membership_.links(), is_settled)) return;
  billing_->sync.stop_asking_for_bills();
  billing::waive_lost_days(now, *billing_, out);
  const auto answer = trust_.service.call(now, LeaveFederation{}, out);
  for (const auto& ticket : leaving.tickets) reply(out, ticket, answer);
  leaving.phase = Leaving::Phase::farewell;
  leaving.until = now.instant;
}

}  // namespace hansa
