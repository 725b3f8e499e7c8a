// The file in which a platform claims subsidies from a city government. Checking it needs no daemon and no secret.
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

// Do not change the file's fields: the files that cities already keep would become invalid.
std::string claim_file(const Claim& claim, const Signatures& origin);
// Checks that the voucher, the bills and the file are as they were signed.
Result<Claim> read_claim_file(std::string bytes, const Signatures& crypto);

// Checks all claims on one issuer's vouchers: no run may be claimed twice, and no voucher's cap may be exceeded.
class ClaimCheck {
 public:
  // If `hosts` is empty, any host's key is accepted. `crypto` must outlive the check.
  ClaimCheck(const IdentityKey& city, std::set<IdentityKey> hosts, const Signatures& crypto)
      : city_(city), hosts_(std::move(hosts)), crypto_(crypto) {}

  Status add(const Claim& claim);
  // Compares the added claims with a file of `hansa bill export`, to find a swapped charge or an omitted refund.
  Status compare_with(std::istream& bill_file);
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
