// Vouchers: which cities this origin trusts, what each voucher has paid, and what it has promised to open runs.
//
// One voucher pays for a run: the one that pays most. Its part is fixed in the commit that books the charge.
// Invariant: in each year, used + promised ≤ the cap.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocol/billing/records/context.hpp"
#include "protocol/billing/records/records.hpp"
#include "protocol/billing/records/voucher_rules.hpp"

namespace hansa::billing {

class Vouchers {
 public:
  explicit Vouchers(const Context& site) : site_(site) {}
  void restore(const Documents& documents);

  // --- Both are idempotent, and return false if nothing changed. A city's later entry wins; a withdrawal is final.
  bool put(const City& city, Effects& out);
  bool put(const VoucherRecord& voucher, Effects& out);  // ignores the record's sums

  // The largest part of a run's cost that any voucher pays. A promise to the run holds even after a withdrawal.
  Subsidy for_run(const Agreement& agreement, bool is_billed, const Resale& cost, const Subsidy& promised = {}) const;
  // The voucher's part of a correction by `difference`. `lines` are the run's charge and its earlier corrections.
  Subsidy for_correction(const std::vector<ChargeRow>& lines, const Resale& difference) const;
  // What each voucher might pay for this run, but has promised to other runs.
  std::vector<Subsidy> promised_away_from(const Reservation& reservation) const;
  // Lowers `subsidy` to what its voucher's yearly cap has left, after deducting `awaited` for charges yet to arrive.
  Subsidy within_cap(Subsidy subsidy, Amount awaited = {}) const;
  void book(const ChargeRow& row, Effects& out);

  // Promises are not persisted here, but rebuilt from the reservations.
  void promise(const Subsidy& subsidy) { promised_[{subsidy.voucher, subsidy.year}] += subsidy.amount; }
  void release(const Subsidy& subsidy) { promised_[{subsidy.voucher, subsidy.year}] -= subsidy.amount; }
  // Whether a voucher or a city has changed since the last call.
  bool take_changed() { return std::exchange(changed_, false); }

  const std::map<IdentityKey, City>& cities() const { return cities_; }
  bool trusts(const IdentityKey& city) const { return cities_.contains(city) && cities_.at(city).trusted; }
  const VoucherRecord* find(const std::string& id) const;
  // The vouchers of an organisation. The empty name stands for all organisations.
  std::vector<const VoucherRecord*> of(const std::string& organisation) const;
  VoucherView view(Now now, const VoucherRecord& record) const;

 private:
  bool counts(const VoucherRecord& record) const;
  Amount left(const VoucherRecord& record, std::int32_t year) const;
  void index(const VoucherRecord& record);

  const Context& site_;
  std::map<IdentityKey, City> cities_;
  std::map<std::string, VoucherRecord> records_;
  std::set<std::pair<std::string, std::string>> ids_;  // (organisation, voucher id)
  std::map<std::pair<std::string, std::int32_t>, Amount> promised_;
  bool changed_ = false;
};

}  // namespace hansa::billing
