#include "src/node/shim/shared_container.hpp"

#include <linux/nsfs.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <vector>

#include "src/base/os/unix_socket.hpp"
#include "src/node/shim/root/new_root.hpp"

namespace hansa {
namespace {

// Hands the container's namespaces to each task that connects to descriptor 3. Exits when all those tasks have ended.
[[noreturn]] void serve_container(pid_t builder) {
  constexpr int listener = 3;
  for (std::vector<pid_t> tasks{builder}; !tasks.empty();) {
    pollfd wait{.fd = listener, .events = POLLIN};
    if (::poll(&wait, 1, 500) > 0) {
      const Fd task(::accept(listener, nullptr, nullptr));
      ucred peer{};
      socklen_t size = sizeof peer;
      if (::getsockopt(task.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0) tasks.push_back(peer.pid);
      hand_out_namespaces(task.get());
    }
    std::erase_if(tasks, [](pid_t task) { return ::kill(task, 0) != 0; });
  }
  ::_exit(0);
}

// The server is no child of the task, and holds none of its streams: Slurm waits for those to close.
void leave_server(const Fd& listener) {
  const pid_t builder = ::getpid(), child = ::fork();
  if (child != 0) return void(::waitpid(child, nullptr, 0));
  if (::fork() != 0) ::_exit(0);
  ::signal(SIGPIPE, SIG_IGN);
  ::dup2(listener.get(), 3);
  ::closefrom(4);
  for (const int stream : {0, 1, 2}) ::close(stream);
  serve_container(builder);
}

// Retries for two seconds, because the task that builds the container may have bound the socket but not listen yet.
Fd connect_to_builder(const std::string& socket) {
  for (int tries = 0; tries < 100; ++tries, ::poll(nullptr, 0, 20)) {
    if (Fd line = unix_socket_at(socket, ::connect); line.valid() || errno != ECONNREFUSED) return line;
  }
  return {};
}

}  // namespace

// A task that finds no server builds a container for itself.
std::string enter_shared_container(const std::string& socket, const std::function<std::string()>& build) {
  if (const Fd listener = unix_socket_at(socket, ::bind); listener.valid()) {
    ::listen(listener.get(), SOMAXCONN);
    auto problem = build();
    if (problem.empty()) leave_server(listener);
    return problem;
  }
  const Fd line = errno == EADDRINUSE ? connect_to_builder(socket) : Fd();
  const Fd user = receive_descriptor(line.get()), files = receive_descriptor(line.get()),
           root = receive_descriptor(line.get());
  if (!root.valid()) return build();
  // With --container-remap-root, the tasks' user namespace lies within the one that owns their mounts.
  const Fd owner(::ioctl(files.get(), NS_GET_USERNS));
  if (!join_namespaces(owner.valid() ? owner : user, files, root)) return std::strerror(errno);
  return ::setns(user.get(), CLONE_NEWUSER) == 0 || errno == EINVAL ? "" : std::strerror(errno);
}

}  // namespace hansa
