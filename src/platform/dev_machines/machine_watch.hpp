// MachineWatch: warns a machine's user before the chosen time is over, and then cancels the machine's job.
//
// Any thread; no call waits. When the daemon restarts, the watch resumes from the machines' stored records.
#pragma once

#include "hansa/volume_handler.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/streams/stream_access.hpp"

namespace hansa::dev_machines {

// Everything that these members refer to must outlive the actors of `adapters`.
struct Surroundings {
  SiteName site;
  ApiHandler& api;
  VolumeHandler& volumes;
  StreamAccess& streams;
  AdapterHost& adapters;
  std::function<WallTime()> clock;
  std::function<void(const JobView&)> mail_warning;
};

// Checks owner and workspace: after a restore, the job number in a machine's record may belong to another job.
bool is_job_of(const Workspace& machine, const JobView& job);
// Returns the time at which the machine is to stop. That time is unknown until the machine's job has started.
WallTime stop_of(const MachineRecord& machine, const JobView& job);
// Whether the job has ended because the time that its user chose was over.
bool has_run_out_of_time(const MachineRecord& machine, const JobView& job);

class MachineWatch {
 public:
  explicit MachineWatch(const Surroundings& around);

  // Starts watching all machines. Call it once the controller runs.
  void begin() const;
  // Makes the watch use the machine's new job and stop time. Call it after each change of the machine's record.
  void follow(const Workspace& machine) const;

 private:
  class Timers;
  const Surroundings& around_;
  const Adapter<Timers> adapter_;
};

}  // namespace hansa::dev_machines
