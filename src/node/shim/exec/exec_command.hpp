// An exec's command, on pipes or on a terminal.
#pragma once

#include "src/node/shim/exec/exec_stream.hpp"

namespace hansa {

// Runs the request's command; call it inside the job. Of two variables with one name, the later wins. The process exits
// with the command. If the user disconnects first, this sends SIGHUP to the command and returns.
void serve_command(ExecStream& stream, const streams::StreamRequest& request, std::vector<std::string> variables);

}  // namespace hansa
