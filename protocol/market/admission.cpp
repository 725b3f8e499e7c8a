#include "protocol/market/admission.hpp"

#include <algorithm>

#include "hansa/types/architecture.hpp"
#include "hansa/types/dataset_link.hpp"
#include "hansa/types/datasets.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/pod_images.hpp"
#include "hansa/types/provisions.hpp"
#include "hansa/types/site_abilities.hpp"
#include "messages/access.hpp"
#include "messages/images.hpp"
#include "messages/systems.hpp"
#include "protocol/billing/rentals/rented_runs.hpp"
#include "protocol/market/usual_memory.hpp"

namespace hansa {
namespace {

bool contains(const std::vector<SiteName>& sites, const SiteName& site) {
  return std::find(sites.begin(), sites.end(), site) != sites.end();
}

std::optional<Reason> too_far(Duration within, const SiteFacts& facts) {
  if (within <= Duration{0} || facts.is_self) return std::nullopt;
  if (facts.rtt <= Duration{0}) return Reason(ReasonCode::distance_unknown, {{"within_s", within}});
  if (facts.rtt <= within) return std::nullopt;
  return Reason(ReasonCode::too_far, {{"round_trip_s", facts.rtt}, {"within_s", within}});
}

std::string missing_label(const SiteFacts& facts, const std::vector<std::string>& wanted) {
  for (const auto& label : wanted) {
    if (!labels_meet(facts.labels, {label})) return label;
  }
  return {};
}

Reason lacking_ability(const std::string& label) {
  if (label.starts_with(mpi_prefix)) return {ReasonCode::host_gives_no_ranks, {{"label", label}}};
  if (label == checks_provisions_label) return ReasonCode::host_checks_no_provisions;
  if (label == isolates_label) return ReasonCode::host_cannot_isolate;
  if (label == sandbox_label) return ReasonCode::host_has_no_sandbox;
  if (label == lists_programs_label) return ReasonCode::host_lists_no_programs;
  if (label.starts_with(cpu_level_label)) return ReasonCode::host_has_older_cpu;
  if (label == merges_label) return ReasonCode::host_cannot_merge;
  if (label == mounts_folder_label || label == mounts_environments_label) return ReasonCode::host_cannot_mount;
  if (!label.starts_with(glibc_label) && !label.starts_with(interpreter_prefix))
    return {ReasonCode::label_missing, {{"label", label}}};
  return {ReasonCode::host_lacks_software, {{"software", label.substr(label.rfind(':') + 1)}}};
}

// Of a pool that would fit but for its accelerators' memory or driver.
std::optional<Reason> against_cards(const std::vector<Pool>& pools, const ResourceRequest& resources) {
  auto on_any_card = resources;
  on_any_card.card = {};
  const bool has_image = std::erase(on_any_card.labels, mounts_images_label) > 0;
  std::optional<Reason> found;
  for (const auto& pool : pools) {
    if (!shape_in(pool, on_any_card)) continue;
    if (has_image && std::ranges::count(pool.lacks, mounts_images_label) > 0)
      return Reason(ReasonCode::driver_not_found, {{"vendor", pool.model}});
    if (!has_card_memory(pool, resources)) {
      found = Reason(ReasonCode::cards_too_small, {{"gib", (resources.card->memory_mib + 1'023) / 1'024}});
    } else if (!has_driver_for(pool, resources)) {
      const auto needed = std::ranges::max(resources.card->cuda, {}, &CudaNeed::version).version;
      return Reason(ReasonCode::driver_too_old,
                    {{"needed", cuda_version_text(needed)}, {"served", cuda_version_text(pool.card.cuda)}});
    }
  }
  return found;
}

// A job without accelerators enters a pool that has them only by name: whoever did not know that can still name it.
Reason no_pool(const std::vector<Pool>& pools, const ResourceRequest& resources) {
  if (const auto reason = against_limits(pools, resources)) return *reason;
  if (const auto reason = against_cards(pools, resources)) return *reason;
  auto anywhere = resources;
  anywhere.architectures.clear();
  for (auto& variant : anywhere.variants) variant.architectures.clear();
  for (const auto& pool : pools) {
    if (shape_in(pool, anywhere) && !shape_in(pool, resources))
      return {ReasonCode::other_architecture,
              {{"pool", pool.name}, {"architecture", std::string(architecture_of(pool))}}};
    if (!pool.has_accelerators()) continue;
    auto by_name = resources;
    by_name.pools = {pool.name};
    if (!shape_in(pool, by_name)) continue;
    return {ReasonCode::pool_only_by_name, {{"pool", pool.name}}};
  }
  return ReasonCode::no_pool_fits;
}

bool lacks_memory_of_home(const ResourceRequest& resources, const SiteFacts& facts) {
  if (facts.is_self || resources.home_node.memory_mib == 0 || !gets_memory_share(resources, facts.labels)) return false;
  auto as_guest = resources;
  as_guest.memory_by_share = true;
  return std::ranges::none_of(facts.pools, [&](const Pool& pool) { return shape_in(pool, as_guest).has_value(); });
}

}  // namespace

std::optional<Reason> against_limits(const std::vector<Pool>& pools, const ResourceRequest& resources) {
  for (const auto& pool : pools) {
    if (auto passed = limit_passed_in(pool, resources); !passed.empty()) return passed;
  }
  return std::nullopt;
}

std::optional<Reason> why_not(const JobRequest& request, const SiteFacts& facts) {
  const auto& wishes = request.wishes;
  if (contains(wishes.excluded, facts.site)) return ReasonCode::excluded;
  if (!wishes.sites.empty() && !contains(wishes.sites, facts.site)) return ReasonCode::not_named;
  if (!wishes.rental.empty() && !is_rental_at(wishes.rental, facts.site)) return ReasonCode::not_named;
  if (!wishes.region.empty() && !within_region(facts.region, wishes.region)) {
    if (facts.region.empty()) return Reason(ReasonCode::without_region, {{"wanted", wishes.region}});
    return Reason(ReasonCode::outside_region, {{"region", facts.region}, {"wanted", wishes.region}});
  }
  if (auto reason = too_far(wishes.within, facts)) return reason;
  const auto& resources = request.resources;
  if (!labels_meet(facts.labels, resources.labels)) {
    if (missing_label(facts, resources.labels) == mounts_images_label) return ReasonCode::images_not_run;
    if (missing_label(facts, resources.labels) == writable_images_label) return ReasonCode::images_read_only;
    if (missing_label(facts, resources.labels) == "pmi")
      return Reason(ReasonCode::host_gives_no_ranks, {{"label", "pmi"}});
    return Reason(ReasonCode::label_missing, {{"label", missing_label(facts, resources.labels)}});
  }
  if (const auto dataset = missing_dataset(facts.datasets, wishes); !dataset.empty())
    return Reason(ReasonCode::dataset_missing, {{"dataset", dataset}});
  const auto kept_to = facts.is_self ? home_pools(facts.pools, resources) : std::vector<std::string>{};
  const bool fits = std::any_of(facts.pools.begin(), facts.pools.end(), [&](const Pool& pool) {
    const bool may_use = kept_to.empty() || std::find(kept_to.begin(), kept_to.end(), pool.name) != kept_to.end();
    return may_use && shape_in(pool, resources).has_value();
  });
  if (!fits) return no_pool(facts.pools, resources);
  if (lacks_memory_of_home(resources, facts)) return ReasonCode::less_memory_than_home;
  if (auto reason = against_pod_images(request, facts.labels, facts.pools)) return reason;
  if (facts.is_self && is_platform_user(request.user) && !labels_meet(facts.labels, {isolates_label}))
    return ReasonCode::host_cannot_isolate;
  for (const char* label : {sandbox_label, separate_network_label, object_stores_label}) {
    if (facts.is_self && std::ranges::count(wishes.host_labels, label) > 0 && !labels_meet(facts.labels, {label}))
      return lacking_ability(label);
  }
  if (!facts.is_self && !labels_meet(facts.labels, wishes.host_labels))
    return lacking_ability(missing_label(facts, wishes.host_labels));
  return std::nullopt;
}

}  // namespace hansa
