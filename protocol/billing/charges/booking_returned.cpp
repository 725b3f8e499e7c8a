// Booking: sealed records that can't be applied when they return. A voucher's part waits for its charge, and counts as
// promised meanwhile, so that no newer charge uses up the cap. Changes outside the journal wait for the daemon.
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

// A returned part that fits the cap is kept whole, despite awaited parts: a refund that made room may still arrive.
Subsidy Booking::part_after_restore(const Subsidy& part) const {
  return budgets_.vouchers().within_cap(part) == part ? part : beside_awaited_parts(part);
}

// Limits a part to what the cap leaves after the sealed parts whose charges have not returned yet. What the backup
// promises to one run may since have been paid for another.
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

// A part of zero is sealed too: a voucher that came later must not pay for this charge after a restore.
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
