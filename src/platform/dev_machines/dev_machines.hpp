// DevMachines: a development machine is a workspace with remembered settings (docs/companies/machines.md).
//
// Each start is an ordinary job with that workspace. The machine's record names the job and the time at which it is
// to stop. The job is submitted held, and released only when that record is on the disk, so it never runs unwatched.
#pragma once

#include <mutex>

#include "src/platform/dev_machines/machine_access.hpp"
#include "src/platform/dev_machines/machine_limit.hpp"
#include "src/platform/dev_machines/machine_settings.hpp"
#include "src/platform/dev_machines/machine_watch.hpp"

namespace hansa::dev_machines {

class DevMachines final : public MachineAccess {
 public:
  explicit DevMachines(Surroundings around) : around_(std::move(around)) {}
  // Starts the timers that stop machines at their chosen times. Call it once the controller runs.
  void begin_watching() const { watch_.begin(); }

  Result<std::string> list(const Caller& caller) override;
  Result<std::string> start(const Caller& caller, const MachineStart& start) override;
  Result<std::string> stop(const Caller& caller, const std::string& name) override;
  Result<std::string> set_time(const Caller& caller, const std::string& name, const MachineTime& time) override;

 private:
  struct Machine {
    Workspace workspace;
    MachineRecord record;
    std::optional<JobView> job;  // the latest job, unless the site has forgotten it
    std::string unsaved_job{};   // the id of the latest job or the one before, if it could not save its files

    const char* state() const;
    bool is_started() const { return job && !job->outcome && job->state != "COMPLETING"; }
    // The number of the machine's latest job that has started.
    std::uint64_t last_run() const { return job && job->started.known() ? record.job : record.former_job; }
    // The money that the machine's job has set aside in `budget` and not spent yet.
    Amount unused_in(const std::string& budget) const;
    nlohmann::ordered_json to_json() const;
  };

  ApiReply ask(const Caller& caller, ApiCall call) const;
  Status act(const Caller& caller, JobAct act, std::uint64_t job) const;
  std::vector<Workspace> workspaces_with_machines(Caller caller) const;
  Result<Machine> with_job(const Caller& caller, const Workspace& workspace) const;
  Result<Machine> find(const Caller& caller, const std::string& name) const;
  Result<std::string> show(const Caller& caller, const std::string& name) const;
  Result<LimitChoice> quote(const Caller& caller, const Submission& job, const Machine& before) const;
  Status check_restart(const Caller& caller, const std::string& name, const LimitChoice& choice) const;
  Status make_way(const Caller& caller, const std::string& name, bool restarts) const;
  Status submit(const Caller& caller, const std::string& name, Submission job, MachineRecord record) const;
  Status keep(const Caller& caller, const std::string& name, const MachineRecord& record) const;

  const Surroundings around_;
  const MachineWatch watch_{around_};
  std::mutex mutex_;  // held from reading a machine's state until the change that depends on that state
};

}  // namespace hansa::dev_machines
