// RulePolicy: what the operator's rules mean.
//
// Rules are asked in the order of the file, as a door-keeper reads a list: the first of which every condition holds
// decides; what none decides is as `otherwise` says. Then the shares: a guest whom the rules take in still has to fit
// into what the pool has for guests. A decline names the rule that came closest, and what about it did not hold, so
// that whoever reads it knows what would.
#pragma once

#include <memory>

#include "src/scheduling/policy/rules.hpp"

namespace hansa {

class RulePolicy final : public Policy {
 public:
  explicit RulePolicy(PolicyRules rules) : rules_(std::move(rules)) {}

  GuestRuling on_guest(const GuestAsk& ask) const override;
  SendRuling on_send(const SendAsk& ask) const override;
  SystemRule system_rule() const override { return rules_.system; }
  bool opts_into_centres() const override { return rules_.through_centres; }
  std::optional<Reason> against_own_image(const JobRequest& request) const override;
  UserLimits limits_of(std::string_view user) const override;
  double weight_of(ShareKind kind, std::string_view name) const override;
  bool lets_organisations_share_account() const override;
  std::string account_of(const SiteName& origin, std::string_view user) const override;
  bool may_reach(const SiteName& origin, std::string_view user) const override;
  bool rules_only_reach() const override;
  GuestRights rights_of(const SiteName& origin, std::string_view user) const override;
  std::optional<GuestNetwork> network_of(const SiteName& origin, std::string_view user) const override;
  double price_of(const Pool& pool) const override;
  bool has_price(const Pool& pool) const override;
  bool names_prices() const override;
  double public_price(const Pool& pool, WallTime start, Duration length) const override;
  double own_price(const Pool& pool, WallTime start, Duration length) const override;
  std::vector<WallTime> price_changes(WallTime from, WallTime until) const override;
  std::uint64_t bandwidth_max(const SiteName& peer, WallTime at) const override;
  std::optional<std::int64_t> credit_limit(const SiteName& origin) const override;
  std::optional<std::int64_t> descendants_cost_max() const override { return rules_.descendants_cost_max; }
  std::optional<LendTerms> lending_in(const Pool& pool, const LoanWish& wish) const override;
  bool lends() const override { return !rules_.lend.empty(); }

  const PolicyRules& rules() const { return rules_; }

 private:
  double loan_factor(const GuestAsk& ask) const;
  double usual_price(const GuestAsk& ask) const;
  GuestRuling ruling_of(const GuestRule& rule, const GuestAsk& ask) const;
  GuestRuling without_rule(const GuestAsk& ask) const;
  void hold_to_shares(const GuestAsk& ask, const GuestRule* rule, GuestRuling& ruling) const;

  PolicyRules rules_;
};

}  // namespace hansa
