#include "protocol/controller/api/job_selection.hpp"

#include <algorithm>
#include <limits>

#include "hansa/types/job_rights.hpp"
#include "protocol/controller/api/guest_runs.hpp"

namespace hansa {
namespace {

constexpr auto highest_task = std::numeric_limits<std::int32_t>::max();

int urgency_of(std::string_view state) {
  if (state == "COMPLETED" || state == "CANCELLED") return 0;
  if (state == "PENDING") return 1;
  return state == "RUNNING" || state == "CONFIGURING" || state == "COMPLETING" ? 2 : 3;
}

JobId array_id_of(const JobId& task) {
  return {.store = task.store, .number = task.number};
}

}  // namespace

JobSelection::JobSelection(const Sources& sources, Now now, const Caller& caller, const ListJobs& call)
    : in_(sources), now_(now), caller_(caller), call_(call), selector_(call.selector) {
  if (selector_.source != JobSource::guests) offer_own();
  if (selector_.source == JobSource::own || !selector_.jobs.empty()) return;
  if (selector_.source == JobSource::any) offer_copies();
  offer_guests();
}

// A task is left out if its array is named too, so that it is selected once.
std::set<JobId> JobSelection::named_ids() const {
  std::set<JobId> ids;
  for (const auto& name : selector_.jobs) {
    if (!name.site.empty() && name.site != in_.self) continue;
    const auto id = in_.origin.resolve(name.number, JobId::no_task);
    if (id && (name.task == JobId::no_task || id->task == JobId::no_task))
      ids.insert({id->store, id->number, std::max(id->task, name.task)});
  }
  std::erase_if(ids, [&](const JobId& id) { return id.task != JobId::no_task && ids.contains(array_id_of(id)); });
  return ids;
}

void JobSelection::offer_own() {
  const auto& jobs = in_.origin.jobs();
  if (jobs.empty()) return;
  const auto store = jobs.begin()->first.store;
  if (!selector_.jobs.empty()) {
    for (const auto& id : named_ids()) offer_named(id);
  } else if (!selector_.names.empty()) {
    for (const auto number : in_.names.numbers_of(jobs, selector_.names)) offer_named({store, number});
  } else {
    offer_range({.store = store}, {store, UINT64_MAX, highest_task});
  }
}

void JobSelection::offer_named(const JobId& id) {
  if (id.task == JobId::no_task) return offer_range(id, {id.store, id.number, highest_task});
  if (in_.origin.find(id) != nullptr) return offer_range(id, id);
  offer_waiting_task(id);
}

// Begins where the page does, so that the pages of a long list cost no more together than the list.
void JobSelection::offer_range(JobId first, const JobId& last) {
  first = std::max(first, JobId{first.store, call_.after, call_.after_task.value_or(highest_task)});
  if (last < first || has_enough()) return;
  const auto& jobs = in_.origin.jobs();
  for (auto next = jobs.lower_bound(first); next != jobs.end() && next->first <= last && !has_enough(); ++next) {
    if (call_.reaches(next->first)) offer_job(next->second);
  }
}

void JobSelection::offer_job(const Origin::Job& job) {
  const auto& record = job.record;
  const auto& id = record.id;
  const bool is_task = id.task != JobId::no_task;
  if (!sees_job(caller_, id, *record.request)) return;
  if (selector_.folds_arrays && is_task && in_.origin.find(array_id_of(id)) != nullptr) return;
  if (selector_.folds_arrays && !is_task && (!record.array->empty() || in_.origin.has_tasks(id))) {
    if (is_in_phase(in_.arrays.is_over(job))) offer(in_.arrays.view(now_, job));
  } else if (is_in_phase(is_settled(record)) && !in_.arrays.is_fully_split(job)) {
    const auto* ended = std::get_if<Ended>(&record.state);
    offer({in_.self, id, *record.request, record.request->user, in_.views.state_of(job), record.submitted,
           ended != nullptr ? ended->outcome->ended : WallTime{}},
          &job);
  }
}

// A task that still waits in its array has no record, so it shows as its array does.
void JobSelection::offer_waiting_task(const JobId& task) {
  const auto* array = in_.origin.find(array_id_of(task));
  if (!is_in_phase(false) || !call_.reaches(task) || !sees_job(caller_, task, *array->record.request)) return;
  if (!std::ranges::binary_search(array->record.array->tasks, task.task)) return;
  auto view = in_.views.view(now_, *array);
  view.id = task;
  view.id_text = format_job(in_.self, task);
  offer(std::move(view));
}

void JobSelection::offer_copies() {
  for (const auto& [id, copy] : in_.shelf.copies()) {
    if (!is_in_phase(std::holds_alternative<Ended>(copy.record.state))) continue;
    if (in_.custodian.has_adopted(copy.origin) && sees_guest(caller_, copy.origin, *copy.record.request))
      offer(in_.copies.view(now_, copy));
  }
}

void JobSelection::offer_guests() {
  const bool only_guests = selector_.source == JobSource::guests;
  if (selector_.phase == JobPhase::ended && !only_guests) return;  // ended guests are in their origin's history
  for (const auto& [key, run] : in_.host.runs()) {
    const auto& record = run.record;
    const bool ended = has_ended_here(record);
    if (record.origin == in_.self || !is_in_phase(ended) || !is_shown(in_.host, record)) continue;
    const bool copy_is_listed = !only_guests && in_.custodian.has_adopted(record.origin) && in_.shelf.find(key.job);
    if (copy_is_listed || !sees_guest(caller_, record.origin, *record.request)) continue;
    const auto request = without_home(record.request);
    offer({record.origin, key.job, *request, request->user + "@" + record.origin.value,
           ended ? to_word(record.outcome->state) : in_.views.state_of(run), record.accepted_at,
           ended ? record.outcome->ended : WallTime{}},
          &run);
  }
  if (in_.centre == nullptr) return;
  for (auto& view : passed_runs(*in_.centre, caller_, only_guests && is_in_phase(true))) {
    if (is_in_phase(view.outcome.has_value())) offer(std::move(view));
  }
}

void JobSelection::offer(const JobFacts& facts, const Source& source) {
  if (may_match(selector_, facts) && (!needs_view(selector_) || matches(selector_, view_of(source))))
    rows_.push_back({urgency_of(facts.state), facts.submitted, source});
}

void JobSelection::offer(JobView view) {
  if (!matches(selector_, view)) return;
  const auto& kept = built_.emplace_back(std::move(view));
  rows_.push_back({urgency_of(kept.state), kept.submitted, &kept});
}

bool JobSelection::is_in_phase(bool has_ended) const {
  return selector_.phase != (has_ended ? JobPhase::live : JobPhase::ended);
}

bool JobSelection::has_enough() const {
  const bool may_stop = !call_.counts && call_.order == JobOrder::number;
  return may_stop && rows_.size() >= call_.offset && rows_.size() - call_.offset >= call_.limit;
}

JobView JobSelection::view_of(const Source& source) const {
  if (const auto* job = std::get_if<const Origin::Job*>(&source)) return in_.views.view(now_, **job);
  if (const auto* run = std::get_if<const Host::Run*>(&source)) return in_.views.guest_view(now_, **run);
  return *std::get<const JobView*>(source);
}

JobList JobSelection::page() {
  const auto key = [&](const Row& row) {
    return std::pair(call_.order == JobOrder::attention ? row.urgency : 0, row.submitted);
  };
  const auto before = [&](const Row& a, const Row& b) { return key(a) < key(b); };
  if (call_.order != JobOrder::number && !std::is_sorted(rows_.begin(), rows_.end(), before))
    std::stable_sort(rows_.begin(), rows_.end(), before);
  const bool is_falling = call_.order == JobOrder::newest || call_.order == JobOrder::attention;
  JobList list{.total = rows_.size()};
  list.jobs.reserve(std::min<std::size_t>(rows_.size(), call_.limit));
  for (auto at = call_.offset; at < rows_.size() && list.jobs.size() < call_.limit; ++at)
    list.jobs.push_back(view_of(rows_[is_falling ? rows_.size() - 1 - at : at].source));
  return list;
}

std::vector<JobName> JobSelection::names() const {
  std::vector<JobName> names;
  const auto add = [&](const SiteName& origin, const JobId& id) {
    names.push_back({site_in_job_name(origin, id.store), id.number, id.task});
  };
  for (const auto& row : rows_) {
    if (const auto* job = std::get_if<const Origin::Job*>(&row.source)) add(in_.self, (*job)->record.id);
    if (const auto* run = std::get_if<const Host::Run*>(&row.source))
      add((*run)->record.origin, (*run)->record.key.job);
    if (const auto* view = std::get_if<const JobView*>(&row.source)) add((*view)->origin, (*view)->id);
  }
  return names;
}

}  // namespace hansa
