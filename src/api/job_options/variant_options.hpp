// The options --variant and --arch, for jobs that can run on several accelerator models or processor architectures.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// Reads "a100:image=REF", "a100:script=FILE", "a100:env=NAME=VALUE", or a model alone.
Status add_variant(const std::string& value, SubmitForm& form);
Status set_architectures(const std::string& value, SubmitForm& form);

// Omits the variants' scripts. The daemon calls this too, and only the `hansa` command may read the user's files.
nlohmann::ordered_json variants_json(const SubmitForm& form);

}  // namespace hansa::client
