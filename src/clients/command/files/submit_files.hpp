// Which files go with a submission, and whether a site can take them: all is known before anything is sent.
#pragma once

#include <cstddef>

#include "hansa/types/result.hpp"
#include "src/api/job_options/submit_form.hpp"
#include "src/clients/command/files/bundle.hpp"

namespace hansa::client {

// --workdir DIR alone: all of DIR, in which the job starts. --input PATH…: these of the current folder (and all of
// DIR, if given as well, in which the job then starts). Names on standard error what is left out, which files may hold
// keys, and which links are followed.
Result<Bundle> pack_bundle(Daemon& daemon, const SubmitForm& form);

// The list of files travels in one message with the job's script, arguments and environment, which have `text_bytes`.
// A list that is too long goes without the files' times, which is said; if that is not enough, it is refused.
Status fit_into_message(Bundle& bundle, std::size_t text_bytes);

}  // namespace hansa::client
