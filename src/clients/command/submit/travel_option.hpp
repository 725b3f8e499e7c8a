// The user's choice of whether a job may leave its own site (--travel).
#pragma once

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// Without --travel, takes the choice from HANSA_STAY_HOME, HANSA_TRAVEL, or .hansa-travel in the current folder.
Status settle_travel_wish(SubmitForm& form);

bool is_asked_to_stay(const SubmitForm& form);
// Whether the user lets the job leave, regardless of what it seems to need of its own site.
bool overrules_findings(const SubmitForm& form);

}  // namespace hansa::client
