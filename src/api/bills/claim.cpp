#include "src/api/bills/claim.hpp"

#include <algorithm>
#include <set>

#include "hansa/types/lending/rental.hpp"
#include "hansa/types/translation.hpp"
#include "messages/billing.hpp"
#include "protocol/billing/records/day_month.hpp"
#include "protocol/billing/records/proof.hpp"
#include "protocol/billing/records/voucher_rules.hpp"

namespace hansa::billing {
namespace {

Status check_signatures(const Claim& claim, const ClaimLine& line, const Signatures& crypto) {
  const auto& [charge, bytes, signature] = line.charge;
  const auto& origin = claim.voucher.value.origin_key;
  if (!line.is_billed()) {
    if (charge.amount.is_zero() || crypto.verify(charge_kind, bytes, signature, origin)) return success();
    return refusal(tr("its charge is not as it was signed"));
  }
  const auto* bill = claim.bill_with(charge.id);
  if (!bill || !signature_of(*bill, true) || !signature_of(*bill, false) || bill->text.value.list.host_key == origin)
    return refusal(tr("it is in no bill that two owners have signed"));
  const auto& list = bill->text.value.list;
  if (!crypto.verify(charge_kind, bytes, signature, list.host_key))
    return refusal(tr("its charge is not as it was signed"));
  if (list.origin_key != origin ||
      !is_awarded_by(origin, {charge.run, list.host_key, charge.user, charge.agreement}, crypto))
    return refusal(tr("the voucher's platform did not award it on these terms"));
  return success();
}

bool is_objected_to(const Claim& claim, const ChargeRef& charge) {
  const auto* bill = claim.bill_with(charge);
  return bill != nullptr && std::any_of(bill->acts.begin(), bill->acts.end(), [&](const auto& act) {
           return act.value.kind == BillActKind::objection && act.value.charge == charge.number;
         });
}

// A day of a rental counts in its own month, or in the month of the award, where release 0.4.0 booked every day.
bool may_count_in(Month month, const Charge& charge) {
  const auto awarded = charge.agreement.month;
  return month == awarded || (is_rented_day(charge.run) && month == month_of_rented_day(charge.ended, awarded));
}

Status check_covered(const Claim& claim, const ClaimLine& line) {
  const auto agreement = in_month(line.charge.value.agreement, line.month);
  if (organisation_of(agreement.budget) != claim.voucher.value.organisation)
    return refusal(tr("it belongs to another organisation"));
  const bool is_in_time = may_count_in(line.month, line.charge.value) && agreement.month >= claim.first_month &&
                          agreement.month <= claim.last_month;
  if (is_in_time && applies_to(claim.voucher.value, agreement, line.is_billed())) return success();
  return refusal(tr("the voucher does not cover its model, month, currency or site"));
}

Result<std::map<RunKey, ClaimedRun>> subsidised_runs(const Claim& claim, const std::string& voucher,
                                                     const SiteName& origin, const ChargeReader& charges) {
  std::map<RunKey, ClaimedRun> runs;
  std::size_t lines = 0;
  ChargeQuery query{.filter = {.origin = origin, .organisation = claim.voucher.value.organisation}};
  do {
    auto page = charges.find(query);
    for (auto& row : page.rows) {
      const auto run = row.charge.value.run;
      const auto month = is_rented_day(run) ? row.month : row.charge.value.agreement.month;
      const bool is_wanted = runs.contains(run) || (month >= claim.first_month && month <= claim.last_month);
      if (row.subsidy.voucher != voucher || !is_wanted) continue;
      if (++lines > claim_lines_max) return refusal({ReasonCode::claim_too_large, {{"most", claim_lines_max}}});
      auto& kept = runs[run];  // after a restore, a run's refund may be stored before the run's own charge
      const auto place = row.charge.value.is_of_a_run() ? kept.begin() : kept.end();
      kept.insert(place, {std::move(row.charge), row.subsidy.amount,
                          claim.voucher.value.covers_margin ? row.margin : Amount{}, month});
    }
    query.cursor = page.next;
  } while (query.cursor != 0);
  return runs;
}

}  // namespace

const Bill* Claim::bill_with(const ChargeRef& charge) const {
  const auto after = bills.upper_bound(charge);
  if (after == bills.begin()) return nullptr;
  const auto& [first, bill] = *std::prev(after);
  return first.list == charge.list && charge.number <= bill.text.value.last ? &bill : nullptr;
}

Amount Claim::sum(bool billed) const {
  Amount parts;
  for (const auto& run : runs) {
    if (run.front().is_billed() == billed) parts += claimed_for(run);
  }
  return parts;
}

Amount claimed_for(const ClaimedRun& run) {
  Amount parts;
  for (const auto& line : run) parts += line.part;
  return parts;
}

Status check_run(const Claim& claim, const ClaimedRun& run, const Signatures& crypto) {
  const auto& first = run.front().charge.value;
  Amount cost, margin;
  for (const auto& line : run) {
    const auto& charge = line.charge.value;
    if (auto valid = check_signatures(claim, line, crypto); !valid) return valid;
    if (charge.is_of_a_run() != (&charge == &first) || charge.run != first.run || charge.agreement != first.agreement)
      return refusal(tr("its lines are not one charge and its corrections"));
    cost += charge.amount;
    margin += line.margin;
  }
  if (auto valid = check_covered(claim, run.front()); !valid) return valid;
  if (is_objected_to(claim, run.back().charge.value.id)) return refusal(tr("it is objected to, and not corrected"));
  const auto bought = std::min(cost, first.agreement.terms.most());
  const auto most = part_of_sale(claim.voucher.value, {bought, bought + margin});
  const auto asked = claimed_for(run);
  if (asked >= Amount{} && asked <= most) return success();
  return refusal(tr("it claims {}, and the voucher's percentage allows {}", format_amount(asked), format_amount(most)));
}

Result<Claim> make_claim(Claim claim, const SiteName& origin, const std::vector<BillView>& bills,
                         const ChargeReader& charges, const Signatures& crypto) {
  auto runs = subsidised_runs(claim, id_of(claim.voucher, crypto), origin, charges);
  if (!runs) return runs.error();
  for (const auto& view : bills) claim.bills[{view.list, view.bill.text.value.first}] = view.bill;
  std::set<const Bill*> needed;
  for (auto& [key, run] : *runs) {
    if (!check_run(claim, run, crypto)) {
      claim.waiting += claimed_for(run);
      continue;
    }
    for (const auto& line : run) {
      if (line.is_billed()) needed.insert(claim.bill_with(line.charge.value.id));
    }
    claim.runs.push_back(std::move(run));
  }
  std::erase_if(claim.bills, [&](const auto& each) { return !needed.contains(&each.second); });
  return claim;
}

}  // namespace hansa::billing
