// A template, and the job that a user's values make of it.
#pragma once

#include "src/api/job_options/submit_form.hpp"
#include "src/platform/templates/command.hpp"
#include "src/platform/templates/template_access.hpp"

namespace hansa::templates {

struct Template {
  std::string name;
  Translated title;
  Translated description;
  client::SubmitForm form;  // image, resources and outputs
  Command command;
  std::vector<Field> fields;
  std::map<std::string, std::string> files;  // contents, by their name in the job's folder
};

// Turns a request {"values": …, "options": …} into a body for POST /v1/jobs. A quote needs no values.
Result<std::string> job_of(const Template& chosen, const nlohmann::json& request, bool is_quote,
                           const IsRunning& is_running);

}  // namespace hansa::templates
