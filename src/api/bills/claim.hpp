// A claim: the subsidy that a platform asks of a city government under one of its vouchers, with proof of each run.
//
// The origin's signature of the award binds a run to the organisation's budget. The host's signature binds the amount
// to a number in its list, and both owners' signatures bind that number to a bill. So a claim needs no charge of any
// other company. For a run without a bill, the origin's signature is the only proof.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/ports/charge_reader.hpp"
#include "hansa/ports/signatures.hpp"
#include "hansa/types/billing_api.hpp"

namespace hansa::billing {

inline constexpr std::size_t claim_lines_max = 50'000;

struct ClaimLine {
  SignedCharge charge;
  Amount part;                                 // what the voucher pays of this charge
  Amount margin{};                             // the platform's markup, by its own account; 0 unless subsidised
  Month month = charge.value.agreement.month;  // when it was booked; a rented day counts in its own month

  bool is_billed() const { return !charge.value.agreement.signature.is_zero(); }
};
// A run's charge, and then its corrections. It is claimed whole or not at all.
using ClaimedRun = std::vector<ClaimLine>;

struct Claim {
  Signed<Voucher> voucher;
  Month first_month = 0;  // the claim covers runs awarded from this month to last_month
  Month last_month = 0;
  std::map<ChargeRef, Bill> bills;  // keyed by the first charge of each bill
  std::vector<ClaimedRun> runs;
  Amount waiting;  // the subsidy for runs that are left out because they have no proof yet

  const Bill* bill_with(const ChargeRef& charge) const;
  // The amount claimed for the runs that have a bill (`billed`), or for the runs that have none.
  Amount sum(bool billed) const;
};

Amount claimed_for(const ClaimedRun& run);
// The caller must have verified the signatures of the claim's bills. `run` must not be empty.
Status check_run(const Claim& claim, const ClaimedRun& run, const Signatures& crypto);

// `claim` comes with its voucher and months set. Adds all runs that pass check_run(), and their bills.
Result<Claim> make_claim(Claim claim, const SiteName& origin, const std::vector<BillView>& bills,
                         const ChargeReader& charges, const Signatures& crypto);

}  // namespace hansa::billing
