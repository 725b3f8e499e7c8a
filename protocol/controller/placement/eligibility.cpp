#include "protocol/controller/placement/eligibility.hpp"

#include <algorithm>

#include "hansa/types/job.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/platform_user.hpp"
#include "messages/pools.hpp"
#include "protocol/market/admission.hpp"
#include "protocol/market/home_system.hpp"
#include "protocol/market/usual_memory.hpp"

namespace hansa {

std::optional<Reason> Eligibility::why_not_here(const JobRequest& request) const {
  if (auto declined = facts_.against_own_job(request)) return declined;
  return why_not(request, {.site = options_.site,
                           .is_self = true,
                           .region = options_.region,
                           .labels = options_.labels,
                           .pools = planner_.pools(),
                           .datasets = options_.datasets});
}

// Adds a required label to the request. Returns false, and adds nothing, if no site would be left.
bool Eligibility::add_label(JobRequest& request, const std::string& label) const {
  request.resources.labels.push_back(label);
  if (fits_somewhere(request)) return true;
  request.resources.labels.pop_back();
  return false;
}

// Requires one of the labels: one that this site has, or else the first that any site has.
void Eligibility::add_one_label_of(JobRequest& request, const std::vector<std::string>& labels) const {
  for (const auto& label : labels) {
    request.resources.labels.push_back(label);
    if (!why_not_here(request)) return;
    request.resources.labels.pop_back();
  }
  for (const auto& label : labels) {
    if (add_label(request, label)) return;
  }
}

// A default above the pool's maximum is lowered to it, so that no job is refused for a limit that its user never set.
Duration Eligibility::usual_time_limit(const JobRequest& request) const {
  const auto& resources = request.resources;
  const auto limit_in = [&](const Pool& pool) {
    const auto usual = pool.time_limit_usual > Duration{0} ? pool.time_limit_usual : resources.time_limit;
    return pool.time_limit_max > Duration{0} ? std::min(usual, pool.time_limit_max) : usual;
  };
  for (const auto& name : resources.pools) {
    for (const auto& pool : planner_.pools()) {
      if (pool.is_called(name)) return limit_in(pool);
    }
  }
  for (const auto& pool : planner_.pools()) {
    if (shape_in(pool, resources) || limit_passed_in(pool, resources).code == ReasonCode::above_pool_time)
      return limit_in(pool);
  }
  return resources.time_limit;
}

// Records the size of a node here, from which hosts derive the job's default memory. Organisations' jobs get none.
void Eligibility::settle_memory(Shared<JobRequest>& request) const {
  if (request->resources.per_node.memory_mib > 0) return;
  const bool is_of_organisation = is_platform_user(request->user);
  if (is_of_organisation || request->home->family_only) request = as_guest_of(request, options_.labels);
  if (!options_.names_home_node || is_of_organisation || why_not_here(*request)) return;
  const Pool* home = nullptr;
  for (const auto& pool : planner_.pools()) {
    if (!shape_in(pool, request->resources)) continue;
    if (home == nullptr || preference_of(pool, request->resources) < preference_of(*home, request->resources))
      home = &pool;
  }
  if (home != nullptr) request.edit().resources.home_node = home->per_node;
}

std::uint64_t Eligibility::usual_memory_in(const SiteName& site, const std::string& pool,
                                           const Shared<JobRequest>& request) const {
  const auto* other = site == options_.site ? nullptr : capacity_.find(site);
  const auto& pools = other != nullptr ? other->record.pools : planner_.pools();
  const auto found = std::ranges::find(pools, pool, &Pool::name);
  if (found == pools.end() || request->resources.per_node.memory_mib > 0) return 0;
  const auto there = other != nullptr ? as_guest_of(request, other->record.labels) : request;
  return shape_in(*found, there->resources).value_or(Shape{}).per_node.memory_mib;
}

// Why the job may not go to that site, or could not run there; nothing if it could.
std::optional<Reason> Eligibility::why_not_there(const JobRequest& request, const SiteName& site,
                                                 const SiteRecord& record) const {
  if (auto kept = facts_.why_not_sent(request, site)) return kept;
  return why_not_at(facts_, request, record);
}

bool Eligibility::fits_somewhere(const JobRequest& request) const {
  return !why_not_here(request) || fits_elsewhere(request);
}

bool Eligibility::fits_elsewhere(const JobRequest& request) const {
  const auto& others = capacity_.sites();
  return std::any_of(others.begin(), others.end(),
                     [&](const auto& other) { return !why_not_there(request, other.first, other.second.record); });
}

Reason Eligibility::reason_against(const JobRequest& request, const SiteName& site) const {
  if (site == options_.site) return {ReasonCode::against_here, {{"why", why_not_here(request).value_or(Reason())}}};
  if (auto kept = facts_.why_not_sent(request, site)) return *kept;
  if (const auto* other = capacity_.find(site)) {
    const auto why = why_not_there(request, site, other->record).value_or(Reason());
    return {ReasonCode::against_site, {{"site", site.value}, {"why", why}}};
  }
  return {peers_.knows(site) ? ReasonCode::pools_unknown : ReasonCode::site_unknown, {{"site", site.value}}};
}

// Returns why each site that the job names cannot run it. If it names none, the reasons cover this site, the others as
// a whole, and one near miss: a site that lacks only an ability, a driver, larger accelerators or a longer time limit.
std::vector<Reason> Eligibility::reasons_against(const JobRequest& request) const {
  const auto& named = request.wishes.sites;
  if (named.empty()) {
    const auto heard = capacity_.sites().size();
    const auto missing = heard < peers_.size() ? peers_.size() - heard : 0;
    const auto others = missing > 0 ? Reason(ReasonCode::no_other_site_yet, {{"known", heard}, {"missing", missing}})
                                    : Reason(ReasonCode::no_other_site, {{"known", heard}});
    std::vector reasons{reason_against(request, options_.site), others};
    auto plain = request;
    plain.wishes.host_labels.clear();
    plain.resources.card = {};
    plain.resources.time_limit = {};
    if (plain.resources.per_node.accelerators > 0) std::erase(plain.resources.labels, mounts_images_label);
    for (const auto& [site, other] : capacity_.sites()) {
      // A centre stands for whole regions, so the rule that closes the way there is worth telling.
      if (reasons.size() == 2 && (has_centre_label(other.record.labels) || !why_not_there(plain, site, other.record)))
        reasons.push_back(reason_against(request, site));
    }
    return reasons;
  }
  std::vector<Reason> reasons;
  for (const auto& site : named) reasons.push_back(reason_against(request, site));
  return reasons;
}

std::optional<Error> Eligibility::refuse(Now now, const JobRequest& request) const {
  if (fits_somewhere(request)) return std::nullopt;
  const bool knows_all = capacity_.sites().size() >= peers_.size();
  if (!knows_all && now.instant < peers_.last_added() + options_.know_peers_within) return std::nullopt;
  // A centre that has started anew shows no region until its outer peers have answered.
  const auto awaits_regions = [&](const auto& other) {
    return why_not_there(request, other.first, other.second.record).value_or(Reason()).code ==
           ReasonCode::centre_knows_no_region;
  };
  if (std::ranges::any_of(capacity_.sites(), awaits_regions)) return std::nullopt;
  return refusal(
      {ReasonCode::no_site_can, {{"resources", describe(request.resources)}, {"why", reasons_against(request)}}});
}

}  // namespace hansa
