// A claim: what a platform asks of a city for one voucher, with the proof of each run.
//
// The origin's signature of the award binds a run to the organisation's budget. The host's signature binds the amount
// to a number in its list, and both owners' signatures bind that number to a bill. So a claim needs no charge of any
// other company. A run without a bill has only the origin's word.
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
  Amount part;                                 // the voucher's
  Amount margin{};                             // by the platform's word; only where the voucher covers it
  Month month = charge.value.agreement.month;  // in which it was booked; a rented day has its own

  bool is_billed() const { return !charge.value.agreement.signature.is_zero(); }
};
// A run's charge, and then its corrections. It is claimed whole or not at all.
using ClaimedRun = std::vector<ClaimLine>;

struct Claim {
  Signed<Voucher> voucher;
  Month first_month = 0;  // of the awards
  Month last_month = 0;
  std::map<ChargeRef, Bill> bills;  // by their first charges
  std::vector<ClaimedRun> runs;
  Amount waiting;  // for runs that are left out, because they have no proof yet

  // Null when no bill has this charge.
  const Bill* bill_with(const ChargeRef& charge) const;
  // Of the runs with a bill, or of those without.
  Amount sum(bool billed) const;
};

Amount claimed_for(const ClaimedRun& run);
// The claim's bills must be authentic. `run` is not empty.
Status check_run(const Claim& claim, const ClaimedRun& run, const Signatures& crypto);

// Adds to a claim with a voucher and months all runs that pass check_run(), and their bills.
Result<Claim> make_claim(Claim claim, const SiteName& origin, const std::vector<BillView>& bills,
                         const ChargeReader& charges, const Signatures& crypto);

}  // namespace hansa::billing
