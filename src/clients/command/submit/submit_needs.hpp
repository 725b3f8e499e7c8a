// What a submission tells its site of where the job can run: its findings, its programs and its Python environment.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_options/work.hpp"
#include "src/clients/command/files/bundle.hpp"
#include "src/clients/command/shared/verb.hpp"
#include "src/clients/command/submit/evidence.hpp"
#include "src/clients/command/submit/submit_folder.hpp"
#include "src/clients/command/submit/submit_misses.hpp"

namespace hansa::client {

struct SubmitParts {
  const Work& work;
  const SubmitForm& form;
  const SubmitFolder& folder;
  const Bundle& bundle;
  const Evidence& evidence;
};

struct JobTies {
  std::string need;    // the first thing that ties the job to its origin, completing "the job …"; empty: nothing
  std::string advice;  // how the user can let the job leave; may be empty
};

// Whether calling an unwatched program would keep this job at this site. `version` is the answer to /v1/version.
bool waits_for_evidence(Daemon& daemon, const nlohmann::json& version, const SubmitForm& form);

// Adds the job's needs and the scripts of its variants to `job`. Also uploads the environment, and adds its volumes.
Result<JobTies> add_needs(Context& context, const SubmitParts& parts, const SubmitMisses& misses,
                          nlohmann::ordered_json& job);

}  // namespace hansa::client
