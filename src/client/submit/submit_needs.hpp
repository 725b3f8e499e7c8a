// What a submission tells its site of where the job can run: its findings, its programs and its Python environment.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/client/command/verb.hpp"
#include "src/client/files/bundle.hpp"
#include "src/client/submit/submit_folder.hpp"
#include "src/job_description/work.hpp"

namespace hansa::client {

struct SubmitParts {
  const Work& work;
  const SubmitForm& form;
  const SubmitFolder& folder;
  const Bundle& bundle;
};

struct JobTies {
  std::string need;    // the first thing that ties the job to its home, as words that follow "the job"; empty: nothing
  std::string advice;  // how to free it; empty: none
};

// Adds the needs, the scripts of variants and the environment's volumes, which it uploads.
Result<JobTies> add_needs(Context& context, const SubmitParts& parts, nlohmann::ordered_json& job);

}  // namespace hansa::client
