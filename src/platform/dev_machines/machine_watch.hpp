// MachineWatch: warns a machine's user before the chosen time is over, and then cancels the machine's job.
//
// Any thread; no call waits. After a restart it goes on from the machines' records.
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
// When the machine is to stop. The time is unknown until its job has started.
WallTime stop_of(const MachineRecord& machine, const JobView& job);

class MachineWatch {
 public:
  explicit MachineWatch(const Surroundings& around);

  // Call this once the controller runs.
  void begin() const;
  // Call this after each change of a machine's record.
  void follow(const Workspace& machine) const;

 private:
  class Timers;
  const Surroundings& around_;
  const Adapter<Timers> adapter_;
};

}  // namespace hansa::dev_machines
