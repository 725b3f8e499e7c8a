// Reading what Slurm's commands print.
//
// Problem: fields change their form from release to release (gres:gpu:2, gres/gpu:2, gres/gpu=2; DRAINED, IDLE+DRAIN)
// and names of jobs hold anything. Idea: only columns that have been there since 20.11 and are documented still, asked
// for one by one and cut at '|', those with free text last; a form that is not known means "not known", never a guess
// that would end a job.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/run_steps.hpp"
#include "src/base/text/split.hpp"

namespace hansa::slurm {

enum class JobPhase : std::uint8_t {
  waiting,
  on_nodes,  // or in a state that this program does not know
  over,
};

// A job in squeue's answer.
struct Job {
  std::uint64_t id = 0;
  std::string state;  // "RUNNING"
  std::string partition;
  std::vector<std::string> nodes;
  std::uint32_t node_count = 0;
  std::uint32_t cpus = 0;          // of all nodes
  std::uint64_t memory_mib = 0;    // of all nodes; 0: not known
  std::uint32_t accelerators = 0;  // of all nodes
  std::int64_t start_s = 0;        // since 1970; expected, while it waits; 0: not known
  std::int64_t end_s = 0;
  std::string reason;
  std::string name;
  std::int64_t preempted_s = 0;             // when its GraceTime began; 0: it did not
  std::optional<std::int64_t> used_s = {};  // without suspensions
  // What it asks for, beside its size.
  std::vector<std::string> wanted_nodes = {};
  std::string features = {};  // "a&b"; empty also for one with '|'
  std::string model = {};     // of its accelerators; empty: any
  bool is_exclusive = false;
  bool has_reservation = false;
  std::uint32_t array_tasks = 1;  // that this line stands for, and that may all start

  JobPhase phase() const;
};

// The columns of squeue that parse_jobs() reads.
std::string job_columns(bool with_exclusive);
// Whether the squeue that printed this for --version has the column Exclusive, which came with Slurm 26.05.
bool has_exclusive_column(std::string_view version);
std::vector<Job> parse_jobs(std::string_view text);

// A node in a partition, in sinfo's answer.
struct Node {
  std::string name;
  std::string partition;
  std::string state;
  std::uint32_t cpus = 0;
  std::uint64_t memory_mib = 0;
  std::string gres;  // "gpu:a100", "gpu"; empty: it has no accelerators
  std::uint32_t accelerators = 0;
  std::vector<std::string> features;
  std::int64_t time_limit_usual_s = 0;  // of the partition's jobs that name none; 0: not set
  std::string partition_state;          // "up", "down", "drain", "inact"
  bool partition_is_default = false;
  // Taken by jobs, also by those that squeue does not show.
  std::uint32_t cpus_used = 0, accelerators_used = 0;
  std::uint64_t memory_used_mib = 0;
  bool cpus_used_are_mean = false;  // of several nodes, for which sinfo gave one sum

  // The partition's MaxTime and MaxNodes; 0: it has none.
  std::int64_t time_limit_max_s = 0;
  std::uint32_t nodes_max = 0;

  bool has_job_limits() const { return time_limit_max_s > 0 || nodes_max > 0; }
  // `is_reservation_known`: the caller knows who has reserved it, and until when.
  bool usable(bool is_reservation_known = false) const;
};

std::string node_columns();
std::vector<Node> parse_nodes(std::string_view text);

// Takes off what Slurm keeps of each node for itself (CoreSpecCount, CpuSpecList, MemSpecLimit), by the answer of
// "scontrol --oneliner show node".
void subtract_specialized(std::string_view text, std::vector<Node>& nodes);

// The limits of partitions that some QOS may exceed, by the flags that sacctmgr lists.
struct WaivedLimits {
  bool time = false, nodes = false;

  bool operator==(const WaivedLimits&) const = default;
};
WaivedLimits parse_waived_limits(std::string_view flags);

// In "scontrol --oneliner show reservation".
struct Reservation {
  std::string name;
  std::vector<std::string> nodes;
  std::uint32_t cpus = 0;               // of all nodes; 0: not known
  std::int64_t start_s = 0, end_s = 0;  // since 1970
  bool is_active = false;
  bool is_flexible = false;  // its jobs may run on other nodes too
};
std::vector<Reservation> parse_reservations(std::string_view text);

// Those of srun, in the answer of "squeue --steps".
std::string step_columns();
RunSteps parse_steps(std::string_view text);
std::string accounted_step_columns();
// Gives the steps their ends as sacct has them. False if it lacks one of them.
bool read_accounted_steps(std::string_view text, RunSteps& steps);

// sacct --parsable2 with its line of names: what it says of one job's end.
struct Accounted {
  std::uint64_t id = 0;
  std::string name;  // "allocation": its database missed the job's beginning
  std::string state;
  std::int64_t start_s = 0, end_s = 0;  // since 1970; 0: not known
};
std::vector<Accounted> parse_accounted(std::string_view text);

// "1234" or "1234;cluster", the last line of what sbatch prints.
std::optional<std::uint64_t> parse_submitted(std::string_view text);
// "sbatch: Job 12 to start at 2026-11-23T15:10:31 using …"
std::optional<std::int64_t> parse_test_only(std::string_view text);

// Of a field that holds a host list; none when Slurm has left it unset, or it is malformed.
std::vector<std::string> hosts_in(std::string_view list);
std::optional<std::int64_t> parse_utc(std::string_view time);  // "2026-11-23T15:10:31"
std::int64_t parse_span_s(std::string_view text);              // "1-12:00:00", "30:00"; 0 for "n/a" and "infinite"
std::uint64_t parse_memory_mib(std::string_view text);         // "16G", "1.50T", "4000M"; without a unit, MiB
// Accelerators in "cpu=8,mem=16G,gres/gpu=2,gres/gpu:a100=2", "gres:gpu:a100:2" and their like.
std::uint32_t count_accelerators(std::string_view tres);

// When the controller came up, in "scontrol show config".
std::optional<std::int64_t> parse_up_since(std::string_view text);

// The lines are trimmed, and empty ones are left out.
std::vector<std::string_view> lines_of(std::string_view text);
// In a line of scontrol; `name` ends with "=".
std::string_view value_in(std::string_view line, std::string_view name);

// The word before "+" or " by 1000".
std::string_view base_state(std::string_view state);

// MpiDefault in `scontrol show config`; empty if it gives no MPI ranks.
std::string parse_mpi_default(std::string_view configuration);
// The plugins in `srun --mpi=list` that give MPI ranks.
std::set<std::string> parse_mpi_plugins(const std::string& listed);

}  // namespace hansa::slurm
