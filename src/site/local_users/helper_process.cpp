#include "src/site/local_users/helper_process.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <thread>

#include "src/base/os/subprocess.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/node/run/process_handle.hpp"

namespace hansa {

bool Channel::wait_for(short event) const {
  const auto until = std::chrono::steady_clock::now() + patience;
  pollfd wanted{.fd = socket, .events = event};
  while (socket >= 0 && (stopping == nullptr || !*stopping) && std::chrono::steady_clock::now() < until) {
    if (::poll(&wanted, 1, 100) > 0) return true;
  }
  return false;
}

bool Channel::send_bytes(std::string_view bytes) const {
  while (!bytes.empty() && wait_for(POLLOUT)) {
    const auto sent = ::send(socket, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN) return false;
    if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return bytes.empty();
}

bool Channel::receive_bytes(char* into, std::size_t size) const {
  while (size > 0 && wait_for(POLLIN)) {
    const auto count = ::read(socket, into, size);
    if (count <= 0) return false;
    into += count;
    size -= static_cast<std::size_t>(count);
  }
  return size == 0;
}

bool Channel::send(const FieldText& message) const {
  const std::size_t size = message.text().size();
  return send_bytes({reinterpret_cast<const char*>(&size), sizeof size}) && send_bytes(message.text());
}

std::optional<FieldText> Channel::receive() const {
  constexpr std::size_t bytes_max = 64u << 20;
  std::size_t size = 0;
  if (!receive_bytes(reinterpret_cast<char*>(&size), sizeof size) || size > bytes_max) return std::nullopt;
  std::string text(size, '\0');
  return receive_bytes(text.data(), size) ? FieldText::parse(std::move(text)) : std::nullopt;
}

HelperProcess::HelperProcess(const std::string& program, std::vector<std::string> words, Share share)
    : share_(std::move(share)) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return;
  socket_ = Fd(ends[0]);
  const Fd theirs(ends[1]);
  const Subprocess helper{
      .file = program, .words = std::move(words), .descriptors = {theirs.get(), null_stream, null_stream}};
  pid_ = std::max(start_subprocess(helper), 0);
}

HelperProcess::~HelperProcess() {
  if (pid_ == 0) return;
  ::kill(pid_, SIGKILL);
  const ProcessHandle process(pid_);
  const auto reap = [pid = pid_, share = share_] { ::waitpid(pid, nullptr, 0); };
  const bool has_ended = Channel{.socket = process.end().get(), .patience = std::chrono::seconds(1)}.wait_for(POLLIN);
  has_ended ? reap() : std::thread(named_thread("helper reaper", reap)).detach();
}

bool HelperProcess::finish(std::chrono::seconds patience) {
  ::shutdown(socket(), SHUT_WR);
  const ProcessHandle process(pid_);
  if (!Channel{.socket = process.end().get(), .patience = patience}.wait_for(POLLIN)) return false;
  pid_ = 0;
  return process.reap() == 0;
}

}  // namespace hansa
