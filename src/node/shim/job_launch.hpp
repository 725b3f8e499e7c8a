// From a spec to a running job: its folder made its user's own, its output files, then vfork and exec.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "src/node/run/run_files.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/shim/folder_streams.hpp"
#include "src/node/shim/guest_init.hpp"
#include "src/node/shim/misses/miss_layer.hpp"

namespace hansa {

struct JobFiles {
  Fd null_input;
  Fd output;
  Fd error;  // invalid: joined with output
};

// Soft limits, no higher than the hard ones: so many open files, and no core files.
void take_limits_of_jobs(std::uint64_t open_files);

// Gives work, tmp and script to the job's user and opens its output files. Empty when all is well.
Reason prepare_folder(int control_folder, const RunSpec& spec, JobFiles& files);
Reason open_streams(int control_folder, const RunSpec& spec, JobFiles& files);  // its last step

// Two steps of a job's start that an exec repeats: cgroups, niceness and usual limits; and its user. False with errno.
bool take_share_of_job(const RunSpec& spec);
bool become_user_of_job(const RunSpec& spec);

struct Launch {
  pid_t pid = -1;      // the leader of the job's own process group; -1: there is none
  int exec_error = 0;  // errno of what could not be executed
  Reason failed;       // not empty: what the machine refused
};
// The job dies with the caller, which also reaps a failed one. It is never root: a spec that says so is refused.
Launch launch_job(const RunSpec& spec, const JobFiles& files, FolderStreams& streams, const GuestInit& init,
                  const MissLayer& misses);

}  // namespace hansa
