// A job, as its user describes it, and how it ends.
//
// JobRequest is what placing and queueing need, and stays in memory. JobPayload (script, environment, files) is what
// running needs: it goes to the journal with the submission and is read again when an award or a start carries it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/centres.hpp"
#include "hansa/types/checkpoint.hpp"
#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job_home.hpp"
#include "hansa/types/job_system.hpp"
#include "hansa/types/lending/loan.hpp"
#include "hansa/types/passed_options.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/run_steps.hpp"
#include "hansa/types/run_use.hpp"
#include "hansa/types/stated_reason.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

// When a host falls silent: wait however long, or run again once its lease is surely out.
enum class OnPartition : std::uint8_t { wait, rerun };

enum class Prefer : std::uint8_t { fastest, cheapest, local };

// A data set that sites may hold, by the name under which they announce it.
struct DatasetWish {
  std::string name;
  bool required = false;  // else a site that holds it is only preferred

  HANSA_FIELDS(name, required)
  bool operator==(const DatasetWish&) const = default;
};

// How fast a job runs on one model, against its other models. A model without a factor has 1.
struct ModelSpeed {
  std::string model;
  double factor = 1;

  HANSA_FIELDS(model, factor)
  bool operator==(const ModelSpeed&) const = default;
};

inline constexpr double speed_factor_max = 100;

// Where the user wants, or refuses, to have the job run. Empty means no wish.
struct PlacementWishes {
  Prefer prefer = Prefer::fastest;
  std::string region;              // only sites in this region path or below it ("cn/east")
  Duration within{0};              // only sites within this measured round trip; 0: any
  std::vector<SiteName> sites;     // only these
  std::vector<SiteName> excluded;  // never these
  std::vector<DatasetWish> datasets;
  std::vector<std::string> host_labels = {};  // what every site but the job's own must announce: "hansa:merge"
  bool greenest = false;                      // instead of `prefer`
  std::vector<ModelSpeed> speeds = {};
  WallTime deadline = {};  // for the job's end, by its origin's clock
  // Slurm's meaning of a deadline: the job waits for no price, and is removed if it has not started by then.
  WallTime start_by = {};
  bool names_fastest = false;  // its user wrote the word, which is also the default of `prefer`
  std::string rental = {};     // only on its nodes; set in a call for bids and at the host, never in the job itself
  std::vector<std::string> programs = {};    // of the system, by name: a host that lists its programs must have them
  std::vector<std::string> provisions = {};  // of its own site's system, which a host must match (provisions.hpp)

  // It may wait for a cheaper or greener hour.
  bool is_patient() const { return deadline.known() && !start_by.known() && prefer != Prefer::local; }
  // Offers rank by their cost or their CO2, and only then by time.
  bool ranks_by_figure() const { return greenest || prefer == Prefer::cheapest || is_patient(); }
  // Pools that are free differ for this job, so it compares them and stays in the one that it chose.
  bool tells_pools_apart() const { return ranks_by_figure() || !speeds.empty(); }

  HANSA_FIELDS(prefer, region, within, sites, excluded, datasets, appended_group, host_labels, appended_group, greenest,
               speeds, deadline, start_by, appended_group, names_fastest, appended_group, rental, appended_group,
               programs, appended_group, provisions)
  bool operator==(const PlacementWishes&) const = default;
};

enum class DependencyKind : std::uint8_t { after_ok, after_any, after_not_ok, singleton };

// The job waits until `job` (of the same origin) has ended so. An array's id without a task means all its tasks.
// singleton names no job: it waits for all earlier jobs of the same name and user.
struct Dependency {
  DependencyKind kind = DependencyKind::after_ok;
  JobId job;
  // These ask for less than the kind does: a daemon that does not know them lets the job wait longer.
  bool from_start = false;   // after_any: until it has started
  Duration delay{0};         // and so long from then on
  bool same_task = false;    // after_ok, between arrays: each task waits for the one of its own number
  bool alternative = false;  // one of those that say so is enough

  HANSA_FIELDS(kind, job, from_start, delay, same_task, alternative)
  bool operator==(const Dependency&) const = default;
};

// Which tasks a job array has: explicit indices, ascending, and how many may be placed at once (0: all).
struct ArraySpec {
  std::vector<std::int32_t> tasks;
  std::uint32_t parallel_max = 0;

  bool empty() const { return tasks.empty(); }

  HANSA_FIELDS(tasks, parallel_max)
  bool operator==(const ArraySpec&) const = default;
};

inline constexpr std::size_t array_tasks_max = 1'000'000;

// As Slurm writes it: "1-100", "0,3,7-9", "1-9:2" (every second one), each with "%10" (at most ten at once).
Result<ArraySpec> parse_array(std::string_view text);
// The same the other way: "5-100%10".
std::string format_array(const ArraySpec& array);

// How often a job runs again after an error of its own, or after its time limit.
struct Retries {
  std::uint8_t allowed = 0;
  std::uint8_t used = 0;
  static constexpr std::uint8_t most = 100;

  HANSA_FIELDS(allowed, used)
  bool operator==(const Retries&) const = default;
};

struct JobRequest {
  std::string name;
  std::string user;  // at the origin
  ResourceRequest resources;
  PlacementWishes wishes;
  OnPartition on_partition = OnPartition::wait;
  Duration lease = std::chrono::minutes(40);  // for rerun
  bool requeue = false;                       // may be started again after a run that died with its host
  std::uint64_t bundle_bytes = 0;             // what a host must fetch first; 0: no files
  std::vector<Dependency> dependencies;
  std::string checkpoint;   // a folder that goes along from a run that died to the next one; empty: none
  Duration begin_after{0};  // not placed before so long after its submission
  Shared<JobHome> home;
  std::vector<Volume> volumes{};
  Shared<JobDatasets> datasets{};
  LoanWish reclaimable{};
  Shared<JobSystem> system{};  // a host that runs the job in it adds its volumes to `volumes`
  Rare<JobRoute> route{};      // only centres set it
  Retries retries{};

  // Its origin passes the files of each run to the next (S46). A submission folder does that by itself.
  bool hands_files_on() const {
    return (reclaimable.wished || !checkpoint.empty() || retries.allowed > 0) && !home->folder_travels();
  }
  // Whether a host has to lay files out before the start.
  bool has_bundle(bool at_home) const { return bundle_bytes > 0 && !(at_home && home->in_place); }
  bool has_inputs(bool at_home) const { return has_bundle(at_home) || !volumes.empty(); }
  bool may_send_volumes() const { return !volumes.empty() || system->exists(); }

  HANSA_FIELDS(name, user, resources, wishes, on_partition, lease, requeue, bundle_bytes, dependencies, checkpoint,
               begin_after, appended_group, home, appended_group, volumes, appended_group, datasets, appended_group,
               reclaimable, appended_group, system, appended_group, route, appended_group, retries)
  bool operator==(const JobRequest&) const = default;
};

// The client writes the words of --export into this variable, without values; jobs don't see it.
inline constexpr const char* export_variable = "HANSA_EXPORT";

// What a job runs instead on one kind of machine.
struct VariantPayload {
  std::string model;
  std::string script = {};                              // empty: the job's
  std::map<std::string, std::string> environment = {};  // beside the job's

  HANSA_FIELDS(model, script, environment)
  bool operator==(const VariantPayload&) const = default;
};

struct JobPayload {
  std::string script;                  // whole text, with its #! line; empty when argv alone is run
  std::vector<std::string> arguments;  // of the script, or the command itself
  std::map<std::string, std::string> environment;
  Manifest inputs;
  std::string workdir;               // within the bundle, where the job starts; empty: its root
  std::vector<std::string> outputs;  // globs, relative to the job's folder
  std::string stdout_path;           // as Slurm's --output pattern, for fetch; empty: the default name
  std::string stderr_path;           // empty: joined with stdout
  PassedOptions passed_through;
  CheckpointInput checkpoint;  // what the run goes on from
  bool changes_only = false;   // an input that is as it was is no output
  std::vector<VariantPayload> variants = {};

  // With those whose place a checkpoint took: they are needed when the job is submitted again.
  Manifest all_inputs() const {
    auto all = inputs;
    all.entries.insert(all.entries.end(), checkpoint.replaced.begin(), checkpoint.replaced.end());
    return all;
  }

  HANSA_FIELDS(script, arguments, environment, inputs, workdir, outputs, stdout_path, stderr_path, passed_through,
               checkpoint, appended_group, changes_only, appended_group, variants)
  bool operator==(const JobPayload&) const = default;
};

// A payload in its encoded form, which is all that the brain ever sees of it.
using EncodedPayload = Shared<std::string>;

// How a run or a job ended; final. Slurm's words.
// node_fail and preempted: not the job's own doing, so that one with `requeue` is placed again.
enum class FinalState : std::uint8_t { completed, failed, cancelled, timeout, out_of_memory, node_fail, preempted };

struct Usage {
  Duration elapsed{0};
  Duration cpu{0};  // user + system
  std::uint64_t memory_peak_mib = 0;
  double unit_hours = 0;
  std::uint32_t batch_job = 0;    // its number in the host's batch system; 0: none
  std::uint32_t batch_nodes = 0;  // that the batch system gave it; 0: as allocated

  HANSA_FIELDS(elapsed, cpu, memory_peak_mib, unit_hours, appended_group, batch_job, batch_nodes)
  bool operator==(const Usage&) const = default;
};

// Exit code 0–255, or 128 + signal as shells have it; `signal` is 0 unless one ended the run.
struct ExitStatus {
  std::int32_t code = 0;
  std::int32_t signal = 0;

  HANSA_FIELDS(code, signal)
  bool operator==(const ExitStatus&) const = default;
};

// A result that its user named and that did not come home whole.
struct MissingResult {
  std::string path;  // as the user named it, or the file's own
  StatedReason why;

  HANSA_FIELDS(path, why.sentence, appended_group, why.coded)
  bool operator==(const MissingResult&) const = default;
};

struct MissingResults {
  std::uint64_t count = 0;
  std::vector<MissingResult> named;  // the first of them
  static constexpr std::size_t named_max = 20;

  bool empty() const { return count == 0; }
  void add(MissingResult one) {
    ++count;
    if (named.size() < named_max) named.push_back(std::move(one));
  }
  void add_all(const MissingResults& others) {
    for (const auto& one : others.named) add(one);
    if (others.count > others.named.size()) count += others.count - others.named.size();
  }

  HANSA_FIELDS(count, named)
  bool operator==(const MissingResults&) const = default;
};

// What became of a run, as its host reports it.
struct Outcome {
  FinalState state = FinalState::completed;
  ExitStatus exit;
  Usage usage;
  StatedReason reason;  // when it is not plain success; with what is missing, see missing_results.hpp
  ContentHash outputs;  // of the encoded output manifest; zero when nothing is to be fetched
  std::uint64_t output_bytes = 0;
  WallTime started;
  WallTime ended;
  std::string where;  // "a100[3]": pool and nodes
  MissingResults missing;
  Rare<CheckpointState> checkpoint;  // what the next run can go on from
  // Results that lie beside another version in the submission folder. The origin counts them.
  std::uint64_t conflicts = 0;
  Shared<RunSteps> steps = {};           // the latest that srun started; all have ended
  Rare<std::vector<Volume>> datasets{};  // that the host has made of the output folders
  WallTime noticed{};                    // when the run was told to leave
  Rare<UseSummary> use{};
  std::uint64_t miss_list_bytes = 0;  // the final size of the run's list of misses (misses.hpp)

  HANSA_FIELDS(state, exit, usage, reason.sentence, outputs, output_bytes, started, ended, where, missing, checkpoint,
               appended_group, reason.coded, appended_group, conflicts, appended_group, steps, appended_group, datasets,
               appended_group, noticed, appended_group, use, appended_group, miss_list_bytes)
  bool operator==(const Outcome&) const = default;
};

// A run that took no time never began: its inputs were refused, and would be again.
inline bool is_retried(const Outcome& outcome, const JobRequest& request) {
  const auto state = outcome.state;
  return request.retries.used < request.retries.allowed && outcome.usage.elapsed > Duration{0} &&
         (state == FinalState::failed || state == FinalState::timeout || state == FinalState::out_of_memory);
}

// Whether its user said that the job may be started again after such an end.
inline bool runs_again(const Outcome& outcome, const JobRequest& request) {
  const bool was_interrupted = outcome.state == FinalState::node_fail || outcome.state == FinalState::preempted;
  return (request.requeue && was_interrupted) || is_retried(outcome, request);
}

std::string_view to_word(FinalState state);    // "COMPLETED"
std::string_view to_word(Prefer prefer);       // "fastest"
std::string_view to_word(OnPartition choice);  // "wait"

}  // namespace hansa
