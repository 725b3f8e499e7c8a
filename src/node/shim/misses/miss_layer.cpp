#include "src/node/shim/misses/miss_layer.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <array>
#include <cstring>

#include "src/base/os/miss_list.hpp"
#include "src/base/os/shared_with_children.hpp"
#include "src/node/shim/misses/miss_server.hpp"

namespace hansa {
namespace {

Reason miss_layer_failed(const std::string& what) {
  return {ReasonCode::own_files_not_mounted, {{"error", what + ": " + std::strerror(errno)}}};
}

// A child that sends no signal at its end is hidden from wait(). So the wrapper can reap all of the job's processes
// while the server still answers.
pid_t fork_hidden_child() {
  return static_cast<pid_t>(::syscall(SYS_clone, 0L, nullptr, nullptr, nullptr, nullptr));
}

// Its own session keeps the signals for the job away from it.
[[noreturn]] void become_miss_server(const RunSpec& spec, int line, int list, const std::atomic<pid_t>& leader) {
  ::prctl(PR_SET_NAME, "hansa-misses");
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::setsid() > 0 && ::dup2(line, 0) == 0 && ::dup2(list, 1) == 1) {
    ::closefrom(3);
    serve_miss_layers(spec, 0, 1, leader);
  }
  ::_exit(0);
}

}  // namespace

bool mount_fuse(const Fd& device, const std::string& point) {
  const auto options = "fd=" + std::to_string(device.get()) +
                       ",rootmode=40000,allow_other,user_id=" + std::to_string(::geteuid()) +
                       ",group_id=" + std::to_string(::getegid());
  return ::mount("hansa-misses", point.c_str(), "fuse", MS_RDONLY | MS_NOSUID | MS_NODEV, options.c_str()) == 0;
}

Reason MissLayer::start(int control_folder) {
  if (!spec_.misses.are_listed) return {};
  device_ = Fd(::open("/dev/fuse", O_PATH | O_CLOEXEC));
  if (!device_.valid()) return miss_layer_failed("/dev/fuse");
  const Fd list(::openat(control_folder, miss_list_file, O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!list.valid()) return miss_layer_failed(miss_list_file);
  leader_ = share_with_children<std::atomic<pid_t>>();
  std::array<int, 2> ends{};
  if (!leader_ || ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return miss_layer_failed("socketpair");
  line_ = Fd(ends[0]);
  const Fd servers_end(ends[1]);
  server_ = fork_hidden_child();
  if (server_ == 0) become_miss_server(spec_, servers_end.get(), list.get(), *leader_);
  return exists() ? Reason() : miss_layer_failed("clone");
}

// The kernel wants the device to be opened in the user namespace of the mount, so each caller opens it anew. Only the
// server keeps it open. If the server dies, look-ups therefore fail at once instead of hanging.
bool MissLayer::mount(const HigherLayers& layers, const std::string& point) const {
  const Fd device(::open(("/proc/self/fd/" + std::to_string(device_.get())).c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
  return device.valid() && mount_fuse(device, point) && send_miss_layer(line_.get(), layers, device.get());
}

void MissLayer::count_from_now() const {
  if (exists()) *leader_ = ::getpid();
}

bool MissLayer::finish() const {
  if (!exists()) return true;
  ::kill(server_, SIGCONT);  // a batch system may have suspended it
  return finish_miss_list(line_.get());
}

void MissLayer::end() {
  if (!exists()) return;
  ::kill(server_, SIGKILL);
  ::waitpid(std::exchange(server_, 0), nullptr, __WALL);
  line_.reset();
}

}  // namespace hansa
