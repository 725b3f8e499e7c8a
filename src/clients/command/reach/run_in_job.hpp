#pragma once

#include "src/api/stream_frames/frames.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The exit code when the stream breaks after the command has started. ssh uses the same.
inline constexpr int exit_stream_broken = 255;

struct RunInJob {
  bool has_terminal = false;    // the command gets a terminal like the caller's, which is set to raw mode
  bool passes_signals = false;  // INT, TERM, QUIT, USR1 and USR2 go to the command, instead of ending the stream
  bool reads_input = true;
  bool outlives_breaks = false;  // the command survives a broken stream, and this process reattaches
};

// Runs a command in a running job, with this process's standard streams. Returns its exit code, or 128 + its signal. An
// error means that the stream did not open.
Result<int> run_in_job(const DaemonAddress& address, const std::string& job, streams::StreamRequest request,
                       RunInJob how);

}  // namespace hansa::client
