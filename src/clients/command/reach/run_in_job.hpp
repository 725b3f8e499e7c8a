// Runs a command inside a running job, with this process's standard streams.
#pragma once

#include "src/api/stream_frames/frames.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Of a stream that broke after its command had started, as with ssh.
inline constexpr int exit_stream_broken = 255;

struct RunInJob {
  bool has_terminal = false;    // of the size and type of this one, which is raw meanwhile
  bool passes_signals = false;  // INT, TERM, QUIT, USR1 and USR2 go to the command, instead of ending the stream
  bool reads_input = true;
  bool outlives_breaks = false;  // the command waits in a break, and this process attaches to it again
};

// The command's exit code, or 128 + its signal. An error means that the stream did not open.
Result<int> run_in_job(const DaemonAddress& address, const std::string& job, streams::StreamRequest request,
                       RunInJob how);

}  // namespace hansa::client
