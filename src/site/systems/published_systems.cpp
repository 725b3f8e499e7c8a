#include "src/site/systems/published_systems.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/architecture.hpp"
#include "hansa/types/site.hpp"
#include "messages/cards.hpp"
#include "messages/systems.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/scheduling/policy/party.hpp"
#include "src/site/systems/system_choice.hpp"

namespace hansa {
namespace {

std::string first_not_among(const std::vector<std::string>& texts, const std::vector<std::string>& others) {
  const auto found =
      std::ranges::find_if(texts, [&](const auto& text) { return std::ranges::count(others, text) == 0; });
  return found == texts.end() ? "" : *found;
}

bool keeps_more(const Publication& newer, const Publication& older) {
  return !first_not_among(newer.kept_paths, older.kept_paths).empty() ||
         !first_not_among(newer.kept_modules, older.kept_modules).empty();
}

// The pool in which the job would run at this site; null if it fits none.
const Pool* pool_at_home(const std::vector<Pool>& pools, const ResourceRequest& resources) {
  const Pool* best = nullptr;
  for (const auto& pool : pools) {
    if (shape_in(pool, resources) &&
        (best == nullptr || preference_of(pool, resources) < preference_of(*best, resources)))
      best = &pool;
  }
  return best;
}

// A pool that Hansa has split off another one has that pool's system, unless it has its own.
auto system_of_pool(const PublishedSystems::ByPool& systems, const Pool* pool) {
  auto names = pool != nullptr ? pool->derived_from : std::vector<std::string>();
  if (pool != nullptr) names.insert(names.begin(), pool->name);
  const auto name = std::ranges::find_if(names, [&](const auto& each) { return systems.contains(each); });
  return systems.find(name == names.end() ? "" : *name);
}

}  // namespace

std::string command_to_publish(const Publication& publication) {
  return "hansa system publish" + (publication.pool.empty() ? "" : " " + publication.pool);
}

Status PublishedSystems::find_volumes(Publication& publication) const {
  for (auto& part : publication.parts) {
    auto stored = parts_.find_volume(part.volume.hash);
    if (!stored) return stored.error();
    part.volume.bytes = stored->bytes;
    part.volume.files = stored->files;
    part.volume.samples = std::move(stored->samples);
  }
  return success();
}

void PublishedSystems::load() {
  constexpr std::size_t bytes_max = 1u << 30;
  const auto text = staging::read_file(parts_.file, bytes_max);
  if (!text && text.error().kind == ErrorKind::not_found) return;
  const auto list = nlohmann::json::parse(text ? *text : "", nullptr, false);
  ByPool found;
  bool is_whole = list.is_array();
  for (std::size_t i = 0; is_whole && i < list.size(); ++i) {
    const auto each = std::make_shared<Publication>();
    is_whole = read_publication(list[i], *each).empty() && find_volumes(*each).ok();
    found[each->pool] = each;
  }
  const std::lock_guard lock(mutex_);
  is_damaged_ = !is_whole;
  if (is_whole) by_pool_ = std::move(found);
}

Status PublishedSystems::replace_all(ByPool systems) {
  auto list = nlohmann::json::array();
  for (const auto& each : systems) list.push_back(publication_json(*each.second));
  if (!replace_file(parts_.file, list.dump(), {.is_synced = true}))
    return staging::file_error(ReasonCode::path_not_written, parts_.file, errno);
  const std::lock_guard lock(mutex_);
  by_pool_ = std::move(systems);
  is_damaged_ = false;
  return success();
}

// Jobs that wait keep their version, unless the new one keeps more back.
Result<std::shared_ptr<const Publication>> PublishedSystems::publish(Publication publication) {
  if (const auto& pool = publication.pool; !pool.empty() && std::ranges::count(parts_.pools, pool, &Pool::name) == 0)
    return usage_error({ReasonCode::check_names_no_pool, {{"pool", pool}}});
  if (const auto kept = newly_kept(publication); !kept.empty())
    return refusal({ReasonCode::system_holds_kept, {{"kept", kept}, {"command", command_to_publish(publication)}}});
  if (auto found = find_volumes(publication); !found) return found.error();
  const std::lock_guard lock(changing_);
  auto systems = all();
  auto& entry = systems[publication.pool];
  publication.published = parts_.clock();
  publication.version = entry ? entry->version + 1 : 1;
  publication.series = entry && !keeps_more(publication, *entry)
                           ? entry->series
                           : static_cast<std::uint64_t>(publication.published.unix_ms);
  const auto published = entry = std::make_shared<const Publication>(std::move(publication));
  if (auto saved = replace_all(std::move(systems)); !saved) return saved.error();
  return published;
}

Status PublishedSystems::withdraw(const std::string& pool) {
  const std::lock_guard lock(changing_);
  auto systems = all();
  const auto count = std::erase_if(systems, [&](const auto& each) { return pool.empty() || each.first == pool; });
  if (auto saved = replace_all(std::move(systems)); !saved) return saved;
  return count > 0 ? success() : not_found(ReasonCode::system_not_published);
}

PublishedSystems::ByPool PublishedSystems::all() const {
  const std::lock_guard lock(mutex_);
  return by_pool_;
}

std::set<ContentHash> PublishedSystems::volumes() const {
  std::set<ContentHash> hashes;
  for (const auto& each : all()) {
    for (const auto& part : each.second->parts) hashes.insert(part.volume.hash);
  }
  return hashes;
}

std::string PublishedSystems::newly_kept(const Publication& publication) const {
  const auto path = first_not_among(rule().kept, publication.kept_paths);
  return path.empty() ? first_not_among(parts_.kept_modules, publication.kept_modules) : path;
}

void PublishedSystems::add_problems(std::vector<SiteProblem>& problems) const {
  const auto warn = [&](Reason what) {
    problems.push_back({.what = std::move(what), .since = {}, .is_warning = true});
  };
  for (const auto& [pool, each] : all()) {
    if (const auto kept = newly_kept(*each); !kept.empty())
      warn({ReasonCode::system_holds_kept, {{"kept", kept}, {"command", command_to_publish(*each)}}});
  }
  const std::lock_guard lock(mutex_);
  if (is_damaged_) warn({ReasonCode::system_damaged, {{"path", parts_.file}}});
}

void PublishedSystems::add_to(JobRequest& request, const JobPayload& payload, ScriptNeeds& needs) const {
  const auto systems = all();
  if (systems.empty()) return;
  const auto* pool = pool_at_home(parts_.pools, request.resources);
  const auto found = system_of_pool(systems, pool);
  if (found == systems.end() || !newly_kept(*found->second).empty()) return;
  if (pool != nullptr && architecture_of(*pool) != found->second->architecture) return;
  if (auto system = system_for(*found->second, request, payload, needs); system.exists())
    request.system = std::move(system);
}

bool PublishedSystems::may_send(const JobSystem& system, const SiteName& site) const {
  return is_meant(rule().sites, site.value) && std::ranges::any_of(all(), [&](const auto& each) {
           return each.second->series == system.series && newly_kept(*each.second).empty();
         });
}

bool PublishedSystems::may_send_behind_centre(const std::string& region) const {
  const auto allowed = rule();
  if (allowed.regions.empty()) return allowed.sites.empty() || std::ranges::any_of(allowed.sites, is_for_everybody);
  return std::ranges::any_of(allowed.regions, [&](const auto& wanted) { return within_region(region, wanted); });
}

}  // namespace hansa
