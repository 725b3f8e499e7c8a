#include "protocol/billing/list_sync.hpp"

#include <algorithm>

#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {

std::vector<ListHead> ListSync::heads_for(const SiteName& peer) const {
  std::vector<ListHead> heads;
  for (const auto& id : lists_.with(site_.peers.identity_of(peer))) {
    const auto& record = lists_.at(id);
    if (record.list.is_at_both_sites())
      heads.push_back({id, record.count, record.last, bills_.totals(id).hash, record.forked.known()});
  }
  return heads;
}

bool ListSync::is_settled(const SiteName& peer) {
  if (!rentals_.is_settled(peer) || asked_to_bill_.contains(peer)) return false;
  // Ask each peer at least once per start. This site may have lost its disk, and the peer may not notice that if a
  // delayed message from before the loss has told it that their lists are equal.
  // A centre passes charges on only when it has all of the peer's lists, so it asks until then.
  const auto& asked_enough = site_.passed != nullptr ? complete_ : heard_;
  if (!asked_enough.contains(peer) && site_.peers.is_connected(peer) && site_.keeps_charges(peer)) return false;
  if (booking_.has_doubles(site_.peers.identity_of(peer))) return false;
  for (const auto& own : heads_for(peer)) {
    const auto& theirs = peers_[peer].copies[own.list].head;
    if (own != theirs && !(own.forked && theirs.forked)) return false;
  }
  const auto known = peers_.find(peer);
  return (known == peers_.end() || !known->second.has_more) && !recovery_.awaits(peer) &&
         reservations_.given_up_at(peer).empty();
}

bool ListSync::has_all_lists_of(const SiteName& peer) const {
  const auto known = peers_.find(peer);
  return complete_.contains(peer) && (known == peers_.end() || !known->second.has_more) && !recovery_.awaits(peer);
}

void ListSync::greeted(Now now, const SiteName& peer) {
  if (!keeps(MoneyRule::greeting_compares_lists)) return;
  peers_.erase(peer);
  rentals_.greeted(peer);
  if (!is_settled(peer)) timers_.set(peer, now.instant);
}

void ListSync::ask_for_last_bills(Now now, const SiteName& peer) {
  if (peer == site_.self || !site_.announces(peer, rentals_label)) return;
  asked_to_bill_.insert(peer);
  ask_now(now, peer);
}

void ListSync::watch(Now now, const SiteName& peer) {
  if (!is_settled(peer)) return timers_.set_sooner(peer, now.instant + Backoff{}.after(peers_[peer].tries));
  timers_.clear(peer);
  peers_[peer].tries = 0;
}

void ListSync::tick(Now now, Effects& out) {
  for (const auto& peer : timers_.take_due(now.instant)) {
    if (is_settled(peer) || site_.peers.identity_of(peer).is_zero()) continue;
    auto& state = peers_[peer];
    timers_.set(peer, now.instant + Backoff{}.after(state.tries++));
    if (!site_.peers.is_connected(peer)) continue;
    state.asked = true;
    const bool names_store = recovery_.awaits(peer) || !rentals_.is_settled(peer);
    out.send_durable.push_back({peer, AskCharges{.heads = heads_for(peer),
                                                 .runs = reservations_.given_up_at(peer),
                                                 .restored = names_store ? site_.store : StoreId{},
                                                 .rentals = rentals_.news_for(peer),
                                                 .leaves = asked_to_bill_.contains(peer)}});
  }
}

// Whether the list's other site is connected. Its key is compared too, since a new site may have taken its name.
bool ListSync::is_reachable(const ChargeList& list) const {
  const auto& peer = lists_.peer_of(list);
  return site_.peers.is_connected(peer) && is_between_us(peer, list);
}

// Charges are sent before the step's other messages, so that a job has its cost when its user hears of its end.
void ListSync::send_news(Now now, Effects& out) {
  for (const auto& peer : rentals_.take_peers_to_tell()) ask_now(now, peer);
  const auto others = static_cast<std::ptrdiff_t>(out.send_durable.size());
  for (const auto& id : lists_.take_grown()) {
    const auto& record = lists_.at(id);
    const auto& peer = lists_.peer_of(record.list);
    if (is_reachable(record.list)) send_charges(peer, id, peers_[peer].copies[id], out);
    watch(now, peer);
  }
  std::rotate(out.send_durable.begin(), out.send_durable.begin() + others, out.send_durable.end());
  for (const auto& first : bills_.take_changed()) {
    const auto& list = lists_.at(first.list).list;
    if (is_reachable(list)) send_bill(lists_.peer_of(list), bills_.all().at(first), out);
    watch(now, lists_.peer_of(list));
  }
}

// Sends the next charges that the peer lacks. At most two such messages are unacknowledged at a time.
void ListSync::send_charges(const SiteName& to, const ListId& id, Copy& copy, Effects& out) const {
  constexpr std::size_t message_bytes_max = 1u << 20;
  const auto& record = lists_.at(id);
  copy.sent = std::max(copy.sent, record.acknowledged);
  if (copy.sent >= record.count || copy.sent > record.acknowledged + charges_max) return;
  Charges message{.list = to_bytes(record.list)};
  std::size_t bytes = 0;
  for (const auto& row : lists_.range({id, copy.sent + 1}, charges_max)) {
    bytes += message.charges.emplace_back(to_bytes(row.charge))->size();
    if (bytes > message_bytes_max) break;
  }
  copy.sent += message.charges.size();
  (keeps(MoneyRule::charges_wait_for_disk) ? out.send_durable : out.send).push_back({to, std::move(message)});
}

void ListSync::send_bill(const SiteName& to, const Bill& bill, Effects& out) {
  out.send_durable.push_back({to, Charges{.list = to_bytes(bill.text.value.list), .bills = {to_bytes(bill)}}});
}

bool ListSync::contradicts(const ListHead& theirs) const {
  const auto& record = lists_.at(theirs.list);
  if (theirs.count == 0 || theirs.count > record.count) return false;
  if (theirs.count == record.count) return theirs.last != record.last;
  const auto next = lists_.find({theirs.list, theirs.count + 1});
  return next && next->charge.value.previous != theirs.last;
}

void ListSync::compare(Now now, const SiteName& from, const std::vector<ListHead>& heads, bool resend, Effects& out) {
  heard_.insert(from);
  auto& peer = peers_[from];
  std::map<ListId, ListHead> theirs;
  for (const auto& head : heads) theirs[head.list] = head;
  for (const auto& own : heads_for(from)) {
    auto& copy = peer.copies[own.list];
    if (resend) copy = {};
    copy.head = theirs[own.list];
    const bool differs = contradicts({.list = own.list, .count = copy.head.count, .last = copy.head.last});
    if (differs || copy.head.forked) lists_.report_fork(now, own.list, out);
    const auto& list = lists_.at(own.list).list;
    const bool is_only_kept = list.kind == ListKind::sealed && !lists_.is_own(list);
    if (differs || own.forked || is_only_kept || copy.head.count <= own.count) theirs.erase(own.list);
    if (differs) continue;
    lists_.acknowledge(own.list, std::min(copy.head.count, own.count), out);
    send_charges(from, own.list, copy, out);
    if (copy.head.bills == own.bills || copy.sent < own.count || std::exchange(copy.bills_sent, true)) continue;
    for (const auto* bill : bills_.of(own.list)) send_bill(from, *bill, out);
  }
  if (recovery_.awaits(from)) note_sealed(now, from, theirs);
  peer.has_more = std::any_of(theirs.begin(), theirs.end(), [](const auto& each) { return each.second.count > 0; });
  if (!peer.has_more) complete_.insert(from);
}

std::string ListSync::legal_name_of(const SiteName& peer) const {
  const auto found = peers_.find(peer);
  return found == peers_.end() ? "" : found->second.legal_name;
}

std::string ListSync::tax_number_of(const SiteName& peer) const {
  const auto found = peers_.find(peer);
  return found == peers_.end() ? "" : found->second.tax_number;
}

}  // namespace hansa::billing
