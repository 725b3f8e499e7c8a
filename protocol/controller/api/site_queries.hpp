// SiteQueries: what the API tells of this site and of the others: the list of sites, the status, figures for /metrics.
#pragma once

#include <set>
#include <string>

#include "hansa/planner.hpp"
#include "hansa/types/api.hpp"
#include "protocol/controller/api/job_queries.hpp"
#include "protocol/controller/hosting/run_queue.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/placement/waiting_work.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/controller/tally.hpp"
#include "protocol/controller/trust/trust_service.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class SiteQueries {
 public:
  // The parts of the site that the queries read. All must outlive this object.
  struct Sources {
    const SiteCondition& condition;
    const std::set<SiteName>& links;  // who is connected now
    const Membership& membership;
    const TrustService& trust;
    const PeerDirectory& peers;
    const Origin& origin;
    const Host& host;
    const RunQueue& queue;
    const JobQueries& jobs;
    const Tally& tally;
    Planner& planner;
    const WaitingWork& waiting;
  };
  SiteQueries(const ControllerOptions& options, const StoreId& store, const BackendAbilities& abilities,
              const Sources& sources)
      : options_(options), store_(store), abilities_(abilities), of_(sources) {}

  // The digests of this site's pools, as it announces them to other sites.
  std::vector<PoolDigest> own_pools(Now now) const;
  SiteList list(Now now) const;
  SiteStatus status(Now now) const;
  SiteFigures figures(Now now) const;

 private:
  const ControllerOptions& options_;
  StoreId store_;
  const BackendAbilities& abilities_;
  Sources of_;

  void count_runs(Now now, SiteFigures& figures) const;
};

}  // namespace hansa
