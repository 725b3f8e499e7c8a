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
  std::optional<std::uint64_t> seconds;  // else until the job ends or reaches its time limit
};

struct WatchedRun : RunTrace {
  std::set<std::string> given_paths;  // that every host gives to a job: its temporary folder and its data sets
  std::size_t tasks = 1;              // of its array, of which the first has run
  int exit_code = 0;
  bool was_cut_short = false;  // the time ran out

  bool has_failed() const { return exit_code != 0 && !was_cut_short; }
};

// Says first that the job will really run. `form` is as its user gave it, without what the project adds.
Result<WatchedRun> watch_run(Context& context, const Work& work, const SubmitForm& form, const WatchOptions& options);

}  // namespace hansa::client
