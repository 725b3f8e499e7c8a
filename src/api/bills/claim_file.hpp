// A claim as the file that a platform signs and a city checks. The check needs no daemon and no secret.
#pragma once

#include <istream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "src/api/bills/claim.hpp"

namespace hansa::billing {

inline constexpr std::size_t claim_bytes_max = std::size_t{256} << 20;

// A change of its fields makes the files that cities keep invalid.
std::string claim_file(const Claim& claim, const Signatures& origin);
// Checks that the voucher, the bills and the file are as they were signed.
Result<Claim> read_claim_file(std::string bytes, const Signatures& crypto);

// The claims that a city checks together: no run counts twice among them, and no cap is passed.
class ClaimCheck {
 public:
  // Without `hosts`, any host's key counts. `crypto` outlives the check.
  ClaimCheck(const IdentityKey& city, std::set<IdentityKey> hosts, const Signatures& crypto)
      : city_(city), hosts_(std::move(hosts)), crypto_(crypto) {}

  Status add(const Claim& claim);
  // After the claims. A file of `hansa bill export` shows a charge that was swapped, or a refund that was left out.
  Status compare_with(std::istream& bill_file);
  // For people.
  const std::vector<std::string>& verdict() const { return verdict_; }
  // For programs: a list with the sums of each claim, and the hosts' signatures of its bills.
  const nlohmann::json& claims() const { return claims_; }

 private:
  Status add_run(const Claim& claim, const ClaimedRun& run);
  void describe(const Claim& claim);

  IdentityKey city_;
  std::set<IdentityKey> hosts_;
  const Signatures& crypto_;
  std::set<RunKey> runs_;
  std::map<ChargeRef, ContentHash> charges_;
  std::map<std::pair<std::string, std::int32_t>, Amount> claimed_;  // by voucher and year
  std::vector<std::string> verdict_;
  nlohmann::json claims_ = nlohmann::json::array();
};

}  // namespace hansa::billing
