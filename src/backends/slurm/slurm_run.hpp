// One run under Slurm: what its folder says of it, and what the daemon keeps of it in memory while it looks after it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/slurm/command_runner.hpp"
#include "src/backends/slurm/slurm_access.hpp"
#include "src/backends/slurm/slurm_text.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/run/start_claim.hpp"
#include "src/node/run/stop_request.hpp"

namespace hansa {

enum class SlurmStanding {
  untouched,     // nobody has claimed its start
  host_claimed,  // it never starts
  never_ran,     // a wrapper claimed it and the machine refused: it never starts
  running,       // a wrapper holds the claim and has not said how the run ended: alive, or killed
  unsettled,     // over, but how, or whether everywhere, Slurm has to say
  ended,
};

struct SlurmSight {
  SlurmStanding standing = SlurmStanding::untouched;
  Claim claim;
  RunStatus status;            // when over
  std::optional<Pulse> pulse;  // of the wrapper

  // Only the first pulse tells which job has the claim. Slurm's last answer may still show that very job as waiting.
  bool is_claimed_by_other_than(std::uint64_t job) const {
    return pulse && static_cast<std::uint64_t>(pulse->batch_job) != job;
  }
};
// It first does what a wrapper of the job's user has asked for (user_wrapper.hpp).
SlurmSight see_slurm_run(int control_folder);

// What a submission is made of.
struct SlurmStart {
  StartRun command;
  PassedOptions options;  // the user's
  RunSpec spec;
  SlurmUser user;
  std::string partition;
};

struct SlurmRun {
  std::shared_ptr<const SlurmStart> unjudged;  // until it is decided who submits it
  std::optional<Command> submission;           // while the daemon is to see to it that Slurm has the run
  std::optional<Command> plainer_submission;   // tried when Slurm refuses the user's own options
  bool submitting = false;                     // sbatch is under way
  bool unsure = false;                         // sbatch may have succeeded: Slurm is asked before it is submitted again
  std::uint64_t id = 0;                        // the last job of Slurm that was said or seen to be its
  Instant said_at{};                           // when sbatch said so, or failed
  Instant not_before{};                        // the next try
  std::string failure;                         // what sbatch said when it last failed; empty after a success
  unsigned tries = 0;
  unsigned missing = 0;   // answers in a row in which Slurm did not know it
  unsigned launches = 0;  // that the nodes did not take

  bool told_started = false;
  WallTime started;
  std::int64_t beats = -1;
  Instant beat_at{};  // when the pulse was last seen to go on
  Instant look_at_cards_at{};
  std::optional<Instant> unsettled_since;
  unsigned lingering = 0;  // answers in which Slurm ran it after its end
  bool asking = false;     // sacct or scontrol, about its end, which is not settled before they have answered
  bool asked_accounting = false;
  unsigned accounting_questions = 0;  // that were of no use yet
  slurm::Accounted accounted;         // what sacct said of its end
  unsigned step_questions_left = 6;
  Instant ask_steps_at{};
  bool asked_up_since = false;
  std::optional<std::int64_t> up_since_s;  // Slurm's controller, as of its end

  StopRequest stop = StopRequest::by_hand;  // asked of it; by_hand: nothing was
  Instant stop_since{}, stop_said{};
  enum class Notice : std::uint8_t { none, due, said };  // to its wrapper and its steps
  Notice notice = Notice::none;
  bool forget = false;
  bool is_guest = false;  // the daemon's socket refuses the processes of its jobs

  struct Facts {
    std::optional<uid_t> submitter{};  // nothing: the daemon's own account
    bool is_lent = false;
    bool are_final = false;
  };
  Facts facts;
  Instant glance_at{};
  bool has_status = false;

  // It runs, and nothing has been asked of it.
  bool is_left_alone() const {
    return told_started && !has_status && stop == StopRequest::by_hand && notice == Notice::none;
  }
};

// What Slurm says of a job that ended.
struct SlurmVerdict {
  std::string_view state{};                // "CANCELLED"; empty: it does not know the job
  std::string_view log{};                  // its own lines in the run's batch log
  std::int64_t start_s = 0;                // when it last started the job, since 1970; 0: not known
  std::optional<std::int64_t> up_since_s;  // its controller, if that was asked
  std::int64_t preempted_s = 0;            // as in slurm::Job
  std::optional<std::int64_t> used_s = {};
};
// What that means for a run that its wrapper could not tell the end of.
void settle_status(RunStatus& status, const SlurmVerdict& verdict);

// Whether sacct speaks of this run, whose wrapper made its claim then. Numbers come to mean other jobs.
bool is_account_of(const slurm::Accounted& job, const std::string& name, std::int64_t claimed_ms);

// Whether sbatch failed for now (Slurm is away, slow, or has too many jobs), rather than refusing this job for good.
bool is_transient_failure(const CommandResult& result, bool over_ssh);

}  // namespace hansa
