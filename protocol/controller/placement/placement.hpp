// Placement: owns and wires the state machines that find a place for each job of this site.
#pragma once

#include "hansa/score.hpp"
#include "protocol/controller/placement/deadlines.hpp"
#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/controller/placement/home_offers.hpp"
#include "protocol/controller/placement/market_facts.hpp"
#include "protocol/controller/placement/own_load.hpp"
#include "protocol/controller/placement/placer.hpp"
#include "protocol/controller/placement/promise_tracker.hpp"
#include "protocol/controller/placement/quotes.hpp"
#include "protocol/controller/placement/transfer_speeds.hpp"

namespace hansa {

struct Placement {
  // `links`: the sites that are connected now. All references must outlive this object.
  Placement(const ControllerOptions& options, const SiteCondition& condition, const Membership& membership,
            const PeerDirectory& peers, const SitePolicy& policy, const Score& score, Rng rng, Planner& planner,
            CapacityView& capacity, PromiseTracker& promises, Origin& origin, Host& host, Billing& billing)
      : speeds(options.site, host, origin),
        load(planner, origin),
        facts(options.site, models, membership, speeds, load, promises, policy, origin, host, planner, billing,
              options.systems, condition.closed_ports),
        market(options.site, options.market, score, capacity, facts, rng),
        eligibility(options, planner, capacity, facts, peers),
        home(options, condition, eligibility, policy, load, market, planner),
        deadlines(options, condition, origin),
        placer(options, membership, eligibility, policy, home, deadlines, load, promises, market, origin, host,
               billing),
        quotes(market, home, billing, eligibility) {}
  Placement(const Placement&) = delete;
  Placement& operator=(const Placement&) = delete;

  TransferSpeeds speeds;
  ModelSpeeds models;
  OwnLoad load;
  MarketFacts facts;
  Market market;
  Eligibility eligibility;
  HomeOffers home;
  Deadlines deadlines;
  Placer placer;
  Quotes quotes;
};

}  // namespace hansa
