// The two ways in which hansa prepare comes by evidence. Both record it, and tell their user what it does not cover.
#pragma once

#include "src/clients/command/submit/project.hpp"
#include "src/clients/command/watch/watched_run.hpp"

namespace hansa::client {

struct JobToPrepare {
  Context& context;
  const Project& project;
  const Work& work;
  const SubmitForm& form;  // with what the project adds
};

// A run that fails is no evidence: it may have stopped before it opened its files.
Status learn_from_run(const JobToPrepare& job, const SubmitForm& as_given, const WatchOptions& options);

// The user's word takes the place of what earlier runs of this job and its programs have shown.
Status vouch_for_programs(const JobToPrepare& job);

}  // namespace hansa::client
