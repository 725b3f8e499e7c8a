#include "src/node/shim/misses/job_processes.hpp"

#include <fcntl.h>

#include <array>
#include <cstdlib>
#include <string>
#include <string_view>

namespace hansa {
namespace {

// The last number in a line of /proc/PID/status, or -1. For NStgid that is the number in the innermost namespace.
pid_t last_number_of(std::string_view status, std::string_view line_start) {
  const auto begin = status.find(line_start);
  const auto end = begin == std::string_view::npos ? begin : status.find('\n', begin + 1);
  if (end == std::string_view::npos) return -1;
  return static_cast<pid_t>(std::strtol(&status[status.rfind('\t', end)], nullptr, 10));
}

}  // namespace

bool JobProcesses::has_entered_later(pid_t process) {
  if (!has_started()) return false;
  if (std::exchange(last_process_, process) != process) last_answer_ = descends_from_outside(process);
  return last_answer_;
}

bool JobProcesses::descends_from_outside(pid_t process) const {
  constexpr int generations_max = 64;
  std::array<char, 2048> text{};
  for (int generation = 0; generation < generations_max; ++generation) {
    const Fd file(::openat(proc_.get(), (std::to_string(process) + "/status").c_str(), O_RDONLY | O_CLOEXEC));
    const auto bytes = ::read(file.get(), text.data(), text.size());
    const std::string_view status(text.data(), bytes > 0 ? static_cast<std::size_t>(bytes) : 0);
    if (const pid_t inner = last_number_of(status, "\nNStgid:"); inner <= 1 || inner == leader_) return false;
    process = last_number_of(status, "\nPPid:");
    if (process == wrapper_) return true;
  }
  return false;
}

}  // namespace hansa
