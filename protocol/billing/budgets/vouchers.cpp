#include "protocol/billing/budgets/vouchers.hpp"

#include <algorithm>

namespace hansa::billing {

void Vouchers::restore(const Documents& documents) {
  for (const auto& city : city_table.load(documents)) cities_[city.key] = city;
  for (const auto& record : voucher_table.load(documents)) index(records_[record.id] = record);
}

// After a restore, a charge may return before its voucher. The record then has only sums, and is not indexed.
void Vouchers::index(const VoucherRecord& record) {
  if (!record.voucher.value.organisation.empty()) ids_.emplace(record.voucher.value.organisation, record.id);
}

bool Vouchers::put(const City& city, Effects& out) {
  auto& known = cities_[city.key];
  if (city.changed <= known.changed) return false;
  known = city;
  city_table.put(to_hex(city.key), city, out);
  changed_ = true;
  return true;
}

bool Vouchers::put(const VoucherRecord& voucher, Effects& out) {
  if (const auto* known = find(voucher.id); known && (known->withdrawn || !voucher.withdrawn)) return false;
  auto& record = records_[voucher.id];
  record.id = voucher.id;
  record.voucher = voucher.voucher;
  record.withdrawn = voucher.withdrawn;
  index(record);
  voucher_table.put(record.id, record, out);
  changed_ = true;
  return true;
}

Subsidy Vouchers::for_run(const Agreement& agreement, bool is_billed, const Resale& cost,
                          const Subsidy& promised) const {
  Subsidy best;
  const auto organisation = organisation_of(agreement.budget);
  if (organisation.empty()) return best;
  const auto year = year_of(agreement.month);
  for (const auto* record : of(organisation)) {
    const auto& voucher = record->voucher.value;
    if (!applies_to(voucher, agreement, is_billed)) continue;
    auto most = counts(*record) ? left(*record, year) : Amount{};
    if (record->id == promised.voucher) most += within_cap(promised).amount;
    if (const auto part = std::min(part_of_sale(voucher, cost), most); part > best.amount)
      best = {record->id, year, part};
  }
  return best;
}

// After a refund the voucher keeps paying what it paid, but at most its percentage of the run's reduced cost.
Subsidy Vouchers::for_correction(const std::vector<ChargeRow>& lines, const Resale& difference) const {
  const auto* record = lines.empty() ? nullptr : find(lines.front().subsidy.voucher);
  if (record == nullptr) return {};
  auto cost = difference;
  Amount paid;
  for (const auto& line : lines) {
    cost.bought += line.booked.amount;
    cost.sold += line.paid();
    paid += line.subsidy.amount;
  }
  const auto year = lines.front().subsidy.year;
  const auto most = counts(*record) ? std::clamp(difference.sold, Amount{}, left(*record, year)) : Amount{};
  return {record->id, year, std::min(part_of_sale(record->voucher.value, cost) - paid, most)};
}

std::vector<Subsidy> Vouchers::promised_away_from(const Reservation& reservation) const {
  std::vector<Subsidy> parts;
  const auto organisation = organisation_of(reservation.agreement.budget);
  if (organisation.empty()) return parts;
  const auto year = year_of(reservation.month());
  for (const auto* record : of(organisation)) {
    const auto& voucher = record->voucher.value;
    const auto all = promised_.find({record->id, year});
    if (all == promised_.end() || !counts(*record) ||
        !applies_to(voucher, reservation.as_booked(), reservation.is_shared()))
      continue;
    const auto own = reservation.promised.voucher == record->id ? reservation.promised.amount : Amount{};
    const auto wanted = part_of(voucher, reservation.amount + reservation.promised.amount);
    if (const auto part = std::min(wanted - left(*record, year), all->second) - own; part > Amount{})
      parts.push_back({record->id, year, part});
  }
  return parts;
}

// Ignores what is promised to open runs: after a restore, those promises come from the backup and may be out of date.
Subsidy Vouchers::within_cap(Subsidy subsidy, Amount awaited) const {
  if (const auto* record = find(subsidy.voucher)) {
    const auto used = record->used.contains(subsidy.year) ? record->used.at(subsidy.year) : Amount{};
    subsidy.amount = std::min(subsidy.amount, std::max(record->voucher.value.cap.amount - used - awaited, Amount{}));
  }
  return subsidy;
}

void Vouchers::book(const ChargeRow& row, Effects& out) {
  const auto& subsidy = row.subsidy;
  if (subsidy.amount.is_zero()) return;
  auto& record = records_[subsidy.voucher];
  record.id = subsidy.voucher;
  if (record.voucher.bytes.empty()) record.voucher.bytes = to_bytes(Voucher{});
  record.used[subsidy.year] += subsidy.amount;
  record.booked[row.statement_month()] += subsidy.amount;
  voucher_table.put(record.id, record, out);
}

bool Vouchers::counts(const VoucherRecord& record) const {
  return !record.withdrawn && trusts(record.voucher.value.city_key);
}

Amount Vouchers::left(const VoucherRecord& record, std::int32_t year) const {
  auto rest = record.voucher.value.cap.amount;
  if (const auto used = record.used.find(year); used != record.used.end()) rest -= used->second;
  if (const auto promised = promised_.find({record.id, year}); promised != promised_.end()) rest -= promised->second;
  return std::max(rest, Amount{});
}

const VoucherRecord* Vouchers::find(const std::string& id) const {
  const auto found = records_.find(id);
  return found == records_.end() || found->second.voucher.value.organisation.empty() ? nullptr : &found->second;
}

std::vector<const VoucherRecord*> Vouchers::of(const std::string& organisation) const {
  std::vector<const VoucherRecord*> found;
  for (auto at = ids_.lower_bound({organisation, ""});
       at != ids_.end() && (organisation.empty() || at->first == organisation); ++at)
    found.push_back(&records_.at(at->second));
  return found;
}

VoucherView Vouchers::view(Now now, const VoucherRecord& record) const {
  return {record, trusts(record.voucher.value.city_key), left(record, year_of(site_.month_at(now.wall)))};
}

}  // namespace hansa::billing
