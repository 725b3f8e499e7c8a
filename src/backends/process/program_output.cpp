#include "src/backends/process/program_output.hpp"

#include <poll.h>
#include <signal.h>
#include <spawn.h>

#include <algorithm>

#include "src/backends/shared/run/process_handle.hpp"
#include "src/os/nameless_file.hpp"
#include "src/os/words.hpp"

namespace hansa {

static ProcessHandle start_printing_to(const Fd& output, const std::vector<std::string>& words) {
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, output.get(), 1);
  for (const int stream : {0, 2}) ::posix_spawn_file_actions_addopen(&actions, stream, "/dev/null", O_RDWR, 0);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, 3);
  pid_t child = 0;
  const int error = ::posix_spawn(&child, words[0].c_str(), &actions, nullptr, c_strings(words).data(), ::environ);
  ::posix_spawn_file_actions_destroy(&actions);
  return ProcessHandle(error == 0 ? child : 0);
}

static bool is_reaped_within(const ProcessHandle& process, std::chrono::milliseconds patience) {
  pollfd end{.fd = process.end().get(), .events = POLLIN};
  if (::poll(&end, 1, static_cast<int>(patience.count())) != 1) return false;
  process.reap();
  return true;
}

std::string printed_by(const std::vector<std::string>& words, std::chrono::milliseconds patience) {
  const Fd output = make_nameless_file();
  const auto process = output.valid() ? start_printing_to(output, words) : ProcessHandle();
  if (!process.valid()) return {};
  if (!is_reaped_within(process, patience)) {
    process.signal(SIGKILL);
    is_reaped_within(process, std::chrono::seconds(1));  // one that is stuck in a driver never ends
    return {};
  }
  std::string text(std::size_t{1} << 20, '\0');
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(::pread(output.get(), text.data(), text.size(), 0), 0)));
  return text;
}

}  // namespace hansa
