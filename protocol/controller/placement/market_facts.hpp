// MarketFacts: answers the market's questions about this site's links, queue and policy, and its peers' reputation.
#pragma once

#include <optional>

#include "hansa/planner.hpp"
#include "hansa/types/closed_port.hpp"
#include "protocol/controller/placement/model_speeds.hpp"
#include "protocol/controller/placement/own_load.hpp"
#include "protocol/controller/placement/promise_tracker.hpp"
#include "protocol/controller/placement/transfer_speeds.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/market/view.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

struct Billing;

class MarketFacts final : public MarketView {
 public:
  // `links`: the sites that are connected now. All arguments must outlive this object.
  MarketFacts(const SiteName& self, const ModelSpeeds& models, const Membership& membership,
              const TransferSpeeds& speeds, const OwnLoad& load, const PromiseTracker& promises,
              const SitePolicy& policy, const Origin& origin, const Host& host, Planner& planner, Billing& billing,
              const SystemGuard* systems, const ClosedPorts& closed_ports)
      : self_(self),
        models_(models),
        membership_(membership),
        speeds_(speeds),
        load_(load),
        promises_(promises),
        policy_(policy),
        origin_(origin),
        host_(host),
        planner_(planner),
        billing_(billing),
        systems_(systems),
        closed_ports_(closed_ports) {}

  LinkFacts link(const SiteName& site) const override;
  std::uint64_t bandwidth_to(const SiteName& site, WallTime at) const override {
    return policy_.bandwidth_to(site, at);
  }
  bool isolated() const override { return membership_.isolated(); }
  std::optional<Instant> home_start(const JobId& job, Instant now) override;
  std::optional<Reason> against_own_job(const JobRequest& request) const override {
    return policy_.against_own_job(request);
  }
  std::optional<Reason> why_not_sent(const JobRequest& request, const SiteName& site) const override;
  std::optional<Reason> why_no_files(const JobRequest& request, const SiteName& site) const override;
  bool may_have_system(const JobSystem& system, const SiteName& site) const override {
    return systems_ != nullptr && systems_->may_send(system, site);
  }
  std::optional<Reason> why_not_sent_behind(const JobRequest& request, const SiteName& centre,
                                            const std::string& region) const override {
    return policy_.why_not_sent_behind(request, centre, region);
  }
  bool may_have_system_in(const std::string& region) const override {
    return systems_ != nullptr && systems_->may_send_behind_centre(region);
  }
  std::optional<Reason> why_not_paid(Now now, const Call& call, const SiteName& site, const Bid& bid) override;
  bool resells(const JobRequest& request) const override;
  double selling_price(const JobRequest& request, const HomeOffer& offer) const override;
  std::uint32_t moves_of(const JobId& job) const override { return promises_.moves_of(job); }
  std::uint32_t load_with(const JobRequest& request) const override { return load_.percent_with(request); }
  Shared<ShareClaim> claim_for(Instant now, const JobRequest& request) const override {
    return policy_.shares().claim_for(now, request);
  }
  ShareId owner_of(const JobRequest& request) const override { return policy_.shares().own(request); }
  bool goes_before(ShareId first, ShareId second, Instant now) const override {
    return policy_.shares().goes_before(first, second, now);
  }
  Duration expected_delay(const SiteName& site, Instant now) const override;
  std::vector<ModelSpeed> speeds_of(const JobRequest& request) const override;
  double tasks_behind(const JobId& job) const override;

 private:
  const SiteName& self_;
  const ModelSpeeds& models_;
  const Membership& membership_;
  const TransferSpeeds& speeds_;
  const OwnLoad& load_;
  const PromiseTracker& promises_;
  const SitePolicy& policy_;
  const Origin& origin_;
  const Host& host_;
  Planner& planner_;
  Billing& billing_;
  const SystemGuard* systems_;
  const ClosedPorts& closed_ports_;
};

}  // namespace hansa
