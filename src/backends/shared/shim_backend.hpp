// ShimBackend: the base of the backends whose jobs run under hansa-shim. It has the folders of runs, one thread that
// carries out commands in order, and the logic that needs only a run's folder.
//
// A backend derives from it, starts the loop last in its constructor, and stops it first in its destructor, because the
// loop's thread uses the whole object.
#pragma once

#include <atomic>
#include <mutex>
#include <string>
#include <utility>

#include "hansa/ports/backend.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/shared/cards/node_cards.hpp"
#include "src/backends/shared/disk/run_disk.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/shared/disk/sweeper.hpp"
#include "src/backends/shared/guests/guest_room.hpp"
#include "src/backends/shared/job_trials.hpp"
#include "src/backends/shared/run_layout.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/backends/shared/stray_runs.hpp"
#include "src/base/os/event_loop.hpp"
#include "src/node/run/notice.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/run/stop_request.hpp"

namespace hansa {

StopRequest request_for(StopReason reason);
inline Error does_not_run() {
  return refusal("the job does not run");
}

class ShimBackend : public Backend {
 public:
  BackendAbilities abilities() const final;
  void perform(const BackendCommand& command) final;
  Status run_as_guest(const GuestCommand& command) final;
  void start_trials() final { trials_.start(); }
  void make_room(std::uint64_t bytes, const std::function<void()>& done) final { sweeper_.make_room(bytes, done); }
  Result<std::string> folder_of(const RunKey& run) final;
  std::string home_of(const RunKey& run) const final { return folders_.kept_home_of(run); }
  std::string stdout_file(const RunKey& run) const final { return files_of(run) + "/control/stdout"; }
  std::string stderr_file(const RunKey& run) const final { return files_of(run) + "/control/stderr"; }
  RunUse use_of(const RunKey& run) const final { return UseReport::read(control_of(run).get()).use; }
  WallTime killed_at(const RunKey& run) const final;
  std::vector<CardState> cards() const override { return node_cards_.all(); }
  WallTime software_changed(const std::string& pool) const final;

 protected:
  ShimBackend(BackendSettings settings, BackendAbilities abilities, Account account, RunFolders folders);

  // Writes the signal into the run's control folder, from where the wrapper passes it to the job. Any thread.
  Status leave_signal(const RunKey& run, const RunSignal& signal) const;
  std::string step_log_of(const RunKey& run) const;

  // The methods below are only for the loop's thread.
  // The steps of a run that has ended. They are kept in its control folder, because its temporary files are deleted.
  RunSteps kept_steps(const RunKey& run) const;
  void keep_steps(const RunKey& run, const RunSteps& steps) const;
  // Writes the notice for the run's wrapper, unless there is one already. Returns false if it can't be written.
  bool leave_notice(const RunKey& run, const RunNotice& notice) const;
  virtual void tell(BackendEvent event);
  // Builds the event for a run's end, and deletes its temporary files. No process of the run may be alive.
  RunEnded end_of(const RunKey& run, RunStatus status);
  RunFound found_ended(const RunKey& run, const RunStatus& status);
  void tell_end(const RunKey& run, const RunStatus& status) { tell(end_of(run, status)); }
  void tell_never_started(const RunKey& run);

  // Who has the start claim. ours: the host, by this call or an earlier one. taken: a wrapper. no_room and failed:
  // nobody, because the disk is full or for another reason.
  enum class HostClaim { ours, taken, no_room, failed };
  HostClaim claim_for_host(const RunKey& run);
  Fd control_of(const RunKey& run) const { return open_folder(folders_.control_of(run)); }
  void drop_folder(const RunKey& run);
  bool is_bounded(const StartRun& command) const {
    return abilities_.bounds_guests && command.is_guest_at(settings_.site);
  }
  // Starts to watch the run's use of disk space. Call this once its folder is laid out.
  void watch_disk_of(const RunKey& run, const RunSpec& spec);
  // Call this for every run that has ended. A StopStrayRuns command is answered once all of its runs have ended.
  void stray_is_over(const RunKey& run) { strays_.ended(run); }
  void perform_waiting();
  bool is_listened_to() const { return site_listens_; }
  bool has_waiting() const { return !waiting_.empty(); }

  BackendSettings settings_;  // only its pools change, in the loop and under abilities_mutex_
  const RunFolders folders_;
  RunLayout layout_;
  BackendAbilities abilities_;  // the guest trial completes these before the site reads them
  GuestRoom guest_room_{settings_, folders_};
  NodeCards node_cards_;
  EventLoop loop_{"backend"};
  JobTrials trials_{loop_, settings_.handler, [this] { try_job(); }};

 private:
  virtual void on(const StartRun& command) = 0;
  virtual void on(const StopRun& command) = 0;
  virtual void on(const ClaimRun& command) = 0;
  virtual void on(const LookForRun& command) = 0;
  virtual void on(const ForgetRun& command) = 0;
  void on(const ExtendLease& command);
  void on(const StopStrayRuns& command);
  void reclaim(const StopRun& command);
  // The notice has been written to the run's folder. The backend must wake the job at once, and later report its end.
  virtual void pass_notice_on(const RunKey& run) = 0;
  // Returns this site's live runs whose folders this daemon lacks. They are stopped even if the site has their records.
  virtual std::vector<RunKey> find_runs_without_folder() { return {}; }
  // Keeps the run from starting. If it is running already, asks it to stop and returns true.
  virtual bool stop_stray(const RunKey& run) = 0;
  virtual std::optional<SparedRun> spare_stray(const RunKey&) { return std::nullopt; }
  // Returns false while another daemon may be in charge of the runs. Commands wait meanwhile.
  virtual bool in_charge() { return true; }
  // Asks the run to stop, if it is running and was not asked before.
  virtual void end_run(const RunKey& run, StopRequest why) = 0;
  // Begins a trial, and later gives its verdict to `trials_`.
  virtual void try_job() = 0;
  // Gets the last report of a run that has ended or did not start. Called before the site is told of that.
  virtual void hear_of_cards(const RunKey& run, const UseReport& report) { node_cards_.hear_ended(run, report); }
  // Gets the outcome of a run with accelerators. Called before the site is told of the end, and perhaps repeatedly.
  virtual void count_for_cards(const RunKey& run, const RunCards& cards, const UseReport& report,
                               const Outcome& outcome) {
    node_cards_.count(run, cards.user, report, outcome);
  }
  // Called once, when the site begins to listen for events. It may have missed those that were sent before.
  virtual void site_listens() {}

  // Whether a wrapper has claimed the run and written no status yet. Any thread.
  bool has_running_job(const RunKey& run) const;
  // Erases the environment from the spec of a run that is over or will never start. Returns the rest of the spec.
  RunSpec forget_environment(const RunKey& run) const;
  // The run's folder, or the path into its own disk while it is running on one. Any thread.
  std::string files_of(const RunKey& run) const;
  void note_software(const std::string& where, WallTime changed);
  void look_at_disk();  // in the sweeper's thread
  void tell_results_deleted(const RunKey& run);

  mutable std::mutex abilities_mutex_;
  std::map<std::string, WallTime> software_changed_;  // by pool, under abilities_mutex_
  std::vector<BackendCommand> waiting_;
  StrayRuns strays_{[this](StrayRunsStopped answer) { tell(std::move(answer)); }};
  std::atomic<bool> site_listens_{false};
  RunDisk disk_{folders_, settings_.disk};
  // Declared last, because its thread uses the members above.
  Sweeper sweeper_{[this] { look_at_disk(); }, [this](std::uint64_t bytes) { disk_.make_room_for(bytes); }};
};

}  // namespace hansa
