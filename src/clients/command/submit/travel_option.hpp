// What its user says of whether a job may leave its own site.
#pragma once

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// Where no option says it: by HANSA_STAY_HOME, HANSA_TRAVEL, or the file .hansa-travel in the current folder.
Status settle_travel_wish(SubmitForm& form);

bool is_asked_to_stay(const SubmitForm& form);
// The job may leave whatever it seems to need.
bool overrules_findings(const SubmitForm& form);

}  // namespace hansa::client
