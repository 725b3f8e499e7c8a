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
  std::string file;  // empty: the first word, found as a shell finds it
  std::vector<std::string> words;
  std::optional<std::vector<std::string>> environment;                     // else that of this process
  std::vector<int> descriptors = {null_stream, null_stream, null_stream};  // become 0, 1, 2 and so on
  std::string folder;
  bool blocks_signals = false;        // all, for a program that unblocks them when it is ready
  std::function<void()> before_exec;  // runs in the child, on this process's memory: it must not allocate or lock
};

// The caller reaps it. -1 with errno set if it can't be started.
pid_t start_subprocess(const Subprocess& program);

// Both ends are invalid if there are no descriptors left.
struct Pipe {
  Pipe();
  Fd read, write;
};

struct SubprocessEnd {
  int start_error = 0;  // errno
  bool was_stopped = false;
  int code = -1;  // 128 + signal
  int signal = 0;
  std::string out, err;  // at least the last 2 MiB of each
};

// Blocks until it has ended. Asks `goes_on` ten times a second: false kills the program with its process group.
SubprocessEnd run_subprocess(Subprocess program, const std::function<bool(pid_t)>& goes_on);
// The same for a program that may be stuck in a driver, where no signal ends it. It is given up a second after the
// kill.
SubprocessEnd run_without_waiting(Subprocess program, const std::function<bool(pid_t)>& goes_on);
// The standard output of a program that may hang. Nothing if it takes too long; empty if it can't be started.
std::optional<std::string> printed_by(std::vector<std::string> words, std::chrono::milliseconds patience);

}  // namespace hansa
