#include "src/site/requests/workspace_catalogue.hpp"

#include "hansa/types/sessions/workspace_copy.hpp"
#include "messages/access.hpp"
#include "messages/notes.hpp"
#include "messages/sessions.hpp"
#include "src/files/files.hpp"
#include "src/site/requests/uploaders.hpp"

namespace hansa {
namespace {

constexpr std::size_t workspace_versions_kept = 3;
constexpr std::string_view workspace_entry_prefix = "workspace+";

std::string workspace_entry(const std::string& user, const std::string& name) {
  return std::string(workspace_entry_prefix) + person_id_of(user) + "+" + name;
}

DatasetChoice workspace_entry_of(const JobRequest& request) {
  return {workspace_entry(request.user, workspace_name_in(request.volumes))};
}

Result<Volume> commit_empty_volume(staging::UserVolumes& store) {
  const auto index = staging::encode_index({});
  const auto hash = staging::chunk_hash(index);
  const auto stored = store.put(hash, staging::seal_chunk(index));
  return stored ? store.commit(hash) : stored.error();
}

// Gives a child job its parent's operator-declared data sets. Unlike volumes, `hansa` in the parent can't pass them on.
void add_declared_datasets(const std::vector<DatasetWish>& of_parent, std::vector<DatasetWish>& wishes) {
  for (const auto& wish : of_parent) {
    if (std::ranges::count(wishes, wish.name, &DatasetWish::name) == 0) wishes.push_back(wish);
  }
}

}  // namespace

bool WorkspaceCatalogue::is_workspace_entry(const Dataset& dataset) {
  return dataset.name.starts_with(workspace_entry_prefix);
}

Result<Volume> WorkspaceCatalogue::open(const OpenWorkspace& command) {
  const auto& request = *command.request;
  const auto party = volume_owner_of_job(request);
  auto& own = volumes_->store().of(party);
  const std::lock_guard lock(mutex_);
  const auto entry = datasets_.find(party, workspace_entry_of(request));
  auto newest = entry ? own.find(entry->versions.back().hash) : commit_empty_volume(own);
  if (!newest) return newest;
  newest->name = workspace_in(request.volumes)->name;
  return store(request, *newest, RunKey{command.run.job, command.run.epoch.next()});
}

std::optional<RunIndex::Placed> WorkspaceCatalogue::job_of(const Dataset& entry) const {
  const auto job = entry.writer ? jobs_.find(entry.writer->job) : std::nullopt;
  return job && !job->ended ? job : std::nullopt;
}

std::optional<JobId> WorkspaceCatalogue::job_that_needs(const Dataset& entry) const {
  if (entry.writer && job_of(entry)) return entry.writer->job;
  const auto id = entry.machine ? jobs_.resolve({volumes_->options().self, entry.machine->job}) : std::nullopt;
  const auto job = id ? jobs_.find(*id) : std::nullopt;
  return job && !job->ended && workspace_entry_of(*job->request).name == entry.name ? id : std::nullopt;
}

std::map<RunKey, SiteName> WorkspaceCatalogue::running() const {
  std::map<RunKey, SiteName> hosts;
  for (const auto& entry : datasets_.list(std::nullopt)) {
    if (const auto job = job_of(entry); entry.writer && job && job->accepted)
      hosts[{entry.writer->job, job->epoch}] = job->host;
  }
  return hosts;
}

bool WorkspaceCatalogue::may_save(const RunKey& run) const {
  const auto job = jobs_.find(run.job);
  if (!job || job->epoch != run.epoch) return false;
  const auto entry = datasets_.find(volume_owner_of_job(*job->request), workspace_entry_of(*job->request));
  return entry && entry->writer && entry->writer->job == run.job && entry->writer->epoch <= run.epoch;
}

Result<Volume> WorkspaceCatalogue::add(const RunKey& run, Volume volume) {
  const std::lock_guard lock(mutex_);
  const auto job = jobs_.find(run.job);
  if (!job || !may_save(run)) return refusal(ReasonCode::workspace_passed_on);
  volume.name = workspace_name_in(job->request->volumes);
  return store(*job->request, std::move(volume), std::nullopt);
}

Result<Volume> WorkspaceCatalogue::store(const JobRequest& request, Volume volume,
                                         const std::optional<RunKey>& writer) {
  const auto party = volume_owner_of_job(request);
  const auto entry =
      datasets_.add(party, request.user, {.name = workspace_entry_of(request).name},
                    {.hash = volume.hash, .bytes = volume.bytes, .files = volume.files, .added = clock_()}, writer);
  if (!entry) return entry.error();
  keep_newest(party, *entry, workspace_versions_kept);
  volume.version = entry->versions.back().number;
  return volume;
}

bool WorkspaceCatalogue::drop_older_versions(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  const auto job = jobs_.find(run.job);
  if (!job || !may_save(run)) return false;
  const auto party = volume_owner_of_job(*job->request);
  const auto entry = datasets_.find(party, workspace_entry_of(*job->request));
  return entry && keep_newest(party, *entry, 1);
}

bool WorkspaceCatalogue::keep_newest(const ContentHash& party, const Dataset& entry, std::size_t versions) {
  for (std::size_t i = 0; i + versions < entry.versions.size(); ++i)
    (void)drop(party, {entry.name, entry.versions[i].number});
  return entry.versions.size() > versions;
}

Status WorkspaceCatalogue::drop(const ContentHash& party, const DatasetChoice& choice) {
  const auto removed = datasets_.remove(party, choice);
  if (!removed) return removed.error();
  for (const auto& version : *removed) volumes_->store().of(party).release(version.hash);
  return success();
}

// If the backup had no data sets, recreates as empty the workspaces that its jobs used, so that users get a warning.
Status WorkspaceCatalogue::note_restore(const std::vector<JobRecord>& jobs) {
  const std::lock_guard lock(mutex_);
  const bool has_datasets = !datasets_.list(std::nullopt).empty();
  for (const auto& job : jobs) {
    const auto& request = *job.request;
    const auto* volume = home_volume_in(request.volumes);
    if (has_datasets || volume == nullptr || volume->version == 0) continue;
    const auto entry = workspace_entry(request.user, workspace_name_of(*volume));
    (void)add_if_missing(volume_owner_of_job(request), request.user, entry);  // a user's quota must not stop the start
  }
  return datasets_.note_restore(is_workspace_entry);
}

// Tells the user if a restore has emptied the workspace or set it back. Version 0 means the newest version.
Reason WorkspaceCatalogue::remark_on(const JobRequest& request, const Volume& volume) const {
  const auto name = workspace_name_of(volume);
  const auto entry =
      datasets_.find(volume_owner_of_job(request), {workspace_entry(request.user, name), volume.version});
  if (!entry || entry->versions.back().number != entry->restored_version) return {};
  const auto& version = entry->versions.back();
  if (version.files == 0) return {ReasonCode::workspace_not_in_backup, {{"workspace", name}}};
  return {ReasonCode::workspace_went_back, {{"workspace", name}, {"at", format_utc_seconds(version.added)}}};
}

// A job with limited rights may give a child job only its own workspace, because its host can act in its name.
Status WorkspaceCatalogue::settle(const Caller& caller, const JobRequest& parent, JobRequest& request) const {
  const auto volume = std::ranges::find_if(request.volumes, is_workspace);
  if (volume == request.volumes.end()) return success();
  if ((caller.family_only || caller.confined_to) &&
      workspace_name_in(parent.volumes) != workspace_name_in(request.volumes))
    return refusal(ReasonCode::workspace_not_of_job);
  if (const auto entry = datasets_.find(volume_owner_of(caller), workspace_entry_of(request))) {
    volume->bytes = entry->versions.back().bytes;
    volume->files = entry->versions.back().files;
  }
  request.resources.labels.emplace_back(workspaces_label);
  return success();
}

// If the parent job runs in a copy of the same workspace, the new job gets the version that the parent started from.
Status WorkspaceCatalogue::settle_copy(const Caller& caller, const JobRequest& parent, JobRequest& request,
                                       bool is_quote) const {
  const auto copy = std::ranges::find_if(request.volumes, is_workspace_copy);
  const auto name = workspace_name_of(*copy);
  const auto* of_parent = home_volume_in(parent.volumes);
  const bool is_of_parent = of_parent != nullptr && workspace_name_of(*of_parent) == name;
  if ((caller.family_only || caller.confined_to) && !is_of_parent) return refusal(ReasonCode::workspace_not_of_job);
  auto volume = is_of_parent && is_workspace_copy(*of_parent) ? *of_parent : newest_for_copy(caller, name, !is_quote);
  if (!volume) return volume.error();
  volume->name = copy->name;
  *copy = std::move(*volume);
  request.resources.labels.emplace_back(workspace_copies_label);
  if (is_of_parent) add_declared_datasets(parent.wishes.datasets, request.wishes.datasets);
  return success();
}

Result<Volume> WorkspaceCatalogue::newest_for_copy(const Caller& caller, const std::string& name,
                                                   bool saves_first) const {
  if (const auto saved = saves_first ? save(caller, name) : success(); !saved)
    return make_error(saved.error().kind, {ReasonCode::workspace_copy_not_saved, {{"why", reason_of(saved.error())}}});
  const auto party = volume_owner_of(caller);
  const auto entry = datasets_.find(party, {workspace_entry(caller.user, name)});
  if (!entry) return not_found({ReasonCode::workspace_not_found, {{"workspace", name}}});
  auto volume = volumes_->store().of(party).find(entry->versions.back().hash);
  if (volume) volume->version = entry->versions.back().number;
  return volume;
}

Status WorkspaceCatalogue::save(const Caller& caller, const std::string& name) const {
  constexpr auto patience = std::chrono::minutes(4);  // below the timeouts of the gateway and of a job's API socket
  const auto entry = datasets_.find(volume_owner_of(caller), {workspace_entry(caller.user, name)});
  if (!entry || !entry->writer) return success();
  const auto job = jobs_.find(entry->writer->job);
  if (!job) return success();
  const auto host = job->accepted && !job->ended ? job->host : SiteName();
  return volumes_->workspaces().catch_up({entry->writer->job, job->epoch}, host, patience);
}

std::optional<JobId> WorkspaceCatalogue::ended_writer_of(const Caller& caller, const std::string& name) const {
  const auto entry = datasets_.find(volume_owner_of(caller), {workspace_entry(caller.user, name)});
  return entry && entry->writer && !job_of(*entry) ? std::optional(entry->writer->job) : std::nullopt;
}

Status WorkspaceCatalogue::keep_machine(const Caller& caller, const std::string& name, const MachineRecord& machine) {
  const auto party = volume_owner_of(caller);
  const auto entry = workspace_entry(caller.user, name);
  const std::lock_guard lock(mutex_);
  if (auto added = add_if_missing(party, caller.user, entry); !added) return added;
  return datasets_.set_machine(party, entry, machine);
}

Status WorkspaceCatalogue::add_if_missing(const ContentHash& party, const std::string& user, const std::string& entry) {
  if (datasets_.find(party, {entry})) return success();
  const auto empty = commit_empty_volume(volumes_->store().of(party));
  const auto added =
      empty ? datasets_.add(party, user, {.name = entry}, {.hash = empty->hash, .added = clock_()}) : empty.error();
  return added ? success() : Status(added.error());
}

bool WorkspaceCatalogue::hides(const Caller& caller, const ContentHash& volume) const {
  if (!is_platform_user(caller.user)) return false;
  bool is_of_colleague = false;
  for (const auto& entry : datasets_.list(volume_owner_of(caller))) {
    const auto version = std::ranges::find(entry.versions, volume, &DatasetVersion::hash);
    if (version == entry.versions.end()) continue;
    if (!is_workspace_entry(entry) || entry.owner == caller.user || version->files == 0) return false;
    is_of_colleague = true;
  }
  return is_of_colleague;
}

std::vector<Workspace> WorkspaceCatalogue::list(const Caller& caller, bool of_organisation) const {
  std::vector<Workspace> all;
  for (const auto& entry : datasets_.list(caller.is_operator ? std::nullopt : std::optional(volume_owner_of(caller)))) {
    const bool is_of_other = entry.owner != caller.user && !caller.is_operator;
    if (!is_workspace_entry(entry) || (is_of_other && !of_organisation)) continue;
    all.push_back({entry.name.substr(entry.name.rfind('+') + 1), entry.owner, entry.versions});
    if (const auto job = job_of(entry); entry.writer && job) {
      all.back().job = format_job(volumes_->options().self, entry.writer->job);
      all.back().problem = volumes_->workspaces().problem_of({entry.writer->job, job->epoch});
    }
    all.back().is_restored = entry.versions.back().number == entry.restored_version;
    all.back().machine = is_of_other ? std::nullopt : entry.machine;
    if (!is_of_other) continue;
    all.back().problem = {};  // its text may reveal a file name
    for (auto& version : all.back().versions) version.hash = {};
  }
  return all;
}

Status WorkspaceCatalogue::remove(const Caller& caller, const std::string& which, const std::string& owner) {
  const bool administers = caller.org_role == OrgRole::administrator && party_of(owner) == party_of(caller.user);
  if (!owner.empty() && !caller.is_operator && !administers)
    return refusal({ReasonCode::operators_only, {{"act", "remove others' workspaces"}}});
  const auto choice = parse_dataset_choice(which).value_or(DatasetChoice{});
  const auto name = workspace_entry(owner.empty() ? caller.user : owner, choice.name);
  const auto party = owner.empty()
                         ? volume_owner_of(caller)
                         : chunk_owner(party_of(owner), !datasets_.find(chunk_owner(owner, false).id, {name})).id;
  const std::lock_guard lock(mutex_);
  const auto entry = datasets_.find(party, {name});
  if (!entry || !datasets_.find(party, {name, choice.version})) {
    return not_found({administers ? ReasonCode::workspace_not_of_owner : ReasonCode::workspace_not_found,
                      {{"workspace", staging::shown_path(which, 80)}}});
  }
  const auto job = job_that_needs(*entry);
  if (job && (choice.version == 0 || choice.version == entry->versions.back().number))
    return refusal({ReasonCode::workspace_has_job,
                    {{"job", format_job(volumes_->options().self, *job)}, {"workspace", choice.name}}});
  return drop(party, {name, choice.version});
}

}  // namespace hansa
