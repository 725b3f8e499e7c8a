// Lets a command clean up after Ctrl-C.
#pragma once

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "src/base/os/fd.hpp"

namespace hansa::client {

// While it lives, the signals that would end this program only cut a wait short.
class Interruptions {
 public:
  Interruptions() {
    sigset_t ending;
    ::sigemptyset(&ending);
    for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) ::sigaddset(&ending, signal);
    ::sigprocmask(SIG_BLOCK, &ending, &before_);
    signals_ = Fd(::signalfd(-1, &ending, SFD_CLOEXEC | SFD_NONBLOCK));
  }
  Interruptions(const Interruptions&) = delete;
  Interruptions& operator=(const Interruptions&) = delete;
  ~Interruptions() { ::sigprocmask(SIG_SETMASK, &before_, nullptr); }

  // Waits so long, or for something to read. True if one came.
  bool came_within(int ms, int other = -1) const {
    pollfd waits[] = {{signals_.get(), POLLIN}, {other, POLLIN}};
    ::poll(waits, 2, ms);
    signalfd_siginfo signal{};
    return ::read(signals_.get(), &signal, sizeof signal) > 0;
  }
  // Leaves the signal pending, so it ends the program when this object has gone.
  bool has_come() const {
    pollfd wait{signals_.get(), POLLIN};
    return ::poll(&wait, 1, 0) > 0;
  }

 private:
  sigset_t before_{};
  Fd signals_;
};

}  // namespace hansa::client
