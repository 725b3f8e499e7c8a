// Opens a lasting stream again after a break, such as the restart of a daemon.
#pragma once

#include <string>

#include "src/clients/command/reach/job_stream.hpp"

namespace hansa::client {

// `request` is that of the first opening, and `cause` says why that failed or why the stream broke. Retries for as long
// as the host keeps the command. False if the job has ended, or if its user may not enter it any more.
bool reattach(JobStream& stream, const DaemonAddress& address, const std::string& job,
              const streams::StreamRequest& request, const Error& cause);

}  // namespace hansa::client
