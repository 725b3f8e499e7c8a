#include "protocol/billing/records/proof.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "hansa/types/utf8.hpp"
#include "protocol/billing/records/codec.hpp"

namespace hansa::billing {
namespace {

bool is_allowed(const BillAct& act, const ChargeList& list) {
  if (act.kind == BillActKind::objection) return !act.by_host;
  return act.kind == BillActKind::signature || act.by_host == (list.kind != ListKind::origin_only);
}

}  // namespace

bool is_awarded_by(const IdentityKey& origin, AwardText award, const Signatures& crypto) {
  const auto signature = std::exchange(award.agreement.signature, {});
  return crypto.verify(award_kind, to_bytes(award), signature, origin);
}

bool is_one_line(const std::string& text) {
  const bool is_plain = std::none_of(text.begin(), text.end(), [](unsigned char c) { return c < ' ' || c == 0x7f; });
  return !text.empty() && text.size() <= line_bytes_max && is_plain && shown_as_utf8(text) == text;
}

ListId id_of(const ChargeList& list, const Signatures& crypto) {
  ListId id;
  std::copy_n(crypto.hash(to_bytes(list)).bytes.begin(), id.bytes.size(), id.bytes.begin());
  return id;
}

std::string name_of(const Bill& bill, const Signatures& crypto) {
  const auto& text = bill.text.value;
  return text.list.host.value + "-" + text.list.origin.value + "-" + format_month(text.month) + "-" +
         to_hex(crypto.hash(bill.text.bytes)).substr(0, 6);
}

const BillAct* signature_of(const Bill& bill, bool by_host) {
  for (const auto& act : bill.acts) {
    if (act.value.kind == BillActKind::signature && act.value.by_host == by_host) return &act.value;
  }
  return nullptr;
}

Amount sum_of(const Bill& bill, BillActKind kind) {
  Amount sum;
  for (const auto& act : bill.acts) {
    if (act.value.kind == kind) sum += act.value.amount;
  }
  return sum;
}

bool is_authentic(const Bill& bill, const Signatures& crypto) {
  const auto& list = bill.text.value.list;
  if (!crypto.verify(bill_kind, bill.text.bytes, bill.text.signature, list.writer())) return false;
  const auto hash = crypto.hash(bill.text.bytes);
  std::set<ContentHash> acts;
  for (const auto& [act, bytes, signature] : bill.acts) {
    if (act.bill != hash || !is_allowed(act, list) || !acts.insert(crypto.hash(bytes)).second) return false;
    if (!crypto.verify(bill_act_kind, bytes, signature, act.by_host ? list.host_key : list.origin_key)) return false;
  }
  const auto* origin = signature_of(bill, false);
  return origin == nullptr || std::all_of(origin->objections.begin(), origin->objections.end(),
                                          [&](const ContentHash& objection) { return acts.contains(objection); });
}

BillCheck::BillCheck(const BillText& bill, const Signatures& crypto)
    : bill_(bill), crypto_(crypto), next_{id_of(bill.list, crypto), bill.first} {}

bool BillCheck::add(const SignedCharge& charge) {
  if (charge.value.id != next_ || (next_.number > bill_.first && charge.value.previous != last_)) return false;
  ++next_.number;
  last_ = crypto_.hash(charge.bytes);
  sum_ += charge.value.amount;
  return true;
}

bool BillCheck::is_complete() const {
  return next_.number == bill_.last + 1 && last_ == bill_.last_hash && sum_ == bill_.sum;
}

std::string_view word_of(ChargeCause cause) {
  constexpr std::array words{"exit",           "time_limit",   "memory",    "cancelled",         "lease_over",
                             "wrapper_killed", "node_failure", "preempted", "cancelled_at_host", "correction",
                             "sealed"};
  return words.at(static_cast<std::size_t>(cause));
}

std::string_view word_of(ChargeFault fault) {
  constexpr std::array words{"", "beyond_terms", "not_awarded", "charged_twice"};
  return words.at(static_cast<std::size_t>(fault));
}

}  // namespace hansa::billing
