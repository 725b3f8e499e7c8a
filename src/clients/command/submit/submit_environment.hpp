// The software of a job that may run at another site: what its image holds, and the upload of its Python environment.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/submit_form.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// known_sites() is the answer to GET /v1/sites, and own_site() this site's entry in it. Both are empty on failure.
nlohmann::json known_sites(Daemon& daemon);
nlohmann::json own_site(const nlohmann::json& sites);
bool is_allowed_site(const SubmitForm& form, const std::string& name);
bool declares_all(const nlohmann::json& site, const std::vector<Finding>& findings);

// False when the job is sure to run at its own site, so that an upload would be in vain.
bool may_leave(Daemon& daemon, const SubmitForm& form, const std::vector<Finding>& findings);

// Removes the findings for paths that the job's image provides, except paths that this site mounts into every image.
void drop_findings_of_image(Daemon& daemon, const Surroundings& around, std::vector<Finding>& findings);

// Uploads the environment's parts, and adds a volume to the job for each: all or none. A quote uploads nothing.
Status send_environment(Daemon& daemon, const PythonEnvironment& environment, const std::string& job_folder,
                        bool for_quote, nlohmann::ordered_json& job);

}  // namespace hansa::client
