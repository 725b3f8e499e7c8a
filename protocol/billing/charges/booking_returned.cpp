// Booking: records that peers send back after a restore, and that can't be applied at once. A voucher's share of a
// charge (its part) waits for that charge, and reserves room in the voucher's cap meanwhile. Changes from outside the
// journal wait until the daemon collects them.
#include <algorithm>

#include "protocol/billing/charges/booking.hpp"

namespace hansa::billing {

static std::string key_of_part(const ChargeRef& charge) {
  return to_hex(charge.list) + "-" + std::to_string(charge.number);
}

static std::string key_of_changes(const std::string& bytes, const Signatures& crypto) {
  const auto hash = crypto.hash(bytes);
  return to_hex(hash.bytes.data(), hash.bytes.size());
}

void Booking::restore(const Documents& documents) {
  for (const auto& part : part_table.load(documents)) budgets_.vouchers().promise((parts_[part.charge] = part).subsidy);
  for (const auto& changes : changes_table.load(documents)) changes_.insert(changes.bytes);
  for (const auto& line : double_table.load(documents)) doubles_.insert(line);
}

void Booking::keep(const BookedPart& part, Effects& out) {
  if (lists_.find(part.charge) || !parts_.emplace(part.charge, part).second) return;
  budgets_.vouchers().promise(part.subsidy);
  part_table.put(key_of_part(part.charge), part, out);
}

std::optional<BookedPart> Booking::take_part(ChargeRef charge, Effects& out) {
  const auto part = parts_.extract(charge);
  if (!part) return std::nullopt;
  budgets_.vouchers().release(part.mapped().subsidy);
  part_table.drop(key_of_part(charge), out);
  return part.mapped();
}

// Keeps a restored voucher payment whole if it fits the cap. Payments that have yet to arrive are ignored then, because
// a refund that made room for them may arrive too.
Subsidy Booking::part_after_restore(const Subsidy& part) const {
  return budgets_.vouchers().within_cap(part) == part ? part : beside_awaited_parts(part);
}

// Lowers a voucher's payment to what its cap leaves after the restored payments whose charges have not arrived yet.
Subsidy Booking::beside_awaited_parts(const Subsidy& part) const {
  Amount awaited;
  for (const auto& [charge, other] : parts_) {
    if (other.subsidy.voucher == part.voucher && other.subsidy.year == part.year) awaited += other.subsidy.amount;
  }
  return budgets_.vouchers().within_cap(part, awaited);
}

void Booking::drop_parts(Effects& out) {
  while (!parts_.empty()) take_part(parts_.begin()->first, out);
}

// Sets what a voucher pays of a host's charge: the restored amount if there is one, else a new one that is backed up.
// Zero is backed up too, or a voucher that was added later would pay for this charge after a restore.
void Booking::settle_part(Now now, ChargeRow& row, Effects& out) {
  const auto& id = row.charge.value.id;
  if (const auto part = take_part(id, out)) {
    if (!row.budget.empty()) {
      row.sold_on = part->sold_on;
      row.margin = part->margin;
    }
    const auto paid = row.paid();
    row.late_month = part->late_month;
    row.subsidy = part->subsidy;
    row.subsidy.amount = std::clamp(part->subsidy.amount, std::min(paid, Amount{}), std::max(paid, Amount{}));
  } else if (!organisation_of(row.budget).empty()) {
    row.subsidy = beside_awaited_parts(row.subsidy);
    row.late_month = budgets_.closings().late_month(organisation_of(row.budget), row.month);
    seal(now, {BookedPart{id, row.subsidy, row.late_month, row.sold_on, row.margin}}, out);
  }
}

void Booking::keep(Now now, const OutsideChanges& changes, Effects& out) {
  if (changes_.empty()) out.events.push_back({.kind = "records_returned", .at = now.wall, .site = site_.self});
  if (changes_.insert(changes.bytes).second)
    changes_table.put(key_of_changes(changes.bytes, site_.crypto), changes, out);
}

ExchangedChanges Booking::exchange(Now now, const ExchangeChanges& call, Effects& out) {
  constexpr std::size_t returned_max = 256;
  for (const auto& bytes : call.applied) {
    if (changes_.erase(bytes) > 0) changes_table.drop(key_of_changes(bytes, site_.crypto), out);
  }
  ExchangedChanges answer;
  answer.is_sealed = !holders().empty();
  if (!call.changes.empty()) seal(now, {OutsideChanges{call.changes}}, out);
  std::copy_n(changes_.begin(), std::min(changes_.size(), returned_max), std::back_inserter(answer.returned));
  return answer;
}

}  // namespace hansa::billing
