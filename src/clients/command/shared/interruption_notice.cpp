#include "src/clients/command/shared/interruption_notice.hpp"

#include <unistd.h>

#include <atomic>
#include <cstddef>
#include <cstring>

#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

std::atomic<const char*> notice_line = "";

// The program still dies of the signal, so that a shell sees the interruption.
void write_notice_and_end(int number) {
  const char* line = notice_line.exchange("");
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, line, std::strlen(line));
  (void)std::signal(number, SIG_DFL);
  (void)std::raise(number);
}

}  // namespace

InterruptionNotice::InterruptionNotice(const std::string& text) : line_(speaker() + ": " + text + "\n") {
  notice_line = line_.c_str();
  struct sigaction action {};
  action.sa_handler = write_notice_and_end;
  ::sigfillset(&action.sa_mask);
  for (std::size_t i = 0; i < signals.size(); ++i) {
    ::sigaction(signals[i], nullptr, &before_[i]);
    if (before_[i].sa_handler == SIG_DFL) ::sigaction(signals[i], &action, nullptr);  // nohup's choice stays
  }
}

InterruptionNotice::~InterruptionNotice() {
  for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &before_[i], nullptr);
  notice_line = "";
}

}  // namespace hansa::client
