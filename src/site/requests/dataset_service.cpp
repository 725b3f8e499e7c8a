#include <unistd.h>

#include <algorithm>

#include "messages/access.hpp"
#include "messages/centres.hpp"
#include "messages/datasets.hpp"
#include "messages/federation.hpp"
#include "messages/notes.hpp"
#include "src/site/requests/uploaders.hpp"
#include "src/site/requests/volume_service.hpp"

namespace hansa {
namespace {

Error no_such_dataset(const std::string& which) {
  return not_found({ReasonCode::dataset_not_found, {{"dataset", staging::shown_path(which, 80)}}});
}

// Narrows `wanted` to the allowed sites. An empty list means all.
Status keep_to_sites(std::vector<SiteName>& wanted, const std::vector<SiteName>& allowed, const std::string& name) {
  if (allowed.empty()) return success();
  if (wanted.empty()) wanted = allowed;
  const auto first = wanted.front();
  std::erase_if(wanted, [&](const auto& site) { return std::count(allowed.begin(), allowed.end(), site) == 0; });
  if (!wanted.empty()) return success();
  return refusal({ReasonCode::dataset_may_not_go, {{"dataset", name}, {"site", first.value}}});
}

// Refuses a second data set whose name maps to the same environment variable.
Status add_once(const Volume& dataset, std::vector<Volume>& volumes) {
  for (const auto& other : volumes) {
    if (other == dataset) return success();
    if (other.kind == VolumeKind::dataset && is_dataset_name(other.name) &&
        dataset_variable(other.name) == dataset_variable(dataset.name))
      return usage_error({ReasonCode::dataset_twice, {{"variable", dataset_variable(dataset.name)}}});
  }
  volumes.push_back(dataset);
  return success();
}

}  // namespace

Status check_dataset_name(const std::string& name) {
  if (is_dataset_name(name)) return success();
  return usage_error({ReasonCode::dataset_name_invalid, {{"dataset", staging::shown_path(name, 80)}}});
}

// A site whose operator declares a data set of this name; empty if there is none.
Result<SiteName> VolumeService::site_declaring(const std::string& name) const {
  const auto reply = ask(ListSites{});
  if (!reply) return reply.error();
  for (const auto& site : std::get<SiteList>(*reply).sites) {
    const auto& record = site.record.value;
    if (std::count(record.datasets.begin(), record.datasets.end(), name) > 0) return record.site;
  }
  return SiteName{};
}

Result<VolumeService::Chosen> VolumeService::choose(const Caller& caller, const std::string& which) {
  const auto choice = parse_dataset_choice(which).value_or(DatasetChoice{});
  if (caller.family_only) {
    const auto parent = request_of(caller.job);
    for (const auto& each : parent->volumes) {
      if (each.kind == VolumeKind::dataset && each.name == choice.name &&
          (choice.version == 0 || choice.version == each.version))
        return Chosen{each, parent->wishes.sites};
    }
    return no_such_dataset(which);
  }
  auto dataset = catalogue_.find(volume_owner_of(caller), choice);
  if (!dataset) return no_such_dataset(which);
  auto volume = store_of(caller).find(dataset->versions.back().hash);
  if (!volume) return refusal(reason_of(volume.error()));
  volume->name = dataset->name;
  volume->version = dataset->versions.back().number;
  auto& sites = dataset->sites;
  if (!sites.empty() && std::count(sites.begin(), sites.end(), self()) == 0) sites.push_back(self());
  return Chosen{std::move(*volume), std::move(sites)};
}

// A bare name means an operator's data set if any site declares one. A name with a version is always the user's own.
Result<std::vector<std::string>> VolumeService::settle_datasets(const Caller& caller, JobRequest& request) {
  std::vector<std::string> notes;
  for (const auto& wish : std::exchange(request.wishes.datasets, {})) {
    const auto own = choose_or_await(caller, request, wish.name);
    if (!own && (own.error().kind != ErrorKind::not_found || !is_dataset_name(wish.name))) return own.error();
    const auto declaring = own && is_dataset_name(wish.name) ? site_declaring(wish.name) : SiteName{};
    if (!declaring) return declaring.error();
    if (own && declaring->value.empty()) {
      if (auto kept = keep_to_sites(request.wishes.sites, own->sites, wish.name); !kept) return kept.error();
      if (auto added = add_once(own->volume, request.volumes); !added) return added.error();
      continue;
    }
    request.wishes.datasets.push_back(wish);
    if (!own) {
      // Only a warning, because a site that has the data set may still join.
      if (const auto holder = site_declaring(wish.name); holder && holder->value.empty())
        notes.push_back(to_text(Reason(ReasonCode::dataset_unknown, {{"dataset", wish.name}})));
      continue;
    }
    notes.push_back(
        to_text(Reason(ReasonCode::dataset_shadowed,
                       {{"dataset", wish.name}, {"site", declaring->value}, {"version", own->volume.version}})));
  }
  return notes;
}

Status VolumeService::put_file(const Caller& caller, const std::string& name, const std::string& path,
                               std::uint64_t offset, std::string_view bytes) {
  const auto named = check_dataset_name(name);
  return named ? store_of(caller).write_draft(name, path, offset, bytes) : named;
}

Status VolumeService::check_own_name(const Caller& caller, const std::string& name) const {
  if (auto named = check_dataset_name(name); !named) return named;
  const auto declaring = catalogue_.find(volume_owner_of(caller), {name}) ? SiteName{} : site_declaring(name);
  if (!declaring) return declaring.error();
  if (declaring->value.empty()) return success();
  return refusal({ReasonCode::dataset_declared, {{"dataset", name}, {"site", declaring->value}}});
}

Result<Dataset> VolumeService::add_version(const Caller& caller, const NewDataset& added, const Volume& volume) {
  const auto link = store_of(caller).link_of(volume.hash);
  return catalogue_.add(volume_owner_of(caller), volume_owner_name(caller), added,
                        {.hash = volume.hash,
                         .bytes = volume.bytes,
                         .files = volume.files,
                         .added = parts_.clock(),
                         .linked_to = link ? link->address.url() : ""});
}

Result<Dataset> VolumeService::add_dataset(const Caller& caller, const NewDataset& added) {
  if (auto named = check_own_name(caller, added.name); !named) return named.error();
  auto& store = store_of(caller);
  const auto draft = store.draft_folder(added.name);
  if (!added.volume && ::access(draft.c_str(), F_OK) != 0)
    return usage_error({ReasonCode::dataset_without_files, {{"dataset", added.name}}});
  auto volume = added.volume ? store.find(*added.volume) : add_folder(caller, {.folder = draft});
  if (volume && added.link) volume = store.link(volume->hash, *added.link);
  if (!volume) return volume.error();
  const auto before = catalogue_.find(volume_owner_of(caller), {added.name});
  auto dataset = add_version(caller, added, *volume);
  if (dataset && dataset->sites != (before ? before->sites : std::vector<SiteName>()))
    parts_.on_restricted({volume_owner_of(caller), added.name, dataset->sites, dataset->versions.front().hash});
  if (dataset && !added.volume) store.drop_draft(added.name);
  return dataset;
}

std::vector<Dataset> VolumeService::list_datasets(const Caller& caller) {
  auto all = catalogue_.list(caller.is_operator ? std::nullopt : std::optional(volume_owner_of(caller)));
  std::erase_if(all, WorkspaceCatalogue::is_workspace_entry);
  std::erase_if(all, [](const Dataset& entry) { return !entry.image.empty(); });
  return all;
}

Status VolumeService::remove_dataset(const Caller& caller, const std::string& which, const std::string& owner) {
  const auto choice = parse_dataset_choice(which);
  if (!choice) return no_such_dataset(which);
  auto user = volume_owner_of(caller);
  if (!owner.empty()) {
    if (!caller.is_operator) return refusal({ReasonCode::operators_only, {{"act", "remove others' data sets"}}});
    user = chunk_owner(owner, !catalogue_.find(chunk_owner(owner, false).id, *choice)).id;
  }
  auto& store = volumes_.store().of(user);
  const bool has_draft = choice->version == 0 && ::access(store.draft_folder(which).c_str(), F_OK) == 0;
  if (has_draft) store.drop_draft(which);
  const auto removed = catalogue_.remove(user, *choice);
  if (!removed) return removed.error();
  for (const auto& version : *removed) store.release(version.hash);
  return has_draft || !removed->empty() ? success() : no_such_dataset(which);
}

// The policy has no rules for copying a data set to a site, so ask it about a minimal job that uses the data set.
Result<PolicyAnswer> VolumeService::ask_policy(const SiteName& origin, const VolumeOffer& offer) const {
  JobRequest request{.name = offer.volume.name, .user = offer.user, .volumes = {offer.volume}};
  request.resources.time_limit = std::chrono::seconds(1);
  for (const auto& pool : parts_.pools) request.resources.pools.push_back(pool.name);
  const auto reply = ask(TestPolicy{.origin = origin, .request = std::move(request)});
  if (!reply) return reply.error();
  return std::get<PolicyAnswer>(*reply);
}

Status VolumeService::may_send(const SiteName& site, const VolumeOffer& offer) const {
  const auto answer = ask_policy(self(), offer);
  if (!answer) return answer.error();
  for (const auto& line : answer->lines) {
    if (line.place.starts_with(site.value + ':'))  // a region behind it
      return refusal({ReasonCode::centre_takes_no_copies, {{"site", site.value}}});
    if (line.place != site.value) continue;
    return line.accepted ? success() : refusal({ReasonCode::kept_here, {{"rule", line.rule}, {"why", line.why}}});
  }
  return not_found({ReasonCode::site_not_found, {{"site", site.value}}});
}

Status VolumeService::admits(const SiteName& from, const VolumeOffer& offer) const {
  const auto answer = ask_policy(from, offer);
  if (!answer) return answer.error();
  if (answer->accepted) return success();
  return refusal(answer->lines.empty() ? Reason(ReasonCode::no_pool_fits) : answer->lines.front().why);
}

Result<DatasetCopy> VolumeService::copy_dataset(const Caller& caller, const std::string& which, const SiteName& site) {
  const auto own = choose(caller, which);
  if (!own) return own.error();
  std::vector wanted{site};
  if (auto kept = keep_to_sites(wanted, own->sites, which); !kept) return kept.error();
  const auto& volume = own->volume;
  if (store_of(caller).link_of(volume.hash)) return refusal(ReasonCode::dataset_is_linked);
  const VolumeOffer offer{caller.user, volume};
  if (auto allowed = site == self() ? success() : may_send(site, offer); !allowed) return allowed.error();
  const auto state = volumes_.offer(site, offer);
  if (!state) return state.error();
  if (!state->problem.empty())
    return refusal({ReasonCode::dataset_copy_failed, {{"site", site.value}, {"why", state->problem.why()}}});
  return DatasetCopy{
      {.number = volume.version, .bytes = volume.bytes}, std::min(state->bytes, volume.bytes), state->is_whole};
}

}  // namespace hansa
