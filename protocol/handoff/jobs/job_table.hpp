// JobTable: the jobs of an origin, ordered by id. The tasks of an array follow the array's own record.
//
// Only Origin changes the table. The other classes of this folder get it as an argument and keep no reference to it,
// so an Origin can be copied.
#pragma once

#include <iterator>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "protocol/handoff/by_id.hpp"
#include "protocol/handoff/jobs/job_totals.hpp"
#include "protocol/wire/messages.hpp"

namespace hansa {

template <class State, std::size_t Place = 0>
consteval std::size_t place_of_state() {
  if constexpr (std::is_same_v<std::variant_alternative_t<Place, JobState>, State>) {
    return Place;
  } else {
    return place_of_state<State, Place + 1>();
  }
}

// A job's record, and what its origin keeps about it only in memory.
struct OriginJob {
  // The state of the exchange with other sites. A job that stays at its own site allocates none.
  struct Dealings {
    std::uint32_t tries = 0;                   // how often the unanswered message was repeated
    Instant last_grant{};                      // a lease counts from here
    std::optional<Shared<Progress>> progress;  // the host's last report on the current epoch
    Instant progress_at{};                     // when that report came
    Instant heard{};                           // when the host last mentioned this job
    std::vector<SiteName> known_at{};          // the sites under which the index lists this job
    bool operator==(const Dealings&) const = default;
  };

  JobRecord record;
  Instant since{};  // when the current state began; a restart resets this unless the job has ended
  Rare<Dealings> dealings{};
  std::optional<JobStage> counted_at{};  // the stage at which the table's totals have this job
  bool told_blocked = false;             // its user was told that a dependency can never be met
  // The state and the epoch that were last persisted.
  std::uint8_t stored_state = 0;
  std::uint32_t stored_epoch = 0;

  template <class State>
  bool is_stored_as() const {
    return stored_state == place_of_state<State>() && stored_epoch == record.epoch.value;
  }
  void first_try() {
    if (auto* known = dealings.if_set()) known->tries = 0;
  }
  void forget_progress() {
    if (auto* known = dealings.if_set()) known->progress.reset();
  }
  bool operator==(const OriginJob&) const = default;

  // Tells the container ById where a job's key is.
  using Id = JobId;
  static JobId& id(OriginJob& job) { return job.record.id; }
};

class JobTable : public ById<OriginJob, OriginJob> {
  // For a range-based for loop: the jobs from `at` on, as long as they are `named` or one of its tasks.
  template <class Position>
  struct Range {
    Position at;
    Position table_end;
    JobId named;

    Range begin() const { return *this; }
    std::default_sentinel_t end() const { return {}; }
    auto& operator*() const { return at->second; }
    void operator++() { ++at; }
    bool operator==(std::default_sentinel_t /*end*/) const {
      return at == table_end || (named.task == JobId::no_task ? at->first.number != named.number : at->first != named);
    }
  };

 public:
  const OriginJob* get(const JobId& id) const {
    const auto found = find(id);
    return found == end() ? nullptr : &found->second;
  }
  OriginJob* get(const JobId& id) { return const_cast<OriginJob*>(std::as_const(*this).get(id)); }

  OriginJob& put(JobRecord record, Instant since) {
    auto& job = (*this)[record.id];
    job.record = std::move(record);
    job.since = since;
    return job;
  }

  void erase(const JobId& id) {
    if (const auto* job = get(id); job != nullptr && job->counted_at) totals_.remove(id, *job->counted_at);
    ById::erase(id);
  }

  // Call this after each change of a record.
  void recount(OriginJob& job) {
    const auto stage = stage_of(job.record);
    const auto before = std::exchange(job.counted_at, stage);
    if (before == stage) return;
    if (before) totals_.remove(job.record.id, *before);
    totals_.add(job.record.id, stage);
  }
  const JobTotals& totals() const { return totals_; }
  // The stages of a job and its tasks. A task that was not split off waits with its array, and is cancelled with it.
  StageCounts stages_of(const JobId& id) const {
    auto stages = totals_.tasks_of(id).stages;
    if (const auto* named = get(contains(id) ? id : array_of(id))) stages.add(stage_of(named->record));
    return stages;
  }

  // The tasks that were split off this array. Empty for any other job.
  Range<const_iterator> tasks_of(const JobId& array) const { return {upper_bound(array), end(), array}; }
  Range<iterator> tasks_of(const JobId& array) { return {upper_bound(array), end(), array}; }
  // The job itself, and then those tasks.
  Range<const_iterator> with_tasks(const JobId& id) const { return {lower_bound(id), end(), id}; }
  Range<iterator> with_tasks(const JobId& id) { return {lower_bound(id), end(), id}; }

 private:
  JobTotals totals_;
};

}  // namespace hansa
