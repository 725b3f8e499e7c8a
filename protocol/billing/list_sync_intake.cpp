// ListSync: handles the messages of peers.
#include "protocol/billing/list_sync.hpp"

#include <algorithm>

#include "protocol/billing/records/proof.hpp"

namespace hansa::billing {
namespace {

// Whether the peer sends a rental contract that this host signed and then lost. The host accepts it only in answer to
// its own question: a delayed message may lack recent charges, and those days would be charged again.
bool has_lost_contract(const RentalNews& news, const Rentals& rentals, const Signatures& crypto) {
  return std::ranges::any_of(news.contracts, [&](const auto& bytes) {
    const auto contract = from_bytes<RentalContract>(*bytes);
    return contract && contract->offer.value.host_key == crypto.identity() &&
           !rentals.all().contains(crypto.hash(contract->offer.bytes));
  });
}

}  // namespace

bool ListSync::is_between_us(const SiteName& from, const ChargeList& list) const {
  constexpr std::size_t currency_bytes_max = 64;
  const auto own = std::pair(site_.self, site_.crypto.identity());
  const auto peer = std::pair(from, site_.peers.identity_of(from));
  const auto host = std::pair(list.host, list.host_key);
  const auto origin = std::pair(list.origin, list.origin_key);
  if (!list.is_at_both_sites() || peer.second.is_zero() || list.currency.size() > currency_bytes_max) return false;
  return (host == own && origin == peer) || (host == peer && origin == own);
}

// Only a message with news is acknowledged, so two sites never answer each other for ever. AskCharges covers lost acks.
void ListSync::step(Now now, const SiteName& from, const Charges& message, Effects& out) {
  const auto list = from_bytes<ChargeList>(*message.list);
  if (!list || !is_between_us(from, *list) || message.charges.size() > charges_max || message.bills.size() > 1) return;
  const auto id = id_of(*list, site_.crypto);
  const auto before = heads_for(from);
  for (const auto& bytes : message.charges) {
    if (!take(now, id, *list, *bytes, out)) break;
  }
  for (const auto& bytes : message.bills) {
    const auto bill = from_bytes<Bill>(*bytes);
    if (bill && list->kind == ListKind::shared && lists_.all().contains(id)) bills_.merge(now, id, *bill, out);
  }
  if (auto heads = heads_for(from); heads != before) {
    auto& peer = peers_[from];
    auto& theirs = peer.copies[id].head;
    const auto& record = lists_.at(id);
    if (!message.charges.empty() && theirs.count < record.count) theirs = {id, record.count, record.last, theirs.bills};
    peer.tries = 0;
    out.send_durable.push_back({from, ChargesAck{.heads = std::move(heads),
                                                 .legal_name = site_.options.legal_name,
                                                 .tax_number = site_.options.payment.tax_number}});
  }
  watch(now, from);
}

// Takes in one charge. Returns false if it is not accepted; the charges after it must then be skipped too.
bool ListSync::take(Now now, const ListId& id, const ChargeList& list, const std::string& bytes, Effects& out) {
  const bool is_sealed = list.kind == ListKind::sealed;
  if (bytes.size() > (is_sealed ? 256u << 10 : 8u << 10)) return false;
  const auto line = from_bytes<SignedCharge>(bytes);
  // A charge that the peer imported from a bill's file has no signature, so this restored host can't verify it. Report
  // a conflict (fork), so that the operator imports the same file here.
  if (line && line->signature.is_zero() && lists_.is_own(list) && lists_.admit(id, list) &&
      line->value.id.number == lists_.at(id).count + 1)
    lists_.report_fork(now, id, out);
  if (!line || !site_.crypto.verify(charge_kind, line->bytes, line->signature, list.writer())) return false;
  const auto& charge = line->value;
  if (charge.id.list != id || is_sealed != (charge.cause == ChargeCause::sealed) || !lists_.admit(id, list))
    return false;
  const auto& record = lists_.at(id);
  if (charge.id.number > record.count + 1) return false;
  const bool is_next = charge.id.number == record.count + 1;
  if (is_next ? charge.previous != record.last : contradicts({id, charge.id.number, site_.crypto.hash(line->bytes)})) {
    lists_.report_fork(now, id, out);
    return false;
  }
  if (is_next && must_wait(list, charge)) return false;
  // After a restore, an organisation's charge waits for the sealed records: they say what a voucher paid of it.
  if (is_next && !lists_.is_own(list) && !organisation_of(charge.agreement.budget).empty() && awaits_sealed()) {
    put_off_.insert(list.host);
    return false;
  }
  if (is_next) booking_.receive(now, *line, out);
  return true;
}

bool ListSync::awaits_sealed() const {
  return !recovery_.is_complete() && std::ranges::any_of(recovery_.awaited(), [this](const SiteName& peer) {
    return !sealed_back_.contains(peer);
  });
}

// Notes when a peer has returned all sealed lists. `ahead` holds the lists of which the peer has more than this site.
void ListSync::note_sealed(Now now, const SiteName& from, const std::map<ListId, ListHead>& ahead) {
  for (const auto& [id, head] : ahead) {
    if (head.count > 0 && (!lists_.all().contains(id) || lists_.at(id).list.kind == ListKind::sealed)) return;
  }
  if (!sealed_back_.insert(from).second || awaits_sealed()) return;
  for (const auto& peer : std::exchange(put_off_, {})) ask_now(now, peer);
}

// A correction waits for the charge that it corrects. And a peer may store at most 1 GiB of lines that match no award.
bool ListSync::must_wait(const ChargeList& list, const Charge& charge) const {
  constexpr std::uint64_t unasked_bytes_max = 1u << 30;
  if (charge.cause == ChargeCause::correction && !lists_.find(charge.corrects)) {
    const auto other = lists_.all().find(charge.corrects.list);
    if (other == lists_.all().end() || !other->second.forked.known()) return true;
  }
  std::uint64_t unasked = 0;
  for (const auto& id : lists_.with(list.writer())) {
    if (lists_.at(id).list.kind == list.kind) unasked += lists_.at(id).unasked_bytes;
  }
  return unasked > unasked_bytes_max;
}

void ListSync::step(Now now, const SiteName& from, const AskCharges& message, Effects& out) {
  if (recovery_.awaits(from)) peers_[from].tries = 0;  // the peer listens to this restored site now: no backoff
  compare(now, from, message.heads, true, out);
  const bool is_sure = !has_lost_contract(*message.rentals, rentals_, site_.crypto);
  rentals_.hear(now, from, *message.rentals, is_sure && !peers_[from].has_more, out);
  ChargesAck answer{.heads = heads_for(from),
                    .legal_name = site_.options.legal_name,
                    .rentals = rentals_.news_for(from),
                    .billed = message.leaves,
                    .tax_number = site_.options.payment.tax_number};
  for (const auto& run : message.runs) {
    const bool is_open = metering_.is_open(run) || (site_.passed != nullptr && site_.passed->may_be_charged(from, run));
    if (!is_open && answer.over.size() < open_runs_max) answer.over.push_back(run);
  }
  // A restored origin asks for its runs from before the restore. List them only once this site has accepted the
  // origin's new store id, because until then a delayed award could still add a run.
  if (!message.restored.is_zero() && site_.peers.store_of(from) == message.restored) {
    answer.open = metering_.open_of_former_stores(from, message.restored);
    const auto passed =
        site_.passed != nullptr ? site_.passed->open_of_former_stores(from, message.restored) : std::vector<OpenRun>();
    if (passed) answer.open.insert(answer.open.end(), passed->begin(), passed->end());
    if (passed && answer.open.size() <= open_runs_max) answer.restored = message.restored;
    answer.open.resize(std::min(answer.open.size(), open_runs_max));
  }
  out.send_durable.push_back({from, std::move(answer)});
  watch(now, from);
}

void ListSync::step(Now now, const SiteName& from, const ChargesAck& message, Effects& out) {
  if (message.open.size() > open_runs_max) return;
  auto& peer = peers_[from];
  if (message.legal_name.size() <= 4 * line_bytes_max) peer.legal_name = message.legal_name;
  if (message.tax_number.size() <= line_bytes_max) peer.tax_number = message.tax_number;
  compare(now, from, message.heads, std::exchange(peer.asked, false), out);
  const bool is_sure = message.restored == site_.store || !has_lost_contract(*message.rentals, rentals_, site_.crypto);
  if (message.rentals->listed) rentals_.hear(now, from, *message.rentals, is_sure && !peer.has_more, out);
  if (message.billed) asked_to_bill_.erase(from);
  if (recovery_.awaits(from)) {
    for (const auto& open : message.open) booking_.reopen(from, open, out);
  }
  if (!peer.has_more) {
    const auto asked = reservations_.given_up_at(from);
    for (const auto& run : message.over) {
      if (std::binary_search(asked.begin(), asked.end(), run)) reservations_.release_unused(run, out);
    }
    const auto heads = heads_for(from);
    const auto has_bills = [&](const ListHead& own) {
      return own.forked || peer.copies[own.list].head.bills == own.bills;
    };
    if (message.restored == site_.store && rentals_.is_settled(from) &&
        std::all_of(heads.begin(), heads.end(), has_bills))
      recovery_.heard(from, out);
    booking_.withdraw_doubles(now, site_.peers.identity_of(from), out);
  }
  watch(now, from);
}

}  // namespace hansa::billing
