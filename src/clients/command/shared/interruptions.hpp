// Lets a command clean up after Ctrl-C.
#pragma once

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "src/base/os/fd.hpp"

namespace hansa::client {

// While this object exists, the signals that would end the program are blocked, and only cut a wait short.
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

  // Waits up to `ms`, or until the descriptor `other` is readable. Returns true if a signal came, and consumes it.
  bool came_within(int ms, int other = -1) const {
    pollfd waits[] = {{signals_.get(), POLLIN}, {other, POLLIN}};
    ::poll(waits, 2, ms);
    signalfd_siginfo signal{};
    return ::read(signals_.get(), &signal, sizeof signal) > 0;
  }
  // Whether a signal has come. It stays pending, and so ends the program once this object is destroyed.
  bool has_come() const {
    pollfd wait{signals_.get(), POLLIN};
    return ::poll(&wait, 1, 0) > 0;
  }

 private:
  sigset_t before_{};
  Fd signals_;
};

}  // namespace hansa::client
