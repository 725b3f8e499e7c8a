// SlurmSupervisor: sees to it that Slurm runs what it was given, once, and that its end is known.
//
// Problem: Slurm forgets jobs that it has acknowledged when its controller is killed, hands out their numbers again,
// may start one twice, and can be away for hours; sbatch may succeed without our hearing of it, or be carried out late;
// the nodes are other machines. Idea: what decides is in the run's folder, which the nodes see too (run_files.hpp,
// run_signs.hpp): the start claim, made by the wrapper on the node or by us; the wrapper's pulse; the status that it
// leaves. Slurm is asked for many jobs at once, at an interval that follows what happens; its numbers are
// believed only together with the name. What Slurm does not know twice in a row, and nobody has claimed, is submitted
// again: of two submissions the claim lets one run.
//
// Invariants: (1) all of this happens in the loop's one thread, which never waits: commands are other processes;
// (2) a run that is said to have failed to start, or never to start, is claimed by us first; (3) RunEnded is told only
// when its wrapper has said that nothing of it is alive, and for several nodes Slurm too; or when Slurm does not run it
// and its pulse has stopped; (4) while Slurm does not answer, nothing is concluded from that.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/backends/shared/shim_backend.hpp"
#include "src/backends/slurm/alarms.hpp"
#include "src/backends/slurm/command_runner.hpp"
#include "src/backends/slurm/fence.hpp"
#include "src/backends/slurm/measured_cards.hpp"
#include "src/backends/slurm/node_execs.hpp"
#include "src/backends/slurm/organisation_accounts.hpp"
#include "src/backends/slurm/polling.hpp"
#include "src/backends/slurm/slurm_commands.hpp"
#include "src/backends/slurm/slurm_load.hpp"
#include "src/backends/slurm/slurm_run.hpp"

namespace hansa {

class SlurmSupervisor final : public ShimBackend {
 public:
  // `problem`: why sinfo has failed just now; empty if it has answered.
  SlurmSupervisor(BackendSettings settings, BackendAbilities abilities, Account account, RunFolders folders,
                  SlurmPools pools, const std::vector<Account>& of_organisations, const std::string& problem);
  ~SlurmSupervisor() override;  // what Slurm has goes on

  void declare_pools(const std::vector<Pool>& declared) override;
  std::string machines_of(const RunKey& run) const override;
  Result<RunSteps> steps_of(const RunKey& run) override;
  Status signal(const RunKey& run, const RunSignal& signal) override;
  Result<int> open_exec(const RunKey& run) override;

 private:
  using Lines = std::vector<const slurm::Job*>;  // Slurm's jobs of one run

  // slurm_starts.cpp: from a command to a job in Slurm
  void on(const StartRun& command) override;
  void start_untouched(const StartRun& command);
  Status prepare(StartRun command);
  void submit(const RunKey& run);
  void submitted(const RunKey& run, const CommandResult& result);
  void remember_submission(const RunKey& run, std::uint64_t id);
  void fail_start(const RunKey& run, const Reason& why, const std::string& where = {});
  void look_at_unclaimed(const RunKey& key, SlurmRun& run, const Lines& lines);
  void look_at_unlaunched(const RunKey& key, SlurmRun& run, const slurm::Job& job);
  void look_at_missing(const RunKey& key, SlurmRun& run);

  // slurm_submitter.cpp: under whose name
  SlurmUser user_of(const std::string& key, const Account& account, bool is_personal) const;
  void word_submission(SlurmRun& run, const SlurmStart& start, const std::optional<Submitter>& by) const;
  void choose_submitter(const RunKey& key, const SlurmStart& start);
  void submit_if_admitted(const RunKey& key);
  OrganisationAccounts::Site site_of_accounts();
  void ask_about_idle_accounts();
  Reason hand_to_user(const SlurmStart& start) const;

  // slurm_ends.cpp: stops, claims, ends
  void on(const StopRun& command) override;
  void on(const ClaimRun& command) override;
  void on(const LookForRun& command) override;
  void on(const ForgetRun& command) override;
  bool stop_stray(const RunKey& run) override;
  void end_run(const RunKey& run, StopRequest why) override;
  void site_listens() override;
  void try_job() override;  // slurm_trial.cpp
  bool revoke_start(const RunKey& run) { return claim_for_host(run) == HostClaim::ours; }
  void ask_to_stop(const RunKey& run, StopRequest request);
  void say_stop(const RunKey& key, SlurmRun& run);
  std::optional<std::uint64_t> running_job_of(const RunKey& run) const;  // Slurm's number
  void run_is_over(const RunKey& run);                                   // it is looked after no more
  void ask_up_since(const RunKey& key, SlurmRun& run);
  void ask_accounting(const RunKey& key, SlurmRun& run, std::uint64_t id);
  bool awaits_use_of_steps(const RunKey& key, SlurmRun& run);
  void settle(const RunKey& key, SlurmRun& run, RunStatus status, const Lines& lines);
  SlurmSight see(const RunKey& run) const;

  // slurm_notices.cpp
  void pass_notice_on(const RunKey& run) override;
  void hear_preemption(const RunKey& key, SlurmRun& run, const slurm::Job& job);
  void say_notice(const RunKey& key, SlurmRun& run);
  void give_steps_notice(const RunKey& key, std::uint64_t id);
  bool may_have_missed_notice(const RunKey& key) const;
  slurm::Preemption preemption() const;

  // slurm_takeover.cpp: from one daemon to the next
  bool in_charge() override;
  void watch_fence();
  void note_run(const StartRun& command, JobPayload payload) const;
  void drop_note(const RunKey& run) const;
  std::optional<SparedRun> spare_stray(const RunKey& run) override;

  // slurm_steps.cpp. From another thread: what a command about the run's job in Slurm prints.
  Result<std::string> ask_about(const RunKey& run, std::function<Command(std::uint64_t id)> command);
  Status signal_in_slurm(const RunKey& run, const RunSignal& signal);

  // slurm_survey.cpp
  void survey_if_changed();
  void ask_waived_limits();
  void offer_pools(SlurmPools pools);

  // slurm_cards.cpp
  void learn_cards(const UseReport& report);
  void look_at_cards(const RunKey& key, SlurmRun& run);
  void hear_of_cards(const RunKey& run, const UseReport& report) override;
  void add_avoided_nodes(LoadReported& report) const;
  PassedOptions avoiding_faulty_nodes(PassedOptions options, const Allocation& allocation) const;

  // slurm_glances.cpp
  void glance();
  void glance_soon();
  bool may_have_ended(const RunKey& key, SlurmRun& run);
  const SlurmRun::Facts& facts_of(const RunKey& key, SlurmRun& run) const;

  // slurm_rounds.cpp: asking Slurm
  using Submitters = std::set<std::optional<uid_t>>;
  void poll();
  slurm::Interest interest();
  void notice_waiting_runs();
  void ask_own_jobs();
  void ask_next_submitter(Submitters left);
  void hear_own_jobs();
  void read_cluster();
  void read_cluster_soon();
  void ask_rules();
  void ask_jobs();
  void ask_squeue_version();
  void ask_excluded_nodes();
  void poll_soon() { poll_within(own_.poll_min); }  // something waits for the answer
  void poll_after_change();
  void poll_within(Duration interval);
  void plan_poll();
  void ask_in_round(const char* name, Command command, std::function<void(const std::string&)> read);

  // slurm_supervisor.cpp: what its answer means for each run
  void polled();
  void note_trouble(const std::string& what);
  void look_at(const RunKey& key, const SlurmSight& sight, const Lines& lines);
  void look_at_claimed(const RunKey& key, SlurmRun& run, const SlurmSight& sight, const Lines& lines);
  void look_at_unsettled(const RunKey& key, SlurmRun& run, const SlurmSight& sight, const Lines& lines);
  void look_at_orphan(const RunKey& key, SlurmRun& run, const SlurmSight& sight, const Lines& lines);
  void note_started(const RunKey& key, SlurmRun& run, const SlurmSight& sight);
  void cancel_unwanted();
  void report_load();
  void ask_outlook();
  void ask_next_outlook(std::vector<std::pair<std::size_t, int>> questions);
  void tell(BackendEvent event) override;
  Instant now() const { return Instant{Duration(boottime_us())}; }

  const SlurmSettings& own_ = settings_.own.of<SlurmSettings>();
  NodeExecs execs_{own_.reach_address};
  SlurmCommands commands_;
  SlurmPools pools_;
  OrganisationAccounts accounts_;
  Fence fence_{folders_.root(), layout_.boot()};
  Fence::State fence_told_ = Fence::State::watching;
  std::vector<Pool> declared_ = pools_.declared;
  slurm::WaivedLimits waived_ = pools_.waived;
  Instant waived_due_{};
  MeasuredCards measured_cards_{folders_.root()};
  std::optional<LoadReported::Offer> offer_;  // once it differs from that of the start
  std::map<RunKey, SlurmRun> runs_;
  // Jobs of Slurm, each with its run, because numbers come to mean other jobs.
  using JobOfRun = std::pair<std::uint64_t, RunKey>;
  std::set<JobOfRun> unwanted_;   // to be cancelled with the next answer
  std::set<JobOfRun> cancelled_;  // by us: their end says nothing of their run

  // One round of questions.
  struct Round {
    bool under_way = false;
    bool is_idle = false;  // only bids depend on what it learns of the cluster
    bool reads_cluster = false;
    int open = 0;
    std::string trouble;
    Instant began{};
    std::set<RunKey> runs{};  // whose accounts it asks about
    std::vector<slurm::Job> own_jobs{};

    bool is_about(const RunKey& run) const { return reads_cluster || runs.contains(run); }
  };
  Round round_;
  Duration round_took_{0};  // of late: one quick answer halves it at most
  SlurmState state_;
  std::optional<Instant> cluster_read_at_;  // nothing: the next round reads it
  Submitters submitters_;
  bool had_waiting_runs_ = false;
  Instant reservations_due_{};
  Instant access_read_at_{};
  std::uint64_t poll_number_ = 0;      // alarms of earlier plans are void
  Instant next_glance_ = end_of_time;  // alarms for other times are void
  Instant last_change_{};
  Duration glance_took_{0};
  Duration interval_;  // from the beginning of the last round to that of the next
  std::optional<Instant> trouble_since_;
  WallOffset clock_;
  LoadReported load_;
  bool has_exclusive_column_ = false;
  bool load_told_ = false;
  struct Outlook {
    Instant asked{};
    Instant start{};
  };
  using OutlookQuestion = std::pair<std::size_t, int>;  // a pool, and one of three sizes
  std::map<OutlookQuestion, Outlook> outlooks_;
  bool asking_outlook_ = false;
  Instant outlook_at_{};

  Alarms alarms_{loop_};
  CommandRunner runner_{loop_, alarms_};
  SlurmAccess access_{own_, commands_, runner_};
};

}  // namespace hansa
