// How hansa prepare learns what a job's programs need: from a run under strace, or because the user vouches for them.
#pragma once

#include "src/clients/command/submit/project.hpp"
#include "src/clients/command/watch/watched_run.hpp"

namespace hansa::client {

struct JobToPrepare {
  Context& context;
  const Project& project;
  const Work& work;
  const SubmitForm& form;  // completed with the project's settings
};

// A run that fails is no evidence: it may have stopped before it opened its files.
Status learn_from_run(const JobToPrepare& job, const SubmitForm& as_given, const WatchOptions& options);

// Records that the user vouches for the job's programs. This replaces what earlier runs of them have shown.
Status vouch_for_programs(const JobToPrepare& job);

}  // namespace hansa::client
