// An exec's command, on pipes or on a terminal.
#pragma once

#include "src/node/shim/exec/exec_stream.hpp"

namespace hansa {

// Inside the job. Of two variables with one name the later holds. Returns only when the user is gone: the command
// has then got SIGHUP.
void serve_command(ExecStream& stream, const streams::StreamRequest& request, std::vector<std::string> variables);

}  // namespace hansa
