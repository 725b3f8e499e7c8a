#include "protocol/billing/charges/bills.hpp"

#include <algorithm>
#include <tuple>

#include "protocol/billing/records/proof.hpp"

namespace hansa::billing {

namespace {

// Inserts an act in the order that both sites keep. A restored site may sign again, so a few signatures are allowed.
bool insert_act(Bill& bill, const Signed<BillAct>& act) {
  const bool signs = act.value.kind == BillActKind::signature;
  const auto is_alike = [&](const auto& other) {
    return other.value.by_host == act.value.by_host && (other.value.kind == BillActKind::signature) == signs;
  };
  auto& acts = bill.acts;
  if (std::cmp_greater_equal(std::count_if(acts.begin(), acts.end(), is_alike), signs ? 4 : Bills::acts_max))
    return false;
  if (act.bytes.size() > (signs ? 16'384u : 1'024u)) return false;
  const auto place = std::lower_bound(acts.begin(), acts.end(), act, [](const auto& a, const auto& b) {
    return std::tie(a.value.at, a.bytes) < std::tie(b.value.at, b.bytes);
  });
  if (place != acts.end() && place->bytes == act.bytes) return false;
  acts.insert(place, act);
  return true;
}

}  // namespace

void Bills::restore(const Documents& documents) {
  for (const auto& bill : bill_table.load(documents))
    bills_[{id_of(bill.text.value.list, site_.crypto), bill.text.value.first}] = bill;
  for (const auto& [id, record] : lists_.all()) add_up(id);
}

std::uint64_t Bills::last_before(const ListId& list, WallTime end) const {
  auto before = totals(list).last;
  auto after = lists_.at(list).count + 1;
  while (after - before > 1) {
    const auto middle = before + (after - before) / 2;
    const auto row = lists_.find({list, middle});
    (row && row->charge.value.written < end ? before : after) = middle;
  }
  return before;
}

const Bill* Bills::close(Now now, const ListId& list, WallTime until, BillText text, Effects& out) {
  const ChargeRef start{list, totals(list).last + 1};
  const auto first = lists_.find(start);
  if (!first || first->charge.value.written >= until) return nullptr;
  text.list = lists_.at(list).list;
  text.utc_offset_minutes = site_.options.utc_offset_minutes;
  text.month = site_.month_at(first->charge.value.written);
  text.from = start_of_month(text.month, text.utc_offset_minutes);
  if (start.number > 1) text.from = std::max(text.from, of(list).back()->text.value.until);
  text.until = std::min(until, start_of_month(text.month + 1, text.utc_offset_minutes));
  text.closed = now.wall;
  text.first = start.number;
  text.last = last_before(list, text.until);
  const auto last = lists_.find({list, text.last});
  if (!last || text.last < text.first) return nullptr;
  text.last_hash = site_.crypto.hash(last->charge.bytes);
  text.sum = last->list_sum - totals(list).billed;
  const auto bytes = to_bytes(text);
  bills_[start].text = {std::move(text), bytes, site_.crypto.sign(bill_kind, bytes)};
  changed_.insert(start);
  save(now, start, out);
  return &bills_[start];
}

bool Bills::add(Now now, const Bill& bill, BillAct act, Effects& out) {
  const auto& text = bill.text.value;
  const ChargeRef first{id_of(text.list, site_.crypto), text.first};
  act.bill = site_.crypto.hash(bill.text.bytes);
  act.by_host = lists_.is_host(text.list);
  act.at = now.wall;
  const auto bytes = to_bytes(act);
  if (!insert_act(bills_.at(first), {std::move(act), bytes, site_.crypto.sign(bill_act_kind, bytes)})) return false;
  changed_.insert(first);
  save(now, first, out);
  return true;
}

bool Bills::merge(Now now, const ListId& list, const Bill& theirs, Effects& out) {
  const ChargeRef first{list, theirs.text.value.first};
  const bool is_new = !bills_.contains(first);
  if (!is_new && bills_.at(first) == theirs) return false;
  if (theirs.acts.size() > 3 * acts_max || theirs.text.value.list != lists_.at(list).list) return false;
  if (!is_authentic(theirs, site_.crypto) || !accept(now, first, theirs.text, out)) return false;
  bool has_news = is_new;
  for (const auto& act : theirs.acts) has_news = insert_act(bills_.at(first), act) || has_news;
  if (has_news) save(now, first, out);
  if (is_new) object_to_unbooked(now, first, out);
  return has_news;
}

// Accepts a peer's bill if it matches the list here. A bill that arrives too early is ignored; the peer resends it.
bool Bills::accept(Now now, const ChargeRef& first, const Signed<BillText>& text, Effects& out) {
  constexpr std::size_t bill_bytes_max = 4'096;
  if (const auto known = bills_.find(first); known != bills_.end() && known->second.text == text) return true;
  const auto before = totals(first.list);
  const auto& bill = text.value;
  const auto last = lists_.find({first.list, bill.last});
  if (!last || bill.first > before.last + 1 || text.bytes.size() > bill_bytes_max) return false;
  const bool matches = bill.first == before.last + 1 && bill.last >= bill.first &&
                       bill.last_hash == site_.crypto.hash(last->charge.bytes) &&
                       bill.sum == last->list_sum - before.billed;
  if (matches) {
    bills_[first].text = text;
  } else {
    lists_.report_fork(now, first.list, out);
  }
  return matches;
}

void Bills::object_to_unbooked(Now now, const ChargeRef& first, Effects& out) {
  const auto& bill = bills_.at(first);
  const auto booked_through = [&](std::uint64_t number) {
    return lists_.find({first.list, number}).value_or(ChargeRow{}).list_booked;
  };
  const auto unbooked = bill.text.value.sum - (booked_through(bill.text.value.last) - booked_through(first.number - 1));
  if (unbooked <= Amount{} || !sum_of(bill, BillActKind::objection).is_zero()) return;
  add(now, bill, {.kind = BillActKind::objection, .text = "beyond the terms of the awards", .amount = unbooked}, out);
}

void Bills::save(Now now, const ChargeRef& first, Effects& out) {
  const auto& bill = bills_.at(first);
  bill_table.put(to_hex(first.list) + "/" + std::to_string(first.number), bill, out);
  add_up(first.list);
  out.events.push_back({.kind = "bill_changed",
                        .at = now.wall,
                        .site = lists_.peer_of(bill.text.value.list),
                        .text = name_of(bill, site_.crypto)});
}

void Bills::add_up(const ListId& list) {
  Totals sums;
  for (const auto* bill : of(list)) {
    const auto& text = bill->text.value;
    const auto paid = sum_of(*bill, BillActKind::payment);
    sums.last = text.last;
    sums.billed += text.sum;
    // A bill that is paid to the cent counts as fully paid, so that rounding leaves no debt.
    sums.paid += !paid.is_zero() && paid == rounded_to_cents(text.sum) ? text.sum : paid;
    sums.hash = site_.crypto.hash(to_hex(sums.hash) + to_bytes(*bill));
  }
  totals_[list] = sums;
}

Bills::Totals Bills::totals(const ListId& list) const {
  const auto found = totals_.find(list);
  return found == totals_.end() ? Totals{} : found->second;
}

std::vector<const Bill*> Bills::of(const ListId& list) const {
  std::vector<const Bill*> found;
  for (auto at = bills_.lower_bound({list, 0}); at != bills_.end() && at->first.list == list; ++at)
    found.push_back(&at->second);
  return found;
}

// Returns null if a peer has given two bills the same name, so that neither is signed or paid by mistake.
const Bill* Bills::named(const std::string& name) const {
  const Bill* found = nullptr;
  for (const auto& [first, bill] : bills_) {
    if (name_of(bill, site_.crypto) == name && std::exchange(found, &bill) != nullptr) return nullptr;
  }
  return found;
}

}  // namespace hansa::billing
