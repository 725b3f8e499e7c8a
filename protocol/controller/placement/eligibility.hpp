// Eligibility: which sites could ever run a job, and what speaks against the others.
#pragma once

#include <optional>
#include <vector>

#include "hansa/planner.hpp"
#include "hansa/types/api.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/result.hpp"
#include "protocol/capacity/capacity_view.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/market/view.hpp"

namespace hansa {

class Eligibility {
 public:
  // All that is referred to outlives it.
  Eligibility(const ControllerOptions& options, const Planner& planner, const CapacityView& capacity,
              const MarketView& facts, const PeerDirectory& peers)
      : options_(options), planner_(planner), capacity_(capacity), facts_(facts), peers_(peers) {}

  std::optional<Reason> why_not_here(const JobRequest& request) const;
  bool fits_somewhere(const JobRequest& request) const;
  // The request, kept to the sites that have what its script needs. A need that no fitting site meets is passed over,
  // but a module only if the user sends the job away.
  Shared<JobRequest> narrowed(Shared<JobRequest> request, const ScriptNeeds& needs) const;
  // For a new job that hands its files on. Returns a warning that names the older sites at which it may run. If there
  // is none, the job also avoids those that join later.
  Reason settle_handing_on(Shared<JobRequest>& request) const;
  // For a new job that names no memory: notes what it would have here.
  void settle_memory(Shared<JobRequest>& request) const;
  // What such a job gets on each node of a pool, in MiB; 0: it has no limit there, or names its own.
  std::uint64_t usual_memory_in(const SiteName& site, const std::string& pool, const Shared<JobRequest>& request) const;
  // Of a job that names none: that of the first of its pools that this site has, else of the first pool that it fits,
  // else the request's own.
  Duration usual_time_limit(const JobRequest& request) const;
  // A request that no site could ever meet is refused, once this site can know.
  std::optional<Error> refuse(Now now, const JobRequest& request) const;
  // The same for what the job needs: the architecture of its programs, and its home where the submitter is strict.
  std::optional<Error> refuse_needs(Now now, const JobRequest& request, const ScriptNeeds& needs) const;
  // The request of a run in this pool of the own site.
  Shared<JobRequest> as_run_here(const Shared<JobRequest>& request, const std::string& pool_name) const;

 private:
  bool fits_elsewhere(const JobRequest& request) const;
  void keep_to_architectures(JobRequest& request, const ScriptNeeds& needs) const;
  bool keep_to_able_hosts(JobRequest& request, const ScriptNeeds& needs) const;
  void prefer_shared_environment(JobRequest& request, ScriptNeeds& needs) const;
  bool keep_near_files(JobRequest& request, ScriptNeeds needs) const;
  bool keep_near_modules(JobRequest& request, const ScriptNeeds& needs, bool is_overruled) const;
  bool add_label(JobRequest& request, const std::string& label) const;
  void add_one_label_of(JobRequest& request, const std::vector<std::string>& labels) const;
  std::vector<SiteName> sites_with(const JobRequest& request, const ScriptNeeds& needs) const;
  std::optional<Reason> why_not_there(const JobRequest& request, const SiteName& site, const SiteRecord& record) const;
  Reason reason_against(const JobRequest& request, const SiteName& site) const;
  std::vector<Reason> reasons_against(const JobRequest& request) const;

  const ControllerOptions& options_;
  const Planner& planner_;
  const CapacityView& capacity_;
  const MarketView& facts_;
  const PeerDirectory& peers_;
};

}  // namespace hansa
