// Which files go with a submission, and whether a site can take them: all is known before anything is sent.
#pragma once

#include <cstddef>

#include "hansa/types/result.hpp"
#include "src/api/job_options/submit_form.hpp"
#include "src/clients/command/files/bundle.hpp"

namespace hansa::client {

// Packs the inputs. --workdir DIR sends all of DIR, and the job starts in it. --input PATH… sends these paths of the
// current folder, also in addition to DIR. Says on standard error what is left out, which files may hold keys, and
// which links are followed.
Result<Bundle> pack_bundle(Daemon& daemon, const SubmitForm& form);

// The list of files shares one message with the job's script, arguments and environment, which take `text_bytes`. A
// list that is too long loses the files' times, with a remark. If it is still too long, the job is refused.
Status fit_into_message(Bundle& bundle, std::size_t text_bytes);

}  // namespace hansa::client
