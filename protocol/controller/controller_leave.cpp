// Controller: a site settles with its peers before it leaves (B36).
#include "messages/rentals.hpp"
#include "protocol/billing/calls/calls.hpp"
#include "protocol/billing/rental_host.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {

void Controller::begin_to_leave(Now now, Ticket ticket, const Caller& caller, const LeaveFederation& call,
                                Effects& out) {
  constexpr Duration patience = std::chrono::seconds(5);
  billing::CallHandler handler{now, *billing_, caller, out};
  for (const auto& [id, rental] : billing_->rentals.all()) {
    if (!call.at_once && billing::may_have_lost_days(*billing_, rental)) {
      const Reason why(ReasonCode::rental_days_unknown,
                       {{"rental", rental.name()}, {"site", rental.offer().renter.value}});
      return reply(out, ticket, refusal(why));
    }
    if (!rental.holds_nodes(now.wall) || !billing::is_binding(rental.contract) || call.at_once) continue;
    if (billing_->rentals.has_peer(rental) && !billing::act_of(rental.contract, RentalActKind::close, true))
      return reply(out, ticket, refusal({ReasonCode::rental_under_way, {{"rental", rental.name()}}}));
  }
  if (auto ready = site_actions_.wind_down(now, call.at_once, out); !ready) return reply(out, ticket, ready.error());
  for (const auto& [id, rental] : billing_->rentals.all()) {
    (void)handler(EndRental{rental.name()});  // a restored site may refuse that
    if (!billing_->rentals.is_host(rental)) continue;
    // The renter frees the money of the later days, if it hears of that while there is a link.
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
  leaving_.push_back({ticket, call, now.instant + patience});
}

// What a silent peer lacks afterwards can follow as a file.
void Controller::leave_once_settled(Now now, Effects& out) {
  const auto is_settled = [this](const SiteName& peer) { return billing_->sync.is_settled(peer); };
  if (leaving_.empty() || (now.instant < leaving_.front().until && !std::ranges::all_of(links_, is_settled))) return;
  billing_->sync.stop_asking_for_bills();
  billing::waive_lost_days(now, *billing_, out);
  for (const auto& each : std::exchange(leaving_, {}))
    reply(out, each.ticket, trust_.service.call(now, each.call, out));
}

}  // namespace hansa
