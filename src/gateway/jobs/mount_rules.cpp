#include "src/gateway/jobs/mount_rules.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "messages/mounts.hpp"
#include "src/files/files.hpp"
#include "src/files/mounts/mount_files.hpp"

namespace hansa::gateway {
namespace {

Error about_mount(ReasonId code, const std::string& path) {
  return refusal({code, {{"path", staging::in_quotes(path)}}});
}

std::string home_variable_of(const JobPayload& payload) {
  constexpr std::size_t bytes_max = 2'048;
  const auto found = payload.environment.find("HOME");
  return found == payload.environment.end() || found->second.size() > bytes_max ? "" : found->second;
}

// In a run, ~ expands to a temporary home. This maps a path in there to the same path in the user's real home.
std::string as_of_user(const std::string& path, const std::string& own_home, const JobHome& parent) {
  const bool is_in_home = own_home.size() > 1 && path_is_within(path, own_home) && path.size() >= own_home.size();
  return is_in_home ? parent.users_home + path.substr(own_home.size()) : path;
}

// A run without its user's account must gain no files by submitting a job. So a mount that it asks for must be a data
// set, or lie within one of the run's own mounts.
Status add_part_of_inherited(Mount asked, JobHome& home) {
  const auto same = std::ranges::find(home.mounts, asked.path, &Mount::path);
  const bool is_new = same == home.mounts.end();
  if (!asked.dataset.empty()) {
    if (is_new) home.mounts.push_back(std::move(asked));
    return success();
  }
  const auto source = staging::source_shown_at(home, asked.source).value_or(asked.source);
  const auto roots = staging::roots_of(home);
  const auto* holder = staging::root_holding(roots, source);
  if (holder == nullptr || (asked.writable && !holder->mount.writable) || (!is_new && same->source != source))
    return about_mount(ReasonCode::mount_not_of_job, asked.source);
  if (is_new)
    home.mounts.push_back({.source = source, .path = asked.path, .writable = asked.writable, .is_part = true});
  return success();
}

// Gives a job the mounts of the job that submits it, except those whose files came from a remote user as job inputs.
void take_mounts_of(const JobHome& parent, JobHome& home) {
  home.mounts = parent.mounts;
  if (parent.is_remote) std::erase_if(home.mounts, std::mem_fn(&Mount::is_copied));
  const auto roots = staging::roots_of(home);
  std::erase_if(home.mounts, [&](const Mount& mount) {
    return mount.is_part && staging::root_holding(roots, mount.source) == nullptr;
  });
  home.is_remote = parent.is_remote && home.mounts_files();
  if (home.is_remote) home.folder = home.start_folder = "";
  home.users_home = parent.users_home;
}

Status keep_at_own_site(const SiteName& site, const Mount& mount, JobForm& form) {
  auto& wishes = form.request.wishes;
  if (std::ranges::count(wishes.excluded, site) > 0 ||
      (!wishes.sites.empty() && std::ranges::count(wishes.sites, site) == 0))
    return about_mount(ReasonCode::mount_stays_here, mount.source);
  wishes.sites = {site};
  form.needs.home = true;
  return success();
}

void require_dataset(const std::string& which, PlacementWishes& wishes) {
  std::erase_if(wishes.datasets, [&](const DatasetWish& wish) { return wish.name == which; });
  wishes.datasets.push_back({which, true});
}

// Restricts the job to sites that support mounts. Its own site is exempt if the job sees its user's files there, and
// every mount is at its original path.
void require_mounting_hosts(JobRequest& request) {
  const auto& home = *request.home;
  const bool is_met_at_home = home.sees_users_files() && std::ranges::all_of(home.mounts, &Mount::is_own_path);
  (is_met_at_home ? request.wishes.host_labels : request.resources.labels).emplace_back(user_mounts_label);
}

}  // namespace

Status inherit_mounts(const Caller& caller, JobForm& form) {
  auto& request = form.request;
  const auto own_home = home_variable_of(form.payload);
  if (!caller.confined_to) {
    if (!request.home->mounts.empty()) request.home.edit().users_home = own_home;
    return success();
  }
  const auto& parent = **caller.confined_to;
  if (request.home->is_remote) return about_mount(ReasonCode::mount_not_of_job, request.home->folder);
  if (request.home->mounts.empty() && parent.mounts.empty()) return success();
  auto home = *request.home;
  take_mounts_of(parent, home);
  for (auto asked : request.home->mounts) {
    for (auto* path : {&asked.source, &asked.path}) *path = as_of_user(*path, own_home, parent);
    if (auto added = add_part_of_inherited(std::move(asked), home); !added) return added;
  }
  if (home.mounts.size() > mounts_per_job_max)
    return refusal({ReasonCode::mounts_too_many, {{"most", mounts_per_job_max}}});
  std::erase_if(request.volumes, is_mount_volume);
  for (const auto& mount : home.mounts) {
    if (mount.is_volume()) request.volumes.push_back({.mount = mount.path});
  }
  request.home = std::move(home);
  return success();
}

Status settle_mounts(const SiteName& site, JobForm& form) {
  auto& request = form.request;
  const auto& home = *request.home;
  form.payload.passed_through.words.erase(staging::merged_by_user_option);
  if (home.is_remote) {
    staging::ask_for_changes(home, form.payload);
    form.payload.passed_through.words[staging::merged_by_user_option] = "1";
    request.bundle_bytes = std::max(request.bundle_bytes, form.payload.inputs.bytes_to_fetch());
  }
  if (home.mounts.empty()) return success();
  const bool in_image = std::ranges::count(request.volumes, VolumeKind::image, &Volume::kind) > 0;
  const auto roots = staging::roots_of(home);
  for (const auto& mount : home.mounts) {
    const bool stays = mount.stays || (mount.is_part && staging::root_holding(roots, mount.source) == nullptr);
    if (!may_show_mount_at(mount.path, in_image) && !(stays && mount.is_own_path && home.sees_users_files()))
      return about_mount(ReasonCode::mount_path_refused, mount.path);
    if (auto kept = stays ? keep_at_own_site(site, mount, form) : success(); !kept) return kept;
    if (!mount.dataset.empty()) require_dataset(mount.dataset, request.wishes);
  }
  if (home.copies_mounts()) request.bundle_bytes = std::max<std::uint64_t>(request.bundle_bytes, 1);
  require_mounting_hosts(request);
  return success();
}

}  // namespace hansa::gateway
