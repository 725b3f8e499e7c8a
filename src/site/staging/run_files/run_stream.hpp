// A run's standard output, its standard error and its list of misses, while they are files at the host.
//
// The job may own the folder they lie in and plant links there, and this process may read more than the job: a stream
// that lies in the run's folder is opened beneath it, any other without following its last part.
#pragma once

#include "protocol/wire/bulk_messages.hpp"
#include "src/files/files.hpp"
#include "src/site/staging/seams.hpp"

namespace hansa::staging {

// `not_found` when there is no such stream, as with stderr that is joined with stdout. `refused` when there is one that
// can't be read; the text is the sentence of a Reason.
Result<Fd> open_stream(RunFolders& folders, const RunKey& run, LogStream stream);

}  // namespace hansa::staging
