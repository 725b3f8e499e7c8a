// Tells the user what becomes of a request when Ctrl-C or a timeout ends the command.
#pragma once

#include <array>
#include <csignal>
#include <string>

namespace hansa::client {

// While this object exists, a signal that ends the program first writes `text` to standard error. Make only one at a
// time.
class InterruptionNotice {
 public:
  explicit InterruptionNotice(const std::string& text);
  InterruptionNotice(const InterruptionNotice&) = delete;
  InterruptionNotice& operator=(const InterruptionNotice&) = delete;
  ~InterruptionNotice();

 private:
  static constexpr std::array signals{SIGINT, SIGTERM, SIGHUP};
  const std::string line_;
  std::array<struct sigaction, signals.size()> before_{};
};

}  // namespace hansa::client
