// What a job asks for, as the API has it.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_options/submit_form.hpp"
#include "src/api/job_options/work.hpp"

namespace hansa::client {

nlohmann::ordered_json resources_json(const SubmitForm& form, const NodeShape& shape);
nlohmann::ordered_json placement_json(const SubmitForm& form);
nlohmann::ordered_json dependencies_json(const SubmitForm& form);

// The whole job, but for its input files and its folder.
nlohmann::ordered_json job_json(const Work& work, const SubmitForm& form, const NodeShape& shape);

// The job's environment. HANSA_EXPORT in it lists what --export names, but a secret only if the user typed its name.
std::map<std::string, std::string> variables_to_send(const Work& work, const SubmitForm& form);

}  // namespace hansa::client
