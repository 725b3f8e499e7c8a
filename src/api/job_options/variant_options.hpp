// --variant and --arch.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// "a100:image=REF", "a100:script=FILE", "a100:env=NAME=VALUE", or a model alone.
Status add_variant(const std::string& value, SubmitForm& form);
Status set_architectures(const std::string& value, SubmitForm& form);

// Without their scripts: only the command may read the user's files.
nlohmann::ordered_json variants_json(const SubmitForm& form);

}  // namespace hansa::client
