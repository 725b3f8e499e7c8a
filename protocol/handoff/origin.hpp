// Origin: the side of the handoff that owns a job and answers its user.
//
// A job is Pending, Awarding, Delegated or Ended. Awarding is left at will, because the host starts nothing before our
// Confirm; Delegated is left only on the host's answer, a human's word, or a lease that is surely out. Whoever may
// still have something of an epoch that is over owes us a word: that is a duty, and we repeat Revoke until it comes.
//
// Invariants: (1) Confirm leaves only when Delegated(host, epoch) is on disk; (2) no message names an epoch that is not
// on disk; (3) Ended never changes; (4) an answer counts only from the host of its epoch; (5) every request that must
// take effect is repeated until it is answered; (6) the table's totals equal a recount.
// origin_invariants.cpp checks them for each job that an event changes, before its record is persisted.
// The classes in jobs/ decide what a job waits for before it is placed. Only Origin changes a job's state.
// Contract: docs/contributors/protocol/04-handoff.md, "The origin's side of one job".
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/records.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/jobs/arrays.hpp"
#include "protocol/handoff/jobs/arrivals.hpp"
#include "protocol/handoff/jobs/begin_times.hpp"
#include "protocol/handoff/jobs/dataset_versions.hpp"
#include "protocol/handoff/jobs/dependency_check.hpp"
#include "protocol/handoff/jobs/folder_reads.hpp"
#include "protocol/handoff/jobs/job_index.hpp"
#include "protocol/handoff/jobs/job_table.hpp"
#include "protocol/handoff/jobs/miss_checks.hpp"
#include "protocol/handoff/jobs/workspace_turns.hpp"
#include "protocol/handoff/timers.hpp"
#include "protocol/handoff/uptime.hpp"

namespace hansa {

struct OriginOptions {
  // How often Award and Revoke are repeated. Shorter heals a loss sooner and costs messages.
  Backoff resend;
  // An award that was not accepted for this long is given up. At least a few round trips.
  Duration award_patience = std::chrono::seconds(10);
  // How much two sites' clock rates may differ, and what is added for good measure before a lease counts as out.
  double drift_bound = 0.001;
  Duration lease_margin = std::chrono::seconds(10);
  // How long a job that lost its node waits for its checkpoint while the host that has it is silent. Longer saves work
  // of hosts that are away for a while, and delays jobs whose host does not come back.
  Duration checkpoint_patience = std::chrono::minutes(10);
  // How many tasks of one array are split off ahead of their start. More places them sooner and takes more memory.
  std::size_t array_window = 256;
  // How long a final job can be asked for.
  Duration history = std::chrono::hours(24 * 7);
  // How long a job waits only for its own site after its folder could not be copied. Each new try may read all files.
  Backoff folder_retry{.first = std::chrono::seconds(2), .last = std::chrono::minutes(10)};
  // How often the misses of a run are read while it goes on. Shorter stops a run in vain sooner, and costs requests.
  Backoff miss_checks{.first = std::chrono::seconds(2), .last = std::chrono::minutes(2)};
  // Jobs are numbered from behind this one.
  std::uint64_t numbers_from = 0;
};

// Whether a site that was declared dead may come back and answer.
enum class Comeback : std::uint8_t { possible, excluded };

// A bid that was taken.
struct AwardTarget {
  SiteName host;
  StoreId store;
  BidId bid;
};

class Origin {
 public:
  using Job = OriginJob;

  Origin(SiteName self, StoreId store, OriginOptions options);

  // --- At the start, from the store.
  void restore(Now now, std::vector<JobRecord> records, std::uint64_t number_floor, Effects& out, Duration uptime = {});

  // --- What users want. The record is on disk before anyone is answered: replies go with the same effects.
  Result<JobId> submit(Now now, const Submission& submission, Effects& out);
  // The job that this submission made when it came before, under the same key of the same user.
  std::optional<JobId> submitted_before(const Submission& submission) const {
    return index_.with_key(*submission.request, submission.idempotency_key);
  }
  // Whether every job that this one depends on is known here.
  Status check_dependencies(const JobRequest& request) const;
  // `why`: an operator's reason, which the job's end then shows.
  Status cancel(Now now, const JobId& id, Effects& out, const Reason& why = {});
  // Cancels the job if `wanted`. Of an array, each task is asked for by itself, and those not split off yet as one.
  void cancel_if(Now now, const JobId& id, const std::function<bool(const Job&)>& wanted, Effects& out,
                 const Reason& why = {});
  Status hold(Now now, const JobId& id, Effects& out);
  Status release(Now now, const JobId& id, Effects& out);
  // Gives the epoch up by a human's word, though the run may be alive, and places the job again.
  Status rerun(Now now, const JobId& id, Effects& out);
  // Stops its run, and places the job again once the host has said that the run is over.
  Status requeue(Now now, const JobId& id, Effects& out);
  // Changes what the later runs of a job may do at home; of an array, also those of its tasks that have not ended.
  void confine(const JobId& id, const std::function<void(JobHome&)>& narrow, Effects& out);
  // Of an array, all tasks that have not started.
  Status update(Now now, const JobId& id, const JobChange& change, Effects& out);
  // A job that has ended, or an array whose tasks all have, stays so: this makes a new one of its request.
  bool has_ended(const JobId& id) const;
  Submission submission_again(const JobId& id, EncodedPayload payload, std::string idempotency_key) const;
  // An operator's word that this host is dead: gives up all that it has. If it can't come back, nobody is left to
  // answer for a duty, and none stays.
  Forgotten forget(Now now, const SiteName& host, Comeback comeback, Effects& out);

  // --- What was decided about a pending job.
  void award(Now now, const JobId& id, const AwardTarget& target, Effects& out);
  // One commit with the run's record, which the caller adds: the own host's part of the same step.
  std::optional<RunKey> delegate_to_self(Now now, const JobId& id, Effects& out);
  // Leaves Awarding at will.
  void give_up(Now now, const JobId& id, const Reason& why, Effects& out);
  // Take it back from where it waits, if it has not started.
  void move(Now now, const JobId& id, Effects& out);
  void set_reason(const JobId& id, const Reason& reason);
  // Reports the job as changed, so that whoever places jobs looks at it again.
  void look_again(const JobId& id) { touch(id); }
  // Of a job or array that has ended, with its inputs. Its record and its results stay.
  void drop_payload(const JobId& id, Effects& out);

  // --- A job's submission folder is read when the job first needs a copy of it.
  bool folder_is_unread(const JobId& id) const;
  // The job is reported as changed when that is over.
  void read_folder(const JobId& id, Effects& out);
  bool awaits_folder(const JobId& id) const { return folders_.is_reading(jobs_, id); }
  // The job is reported as changed when the pause after a failed read ends.
  bool awaits_folder_retry(const JobId& id) const { return folders_.is_paused(jobs_, id, self_); }
  Reason folder_problem(const JobId& id) const { return folders_.problem(jobs_, id); }
  void step(Now now, const FolderRead& event, Effects& out);
  void step(Now now, const WorkspaceOpened& event, Effects& out);
  // The other job that has the workspace which this one waits for.
  std::optional<JobId> workspace_holder_for(const JobId& id) const { return workspaces_.holder_for(id); }

  // --- What hosts say. `from` is who sent it.
  void step(Now now, const SiteName& from, const Accepted& message, Effects& out);
  void step(Now now, const SiteName& from, const Refused& message, Effects& out);
  void step(Now now, const SiteName& from, const Progress& message, Effects& out);
  void step(Now now, const SiteName& from, const Finished& message, Effects& out);
  void step(Now now, const SiteName& from, const Revoked& message, Effects& out);
  void step(Now now, const SiteName& from, const Return& message, Effects& out);
  void step(Now now, const SiteName& from, const Renew& message, Effects& out);

  // A peer knows this run of this store. One that is not known here shows that the journal is an older copy: numbers
  // and epochs up to it are not given out again.
  void run_seen(Now now, const SiteName& from, const RunKey& run, Effects& out);

  // --- After a restore. A job that may have run since its journal was copied is not placed.
  void withhold(const JobId& id, ReasonId why);
  bool is_withheld(const JobId& id) const { return withheld_.contains(id); }
  // It did not run since, or a person wants it placed all the same.
  void let_go(const JobId& id);
  // It ran since, and ended so. The job may be a task that is still in its array.
  void end_withheld(Now now, const JobId& id, const Outcome& outcome, Effects& out);
  // A withheld job, or a task of a withheld array, takes this run of a former store for its own. It stays withheld.
  bool follow_former(Now now, const RunKey& run, const Delegated& where, Effects& out);
  // A job that was submitted after the copy was made.
  void take_lost(Now now, JobRecord record, Effects& out);
  // The next job's number leaves room for so many that peers may still name.
  void leave_numbers(std::uint64_t count) { last_number_ = std::max(last_number_, restored_number_ + count); }
  // Whether the job was in the journal when this daemon began.
  bool is_from_journal(const JobId& id) const { return id.number <= restored_number_; }

  // --- What membership says.
  void host_suspect(Now now, const SiteName& host, Effects& out);
  void host_reachable(Now now, const SiteName& host);
  // Whether the host is heard whose files or checkpoint this job waits for, as a centre tells it.
  void awaited_host_heard(Now now, const JobId& id, bool reachable);
  void host_store_changed(Now now, const SiteName& host, const StoreId& store, Effects& out);

  // --- Outputs of a run are home, but for what is missing.
  void step(Now now, const OutputsHome& event, Effects& out);
  // A state of a run's checkpoint folder is among the job's inputs by now, or never will be.
  void step(Now now, const CheckpointHome& event, Effects& out);
  void step(Now now, const CheckpointProgress& event, Effects& out);
  // Which of a run's misses exist here. `fits_at_home` says whether this site could run the job.
  void step(Now now, const MissesChecked& event, bool fits_at_home, Effects& out);

  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

  // --- Views.
  const Job* find(const JobId& id) const { return jobs_.get(id); }
  const JobTable& jobs() const { return jobs_; }
  // For a rental, whose days are billed like the tasks of a job.
  std::uint64_t take_number(Effects& out) {
    out.persist.emplace_back(PutFact{"job_number", ++last_number_});
    return last_number_;
  }
  std::uint64_t last_number() const { return last_number_; }
  // A number may be that of a task (job_number.hpp).
  std::optional<JobId> resolve(std::uint64_t number, std::int32_t task) const;
  std::vector<Dependency> resolve(std::vector<Dependency> dependencies) const;
  // Pending, not held, its dependencies met, its array's limit not reached: may be placed.
  bool is_placeable(const JobId& id) const { return is_ready(id) && !workspaces_.keeps_waiting(id); }
  // Why a pending job is not placeable; ReasonCode::none when it is.
  ReasonId waiting_reason(const JobId& id) const;
  // That reason, and those that would follow it. Empty for a job that is not pending.
  std::vector<ReasonId> waiting_reasons(const JobId& id) const;
  // dependency_check.hpp explains these two.
  std::optional<JobId> blocker_of(const JobId& id) const { return find_blocker(dependency_check(), id); }
  std::optional<JobId> lacking_results_for(const JobId& id) const {
    return dependency_check().lacking_results_for(find(id)->record);
  }
  // How much of the checkpoint that a job waits for has come.
  std::uint64_t checkpoint_bytes_here(const JobId& id) const { return arrivals_.bytes(id); }
  // Whether the job's run is over or is being stopped, and only its misses keep it from ending.
  bool ends_after_misses(const JobRecord& record) const {
    const auto* check = miss_checks_.find(record.id);
    return is_stopped_for_misses(record) || (check != nullptr && check->end);
  }
  // From when on a job under a lease may be placed again though its host says nothing.
  std::optional<Instant> lease_over_at(const JobId& id) const { return find(id) ? lease_end(*find(id)) : std::nullopt; }
  // A restart only prolongs it. Unknown for a job without results.
  WallTime results_kept_until(const Ended& ended) const;
  // Jobs that changed since the last call, in order and once each.
  std::vector<JobId> take_changed();
  // Checks what holds of them only when their event is over: call it before take_changed().
  void check_changed(Now now) const;
  bool has_something_at(const SiteName& site) const {
    return index_.has_jobs_at(site) || !ended_with_results_at(site).empty();
  }
  std::vector<JobId> jobs_known_at(const SiteName& site) const { return index_.known_at(site); }
  // Whether tasks of this array were split off and are still known.
  bool has_tasks(const JobId& array) const;
  // Those of them that are not done.
  std::size_t active_tasks(const JobId& array) const { return jobs_.totals().tasks_of(array).active(); }
  std::size_t array_window() const { return options_.array_window; }
  // The jobs that are not final, and those of them whose host said that they run.
  std::size_t active_count() const { return jobs_.totals().all().before(JobStage::ended); }
  std::size_t running_count() const { return jobs_.totals().all().at(JobStage::running); }

  // Checks every job: at the start of a daemon, and in tests.
  void check_all(Now now) const;

 private:
  friend struct InsideView;  // tests/model tells states apart by all that a machine knows
  SiteName self_;
  StoreId store_;
  OriginOptions options_;
  Uptime uptime_;
  Shared<JobRequest> last_request_;  // people submit the same again and again: one copy for all of a row
  JobTable jobs_;
  JobIndex index_;
  std::uint64_t last_number_ = 0;
  std::uint64_t restored_number_ = 0;  // the last one when this daemon began
  Timers<JobId> timers_;               // repeats, patience, leases
  std::set<JobId> changed_;
  // What a job can wait for before it is placed.
  std::map<JobId, ReasonId> withheld_;
  Dependencies dependencies_;
  BeginTimes begins_;
  Arrays arrays_;
  FolderReads folders_;
  WorkspaceTurns workspaces_;
  DatasetVersions datasets_;
  Arrivals arrivals_;
  MissChecks miss_checks_{options_.miss_checks};

  // origin.cpp
  Job* find_own(const JobId& id);
  void save(Job& job, Effects& out);
  void commit(Now now, Job& job, Effects& out);
  void recount(Job& job);
  void index(Job& job);
  void touch(const JobId& id) {
    changed_.insert(id);
    datasets_.wake(id);
    workspaces_.wake(id);
  }
  void arm(Now now, Job& job);
  void repeat(Now now, Job& job, Effects& out);
  void send_award(const Job& job, Effects& out);
  void send_revoke(const Job& job, Effects& out);
  void send_duties(const Job& job, Effects& out);
  void expire(Now now, const JobId& id, Effects& out);
  void announce(Now now, const Job& job, std::string kind, std::string text, Effects& out) const;
  // origin_invariants.cpp
  void check(const Job& job) const;
  void check_end(const Job& job, const SiteName& host) const;
  void check_repeats(Now now, const Job& job) const;
  // origin_place.cpp: the transitions, each of which saves, and the duties
  void to_pending(Now now, Job& job, const Reason& reason, Effects& out);
  void to_ended(Now now, Job& job, Outcome outcome, const SiteName& host, Effects& out);
  void to_failed(Now now, Job& job, const Reason& why, Effects& out);
  void to_cancelled(Now now, Job& job, Effects& out);
  void back(Now now, Job& job, const Reason& reason, Effects& out);  // when the epoch does not run at its host
  void ask_back(Now now, Job& job, Wish wish, Effects& out);
  void add_duty(Job& job, Effects& out, bool by_word = false);
  void end_duty(Now now, Job& job, const RunKey& run, const SiteName& from, Effects& out);
  // origin_hear.cpp, origin_silence.cpp
  void take_end(Now now, Job& job, const Finished& message, const SiteName& host, Effects& out);
  void end_with_outputs(Now now, Job& job, Outcome outcome, const SiteName& host, Effects& out);
  void run_again(Now now, Job& job, const Finished& message, const SiteName& host, Effects& out);
  std::optional<Instant> lease_end(const Job& job) const;
  void give_up_by_word(Now now, Job& job, const Reason& why, Effects& out);
  void forget_run(Now now, Job& job, const Reason& why, Effects& out);
  void report_overlap(Now now, const Job& job, const Finished& late, const SiteName& host, Effects& out) const;
  // origin_restored.cpp
  Job* find_of(const RunKey& run);
  void confirm_anew(Now now, const SiteName& from, const Accepted& message, Effects& out);
  void skip_numbers(Now now, const SiteName& from, const JobId& seen, Effects& out);
  void skip_epochs(const RunKey& seen, Effects& out);
  // origin_results.cpp
  void pull_outputs(const Job& job, Effects& out);
  bool await_files(Now now, Job& job, const Outcome& outcome, const SiteName& host, Effects& out);
  void earlier_files_home(Now now, Job& job, const OutputsHome& event, Effects& out);
  void last_files_home(Now now, Job& job, const OutputsHome& event, Effects& out);
  std::vector<JobId> ended_with_results_at(const SiteName& host) const;
  void go_without_results(Now now, Job& job, const MissingResults& missing, Effects& out);
  static void note_lost_files(Job& job, const SiteName& host);
  static void go_without_files(Job& job, Effects& out);
  static void add_earlier_runs(Job& job, Ended& ended, Effects& out);
  // origin_misses.cpp
  bool checks_misses(const JobRecord& record) const;
  Reason remark_on_misses_of(const JobRecord& record) const;
  void read_miss_lists(Now now, Effects& out);
  bool holds_end_for_check(const Job& job, const Finished& message, Effects& out);
  void stop_for_misses(Now now, Job& job, const MissedFiles& missed, bool fits_at_home, Effects& out);
  void hold_back_tasks(Now now, Job& array, const MissedFiles& missed, bool fits_at_home, Effects& out);
  void end_stopped_run(Now now, Job& job, const Finished& message, const SiteName& host, Effects& out);
  // origin_checkpoint.cpp
  void hear_of_obstacle(Now now, Job& job, const CheckpointState& state, Effects& out);
  void hear_of_state(Now now, const Job& job, const CheckpointState& state, Effects& out);
  static void copy_state(const Job& job, const SiteName& host, const CheckpointState& state, Effects& out);
  bool await_checkpoint(Now now, Job& job, const Outcome& outcome, const SiteName& host, Effects& out);
  void resume_waiting(Now now, const Job& job, Effects& out);
  static void bring_checkpoint(const Job& job, Effects& out);
  static void note_lost_run(Job& job);
  void go_without_checkpoint(Now now, Job& job, Effects& out);
  void checkpoint_host_heard(Now now, const SiteName& host, bool reachable);
  void end_checkpoint(Job& job, Effects& out);
  static void drop_checkpoint(const Job& job, Effects& out);
  // origin_user.cpp, origin_update.cpp
  std::vector<std::int32_t> task_numbers(const JobId& array) const;
  std::size_t for_tasks(const JobId& array, const std::function<void(Job&)>& deed);
  void hold_one(Now now, Job& job, Effects& out);
  void release_one(Now now, Job& job, Effects& out);
  Status update_service(Now now, const JobId& id, const JobChange& change, Effects& out);
  void update_one(Now now, Job& job, const JobChange& change, Effects& out);
  // origin_depend.cpp
  DependencyCheck dependency_check() const { return {jobs_, dependencies_}; }
  DependencyState dependency_state(const Job& job) const { return dependency_check().state_of(job.record); }
  bool is_ready(const JobId& id) const;  // placeable, but for its workspace
  ReasonId reason_among_jobs(const Job& job) const;
  void wake(const JobId& id);
  void announce_blocked(Now now, Effects& out);
  void start_changes_others(Now now, const Job& job);
  void ended_changes_others(const Job& job);
  bool may_split(const Job& array) const;
  void split(Now now, const JobId& array, Effects& out);
  void split_off(Now now, Job& array, std::size_t count, const Shared<JobRequest>& request, Effects& out);
  Job* take_from_array(Now now, const JobId& task, Effects& out);
  Job& add_task(Now now, JobRecord task, Effects& out);
  void save_split(Now now, Job& array, Effects& out);
  // origin_inputs.cpp
  bool waits_with_copy(const Job& job) const;
  void check_folder(const Job& job, Effects& out) const;
  void take_mount_volumes(const Job& owner, const std::vector<Volume>& volumes, Effects& out);
  void open_workspaces(Effects& out);
  void give_up_save_before(const JobId& id, Effects& out);
  void choose_versions(Now now, Effects& out);
};

// Of an array that ends: that it was one is kept, and none of the tasks that it still had.
void drop_waiting_tasks(JobRecord& record);
// The request as it is after the change.
JobRequest changed(JobRequest request, const JobChange& change);
// Whether the job ended with work left for another run, as any that hands its files on does unless it completes.
bool ended_between_runs(const JobRecord& record);
// What the user of the job with this name is told about its misses. Empty if there were none.
Reason remark_on_misses(const MissedFiles& missed, const std::string& job);
// Says that none of a run's results can be fetched from `place`, which is a site or a region.
MissingResults all_results_lost(const std::string& place, const Reason& why);
// Whether this host must keep what the run left.
bool outputs_are_wanted(const Origin::Job* job, const RunKey& run, const SiteName& from);

}  // namespace hansa
