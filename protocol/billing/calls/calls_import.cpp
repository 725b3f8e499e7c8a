// A bill that comes as a file: with its charges, and the acts of the other site (B37).
#include "messages/billing.hpp"
#include "protocol/billing/calls/calls.hpp"

namespace hansa::billing {
namespace {

// Whether the file has exactly the bill's charges. The bill's signature covers the last hash, and so every charge.
bool is_whole_bill(const ImportBill& file, const Signatures& crypto) {
  BillCheck check(file.bill.text.value, crypto);
  for (const auto& charge : file.charges) {
    if (charge.value.cause == ChargeCause::sealed || charge.bytes.size() > 8'192 || !check.add(charge)) return false;
  }
  return !file.charges.empty() && check.is_complete() && is_authentic(file.bill, crypto);
}

// Whether the file's charges agree with the list at this site: they continue its hash chain, or are part of it.
bool continues_list(const ImportBill& file, const ListRecord& here, const Billing& books) {
  const auto& text = file.bill.text.value;
  if (here.count < text.last) return file.charges.at(here.count + 1 - text.first).value.previous == here.last;
  const auto last = books.lists.find(file.charges.back().value.id);
  return last && last->charge.bytes == file.charges.back().bytes;
}

}  // namespace

Status CallHandler::operator()(const ImportBill& call) {
  const auto& crypto = books.site.crypto;
  const auto& text = call.bill.text.value;
  const auto& list = text.list;
  const auto about_both = [&](ReasonId code) {
    return refusal({code, {{"host", list.host.value}, {"origin", list.origin.value}}});
  };
  const bool is_host = books.lists.is_host(list);
  const bool is_origin = list.origin_key == crypto.identity() && list.origin == books.site.self;
  if (list.kind != ListKind::shared || is_host == is_origin) return about_both(ReasonCode::bill_of_others);
  const ChargeRef first{id_of(list, crypto), text.first};
  const auto billed = books.bills.totals(first.list).last;
  if (text.first > billed + 1) return about_both(ReasonCode::bill_follows_others);
  const auto known = books.bills.all().find(first);
  const bool has_place =
      known == books.bills.all().end() ? text.first == billed + 1 : known->second.text == call.bill.text;
  const auto here = books.lists.all().contains(first.list) ? books.lists.at(first.list) : ListRecord{};
  if (!has_place || !is_whole_bill(call, crypto) || !continues_list(call, here, books))
    return refusal(ReasonCode::bill_contradicts);
  for (const auto& charge : call.charges) {
    const auto& earlier = charge.value.corrects;
    if (!charge.value.is_of_a_run() && earlier.list != first.list && !books.lists.find(earlier))
      return about_both(ReasonCode::bill_follows_others);
  }
  if (!books.lists.admit(first.list, list)) return too_many("lists", ChargeLists::lists_max);
  for (auto charge : call.charges) {
    if (charge.value.id.number <= here.count) continue;
    if (is_host) charge.signature = crypto.sign(charge_kind, charge.bytes);
    books.booking.receive(now, charge, out);
  }
  books.booking.withdraw_doubles(now, list.origin_key, out);
  report.repeated = !books.bills.merge(now, first.list, call.bill, out);
  if (!books.bills.all().contains(first)) return refusal(ReasonCode::bill_contradicts);
  if (is_host && signature_of(call.bill, false))
    books.lists.acknowledge(first.list, std::max(here.acknowledged, text.last), out);
  books.sync.ask_now(now, books.lists.peer_of(list));
  return show(books.bills.all().at(first));
}

}  // namespace hansa::billing
