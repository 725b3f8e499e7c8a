// Finds the source on this host for each mount that a job's user asked for.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/node/run/run_mounts.hpp"

namespace hansa {

struct PlacedMount {
  static constexpr int in_work = -1;  // the source is in the run's work folder
  static constexpr int of_host = -2;  // a data set that the operator declares; the source is absolute

  int volume = in_work;  // one of the two values above, or an index into StartRun::volumes
  std::string source;    // relative to that folder or volume; empty: all of it
  std::string path;
  bool writable = false;
};

// Returns the mounts, outer ones first, of a run that works on a copy of its files and sees that copy at `folder`.
Result<std::vector<PlacedMount>> place_mounts(const StartRun& command,
                                              const std::map<std::string, std::string>& datasets,
                                              const std::string& folder);

// Refuses a source that leads through a symbolic link, by which the job's origin could reach any file of this machine.
Result<Bind> bind_for(const PlacedMount& placed, const StartRun& command, const std::string& work_folder);

// The mounts of a run that has its user's own files and rights. Data sets are left out.
std::vector<Bind> binds_at_home(const JobHome& home, const JobPayload& payload, bool in_image);

std::string users_home_of(const StartRun& command, const JobPayload& payload);

// The mounts for the job's workspace, if it has one. `folder` is the work folder as the job sees it.
std::vector<PlacedMount> place_workspace(const StartRun& command, const std::string& folder);

}  // namespace hansa
