// ShimBackend: what all backends share whose jobs run under hansa-shim: the folders of runs, one thread that carries
// out commands in order, and what a run's folder alone decides.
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

 protected:
  ShimBackend(BackendSettings settings, BackendAbilities abilities, Account account, RunFolders folders);

  // For the run's wrapper to pass on. Any thread.
  Status leave_signal(const RunKey& run, const RunSignal& signal) const;
  std::string step_log_of(const RunKey& run) const;

  // All that follows is for the loop's thread.
  // The steps of a run that has ended. They are kept in its control folder, as its temporary files go.
  RunSteps kept_steps(const RunKey& run) const;
  void keep_steps(const RunKey& run, const RunSteps& steps) const;
  // For the run's wrapper. An earlier notice stands. False if the disk refuses it.
  bool leave_notice(const RunKey& run, const RunNotice& notice) const;
  virtual void tell(BackendEvent event);
  // Nothing of it is alive: its temporary files go.
  RunEnded end_of(const RunKey& run, RunStatus status);
  RunFound found_ended(const RunKey& run, const RunStatus& status);
  void tell_end(const RunKey& run, const RunStatus& status) { tell(end_of(run, status)); }
  void tell_never_started(const RunKey& run);

  // Of the start claim: the host's now, by this call or an earlier one; a wrapper's; or nobody's, as there is no room
  // for it on the disk, or for another reason.
  enum class HostClaim { ours, taken, no_room, failed };
  HostClaim claim_for_host(const RunKey& run);
  Fd control_of(const RunKey& run) const { return open_folder(folders_.control_of(run)); }
  void drop_folder(const RunKey& run);
  bool is_bounded(const StartRun& command) const {
    return abilities_.bounds_guests && command.is_guest_at(settings_.site);
  }
  // Once it is laid out.
  void watch_disk_of(const RunKey& run, const RunSpec& spec);
  // For every run that has ended: StopStrayRuns may wait for it.
  void stray_is_over(const RunKey& run) { strays_.ended(run); }
  // Carries out the commands that came while it was not in_charge().
  void perform_waiting();
  bool is_listened_to() const { return site_listens_; }
  bool has_waiting() const { return !waiting_.empty(); }

  BackendSettings settings_;  // only its pools change, in the loop and under abilities_mutex_
  const RunFolders folders_;
  RunLayout layout_;
  BackendAbilities abilities_;  // the trial of a guest completes them before the site asks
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
  // The notice is in the run's folder: the job shall hear it at once, and its end be told.
  virtual void pass_notice_on(const RunKey& run) = 0;
  // Runs of this site that are alive, although this daemon lacks their folders. They are strays even if it knows them.
  virtual std::vector<RunKey> find_runs_without_folder() { return {}; }
  // Keeps the run from starting. Where it runs, asks it to stop and returns true.
  virtual bool stop_stray(const RunKey& run) = 0;
  virtual std::optional<SparedRun> spare_stray(const RunKey&) { return std::nullopt; }
  // False while another daemon may be.
  virtual bool in_charge() { return true; }
  // Asks a run to stop that runs and was not asked yet.
  virtual void end_run(const RunKey& run, StopRequest why) = 0;
  // Begins a trial, and later gives its verdict to `trials_`.
  virtual void try_job() = 0;
  // The last report of a run that has ended or did not start. It comes before that event is told.
  virtual void hear_of_cards(const RunKey& run, const UseReport& report) { node_cards_.hear_ended(run, report); }
  // How a run with accelerators has ended. It comes before that event is told, and may come again.
  virtual void count_for_cards(const RunKey& run, const RunCards& cards, const UseReport& report,
                               const Outcome& outcome) {
    node_cards_.count(run, cards.user, report, outcome);
  }
  // The site hears events from now on. What it was told before, it may have missed.
  virtual void site_listens() {}

  // By its folder. Any thread.
  bool has_running_job(const RunKey& run) const;
  // Of a run that is over or will never start. Returns the rest of its spec.
  RunSpec forget_environment(const RunKey& run) const;
  // Its folder, or while it runs on a disk of its own, that disk. Any thread.
  std::string files_of(const RunKey& run) const;
  void look_at_disk();  // in the sweeper's thread
  void tell_results_deleted(const RunKey& run);

  mutable std::mutex abilities_mutex_;
  std::vector<BackendCommand> waiting_;
  StrayRuns strays_{[this](StrayRunsStopped answer) { tell(std::move(answer)); }};
  std::atomic<bool> site_listens_{false};
  RunDisk disk_{folders_, settings_.disk};
  // Last: its thread uses what is above.
  Sweeper sweeper_{[this] { look_at_disk(); }, [this](std::uint64_t bytes) { disk_.make_room_for(bytes); }};
};

}  // namespace hansa
