// Runs a job again, for hansa rerun and scontrol requeue.
#pragma once

#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

struct Rerun {
  std::string job;
  std::string new_job;        // empty: the job had not ended, and its run was given up
  bool ignores_save = false;  // the new job starts from the beginning, although it could have continued
};

Result<Rerun> rerun_from_start(Daemon& daemon, const std::string& job);
// Each task of an array has its own files, and so becomes a job of its own. An error of the kind
// `not_found` means that there is no such job, or that it has saved nothing.
Result<std::vector<Rerun>> rerun_from_save(Daemon& daemon, const std::string& job);

}  // namespace hansa::client
