#include "src/site/requests/volume_service.hpp"

#include <algorithm>
#include <future>

#include "hansa/types/sessions/workspace_copy.hpp"
#include "messages/datasets.hpp"
#include "messages/limits.hpp"
#include "messages/platform.hpp"
#include "messages/sessions.hpp"
#include "src/site/requests/uploaders.hpp"

namespace hansa {
namespace {

ContentHash mounted_at(const JobRequest& request, const std::string& path) {
  const auto found = std::ranges::find(request.volumes, path, &Volume::mount);
  return found == request.volumes.end() ? ContentHash{} : found->hash;
}

}  // namespace

VolumeService::VolumeService(staging::VolumeOptions options, Parts parts)
    : parts_(std::move(parts)),
      catalogue_(options.store_folder),
      volumes_(std::move(options), {.directory = parts_.directory,
                                    .sender = parts_.sender,
                                    .handler = parts_.handler,
                                    .needed = std::bind_front(&VolumeService::needed_by, this),
                                    .job_names = std::bind_front(&VolumeService::job_names, this),
                                    .admits = std::bind_front(&VolumeService::admits, this),
                                    .request_of = std::bind_front(&VolumeService::request_of, this),
                                    .owner_of = volume_owner_of_job,
                                    .add_version = std::bind_front(&VolumeService::add_made_version, this),
                                    .workspaces = &workspaces_,
                                    .current_folder_of = parts_.current_folder_of,
                                    .may_go_on = std::bind_front(&VolumeService::may_go_on, this)}) {}

Status VolumeService::may_go_on(const std::string& user) const {
  return parts_.is_suspended(user) ? refusal(ReasonCode::organisation_suspended) : success();
}

Status VolumeService::restore(const std::vector<RunRecord>& runs) {
  for (const auto& run : runs) {
    volumes_.cache().pin(run.key, run.request->volumes);
    if (!run.outputs_kept) continue;
    for (const auto& made : *run.outcome->datasets) volumes_.outputs().keep(run.key, made);
  }
  return catalogue_.load();
}

staging::UserVolumes& VolumeService::store_of(const Caller& caller) {
  return volumes_.store().of(volume_owner_of(caller));
}

// Finds only this site's own jobs, because the request of another site's job could name any volume's hash.
Shared<JobRequest> VolumeService::request_of(const JobId& job) const {
  const auto placed = parts_.directory.owner_of(job) ? parts_.directory.find(job) : std::nullopt;
  return placed ? placed->request : Shared<JobRequest>();
}

bool VolumeService::job_names(const SiteName& site, const JobId& job, const ContentHash& volume) const {
  const auto request = request_of(job);
  const auto is_among = [&](const std::vector<Volume>& all) {
    return std::ranges::count(all, volume, &Volume::hash) > 0;
  };
  return is_among(request->volumes) || (is_among(request->system->volumes) && parts_.systems != nullptr &&
                                        parts_.systems->may_send(*request->system, site));
}

// The volumes that must not be deleted. All users' jobs count, because an operator may submit a job for another user.
std::set<ContentHash> VolumeService::needed_by(const ContentHash& user) const {
  auto needed = parts_.systems != nullptr ? parts_.systems->volumes() : std::set<ContentHash>();
  for (const auto& request : parts_.directory.requests_with_volumes()) {
    for (const auto& volume : request->volumes) needed.insert(volume.hash);
    for (const auto& volume : request->system->volumes) needed.insert(volume.hash);
  }
  for (const auto& dataset : catalogue_.list(user)) {
    for (const auto& version : dataset.versions) needed.insert(version.hash);
  }
  return needed;
}

ApiReply VolumeService::ask(ApiCall call) const {
  const auto answered = std::make_shared<std::promise<ApiReply>>();
  auto answer = answered->get_future();
  parts_.controller({.user = "", .is_operator = true}, std::move(call),
                    [answered](ApiReply reply) { answered->set_value(std::move(reply)); });
  if (answer.wait_for(std::chrono::seconds(10)) == std::future_status::ready) return answer.get();
  return unreachable({ReasonCode::site_not_ready, {{"site", self().value}}});
}

Reason VolumeService::warning_of_copy(const Caller& caller, const JobRequest& request) const {
  const auto name = copied_workspace_in(request.volumes);
  const auto writer = name.empty() || caller.family_only ? std::nullopt : workspaces_.ended_writer_of(caller, name);
  if (!writer) return {};
  const auto reply = ask(GetJob{{self(), writer->number, writer->task}});
  const auto* job = reply ? std::get_if<JobView>(&*reply) : nullptr;
  if (job == nullptr || !job->outcome ||
      std::ranges::count(job->outcome->missing.named, workspace_files, &MissingResult::path) == 0)
    return {};
  return {ReasonCode::workspace_copy_is_older, {{"workspace", name}, {"job", job->id_text}}};
}

VolumeQuota VolumeService::quota(const Caller& caller) {
  const auto& options = volumes_.options();
  return {options.limits.bytes_max, options.limits.files_max, options.quota_bytes,
          caller.family_only ? 0 : store_of(caller).used_bytes()};
}

std::vector<ContentHash> VolumeService::missing_chunks(const Caller& caller, std::vector<ContentHash> hashes) {
  return caller.family_only ? std::vector<ContentHash>() : store_of(caller).missing(std::move(hashes));
}

Status VolumeService::put_chunk(const Caller& caller, const ContentHash& hash, std::string_view zstd) {
  return store_of(caller).put(hash, zstd);
}

Result<Volume> VolumeService::commit(const Caller& caller, const ContentHash& hash) {
  return caller.family_only ? find(caller, hash) : store_of(caller).commit(hash);
}

// A calling job gets its own volumes by hash, but not its data sets: that would bypass their lists of allowed sites.
Result<Volume> VolumeService::find(const Caller& caller, const ContentHash& hash) {
  const auto parent = request_of(caller.job);
  for (const auto& volume : parent->volumes) {
    if (volume.hash == hash && (volume.kind != VolumeKind::dataset || is_mount_volume(volume))) return volume;
  }
  if (workspaces_.hides(caller, hash)) return staging::volume_gone(hash);
  return caller.family_only ? not_found(ReasonCode::volume_not_of_job) : store_of(caller).find(hash);
}

Result<std::string> VolumeService::get_chunk(const Caller& caller, const ContentHash& volume, const ContentHash& hash) {
  if (workspaces_.hides(caller, volume)) return staging::volume_gone(volume);
  auto chunk = caller.family_only ? not_found(ReasonCode::volume_not_of_job) : store_of(caller).read(volume, hash);
  if (!chunk) return chunk.error();
  return std::move(chunk->zstd);
}

Result<Volume> VolumeService::add_folder(const Caller& caller, const staging::VolumeSource& source,
                                         const OnChunk& on_chunk) {
  staging::UserVolumesSink own(store_of(caller), on_chunk);
  staging::NullSink none;
  staging::KnownChunks known;
  auto& sink = caller.family_only ? static_cast<staging::ChunkSink&>(none) : own;
  const auto hash = staging::pack_volume(source, volumes_.options().limits, sink, known);
  auto volume = hash ? commit(caller, *hash) : hash.error();
  if (volume) volume->kind = source.kind;
  return volume;
}

Result<std::vector<std::string>> VolumeService::settle(const Caller& caller, JobRequest& request, bool is_quote) {
  for (auto& volume : request.volumes) {
    if (is_home_volume(volume)) continue;
    if (is_mount_volume(volume) && !request.home->is_remote) continue;  // read before the job leaves this site
    if (is_mount_volume(volume) && caller.confined_to) volume.hash = mounted_at(*request_of(caller.job), volume.mount);
    auto stored = find(caller, volume.hash);
    if (!stored && is_quote) continue;
    if (!stored) return usage_error(reason_of(stored.error()));
    volume.bytes = stored->bytes;
    volume.files = stored->files;
    volume.samples = std::move(stored->samples);
  }
  image_needs_.add_to(request, store_of(caller));
  if (auto settled = settle_outputs(caller, request); !settled) return settled.error();
  if (workspace_in(request.volumes) != nullptr) {
    if (auto settled = workspaces_.settle(caller, *request_of(caller.job), request); !settled) return settled.error();
  }
  if (!copied_workspace_in(request.volumes).empty()) {
    auto settled = workspaces_.settle_copy(caller, *request_of(caller.job), request, is_quote);
    if (!settled) return settled.error();
  }
  auto notes = settle_datasets(caller, request);
  if (const auto warning = warning_of_copy(caller, request); notes && !warning.empty())
    notes->push_back(to_text(warning));
  const auto* home = home_volume_in(request.volumes);
  if (const auto remark = home ? workspaces_.remark_on(request, *home) : Reason(); notes && !remark.empty()) {
    notes->push_back(to_text(remark));
    // A job in a copy of the workspace gets its version now, so store the warning now. Others get it at their start.
    if (is_workspace_copy(*home)) request.home.edit().options.edit().remarks.push_back(notes->back());
  }
  if (!request.volumes.empty()) request.wishes.host_labels.emplace_back(volumes_label);
  const auto is_linked = [&](const Volume& volume) { return store_of(caller).key_of(volume.hash).ok(); };
  if (std::ranges::any_of(request.volumes, is_linked)) request.wishes.host_labels.emplace_back(object_stores_label);
  return notes;
}

}  // namespace hansa
