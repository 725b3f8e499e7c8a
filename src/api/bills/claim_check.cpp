// The checks that a voucher's issuer makes of correctly signed claims, since a platform can also sign a false claim.
#include "hansa/types/translation.hpp"
#include "protocol/billing/records/proof.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/bill_file.hpp"
#include "src/api/bills/claim_file.hpp"

namespace hansa::billing {

Status ClaimCheck::add(const Claim& claim) {
  if (const auto& key = claim.voucher.value.city_key; key != city_)
    return refusal(tr("its voucher was signed with another city's key, {}", to_hex(key)));
  for (const auto& [first, bill] : claim.bills) {
    const auto& list = bill.text.value.list;
    if (!hosts_.empty() && !hosts_.contains(list.host_key))
      return refusal(tr("no --host names the key of {}, {}", list.host.value, to_hex(list.host_key)));
  }
  std::size_t line = 1;
  for (const auto& run : claim.runs) {
    if (auto valid = add_run(claim, run); !valid)
      return refusal(tr("the run in line {}: {}", std::to_string(line), valid.error().text));
    line += run.size();
  }
  describe(claim);
  return success();
}

Status ClaimCheck::add_run(const Claim& claim, const ClaimedRun& run) {
  if (auto valid = check_run(claim, run, crypto_); !valid) return valid;
  const auto& first = run.front().charge.value;
  bool is_new = runs_.insert(first.run).second;
  for (const auto& line : run)
    is_new = charges_.emplace(line.charge.value.id, crypto_.hash(line.charge.bytes)).second && is_new;
  if (!is_new) return refusal(tr("it is claimed twice"));
  const auto year = year_of(run.front().month);
  auto& claimed = claimed_[{id_of(claim.voucher, crypto_), year}];
  claimed += claimed_for(run);
  const auto& cap = claim.voucher.value.cap;
  if (claimed <= cap.amount) return success();
  return refusal(tr("it passes the cap of {} for {}", format_money(cap), std::to_string(year)));
}

void ClaimCheck::describe(const Claim& claim) {
  const auto& voucher = claim.voucher.value;
  const auto money = [&](Amount amount) { return format_money({amount, voucher.cap.currency}); };
  verdict_.push_back(tr("the claim is valid: total {}, voucher {}, organisation {}, {} to {}",
                        money(rounded_to_cents(claim.sum(true) + claim.sum(false))), id_of(claim.voucher, crypto_),
                        voucher.organisation, format_month(claim.first_month), format_month(claim.last_month)));
  verdict_.push_back(tr("{} are for runs in bills that two owners have signed", money(claim.sum(true))));
  if (const auto rest = claim.sum(false); !rest.is_zero())
    verdict_.push_back(
        tr("{} are for runs without such a bill, as at the platform's own site: only the platform has signed them",
           money(rest)));
  Amount margin;
  for (const auto& run : claim.runs) {
    for (const auto& line : run) margin += line.margin;
  }
  if (!margin.is_zero())
    verdict_.push_back(tr("the costs include a margin of {}, which only the platform has signed", money(margin)));
  auto bills = nlohmann::json::array();
  for (const auto& [first, bill] : claim.bills) {
    verdict_.push_back(name_of(bill, crypto_) + ": " + signature_line(bill, true, !hosts_.empty()));
    bills.push_back({{"bill", name_of(bill, crypto_)}, {"signature", signature_json(bill, true, !hosts_.empty())}});
  }
  claims_.push_back({{"voucher", id_of(claim.voucher, crypto_)},
                     {"organisation", voucher.organisation},
                     {"currency", voucher.cap.currency},
                     {"total", format_amount(rounded_to_cents(claim.sum(true) + claim.sum(false)))},
                     {"without_bill", format_amount(claim.sum(false))},
                     {"bills", std::move(bills)}});
  if (hosts_.empty() && !claim.bills.empty())
    verdict_.push_back(tr("the hosts' keys come from the file: to know who signed, give each with --host"));
}

Status ClaimCheck::compare_with(std::istream& bill_file) {
  std::uint64_t differing = 0;
  std::uint64_t claimed = 0;
  const auto bill = read_bill(bill_file, crypto_, [&](const SignedCharge& charge) {
    const auto found = charges_.find(charge.value.id);
    const bool is_claimed = found != charges_.end();
    const bool is_left_out = !charge.value.is_of_a_run() && runs_.contains(charge.value.run);
    if (is_claimed ? found->second != crypto_.hash(charge.bytes) : is_left_out) differing = charge.value.id.number;
    claimed += is_claimed ? 1 : 0;
  });
  if (!bill) return bill.error();
  if (differing != 0)
    return refusal(
        tr("the claim leaves out or changes charge {} of this bill: ask for a new claim", std::to_string(differing)));
  verdict_.push_back(
      tr("the whole bill {} agrees; claimed lines in it: {}", name_of(*bill, crypto_), std::to_string(claimed)));
  if (!hosts_.contains(bill->text.value.list.host_key))
    verdict_.push_back(name_of(*bill, crypto_) + ": " + signature_line(*bill, true, false));
  return success();
}

}  // namespace hansa::billing
