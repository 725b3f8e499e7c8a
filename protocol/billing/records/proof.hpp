// What anybody can check of charges and bills, with public keys alone. `crypto` only hashes and verifies.
#pragma once

#include <string>
#include <string_view>

#include "hansa/ports/signatures.hpp"
#include "hansa/types/charges.hpp"

namespace hansa::billing {

inline constexpr std::string_view award_kind = "hansa/award/1:";
inline constexpr std::string_view charge_kind = "hansa/charge/1:";
inline constexpr std::string_view bill_kind = "hansa/bill/1:";
inline constexpr std::string_view bill_act_kind = "hansa/bill-act/1:";

// What an origin signs with an award. After a restore, it recognises its own awards by this signature.
struct AwardText {
  RunKey run;
  IdentityKey host_key;
  std::string user;
  Agreement agreement;  // without the signature

  HANSA_FIELDS(run, host_key, user, agreement)
};

// Verifies the origin's signature. Pass `award` with the signature still in its agreement.
bool is_awarded_by(const IdentityKey& origin, AwardText award, const Signatures& crypto);

inline constexpr std::size_t line_bytes_max = 256;
// Whether the text is UTF-8 without control characters, of 1 to line_bytes_max bytes.
bool is_one_line(const std::string& text);

ListId id_of(const ChargeList& list, const Signatures& crypto);
std::string name_of(const Bill& bill, const Signatures& crypto);

// The host's or the origin's signature on the bill; null until that owner has signed.
const BillAct* signature_of(const Bill& bill, bool by_host);
// The sum of the bill's objections, or of its payments.
Amount sum_of(const Bill& bill, BillActKind kind);

// Whether the text and each act are signed by the right site, and no objection that a signature names is missing.
bool is_authentic(const Bill& bill, const Signatures& crypto);

// Checks a bill's charges one by one, in order. The bill's hash covers them all, so their own signatures are not read.
class BillCheck {
 public:
  // Both arguments must outlive the check.
  BillCheck(const BillText& bill, const Signatures& crypto);

  // False when the charge does not follow the one before.
  bool add(const SignedCharge& charge);
  // Whether all charges were added, and they match the bill's hash and sum.
  bool is_complete() const;

 private:
  const BillText& bill_;
  const Signatures& crypto_;
  ChargeRef next_;
  ContentHash last_;
  Amount sum_;
};

std::string_view word_of(ChargeCause cause);  // "time_limit"
std::string_view word_of(ChargeFault fault);  // "beyond_terms"; empty for none

}  // namespace hansa::billing
