// Origin: dependencies and arrays, which its own jobs have among themselves.
//
// A waiting array is one compact record. Its tasks are split off, each with an epoch and a host of its own. Only a
// window of them waits for a start at any time, and no more are under way than the array allows (%10).
#include <algorithm>

#include "hansa/types/missing_results.hpp"
#include "hansa/types/service.hpp"
#include "messages/jobs.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/waiting_tasks.hpp"

namespace hansa {
namespace {

// The keys of this index that are tasks of the array, but have no record. None if `array` is itself a task.
std::vector<JobId> unsplit_tasks_in(const std::map<JobId, std::set<JobId>>& dependents, const JobId& array,
                                    const Origin& origin) {
  std::vector<JobId> tasks;
  for (auto each = dependents.upper_bound(array); each != dependents.end() && array_of(each->first) == array; ++each) {
    if (origin.find(each->first) == nullptr) tasks.push_back(each->first);
  }
  return tasks;
}

bool ended_well(const JobRecord& record) {
  const auto* ended = std::get_if<Ended>(&record.state);
  return ended && ended->outcome->state == FinalState::completed;
}

// FNV-1a.
std::uint64_t name_hash(const JobRequest& request) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const auto* text : {&request.user, &request.name}) {
    for (const char c : *text) hash = (hash ^ static_cast<std::uint8_t>(c)) * 0x100000001b3;
    hash = (hash ^ '\n') * 0x100000001b3;
  }
  return request.home->by_namesake ? ~hash : hash;
}

bool has_singleton(const JobRequest& request) {
  return std::any_of(request.dependencies.begin(), request.dependencies.end(),
                     [](const Dependency& d) { return d.kind == DependencyKind::singleton; });
}

}  // namespace

bool Origin::has_tasks(const JobId& array) const {
  if (array.task != JobId::no_task) return false;
  const auto task = jobs_.upper_bound(array);
  return task != jobs_.end() && task->first.store == array.store && task->first.number == array.number;
}

std::vector<Dependency> Origin::resolve(std::vector<Dependency> dependencies) const {
  for (auto& each : dependencies) {
    if (each.job.store == store_) each.job = resolve(each.job.number, each.job.task).value_or(each.job);
  }
  return dependencies;
}

Status Origin::check_dependencies(const JobRequest& request) const {
  for (const auto& dependency : resolve(request.dependencies)) {
    if (dependency.kind == DependencyKind::singleton || find(dependency.job)) continue;
    if (waits_in_array(*this, dependency.job)) continue;
    return refusal(
        {ReasonCode::dependency_not_found, {{"job", format_job(self_, dependency.job)}, {"site", self_.value}}});
  }
  return success();
}

void Origin::index_dependencies(const Job& job) {
  const auto& request = *job.record.request;
  for (const auto& dependency : request.dependencies) {
    if (dependency.kind != DependencyKind::singleton) dependents_[dependency.job].insert(job.record.id);
  }
  if (has_singleton(request)) know_singletons();
  index_namesake(job);
}

// Namesakes are counted from the first singleton on: most sites never see one.
void Origin::know_singletons() {
  if (std::exchange(knows_singletons_, true)) return;
  for (const auto& [id, job] : jobs_) index_namesake(job);
}

void Origin::index_namesake(const Job& job) {
  if (!knows_singletons_ || is_done(job.record)) return;
  const auto& request = *job.record.request;
  namesakes_.emplace(name_hash(request), job.record.id);
  if (has_singleton(request)) singletons_.emplace(name_hash(request), job.record.id);
}

// Whether no earlier job of the same name and user is still under way. Two names may share a hash, so it is looked at.
bool Origin::is_first_of_its_name(const JobRecord& record) const {
  const auto hash = name_hash(*record.request);
  for (auto other = namesakes_.lower_bound({hash, JobId{}}); other != namesakes_.end(); ++other) {
    if (other->first != hash || other->second.number >= record.id.number) return true;
    const auto& request = *find(other->second)->record.request;
    if (request.user == record.request->user && request.name == record.request->name) return false;
  }
  return true;
}

// A job that has not ended waits for this one, for the array that this is a task of, or for a task that this array's
// record stands for.
bool Origin::is_depended_on(const JobId& id) const {
  const auto waits_for = [this](const JobId& key) {
    const auto found = dependents_.find(key);
    return found != dependents_.end() && std::any_of(found->second.begin(), found->second.end(), [&](const JobId& job) {
             const auto* dependent = find(job);
             return dependent && !is_done(dependent->record);
           });
  };
  if (std::ranges::any_of(unsplit_tasks_in(dependents_, id, *this), waits_for)) return true;
  return waits_for(id) || (id.task != JobId::no_task && waits_for(array_of(id)));
}

// For afterok. The results of a job without a submission folder are not part of is_done().
Origin::DependencyState Origin::state_after(const JobRecord& record, const JobRecord& other) {
  if (!is_done(other)) return DependencyState::waiting;
  if (!ended_well(other)) return DependencyState::never;
  const auto& ended = std::get<Ended>(other.state);
  if (!ended.outputs_home) return DependencyState::waiting;
  return record.accepts_results || !lacks_results(*ended.outcome) ? DependencyState::met
                                                                  : DependencyState::lacks_results;
}

std::optional<JobId> Origin::lacking_results_for(const JobId& id) const {
  const auto& record = find(id)->record;
  for (const auto& dependency : record.request->dependencies) {
    if (state_of(record, dependency) != DependencyState::lacks_results) continue;
    auto first = dependency.job;
    if (dependency.same_task && find({first.store, first.number, id.task})) first.task = id.task;
    for (auto other = jobs_.lower_bound(first); other != jobs_.end(); ++other) {
      if (state_after(record, other->second.record) == DependencyState::lacks_results) return other->first;
    }
  }
  return std::nullopt;
}

Origin::DependencyState Origin::state_of(const JobRecord& record, const Dependency& dependency) const {
  if (dependency.kind == DependencyKind::singleton) {
    return is_first_of_its_name(record) ? DependencyState::met : DependencyState::waiting;
  }
  if (dependency.same_task && dependency.job.task == JobId::no_task) {
    if (!record.array->empty()) return DependencyState::met;  // its tasks wait, each for itself
    if (record.id.task != JobId::no_task) return state_of_same_task(record, dependency);
  }
  if (!dependency.from_start && active_tasks(dependency.job) > 0) return DependencyState::waiting;
  // An array stands for all its tasks; a job that is gone from history counts as neither well nor badly ended.
  // A task that was not split off waits with its array's own record, and is cancelled with it.
  const auto named = jobs_.contains(dependency.job) ? dependency.job : array_of(dependency.job);
  bool waits = false;
  auto after_ok = DependencyState::met;
  const bool gone = !jobs_.contains(named);
  for (auto other = jobs_.lower_bound(named); other != jobs_.end(); ++other) {
    const bool is_it = other->first == named;
    const bool is_task = dependency.job.task == JobId::no_task && other->first.number == dependency.job.number;
    if (!is_it && !is_task) break;
    waits = waits || !(dependency.from_start ? has_begun(other->second.record) : is_done(other->second.record));
    after_ok = std::max(after_ok, state_after(record, other->second.record));
  }
  if (waits) return DependencyState::waiting;
  if (dependency.kind == DependencyKind::after_any || gone) return DependencyState::met;
  if (dependency.kind == DependencyKind::after_ok) return after_ok;
  return after_ok == DependencyState::never ? DependencyState::met : DependencyState::never;
}

// An array that has no such task any more has ended, and counts as a whole.
Origin::DependencyState Origin::state_of_same_task(const JobRecord& record, const Dependency& dependency) const {
  auto same = dependency.job;
  same.task = record.id.task;
  const auto* other = find(same);
  if (!other) other = find(dependency.job);
  return other ? state_after(record, other->record) : DependencyState::met;
}

Origin::DependencyState Origin::dependency_state(const Job& job) const {
  const auto& dependencies = job.record.request->dependencies;
  const bool one_is_enough = !dependencies.empty() && dependencies.front().alternative;
  auto all = one_is_enough ? DependencyState::never : DependencyState::met;
  for (const auto& dependency : dependencies) {
    const auto each = state_of(job.record, dependency);
    all = one_is_enough ? std::min(all, each) : std::max(all, each);
  }
  return all;
}

bool Origin::is_placeable(const JobId& id) const {
  return is_ready(id) && !lacks_workspace(id);
}

bool Origin::is_ready(const JobId& id) const {
  const auto* job = find(id);
  if (!job || job->record.held || !job->record.array->empty() || awaited_host(job->record)) return false;
  if (is_withheld(id) || begins_.of(id) || without_versions_.contains(id)) return false;
  return is_pending(job->record) && dependency_state(*job) == DependencyState::met;
}

ReasonId Origin::waiting_reason(const JobId& id) const {
  const auto* job = find(id);
  if (!job) return ReasonCode::none;
  if (job->record.held) return ReasonCode::held;
  if (const auto withheld = withheld_.find(id); withheld != withheld_.end()) return withheld->second;
  if (job->record.checkpoint->awaited()) return ReasonCode::checkpoint;
  if (job->record.earlier->awaited()) return ReasonCode::staging_out;
  if (begins_.of(id)) return ReasonCode::begin_time;
  return reason_among_jobs(*job);
}

std::vector<ReasonId> Origin::waiting_reasons(const JobId& id) const {
  const auto* job = find(id);
  std::vector<ReasonId> reasons;
  if (!job || !is_pending(job->record)) return reasons;
  const auto add = [&](ReasonId reason) {
    if (reason != ReasonCode::none && std::ranges::count(reasons, reason) == 0) reasons.push_back(reason);
  };
  add(waiting_reason(id));
  if (begins_.of(id)) add(ReasonCode::begin_time);
  add(reason_among_jobs(*job));
  return reasons;
}

ReasonId Origin::reason_among_jobs(const Job& job) const {
  switch (dependency_state(job)) {
    case DependencyState::waiting:
      return ReasonCode::dependency;
    case DependencyState::lacks_results:
      return ReasonCode::dependency_results;
    case DependencyState::never:
      return ReasonCode::dependency_never_satisfied;
    case DependencyState::met:
      return workspace_holder_for(job.record.id) ? ReasonCode::workspace_in_use : ReasonCode::none;
  }
  return ReasonCode::none;
}

// It may be its turn now.
void Origin::wake(const JobId& id) {
  touch(id);
  const auto* waiting = find(id);
  if (waiting == nullptr) return;
  arrays_.wake(waiting->record);
  watch_for_block(*waiting);
}

// Only for mail: each look at a dependency on an array visits all of its tasks.
void Origin::watch_for_block(const Job& job) {
  const auto& request = *job.record.request;
  if (!request.dependencies.empty() && !request.home->mail_types.empty()) maybe_blocked_.insert(job.record.id);
}

void Origin::announce_blocked(Now now, Effects& out) {
  for (const auto& id : std::exchange(maybe_blocked_, {})) {
    auto* job = find_own(id);
    if (job == nullptr || !is_pending(job->record)) continue;
    const bool is_blocked = dependency_state(*job) == DependencyState::never;
    if (is_blocked && !job->told_blocked) announce(now, *job, "job_blocked", "", out);
    job->told_blocked = is_blocked;
  }
}

void Origin::wake_dependents(const JobId& id) {
  if (id.task != JobId::no_task) wake_dependents(array_of(id));
  const auto found = dependents_.find(id);
  if (found == dependents_.end()) return;
  // Else each end in one wide array would wake all tasks that have ever followed it by aftercorr.
  std::erase_if(found->second, [this](const JobId& dependent) {
    const auto* task = dependent.task != JobId::no_task ? find(dependent) : nullptr;
    return task != nullptr && has_begun(task->record);
  });
  for (const auto& dependent : found->second) wake(dependent);
}

// Those whose turn it may be: singletons up to the first namesake that is left.
void Origin::wake_namesakes(const Job& job) {
  if (!knows_singletons_) return;
  const auto hash = name_hash(*job.record.request);
  namesakes_.erase({hash, job.record.id});
  singletons_.erase({hash, job.record.id});
  const auto first = namesakes_.lower_bound({hash, JobId{}});
  if (first == namesakes_.end() || first->first != hash) return;
  for (auto waiting = singletons_.lower_bound({hash, JobId{}}); waiting != singletons_.end(); ++waiting) {
    if (waiting->first != hash || waiting->second.number > first->second.number) break;
    wake(waiting->second);
  }
}

// A job started, or ended without that: those that waited for its start are to be looked at again.
void Origin::start_changes_others(Now now, const Job& job) {
  const auto look_at_those_behind = [&](const JobId& key) {
    const auto found = dependents_.find(key);
    if (found == dependents_.end()) return;
    for (const auto& id : found->second) {
      auto* dependent = find_own(id);
      if (!dependent || !is_pending(dependent->record)) continue;
      for (const auto& dependency : dependent->record.request->dependencies) {
        if (!dependency.from_start || dependency.job != key) continue;
        begins_.delay_after(now, id, dependency.delay, job.record);
        arm(now, *dependent);
        wake(id);
      }
    }
  };
  const auto& id = job.record.id;
  look_at_those_behind(id);
  if (id.task != JobId::no_task) look_at_those_behind(array_of(id));
}

// A job ended: whoever waited for it, and the next tasks of its array, are to be looked at again.
void Origin::ended_changes_others(const Job& job) {
  const auto id = job.record.id;
  wake_dependents(id);
  for (const auto& task : unsplit_tasks_in(dependents_, id, *this)) {
    for (const auto& dependent : dependents_[task]) wake(dependent);
  }
  wake_namesakes(job);
  if (id.task != JobId::no_task) arrays_.task_done(jobs_, id);
}

bool Origin::may_split(const Job& array) const {
  const auto& record = array.record;
  if (record.array->empty() || record.held || is_withheld(record.id) || begins_.of(record.id)) return false;
  return dependency_state(array) == DependencyState::met;
}

void Origin::split(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (job == nullptr || is_of_service(*job->record.request) || !may_split(*job)) return;
  const auto is_blocked = [this](const JobId& task) { return dependency_state(*find(task)) == DependencyState::never; };
  const auto count = arrays_.tasks_to_split(job->record, options_.array_window, is_blocked);
  if (count > 0) split_off(now, *job, count, job->record.request, out);
}

void Origin::split_off(Now now, Job& array, std::size_t count, const Shared<JobRequest>& request, Effects& out) {
  auto& whole = array.record;
  auto& waiting = whole.array.edit().tasks;
  for (std::size_t i = 0; i < count; ++i) {
    const JobId id{.store = whole.id.store, .number = whole.id.number, .task = waiting[i]};
    const auto& task = add_task(
        now, {.id = id, .accepts_results = whole.accepts_results, .submitted = whole.submitted, .request = request},
        out);
    if (waits_by_task(*request)) {
      index_dependencies(task);
      watch_for_block(task);
      arrays_.wake(whole);
    }
    touch(id);
  }
  waiting.erase(waiting.begin(), waiting.begin() + static_cast<std::ptrdiff_t>(count));
  save_split(now, array, out);
}

// The array is on disk without the task in the same commit as the task's own record.
Origin::Job* Origin::take_from_array(Now now, const JobId& task, Effects& out) {
  auto* array = find_own(array_of(task));
  if (!array || task.task == JobId::no_task) return nullptr;
  auto& whole = array->record;
  // A service may have started any number of replicas since the backup.
  const bool is_of_live_service = is_of_service(*whole.request) && !whole.array->empty();
  if (!is_of_live_service && std::ranges::count(whole.array->tasks, task.task) == 0) return nullptr;
  auto& job =
      add_task(now, {.id = task, .submitted = whole.submitted, .request = whole.request, .former = whole.former}, out);
  std::erase(whole.array.edit().tasks, task.task);
  save_split(now, *array, out);
  return &job;
}

Origin::Job& Origin::add_task(Now now, JobRecord task, Effects& out) {
  auto& job = jobs_.put(std::move(task), now.instant);
  save(job, out);
  index_namesake(job);
  arrays_.task_added(job.record.id);
  return job;
}

// Some of its tasks have become jobs of their own. With the last one the array itself ends, unless it is a service.
void Origin::save_split(Now now, Job& array, Effects& out) {
  if (const auto& id = array.record.id; is_of_service(*array.record.request)) {
    auto& waiting = array.record.array.edit().tasks;
    waiting = {std::max(task_numbers(id).back() + 1, waiting.empty() ? 0 : waiting.front())};
  }
  if (array.record.array->empty()) {
    array.record.state =
        Ended{.host = {}, .outcome = Outcome{.state = FinalState::completed, .reason = ReasonCode::tasks_split}};
    array.since = now.instant;
    ended_changes_others(array);
  }
  commit(now, array, out);
}

}  // namespace hansa
