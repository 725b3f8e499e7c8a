#include "protocol/billing/calls/calls.hpp"
#include "protocol/centre/centre.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {

Controller::~Controller() = default;

std::unique_ptr<Billing> Controller::make_billing() {
  billing::Context site{options_.site, store_, options_.billing, *parts_.signatures, parts_.charges, parts_.policy};
  site.peers.identity_of = [this](const SiteName& peer) {
    const auto* identity = trust_.peers.identity_of(peer);
    return identity ? *identity : IdentityKey{};
  };
  site.peers.store_of = [this](const SiteName& peer) { return stores_.of(peer).value_or(StoreId{}); };
  site.peers.record_of = [this](const SiteName& peer) -> const SiteRecord* {
    if (trust_.peers.is_outer(peer)) return centre_->neighbours().record_of(peer);
    const auto* member = membership_.find(peer);
    return member ? &member->record->value : nullptr;
  };
  site.peers.is_connected = [this](const SiteName& peer) {
    if (trust_.peers.is_outer(peer)) return condition_.ready && centre_->outer().is_connected(peer);
    return condition_.ready && membership_.reach(peer) == Reach::own_link;
  };
  site.peers.all = [this]() -> std::optional<std::vector<SiteName>> {
    if (!trust_.peers.is_configured()) return std::nullopt;
    std::vector<SiteName> peers;
    for (const auto& peer : trust_.peers.known()) {
      if (peer.site != options_.site) peers.push_back(peer.site);
    }
    return peers;
  };
  site.peers.outer = [this] {
    std::vector<SiteName> peers;
    for (const auto& peer : trust_.peers.outer()) peers.push_back(peer.site);
    return peers;
  };
  site.peers.holders = [this] { return copies_.holders(); };
  site.take_job_number = [this](Effects& out) { return origin_.take_number(out); };
  return std::make_unique<Billing>(std::move(site), origin_, host_);
}

void Controller::on(Now now, const SiteName& from, const Charges& m, Effects& out) {
  if (!m.bills.empty()) placement_.market.picture_improved(now.instant);  // a payment frees credit
  billing_->sync.step(now, from, m, out);
}
// AskCharges also tells of a restored peer's new store, in case its Hello was missed. The store is believed only if the
// peer's newest site record names it too, so a delayed message cannot bring an old store back.
void Controller::on(Now now, const SiteName& from, const AskCharges& m, Effects& out) {
  const auto* member = membership_.find(from);
  const bool names_new_store = member && member->record->value.store == m.restored && stores_.of(from) != m.restored;
  if (names_new_store && stores_.said(from, m.restored, out)) store_believed(now, from, m.restored, out);
  if (m.leaves) billing::close_last_bills(now, *billing_, from, out);
  billing_->sync.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const ChargesAck& m, Effects& out) {
  billing_->sync.step(now, from, m, out);
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const BillingCall& call, Effects& out) {
  const auto answer = [this, ticket, caller, call](Now then, Effects& effects) {
    reply(effects, ticket, billing::answer(then, *billing_, caller, *call.request, effects));
  };
  billing::only_reads(*call.request) ? answer(now, out) : when_sure(now, out, answer);
}

// Handles one task of an award. Its run is metered at once, so that the next task's credit check includes it.
void Controller::take_award(Now now, const SiteName& from, AwardTask task, Effects& out) {
  auto refusal = condition_.closed_to_guests();
  if (!billing_->admit(from, task) && !refusal) refusal = DeclineReason::policy;
  if (!refusal && host_.bidder().is_live(task.bid, from)) billing_->bid_counts.awarded(task.bid);
  host_.step(now, from, task, refusal, out);
  if (host_.find(task.run) != nullptr) policy_.shares().hear(now.instant, from, *task.request, *task.share);
  billing_->metering.follow(now, task.run, planner_.pools(), out);
}

void Controller::wake_funded_jobs(Now now, Effects& out) {
  for (const auto& id : billing_->take_woken(now, out)) {
    placement_.market.end_pause(id);
    origin_.look_again(id);
  }
}

}  // namespace hansa
