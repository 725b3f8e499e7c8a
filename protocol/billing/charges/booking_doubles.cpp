// Booking: a host that has lost a charge writes it again, and the first may come back later (B25a).
//
// The earliest charge stands, and a correction brings each other one to zero. The corrections are computed from the
// stored lines alone, so a correction that was itself lost and written twice is evened out too.
#include <algorithm>

#include "protocol/billing/charges/booking.hpp"
#include "protocol/billing/records/withdrawal_text.hpp"

namespace hansa::billing {

static std::string key_of_double(const ChargeRef& line) {
  return to_hex(line.list) + "-" + std::to_string(line.number);
}

bool Booking::is_withdrawal(const Charge& line) {
  return line.cause == ChargeCause::correction && line.text == withdrawal_text;
}

std::vector<Charge> Booking::withdrawals_due(const Charge& line) const {
  std::vector<Charge> charges, due;
  std::map<ChargeRef, Amount> sums;
  for (const auto& row : lists_.of_run(lists_.at(line.id.list).list.origin, line.run)) {
    const auto& each = row.charge.value;
    if (each.is_of_a_run() && each.agreement == line.agreement) charges.push_back(each);
    sums[each.is_of_a_run() ? each.id : each.corrects] += each.amount;
  }
  std::ranges::sort(charges, {}, [](const Charge& each) { return std::pair(each.written, each.id); });
  for (std::size_t i = 1; i < charges.size(); ++i) {
    if (const auto sum = sums[charges[i].id]; !sum.is_zero())
      due.push_back(correction_of(charges[i], Amount{} - sum, std::string(withdrawal_text)));
  }
  return due;
}

void Booking::note_if_doubled(const Charge& returned, Effects& out) {
  if (withdrawals_due(returned).empty()) return;
  doubles_.insert(returned.id);
  double_table.put(key_of_double(returned.id), returned.id, out);
}

bool Booking::has_doubles(const IdentityKey& origin) const {
  return std::ranges::any_of(doubles_,
                             [&](const ChargeRef& id) { return lists_.at(id.list).list.origin_key == origin; });
}

void Booking::withdraw_doubles(Now now, const IdentityKey& origin, Effects& out) {
  for (const auto& id : std::set(doubles_)) {
    const auto& list = lists_.at(id.list).list;
    const auto row = list.origin_key == origin ? lists_.find(id) : std::nullopt;
    if (!row) continue;
    for (const auto& line : withdrawals_due(row->charge.value)) write(now, list, line, out);
    doubles_.erase(id);
    double_table.drop(key_of_double(id), out);
  }
}

}  // namespace hansa::billing
