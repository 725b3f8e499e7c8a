// RunSupervisor: starts, stops, watches and finds again the runs of one site.
//
// Problem: a run must neither start twice nor be lost while hansad, its wrapper, or the machine may go at any moment.
// Idea: everything that decides is in the run's folder (run_files.hpp), and every command begins by looking there; what
// is kept in memory are only handles of wrappers, to be told at once when one ends.
// Invariants: (1) all of this happens in the loop's one thread, so commands of a run are carried out in order, and its
// events come in order; (2) a run that is reported as failed to start has a claim that keeps it from ever starting;
// (3) RunEnded is told only once the run has a status and nothing of the job is alive; (4) what a full disk leaves
// undecided is tried again until there is room, and nothing is told before.
#pragma once

#include <future>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "src/backends/process/card_watch.hpp"
#include "src/backends/process/cgroup_probe.hpp"
#include "src/backends/process/job_isolation.hpp"
#include "src/backends/process/lost_wrappers.hpp"
#include "src/backends/process/machine_devices.hpp"
#include "src/backends/process/process_settings.hpp"
#include "src/backends/process/scope_queue.hpp"
#include "src/backends/shared/guests/guest_trial.hpp"
#include "src/backends/shared/run_sight.hpp"
#include "src/backends/shared/shim_backend.hpp"
#include "src/base/os/machine_name.hpp"

namespace hansa {

class RunSupervisor final : public ShimBackend {
 public:
  RunSupervisor(BackendSettings settings, BackendAbilities abilities, Account account, RunFolders folders,
                Cgroups cgroups, MachineDevices devices, std::unique_ptr<CardWatch> cards, JobIsolation isolation);
  ~RunSupervisor() override;  // wrappers and their jobs go on

  // Before any other call: runs a trial guest, and completes the abilities.
  void earn_labels();

  std::string machines_of(const RunKey&) const override { return machine_name(); }
  std::vector<CardState> cards() const override { return cards_->cards(); }
  Result<RunSteps> steps_of(const RunKey& run) override;
  Status signal(const RunKey& run, const RunSignal& signal) override;
  Result<int> open_exec(const RunKey& run) override;

 private:
  // A wrapper that is alive, ours or an earlier daemon's.
  struct LiveRun {
    std::uint64_t token = 0;
    ProcessHandle wrapper;
    Fd notify;  // valid while the wrapper may tell of its job's start or end
    bool told_started = false;
    WallTime started;
    StopRequest stop = StopRequest::by_hand;  // asked of it; by_hand: nothing was
    bool forget = false;                      // its record is gone: so is its folder once it has ended
    std::vector<std::string> devices;         // that it is shown (accelerators.hpp)
  };
  using LiveRuns = std::map<RunKey, LiveRun>;

  void on(const StartRun& command) override;
  void on(const StopRun& command) override;
  void on(const ClaimRun& command) override;
  void on(const LookForRun& command) override;
  void on(const ForgetRun& command) override;
  std::vector<RunKey> find_runs_without_folder() override;
  bool stop_stray(const RunKey& run) override;
  void pass_notice_on(const RunKey& run) override;
  void end_run(const RunKey& run, StopRequest why) override;

  // run_start.cpp
  void start_untouched(const StartRun& command);
  void start_later(const StartRun& command);
  void fail_start(const RunKey& run, const Reason& why);
  bool has_busy_device(const RunSpec& spec) const;
  void hide_devices(const Allocation& allocation, RunSpec& spec) const;

  // guest_bounds.cpp
  void complete_memory(StartRun& command) const;
  Status bound_guest(const StartRun& command, RunSpec& spec) const;

  // trial_run.cpp
  void try_job() override;
  GuestTrial look_around_as_guest();
  void tell(BackendEvent event) override;
  void end_trial(const RunKey& run, const Reason& why_failed);

  // run_supervisor.cpp: what lives
  void site_listens() override { report_cards(); }
  void hear_of_cards(const RunKey& run, const UseReport& report) override;
  void count_for_cards(const RunKey& run, const RunCards& cards, const UseReport&, const Outcome& outcome) override;
  void report_cards();
  void note_cards_of(const RunKey& run, const RunSpec& spec);
  void keep(const RunKey& run, LiveRun live);
  void adopt(const RunKey& run, RunSight sight);
  void on_ready(std::uint64_t token);
  void on_notify(const RunKey& run, LiveRun& live);
  void on_wrapper_end(const RunKey& run, int exit_code);

  // run_ends.cpp
  void settle(const RunKey& run, int exit_code);
  void ask_to_stop(const RunKey& run, StopRequest request);
  RunSight look(const RunKey& run);  // as see_run(), but orphans are buried first
  void bury(const RunKey& run, RunSight& sight);
  bool has_disk(const RunKey& run) const;
  bool start_recovery(const RunKey& run, const Claim& claim);

  const ProcessSettings& own_ = settings_.own.of<ProcessSettings>();
  Cgroups cgroups_;
  MachineDevices devices_;
  std::unique_ptr<CardWatch> cards_;
  std::vector<LoadReported::Use> reported_cards_;
  JobIsolation isolation_;
  Fd root_;                     // of all folders
  std::string disk_formatter_;  // empty: guests get no disks of their own
  std::optional<std::promise<GuestTrial>> looking_;
  LiveRuns live_;
  LostWrappers lost_{settings_, folders_, loop_, [this](const RunKey& run) { stray_is_over(run); }};
  std::set<RunKey> recoveries_;  // those of them whose process recovers the disk of a dead wrapper
  std::unordered_map<std::uint64_t, RunKey> by_token_;
  // By token: wrappers that have written their status, and only wait for the kernel to free a guest's disk.
  std::unordered_map<std::uint64_t, ProcessHandle> exiting_;
  std::uint64_t next_token_ = 2;        // even: the wrapper's handle; odd: its notify socket
  std::unique_ptr<ScopeQueue> scopes_;  // null where systemd makes none
};

}  // namespace hansa
