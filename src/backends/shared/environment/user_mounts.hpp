// What a host mounts for the mounts of a job's user.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/node/run/run_mounts.hpp"

namespace hansa {

struct PlacedMount {
  static constexpr int in_work = -1;  // the run's folder
  static constexpr int of_host = -2;  // a data set that the operator declares; the source is absolute

  int volume = in_work;  // else an index of StartRun::volumes
  std::string source;    // below that folder; empty: all of it
  std::string path;
  bool writable = false;
};

// For a run in a copy, which sees its folder at `folder`. A folder comes before what is mounted in it.
Result<std::vector<PlacedMount>> place_mounts(const StartRun& command,
                                              const std::map<std::string, std::string>& datasets,
                                              const std::string& folder);

// A source that leads through a link is refused: its origin could so name a file of this machine.
Result<Bind> bind_for(const PlacedMount& placed, const StartRun& command, const std::string& work_folder);

// For a run that has its user's own files and rights. Data sets are not among them.
std::vector<Bind> binds_at_home(const JobHome& home, bool in_image);

std::string users_home_of(const StartRun& command, const JobPayload& payload);

// None for a job without a workspace. `folder` is the work folder as the job sees it.
std::vector<PlacedMount> place_workspace(const StartRun& command, const std::string& folder);

}  // namespace hansa
