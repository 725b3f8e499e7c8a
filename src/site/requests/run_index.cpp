#include "src/site/requests/run_index.hpp"

#include "hansa/types/job_number.hpp"
#include "hansa/types/job_rights.hpp"
#include "hansa/types/service.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "protocol/copies/custodian.hpp"
#include "src/site/requests/uploaders.hpp"
#include "src/site/store/payload_lookup.hpp"

namespace hansa {

void RunIndex::load(const StoredState& stored) {
  const std::lock_guard lock(mutex_);
  own_store_ = stored.store;
  for (const auto& job : stored.jobs) put(job);
  for (const auto& run : stored.runs) put(run);
  for (const auto& [name, value] : stored.facts) put_fact(name);
  for (const auto& copy : stored.copies) put(copy);
}

void RunIndex::note(const std::vector<StoreRecord>& records) {
  const std::lock_guard lock(mutex_);
  for (const auto& record : records) {
    if (const auto* job = std::get_if<PutJob>(&record)) put(job->record);
    if (const auto* run = std::get_if<PutRun>(&record)) put(run->record);
    if (const auto* gone = std::get_if<DropJob>(&record)) {
      jobs_.erase(known(gone->job));
      former_.erase(gone->job);
      service_arrays_.erase(gone->job);
      replicas_.erase(gone->job);
    }
    if (const auto* gone = std::get_if<DropRun>(&record)) {
      const ShortRun run{known(gone->run.job), gone->run.epoch.value};
      runs_.erase(run);
      waiting_runs_.erase(run);
    }
    if (const auto* copy = std::get_if<PutCopy>(&record)) put(copy->copy);
    if (const auto* gone = std::get_if<DropCopy>(&record)) drop_copy(gone->job);
    if (const auto* fact = std::get_if<PutFact>(&record)) put_fact(fact->name);
  }
}

RunIndex::ShortJob RunIndex::known(const JobId& job) {
  auto found = std::find(stores_.begin(), stores_.end(), job.store);
  if (found == stores_.end()) found = stores_.insert(stores_.end(), job.store);
  return {.number = job.number, .task = job.task, .store = static_cast<std::uint32_t>(found - stores_.begin())};
}

std::optional<RunIndex::ShortJob> RunIndex::short_of(const JobId& job) const {
  const auto found = std::find(stores_.begin(), stores_.end(), job.store);
  if (found == stores_.end()) return std::nullopt;
  return ShortJob{.number = job.number, .task = job.task, .store = static_cast<std::uint32_t>(found - stores_.begin())};
}

const FormerRun* RunIndex::former_named(const JobId& job) const {
  const auto found = former_.find(in_own_store(job));
  return found != former_.end() && found->second.store == job.store ? &found->second : nullptr;
}

JobId RunIndex::present_id(const JobId& job) const {
  const std::lock_guard lock(mutex_);
  return former_named(job) ? in_own_store(job) : job;
}

bool RunIndex::is_own(const JobId& job) const {
  const std::lock_guard lock(mutex_);
  const auto former = former_.find(in_own_store(job));
  if (former != former_.end() && former->second.is_hearsay) return false;
  return job.store == own_store_ || former_named(job) != nullptr;
}

const RunIndex::Entry* RunIndex::entry_of(const JobId& job) const {
  const auto key = short_of(former_named(job) ? in_own_store(job) : job);
  const auto found = key ? jobs_.find(*key) : jobs_.end();
  return found == jobs_.end() ? nullptr : &found->second;
}

const RunIndex::RunHere* RunIndex::run_of(const RunKey& run) const {
  const auto key = short_of(run.job);
  const auto found = key ? runs_.find({*key, run.epoch.value}) : runs_.end();
  return found == runs_.end() ? nullptr : &found->second;
}

void RunIndex::put_fact(const std::string& name) {
  const auto fact = custody_fact(name);
  if (!fact) return;
  if (fact->custodian.empty()) {
    adopted_origins_.insert(fact->origin);
  } else {
    entrusted_.emplace(fact->origin, fact->custodian);
  }
}

RunIndex::SiteNumber RunIndex::number_of(const SiteName& site) {
  const auto [known, is_new] = site_numbers_.try_emplace(site, static_cast<SiteNumber>(sites_.size()));
  if (is_new) sites_.push_back(site);
  return known->second;
}

void RunIndex::put(const JobCopy& copy) {
  const auto& id = copy.record.id;
  adopted_[id] = {copy.origin, entry_for(copy.record)};
  adopted_names_[{.site = copy.origin, .number = id.number, .task = id.task}] = id;
}

void RunIndex::drop_copy(const JobId& job) {
  const auto gone = adopted_.extract(job);
  if (!gone) return;
  const JobName name{.site = gone.mapped().origin, .number = job.number, .task = job.task};
  const auto known = adopted_names_.find(name);
  if (known != adopted_names_.end() && known->second == job) adopted_names_.erase(known);
}

void RunIndex::put(const JobRecord& record) {
  jobs_[known(record.id)] = entry_for(record);
  if (record.former->epoch.value > 0) former_[record.id] = *record.former;
  if (is_of_service(*record.request)) put_of_service(record);
}

// An array that is newer than a restored backup has no script. Another site may also have made it up.
void RunIndex::put_of_service(const JobRecord& record) {
  service_arrays_.erase(record.id);
  replicas_.erase(record.id);
  if (record.id.task != JobId::no_task) {
    if (!std::holds_alternative<Ended>(record.state)) replicas_[record.id] = record.request;
  } else if (!record.array->empty() && std::holds_alternative<Pending>(record.state) && !record.former->is_lost) {
    service_arrays_[record.id] = {record.id, record.request, record.array->parallel_max};
  }
  service_changed_();
}

std::map<JobId, Shared<JobRequest>> RunIndex::stray_replicas() const {
  const std::lock_guard lock(mutex_);
  auto stray = replicas_;
  std::erase_if(stray, [this](const auto& each) {
    return service_arrays_.contains({.store = each.first.store, .number = each.first.number});
  });
  return stray;
}

std::vector<RunIndex::ServiceArray> RunIndex::service_arrays() const {
  const std::lock_guard lock(mutex_);
  std::vector<ServiceArray> arrays;
  arrays.reserve(service_arrays_.size());
  for (const auto& [id, array] : service_arrays_) arrays.push_back(array);
  return arrays;
}

RunIndex::Entry RunIndex::entry_for(const JobRecord& record) {
  auto placed = Entry{.request = record.request, .epoch = record.epoch};
  if (const auto* awarding = std::get_if<Awarding>(&record.state)) placed.host = number_of(awarding->host);
  if (const auto* delegated = std::get_if<Delegated>(&record.state)) {
    placed.host = number_of(delegated->host);
    placed.accepted = true;
  }
  if (const auto* ended = std::get_if<Ended>(&record.state)) {
    placed.host = number_of(ended->host);
    placed.ended = true;
    placed.accepted = true;
    placed.has_outputs = !ended->outcome->outputs.is_zero();
    if (ended->outputs_home && record.request->hands_files_on()) placed.outcome = ended->outcome;
  }
  if (placed.host == 0 && record.earlier->epoch == record.epoch && !record.earlier->host.empty()) {
    placed.host = number_of(record.earlier->host);
    placed.has_left_host = true;
  }
  return placed;
}

static FilesNeed files_need_of(const RunRecord& record, bool over) {
  if (!over) return FilesNeed::run;
  if (record.state != RunState::finished) return FilesNeed::none;
  if (!record.outcome->missing.empty()) return FilesNeed::people;
  if (!record.outputs_kept) return FilesNeed::none;
  // A workspace is not among the collected results: until it is saved, the run's folder has the only copy.
  return workspace_in(record.request->volumes) != nullptr ? FilesNeed::people : FilesNeed::delivery;
}

void RunIndex::put(const RunRecord& record) {
  const bool over = record.state == RunState::finished || record.state == RunState::revoked ||
                    (record.state == RunState::returned && !record.stopping);
  const ShortRun run{known(record.key.job), record.key.epoch.value};
  waiting_runs_.erase(run);
  if (record.state == RunState::accepted || record.state == RunState::confirmed) waiting_runs_.insert(run);
  runs_[run] = {.origin = number_of(record.origin),
                .owner = number_of(name_of_owner(record.origin, record.request->route->owner)),
                .user_hash = staging::hash_of_party(record.request->user),
                .person_hash = static_cast<std::uint32_t>(std::hash<std::string>{}(record.request->user)),
                .life = over ? staging::RunLife::ended : staging::RunLife::alive,
                .files_need = files_need_of(record, over),
                .is_of_organisation = is_platform_user(record.request->user),
                .collects_anew = record.spared && !over && record.outcome->ended.known()};
}

bool RunIndex::has_waiting_runs() const {
  const std::lock_guard lock(mutex_);
  return !waiting_runs_.empty();
}

std::optional<RunIndex::Placed> RunIndex::find(const JobId& job) const {
  const std::lock_guard lock(mutex_);
  const auto* entry = entry_of(job);
  if (const auto adopted = adopted_.find(job); entry == nullptr && adopted != adopted_.end()) {
    entry = &adopted->second.entry;
  }
  if (entry == nullptr) return std::nullopt;
  return Placed{.request = entry->request,
                .epoch = entry->epoch,
                .host = entry->has_left_host ? SiteName{} : sites_[entry->host],
                .accepted = entry->accepted,
                .ended = entry->ended,
                .has_outputs = entry->has_outputs,
                .files_at = entry->accepted || entry->has_left_host ? sites_[entry->host] : SiteName{},
                .outcome = entry->outcome};
}

std::optional<JobName> RunIndex::next_task_with_results(JobName after) const {
  const std::lock_guard lock(mutex_);
  const auto key = short_of({own_store_, after.number, after.task});
  if (!key || after.site != self_) return std::nullopt;
  for (auto each = jobs_.upper_bound(*key); each != jobs_.end() && each->first.number == after.number; ++each) {
    after.task = each->first.task;
    if (!each->second.ended || each->second.has_outputs) return after;
  }
  return std::nullopt;
}

std::optional<JobId> RunIndex::resolve(const JobName& name) const {
  const std::lock_guard lock(mutex_);
  if (name.site != self_) {
    const auto known = adopted_names_.find(name);
    const bool adopted = known != adopted_names_.end() && adopted_origins_.contains(name.site);
    return adopted ? std::optional(known->second) : std::nullopt;
  }
  JobId id{.store = own_store_, .number = name.number, .task = name.task};
  for (const auto& task : tasks_numbered(name.number)) {
    if (name.task == JobId::no_task && entry_of(id) == nullptr && slurm_number(task) == name.number)
      id = {.store = own_store_, .number = task.number, .task = task.task};
  }
  const auto* entry = entry_of(id);
  if (entry == nullptr) return std::nullopt;
  const auto former = former_.find(id);
  if (former == former_.end() || former->second.epoch != entry->epoch) return id;
  return JobId{former->second.store, id.number, id.task};
}

std::vector<JobId> RunIndex::jobs() const {
  const std::lock_guard lock(mutex_);
  std::vector<JobId> all;
  all.reserve(jobs_.size());
  for (const auto& [id, placed] : jobs_) all.push_back({stores_[id.store], id.number, id.task});
  for (const auto& [id, former] : former_) all.push_back({former.store, id.number, id.task});
  for (const auto& [id, job] : adopted_) {
    if (adopted_origins_.contains(job.origin)) all.push_back(id);
  }
  return all;
}

std::vector<RunKey> RunIndex::runs() const {
  const std::lock_guard lock(mutex_);
  std::vector<RunKey> all;
  for (const auto& [key, run] : runs_) {
    const auto& job = key.first;
    all.push_back({.job = {stores_[job.store], job.number, job.task}, .epoch = Epoch{key.second}});
  }
  return all;
}

std::vector<Shared<JobRequest>> RunIndex::requests_with_volumes() const {
  const std::lock_guard lock(mutex_);
  std::vector<Shared<JobRequest>> requests;
  for (const auto& [id, job] : jobs_) {
    if (job.ended || !job.request->may_send_volumes()) continue;
    if (requests.empty() || !requests.back().same_object(job.request)) requests.push_back(job.request);
  }
  return requests;
}

std::optional<EncodedPayload> RunIndex::payload_of(const JobId& job) {
  const auto present = present_id(job);
  auto payload = payload_of_job(store_, present);
  // A job that is newer than the backup has only what was noted beside its run here.
  if (const auto placed = payload || present == job ? std::nullopt : find(job))
    payload = store_.run_payload({job, placed->epoch});
  return payload && (*payload)->empty() ? std::nullopt : payload;  // Origin::drop_payload()
}

bool RunIndex::is_host(const SiteName& site, const RunKey& run) {
  const auto placed = find(run.job);
  return placed && placed->host == site && placed->epoch == run.epoch;
}

bool RunIndex::is_origin(const SiteName& site, const RunKey& run) {
  const std::lock_guard lock(mutex_);
  const auto* here = run_of(run);
  if (here == nullptr) return false;
  const auto& origin = sites_[here->origin];
  const bool custodian = site == self_ ? adopted_origins_.contains(origin) : entrusted_.contains({origin, site});
  return origin == site || custodian;
}

SiteName RunIndex::origin_of(const RunKey& run) const {
  const std::lock_guard lock(mutex_);
  const auto* here = run_of(run);
  return here == nullptr ? SiteName{} : sites_[here->origin];
}

std::optional<staging::ChunkOwner> RunIndex::owner_of(const JobId& job) {
  const std::lock_guard lock(mutex_);
  const auto* own = entry_of(job);
  return own == nullptr ? std::nullopt : std::optional(chunk_owner_of(*own->request));
}

std::string RunIndex::user_of(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  if (const auto* own = entry_of(run.job)) return party_of(person_of(*own->request));
  const auto* here = run_of(run);
  return here == nullptr ? "" : staging::guest_party(here->user_hash, sites_[here->owner]);
}

ShareHolder RunIndex::holder_of_run(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  if (const auto* own = entry_of(run.job)) return holder_of(*own->request);
  const auto* here = run_of(run);
  if (here == nullptr) return {};
  if (here->owner != here->origin)
    return staging::holder_behind_centre(sites_[here->origin], sites_[here->owner], here->user_hash);
  return staging::holder_of_guest(here->user_hash, here->is_of_organisation ? std::to_string(here->person_hash) : "",
                                  sites_[here->origin]);
}

SiteName RunIndex::owner_name_of(const RunKey& run, const SiteName& peer) {
  const std::lock_guard lock(mutex_);
  const auto* here = run_of(run);
  return here != nullptr && sites_[here->origin] == peer ? sites_[here->owner] : peer;
}

// An array's own record ends when its last task is made, and its tasks may still wait for its files.
bool RunIndex::has_ended(const JobId& job) {
  const std::lock_guard lock(mutex_);
  const auto* own = entry_of(job);
  const auto first_task = short_of({own_store_, job.number, 0});
  if (own == nullptr || !own->ended || !first_task) return false;
  if (job.task != JobId::no_task) return true;
  for (auto each = jobs_.lower_bound(*first_task); each != jobs_.end() && each->first.number == job.number; ++each) {
    if (!each->second.ended) return false;
  }
  return true;
}

std::optional<staging::ChunkOwner> RunIndex::party_of_run(const RunKey& run) {
  if (auto own = owner_of(run.job)) return own;
  auto guest = staging::ChunkOwner::user("guest " + user_of(run));
  const std::lock_guard lock(mutex_);
  const auto* here = run_of(run);
  if (here == nullptr) return std::nullopt;
  if (here->is_of_organisation) guest.group = guest.id;
  return guest;
}

FilesNeed RunIndex::files_need(const RunKey& run) const {
  const std::lock_guard lock(mutex_);
  const auto* here = run_of(run);
  return here == nullptr ? FilesNeed::run : here->files_need;
}

bool RunIndex::collects_anew(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  const auto* here = run_of(run);
  return here != nullptr && here->collects_anew;
}

staging::RunLife RunIndex::life_of(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  if (const auto* here = run_of(run)) return here->life;
  // An own job that is not here: its log is still to come, from wherever it goes.
  const auto* own = entry_of(run.job);
  return own != nullptr && !own->ended ? staging::RunLife::alive : staging::RunLife::unknown;
}

}  // namespace hansa
