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
  // The arguments that are passed by reference must outlive this object.
  Eligibility(const ControllerOptions& options, const Planner& planner, const CapacityView& capacity,
              const MarketView& facts, const PeerDirectory& peers)
      : options_(options), planner_(planner), capacity_(capacity), facts_(facts), peers_(peers) {}

  std::optional<Reason> why_not_here(const JobRequest& request) const;
  bool fits_somewhere(const JobRequest& request) const;
  // Restricts the request to the sites that have what its script needs. A need that no fitting site meets is ignored. A
  // missing environment module is ignored only if the user insists that the job runs at another site.
  Shared<JobRequest> narrowed(Shared<JobRequest> request, const ScriptNeeds& needs) const;
  // Call it for a new job whose runs pass files on to the next run, which older releases cannot do. Returns a warning
  // that names such older sites if the job may run at any. Else it keeps the job from older sites that join later.
  Reason settle_handing_on(Shared<JobRequest>& request) const;
  // For a new job without --mem: records in the request how much memory it would get at this site.
  void settle_memory(Shared<JobRequest>& request) const;
  // The memory that a job without --mem gets on each node of a pool, in MiB. 0: no limit there, or it names its own.
  std::uint64_t usual_memory_in(const SiteName& site, const std::string& pool, const Shared<JobRequest>& request) const;
  // The time limit for a job that names none. It is the default of the first of its pools that this site has, else of
  // the first pool that it fits, else the request's own value.
  Duration usual_time_limit(const JobRequest& request) const;
  // Refuses a request that no site could ever meet, once this site has heard its peers or waited long enough.
  std::optional<Error> refuse(Now now, const JobRequest& request) const;
  // Like refuse(), but with the script's needs. With `needs.strict`, it also refuses a job whose needs no site meets.
  std::optional<Error> refuse_needs(Now now, const JobRequest& request, const ScriptNeeds& needs) const;
  // The request as it applies to a run in this pool of this site: one variant, and only the volumes that it needs.
  Shared<JobRequest> as_run_here(const Shared<JobRequest>& request, const std::string& pool_name) const;

 private:
  bool fits_elsewhere(const JobRequest& request) const;
  std::optional<std::string> region_of_named_sums(const JobRequest& request) const;
  void rely_on_system(JobRequest& request, ScriptNeeds& needs) const;
  void rely_on_misses(JobRequest& request, ScriptNeeds& needs) const;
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
