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

// What an origin signs with an award. After a restore it knows its own awards by this.
struct AwardText {
  RunKey run;
  IdentityKey host_key;
  std::string user;
  Agreement agreement;  // without the signature

  HANSA_FIELDS(run, host_key, user, agreement)
};

// `award` still holds its signature.
bool is_awarded_by(const IdentityKey& origin, AwardText award, const Signatures& crypto);

inline constexpr std::size_t line_bytes_max = 256;
// UTF-8 without control characters, of 1 to line_bytes_max bytes.
bool is_one_line(const std::string& text);

ListId id_of(const ChargeList& list, const Signatures& crypto);
std::string name_of(const Bill& bill, const Signatures& crypto);

// Null until that owner has signed.
const BillAct* signature_of(const Bill& bill, bool by_host);
// Of its objections, or of its payments.
Amount sum_of(const Bill& bill, BillActKind kind);

// Its text and each act are signed by the site that may make them, and no objection that was signed for is missing.
bool is_authentic(const Bill& bill, const Signatures& crypto);

// Checks a bill's charges one by one, in order. The bill's hash covers them all, so their own signatures are not read.
class BillCheck {
 public:
  // Both outlive the check.
  BillCheck(const BillText& bill, const Signatures& crypto);

  // False when the charge does not follow the one before.
  bool add(const SignedCharge& charge);
  // All were added, and they give the bill's hash and sum.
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
