// BidResponder: what this site offers when another calls for bids.
//
// Free units are briefly reserved for the caller. If none are left, the site bids a later start instead of declining,
// and the caller decides. A caller may ask for a bid of each pool, and for its best later hour.
#pragma once

#include <optional>

#include "hansa/planner.hpp"
#include "hansa/ports/backend.hpp"
#include "hansa/ports/ids.hpp"
#include "protocol/controller/hosting/pool_offers.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/bidder.hpp"
#include "protocol/market/call_quota.hpp"

namespace hansa {

struct Billing;

class BidResponder {
 public:
  // `store` is this site's own. The other references must outlive this object.
  BidResponder(const ControllerOptions& options, const BackendAbilities& abilities, const StoreId& store,
               Planner& planner, Bidder& bidder, SitePolicy& policy, IdSource& ids, Billing& billing)
      : options_(options),
        abilities_(abilities),
        store_(store),
        planner_(planner),
        bidder_(bidder),
        policy_(policy),
        ids_(ids),
        billing_(billing) {}

  void step(Now now, const SiteName& from, const CallForBids& call, const SiteCondition& condition, Effects& out);
  // Whether a caller has just been offered no free units while some were held for another bid.
  bool has_turned_away(Instant now) const { return now < turned_away_until_; }

 private:
  std::optional<DeclineReason> why_no_bid(const SiteName& from, const CallForBids& m) const;
  bool can_hold_lease(const JobRequest& request) const;
  std::optional<Reason> keep_within_credit(const SiteName& from, Bid& bid);
  std::optional<StatedReason> complete(const SiteName& from, const CallForBids& m, Bid& bid);
  void add_bids(const PoolOffers& offers, const CallForBids& m, const PoolNames& only, std::vector<Bid>& bids);
  std::optional<Estimate> hold(const PoolOffers& offers, const CallForBids& m, const PoolNames& only,
                               std::vector<BidId>& ids);
  std::vector<BidId> queue(const PoolOffers& offers, const CallForBids& m, const Estimate& estimate, std::size_t count);
  bool takes_more(const PoolOffers& offers, const std::string& pool) const;

  const ControllerOptions& options_;
  BackendAbilities abilities_;
  StoreId store_;
  Planner& planner_;
  Bidder& bidder_;
  SitePolicy& policy_;
  IdSource& ids_;
  Billing& billing_;
  CallQuota quota_{options_.calls};
  Instant holds_until_ = Instant::min();  // when the newest hold ends
  Instant turned_away_until_ = Instant::min();
};

}  // namespace hansa
