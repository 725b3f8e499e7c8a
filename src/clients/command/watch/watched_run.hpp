// Runs a job under strace, as a job at its own site or on this machine.
#pragma once

#include <optional>
#include <set>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/watch/strace_log.hpp"

namespace hansa::client {

struct WatchOptions {
  bool is_here = false;
  std::optional<std::uint64_t> seconds;  // when to stop the run; by default at its end or its time limit
};

struct WatchedRun : RunTrace {
  std::set<std::string> given_paths;  // paths that every host provides: the temporary folder and the data sets
  std::size_t tasks = 1;              // the size of the array; only its first task has run
  int exit_code = 0;
  bool was_cut_short = false;  // the time ran out

  bool has_failed() const { return exit_code != 0 && !was_cut_short; }
};

// First warns that the job will really run. `form` is as the user gave it, without the project's settings.
Result<WatchedRun> watch_run(Context& context, const Work& work, const SubmitForm& form, const WatchOptions& options);

}  // namespace hansa::client
