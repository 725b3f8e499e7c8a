// MachineWatch: warns a machine's user before the chosen time is over, and then cancels the machine's job.
//
// Any thread; no call waits. After a restart it goes on from the machines' records.
#pragma once

#include "hansa/volume_handler.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/streams/stream_access.hpp"

namespace hansa::dev_machines {

// All that is referred to outlives the adapters.
struct Surroundings {
  SiteName site;
  ApiHandler& api;
  VolumeHandler& volumes;
  StreamAccess& streams;
  AdapterHost& adapters;
  std::function<WallTime()> clock;
  std::function<void(const JobView&)> mail_warning;
};

// A restored site may have given the number in a machine's record to another job.
bool is_job_of(const Workspace& machine, const JobView& job);
// Unknown until the job has started.
WallTime stop_of(const MachineRecord& machine, const JobView& job);

class MachineWatch {
 public:
  explicit MachineWatch(const Surroundings& around);

  // Once the controller runs.
  void begin() const;
  // After each change of a machine's record.
  void follow(const Workspace& machine) const;

 private:
  class Timers;
  const Surroundings& around_;
  const Adapter<Timers> adapter_;
};

}  // namespace hansa::dev_machines
