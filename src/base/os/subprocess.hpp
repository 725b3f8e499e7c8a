// The one way to start another program. It never copies this process, so a daemon with threads may use it.
//
// The child has a session of its own, no signal blocked or ignored, and only the descriptors that it is given.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "src/base/os/fd.hpp"

namespace hansa {

inline constexpr int null_stream = -1;  // stands for /dev/null

struct Subprocess {
  std::string file;  // the program; if empty, words[0] is looked up in PATH
  std::vector<std::string> words;
  std::optional<std::vector<std::string>> environment;                     // unset: inherit this process's
  std::vector<int> descriptors = {null_stream, null_stream, null_stream};  // the child's 0, 1, 2 and so on
  std::string folder;
  bool blocks_signals = false;        // start with all signals blocked; the program unblocks them when ready
  std::function<void()> before_exec;  // runs in the child, on this process's memory: it must not allocate or lock
};

// Returns the child's pid, which the caller must reap, or -1 with errno set if the program can't be started.
pid_t start_subprocess(const Subprocess& program);

// Both ends are invalid if there are no descriptors left.
struct Pipe {
  Pipe();
  Fd read, write;
};

struct SubprocessEnd {
  int start_error = 0;  // the errno of a start that failed
  bool was_stopped = false;
  int code = -1;  // the exit code, or 128 + the signal that ended the program
  int signal = 0;
  std::string out, err;  // at least the last 2 MiB of each
};

// Blocks until the program ends. Calls `goes_on` ten times a second, and kills the process group if it returns false.
SubprocessEnd run_subprocess(Subprocess program, const std::function<bool(pid_t)>& goes_on);
// Like run_subprocess(), but waits only a second after the kill: no signal ends a program that is stuck in a driver.
SubprocessEnd run_without_waiting(Subprocess program, const std::function<bool(pid_t)>& goes_on);
// The standard output of a program that may hang. Nothing if it takes too long; empty if it can't be started.
std::optional<std::string> printed_by(std::vector<std::string> words, std::chrono::milliseconds patience);

}  // namespace hansa
