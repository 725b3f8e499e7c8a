// Eligibility: keeps a job to the sites that have what it needs, and refuses it where none has.
#include <algorithm>

#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/variants.hpp"
#include "messages/lending.hpp"
#include "protocol/controller/placement/eligibility.hpp"

namespace hansa {
namespace {

// A site declares a folder that it shares with others by the label "path:/data".
bool declares_path(const std::vector<std::string>& labels, const std::string& path) {
  return std::ranges::any_of(labels, [&](const auto& label) { return path_is_within("path:" + path, label); });
}

bool is_sent_away(const PlacementWishes& wishes, const SiteName& home) {
  return std::ranges::count(wishes.excluded, home) > 0 ||
         (!wishes.sites.empty() && std::ranges::count(wishes.sites, home) == 0);
}

bool overrules_needs(const JobRequest& request, const ScriptNeeds& needs, const SiteName& home) {
  return needs.travel == TravelWish::always || is_sent_away(request.wishes, home);
}

bool is_tied(const ScriptNeeds& needs) {
  return needs.home || !needs.paths.empty() || !needs.host_labels.empty() || !needs.modules.empty() ||
         needs.lacks_evidence;
}

JobRequest without_environment(JobRequest request) {
  std::erase_if(request.volumes, [](const Volume& volume) { return volume.kind == VolumeKind::environment; });
  if (request.volumes.empty()) std::erase(request.wishes.host_labels, volumes_label);
  return request;
}

}  // namespace

std::vector<SiteName> Eligibility::sites_with(const JobRequest& request, const ScriptNeeds& needs) const {
  std::vector<SiteName> sites;
  if (!why_not_here(request)) sites.push_back(options_.site);
  if (needs.home) return sites;
  for (const auto& [site, other] : capacity_.sites()) {
    const auto& record = other.record;
    if (has_centre_label(record.labels)) continue;  // a list of sites can't name those behind it
    const auto is_there = [&](const std::string& path) { return declares_path(record.labels, path); };
    if (std::ranges::all_of(needs.paths, is_there) && !why_not_there(request, site, record)) sites.push_back(site);
  }
  return sites;
}

// If the script's programs rule out every site, a job that names a pool here stays here: it may recompile them first.
void Eligibility::keep_to_architectures(JobRequest& request, const ScriptNeeds& needs) const {
  if (needs.architectures.empty()) return;
  auto kept = request;
  auto& allowed = kept.resources.architectures;
  if (allowed.empty()) allowed = needs.architectures;
  std::erase_if(allowed, [&](const auto& name) { return std::ranges::count(needs.architectures, name) == 0; });
  if (allowed.empty()) return;  // the request names other architectures, and overrules the script
  if (!fits_somewhere(kept) && !why_not_here(request) && !request.resources.pools.empty()) {
    request.wishes.sites = {options_.site};
  } else {
    request = std::move(kept);
  }
}

// Drops the copy of the job's software environment if another site has those folders on a shared file system.
void Eligibility::prefer_shared_environment(JobRequest& request, ScriptNeeds& needs) const {
  auto shared = needs;
  for (const auto& volume : request.volumes) {
    if (volume.kind != VolumeKind::environment) continue;
    if (path_is_within(volume.mount, request.home->folder)) return;  // the copy of the job's folder would hide it
    shared.paths.push_back(volume.mount);
  }
  if (shared.paths.size() == needs.paths.size()) return;
  auto lighter = without_environment(request);
  if (const auto sites = sites_with(lighter, shared); sites.empty() || sites.back() == options_.site) return;
  std::erase(shared.host_labels, mounts_environments_label);
  request = std::move(lighter);
  needs = std::move(shared);
}

// Adds the host labels that the script needs. If no site would be left, it drops the environment and returns false.
bool Eligibility::keep_to_able_hosts(JobRequest& request, const ScriptNeeds& needs) const {
  if (needs.host_labels.empty()) return true;
  auto kept = request;
  // Put the new labels first: a user is told only the first label that a host lacks, and these explain the most.
  kept.wishes.host_labels.insert(kept.wishes.host_labels.begin(), needs.host_labels.begin(), needs.host_labels.end());
  auto lighter = without_environment(request);
  const bool can_stay = needs.travel != TravelWish::always && !why_not_here(kept);
  const bool is_kept = can_stay || fits_elsewhere(kept) || !fits_elsewhere(lighter);
  request = std::move(is_kept ? kept : lighter);
  return is_kept;
}

// Restricts the job to sites with its environment modules. Returns false if it may start where one is missing.
bool Eligibility::keep_near_modules(JobRequest& request, const ScriptNeeds& needs, bool is_overruled) const {
  if (needs.modules.empty()) return true;
  auto kept = request;
  const auto are_among = [&](const std::vector<std::string>& labels) {
    const auto is_met = [&](const std::string& label) { return labels_meet(labels, {label}); };
    return std::ranges::all_of(needs.modules,
                               [&](const auto& name) { return std::ranges::any_of(labels_for_module(name), is_met); });
  };
  const bool has_unannounced = !is_overruled && !is_platform_user(request.user) && !why_not_here(request) &&
                               are_among(options_.own_modules) && !are_among(options_.labels);
  const auto add = [&](const std::string& label) {
    if (!has_unannounced) return add_label(kept, label);
    kept.wishes.host_labels.push_back(label);
    if (fits_elsewhere(kept)) return true;
    kept.wishes.host_labels.pop_back();
    return false;
  };
  std::vector<std::string> missing;
  for (const auto& name : needs.modules) {
    if (std::ranges::none_of(labels_for_module(name), add)) missing.push_back(module_label(name));
  }
  if (is_overruled) {
    for (const auto& label : missing) add(label.substr(0, label.find('=')));  // accept any version
  } else if (!missing.empty() && !why_not_here(request)) {
    request.wishes.sites = {options_.site};
    return true;
  } else {
    std::ranges::copy(missing, std::back_inserter(kept.wishes.host_labels));
  }
  request = std::move(kept);
  return missing.empty() || !is_overruled;
}

// Keeps the job to sites that have its files. Returns false if no site that fits the job has all that it needs.
bool Eligibility::keep_near_files(JobRequest& request, ScriptNeeds needs) const {
  prefer_shared_environment(request, needs);
  const bool has_able_hosts = keep_to_able_hosts(request, needs);
  if (!needs.home && needs.paths.empty()) return has_able_hosts;
  auto sites = sites_with(request, needs);
  if (sites.empty()) return false;
  request.wishes.sites = std::move(sites);
  return has_able_hosts;
}

// A partition such as "cn/west:cpux4", which sinfo lists for a centre's sum, stands for its region. Returns nothing
// for a job that names a region itself, or any partition but the sums of one region.
std::optional<std::string> Eligibility::region_of_named_sums(const JobRequest& request) const {
  const auto& named = request.resources.pools;
  if (named.empty() || !request.wishes.region.empty()) return std::nullopt;
  auto region = region_of_summed_pool(named.front());
  const auto is_sum_there = [&](const std::string& name) {
    return name.starts_with(region + ':') && std::ranges::any_of(capacity_.sites(), [&](const auto& other) {
             const auto& record = other.second.record;
             return has_centre_label(record.labels) && std::ranges::contains(record.pools, name, &Pool::name);
           });
  };
  return std::ranges::all_of(named, is_sum_there) ? std::optional(std::move(region)) : std::nullopt;
}

Shared<JobRequest> Eligibility::narrowed(Shared<JobRequest> request, const ScriptNeeds& needs) const {
  if (auto region = region_of_named_sums(*request)) request.edit().wishes.region = std::move(*region);
  const bool asks_of_host = needs.pmi || !needs.features.empty() || !needs.provisions.empty();
  if (!asks_of_host && !is_tied(needs) && needs.architectures.empty() && !request->home->in_place) return request;
  auto narrower = *request;
  auto left = needs;
  rely_on_system(narrower, left);
  keep_to_architectures(narrower, needs);
  const bool has_files = is_tied(needs) && keep_near_files(narrower, left);
  const bool has_modules = keep_near_modules(narrower, left, overrules_needs(*request, needs, options_.site));
  for (const auto& choice : needs.features) add_one_label_of(narrower, choice);
  if (needs.pmi) add_label(narrower, "pmi");
  rely_on_misses(narrower, left);
  const bool fits_here = !why_not_here(narrower);
  if (!needs.provisions.empty() && fits_here) narrower.wishes.provisions = needs.provisions;
  if (left.lacks_evidence && fits_here) narrower.wishes.sites = {options_.site};
  if (has_files && has_modules && (fits_here || !left.lacks_evidence))
    narrower.home.edit().options.edit().needs_met = true;
  if (narrower.home->in_place && !fits_here) narrower.home.edit().in_place = false;
  return narrower == *request ? request : Shared<JobRequest>(std::move(narrower));
}

Reason Eligibility::settle_handing_on(Shared<JobRequest>& request) const {
  const auto hands_on = [](const std::vector<std::string>& labels) { return labels_meet(labels, {hands_on_label}); };
  if (!request->hands_files_on() || !hands_on(options_.labels)) return {};
  std::string older;
  for (const auto& [site, other] : capacity_.sites()) {
    if (!hands_on(other.record.labels) && !why_not_there(*request, site, other.record))
      older += (older.empty() ? "" : ", ") + site.value;
  }
  if (!older.empty()) return {ReasonCode::older_hosts_keep_less, {{"sites", older}}};
  if (!hands_on(request->wishes.host_labels)) request.edit().wishes.host_labels.emplace_back(hands_on_label);
  return {};
}

std::optional<Error> Eligibility::refuse_needs(Now now, const JobRequest& request, const ScriptNeeds& needs) const {
  const auto region = region_of_named_sums(request);
  if (!region && !is_tied(needs) && needs.architectures.empty()) return refuse(now, request);
  auto narrower = request;
  if (region) narrower.wishes.region = *region;
  auto left = needs;
  rely_on_system(narrower, left);
  keep_to_architectures(narrower, needs);
  const bool is_met = keep_near_files(narrower, left);
  const bool is_overruled = overrules_needs(request, needs, options_.site);
  keep_near_modules(narrower, left, is_overruled);
  if (auto error = refuse(now, narrower)) return error;
  if (is_met || !needs.strict || is_overruled) return std::nullopt;
  return refusal({ReasonCode::needs_its_home,
                  {{"finding", needs.finding},
                   {"resources", describe(request.resources)},
                   {"why", why_not_here(narrower).value_or(Reason())}}});
}

// A run that works directly on its user's files needs no volumes for its mounts or its environment.
Shared<JobRequest> Eligibility::as_run_here(const Shared<JobRequest>& request, const std::string& pool_name) const {
  const auto& pools = planner_.pools();
  auto pool = std::ranges::find(pools, pool_name, &Pool::name);
  if (pool == pools.end())
    pool =
        std::ranges::find_if(pools, [&](const Pool& each) { return shape_in(each, request->resources).has_value(); });
  auto chosen = pool == pools.end() ? request : as_run_in(request, *pool);
  const auto& home = *request->home;
  const bool sees_files = home.sees_users_files();
  if (sees_files && home.mounts_files()) std::erase_if(chosen.edit().volumes, is_mount_volume);
  if (sees_files || !labels_meet(options_.labels, {mounts_environments_label})) return without_environment(*chosen);
  return chosen;
}

}  // namespace hansa
