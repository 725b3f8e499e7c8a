// Calls about bills.
#include "protocol/billing/calls/calls.hpp"

#include <algorithm>

#include "messages/billing.hpp"
#include "messages/health.hpp"
#include "protocol/billing/books/references.hpp"
#include "protocol/billing/records/proof.hpp"
#include "protocol/billing/records/withdrawal_text.hpp"

namespace hansa::billing {

namespace {

// Runs at home and free runs get no bill.
bool is_billed(const ListRecord& record) {
  const auto& list = record.list;
  if (list.kind == ListKind::sealed || list.host_key == list.origin_key) return false;
  return list.kind == ListKind::shared || !list.currency.empty() || !record.sum.is_zero();
}

// The names and payment details for a bill. An origin that writes one for an older host lacks the host's details.
BillText parties_of(const Billing& books, const ChargeList& list) {
  const auto& own = books.site.options;
  const auto& peer = books.lists.peer_of(list);
  if (!books.lists.is_host(list))
    return {.host_legal_name = books.sync.legal_name_of(peer),
            .origin_legal_name = own.legal_name,
            .origin_tax_number = own.payment.tax_number};
  return {.host_legal_name = own.legal_name,
          .origin_legal_name = books.sync.legal_name_of(peer),
          .payment = own.payment,
          .origin_tax_number = books.sync.tax_number_of(peer)};
}

Error only_at(const SiteName& site) {
  return refusal({ReasonCode::bill_other_side, {{"site", site.value}}});
}

ListView list_view(Now now, const ListId& id, const ListRecord& record, const Bills::Totals& bills) {
  const bool forked = record.forked.known();
  const bool lags = record.list.kind == ListKind::shared && record.acknowledged != record.count;
  return {.id = id,
          .list = record.list,
          .count = record.count,
          .acknowledged = record.acknowledged,
          .sum = record.sum,
          .booked = record.booked,
          .unbilled = record.sum - bills.billed,
          .paid = bills.paid,
          .differs = forked ? forked_lately(record, now.wall) : lags,
          .forked = forked};
}

}  // namespace

// A restored site changes no bill until the peer has returned what happened since the backup.
Result<const Bill*> CallHandler::bill_to_change(const std::string& name) const {
  const auto* bill = books.bills.named(name);
  if (bill == nullptr) return not_found({ReasonCode::bill_not_found, {{"bill", name}}});
  const auto& peer = books.lists.peer_of(bill->text.value.list);
  if (books.recovery.awaits(peer)) return overloaded({ReasonCode::charges_awaited, {{"site", peer.value}}});
  return bill;
}

Result<Charge> CallHandler::charge_in(const Bill& bill, std::uint64_t number) const {
  const auto& text = bill.text.value;
  const auto row = books.lists.find({id_of(text.list, books.site.crypto), number});
  if (row && number >= text.first && number <= text.last) return row->charge.value;
  return not_found({ReasonCode::charge_not_in_bill, {{"first", text.first}, {"last", text.last}}});
}

Status CallHandler::add(const Bill& bill, BillAct act) {
  act.user = caller.user;
  if (books.bills.add(now, bill, std::move(act), out)) return show(bill);
  return refusal({ReasonCode::billing_limit, {{"what", "objections, payments"}, {"most", Bills::acts_max}}});
}

Status CallHandler::show(const Bill& bill) {
  report.bills.push_back({name_of(bill, books.site.crypto), id_of(bill.text.value.list, books.site.crypto), bill});
  return success();
}

Status CallHandler::show_repeated(const Bill& bill) {
  report.repeated = true;
  return show(bill);
}

Status CallHandler::operator()(const CloseBills& call) {
  if (auto valid = call.contract.empty() ? success() : check_text("contract", call.contract); !valid) return valid;
  const auto& options = books.site.options;
  const auto month_end =
      start_of_month(call.month == 0 ? books.site.month_at(now.wall) : call.month + 1, options.utc_offset_minutes);
  const auto until = std::min(call.until.known() ? call.until : month_end, WallTime{now.wall.unix_ms + 1});
  for (const auto& peer : books.recovery.awaited()) {
    if (call.peer.empty() || peer == call.peer)
      return overloaded({ReasonCode::charges_awaited, {{"site", peer.value}}});
  }
  for (const auto& [id, record] : books.lists.all()) {
    const auto& peer = books.lists.peer_of(record.list);
    if (!is_billed(record) || !books.lists.is_own(record.list) || (!call.peer.empty() && peer != call.peer)) continue;
    auto text = parties_of(books, record.list);
    text.contract = call.contract;
    while (const auto* bill = books.bills.close(now, id, until, text, out)) (void)show(*bill);
  }
  return success();
}

void close_last_bills(Now now, Billing& books, const SiteName& peer, Effects& out) {
  const Caller daemon;
  (void)CallHandler{now, books, daemon, out}(CloseBills{.peer = peer, .until = {now.wall.unix_ms + 1}});
}

Status CallHandler::operator()(const SignBill& call) {
  const auto found = bill_to_change(call.bill);
  if (!found) return found.error();
  const auto& bill = **found;
  const bool is_host = books.lists.is_host(bill.text.value.list);
  if (signature_of(bill, is_host)) return show_repeated(bill);
  BillAct signature{.kind = BillActKind::signature,
                    .text = books.site.options.legal_name,
                    .tax_number = books.site.options.payment.tax_number};
  for (const auto& act : bill.acts) {
    if (!is_host && act.value.kind == BillActKind::objection)
      signature.objections.push_back(books.site.crypto.hash(act.bytes));
  }
  return add(bill, std::move(signature));
}

// Objects to the amount that this site booked. The daemon has already objected to anything charged beyond that.
Status CallHandler::operator()(const ObjectToCharge& call) {
  const auto found = bill_to_change(call.bill);
  if (!found) return found.error();
  const auto& bill = **found;
  if (books.lists.is_host(bill.text.value.list)) return only_at(bill.text.value.list.origin);
  if (auto valid = check_text("reason", call.text); !valid) return valid;
  const auto charge = charge_in(bill, call.charge);
  if (!charge) return charge.error();
  for (const auto& act : bill.acts) {
    if (act.value.kind == BillActKind::objection && act.value.charge == call.charge) return show_repeated(bill);
  }
  if (signature_of(bill, false)) return refusal({ReasonCode::bill_signed, {{"bill", call.bill}}});
  const auto booked = books.lists.find(charge->id).value_or(ChargeRow{}).booked.amount;
  return add(bill, {.kind = BillActKind::objection, .text = call.text, .charge = call.charge, .amount = booked});
}

Status CallHandler::operator()(const CorrectCharge& call) {
  const auto found = bill_to_change(call.bill);
  if (!found) return found.error();
  const auto& list = (*found)->text.value.list;
  if (!books.lists.is_own(list)) return only_at(list.host);
  if (auto valid = check_text("reason", call.text); !valid) return valid;
  if (call.text == withdrawal_text) return usage_error(ReasonCode::correction_reason_reserved);
  const auto charge = charge_in(**found, call.charge);
  if (!charge) return charge.error();
  const auto line = correction_of(*charge, call.difference, call.text);
  Amount sum;
  for (const auto& row : books.lists.of_run(list.origin, line.run)) {
    if (row.charge.value.says_the_same_as(line)) return show_repeated(**found);
    sum += row.charge.value.amount;
  }
  auto most = line.agreement.terms.most() - sum;
  if (const auto left = books.budgets.caps().available(line.agreement.cost_caps);
      left && list.origin == books.site.self)
    most = std::min(most, std::max(*left, Amount{}));
  if (auto valid = check_amount("amount", line.amount, Amount{} - sum, most); !valid) return valid;
  books.booking.write(now, list, line, out);
  return show(**found);
}

// A negative amount takes a wrong payment back, or pays a credit note.
Status CallHandler::operator()(const RecordPayment& call) {
  const auto found = bill_to_change(call.bill);
  if (!found) return found.error();
  const auto& bill = **found;
  if (!books.lists.is_own(bill.text.value.list)) return only_at(bill.text.value.list.host);
  if (auto valid = check_text("reference", call.reference); !valid) return valid;
  std::map<std::string, Amount> payments;
  for (const auto& [act, bytes, signature] : bill.acts) {
    if (act.kind == BillActKind::payment) payments.emplace(act.text, act.amount);
  }
  if (const auto known = find_reference(payments, call.reference); known != payments.end()) {
    if (call.amount.value_or(known->second) == known->second) return show_repeated(bill);
    return refusal(
        {ReasonCode::reference_used, {{"reference", call.reference}, {"amount", format_amount(known->second)}}});
  }
  const auto paid = sum_of(bill, BillActKind::payment);
  const auto due = rounded_to_cents(bill.text.value.sum);
  const auto amount = call.amount.value_or(due - paid);
  if (amount.is_zero() && !paid.is_zero()) return show_repeated(bill);
  const auto [least, most] = std::minmax({Amount{}, due, bill.text.value.sum});
  if (auto valid = check_amount("amount", amount, least - paid, most - paid); !valid) return valid;
  return add(bill, {.kind = BillActKind::payment, .text = call.reference, .amount = amount});
}

Status CallHandler::operator()(const ListBills& call) {
  for (const auto& [id, record] : books.lists.all()) {
    if (is_billed(record)) report.lists.push_back(list_view(now, id, record, books.bills.totals(id)));
  }
  report.credits = books.credit.views();
  if (!call.bill.empty()) {
    const auto* bill = books.bills.named(call.bill);
    return bill ? show(*bill) : not_found({ReasonCode::bill_not_found, {{"bill", call.bill}}});
  }
  for (const auto& [first, bill] : books.bills.all()) (void)show(bill);
  std::stable_sort(report.bills.begin(), report.bills.end(), [](const BillView& a, const BillView& b) {
    return a.bill.text.value.until < b.bill.text.value.until;
  });
  return success();
}

Status CallHandler::operator()(const ShowLending& call) {
  report.bids = books.bid_counts.all();
  for (const auto& name : call.pools) {
    if (const auto* pool = books.rented_nodes.pool_named(name)) report.pool_units[name] = pool->units();
  }
  return success();
}

}  // namespace hansa::billing
