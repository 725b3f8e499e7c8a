// A channel from srun to another pod of its run. The channel's name, one of the two below, says what it is for.
#pragma once

#include <signal.h>
#include <sys/signalfd.h>

#include "src/base/os/find_program.hpp"
#include "src/node/channel/channel.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {

inline constexpr const char* for_task = "task";
inline constexpr const char* for_folder = "folder";

// After the task's description, the first byte of each frame says what the frame carries.
enum TaskFrame : char {
  task_input = 'i',  // no payload means end of input; the next piece waits for `input_taken`
  task_signal = 's',
  input_taken = 't',
  task_output = 'o',
  task_error = 'e',
  task_exit = 'x',  // the code, and the signal that ended it
};

inline std::string secret_of_run() {
  return from_environment("HANSA_POD_STEP_SECRET");
}

inline std::string port_of_steps() {
  const auto own = from_environment("HANSA_POD_STEP_PORT");
  return own.empty() ? in_pod::task_port : own;
}

inline Fd catch_all_signals() {
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  return Fd(::signalfd(-1, &all, SFD_CLOEXEC | SFD_NONBLOCK));
}

inline void release_signals() {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

}  // namespace hansa::kubernetes
