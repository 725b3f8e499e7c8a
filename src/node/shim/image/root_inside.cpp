#include "src/node/shim/image/root_inside.hpp"

#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "src/base/os/subprocess.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// Keeps those of Docker's default capabilities that are of use in a namespace with a single user.
bool keep_rights_over_files() {
  constexpr unsigned long kept = 1ul << CAP_CHOWN | 1ul << CAP_DAC_OVERRIDE | 1ul << CAP_FOWNER | 1ul << CAP_FSETID |
                                 1ul << CAP_KILL | 1ul << CAP_SETGID | 1ul << CAP_SETUID | 1ul << CAP_SETFCAP;
  for (unsigned long right = 0; ::prctl(PR_CAPBSET_READ, right) >= 0; ++right) {
    if ((kept >> right & 1) == 0 && ::prctl(PR_CAPBSET_DROP, right) != 0) return false;
  }
  return true;
}

bool become_root_inside() {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return false;
  const Fd line(ends[0]);
  const pid_t child = start_subprocess({.file = "/proc/self/exe",
                                        .words = {"hansa-shim", std::string(hand_out_root_option)},
                                        .environment = std::vector<std::string>(),
                                        .descriptors = {ends[1], null_stream, null_stream}});
  ::close(ends[1]);
  if (child < 0) return false;
  const Fd users = receive_descriptor(line.get());
  int status = 0;
  ::waitpid(child, &status, 0);
  errno = WEXITSTATUS(status);
  return users.valid() && ::setns(users.get(), CLONE_NEWUSER) == 0 && keep_rights_over_files();
}

bool give_root_its_home(const std::string& image, const std::string& home) {
  const Fd folder(::open((image + "/etc").c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  const auto accounts = read_file_at(folder.get(), "passwd", small_file_bytes_max).value_or("");
  if (!accounts.starts_with("root:") || !accounts.contains('\n')) return false;
  const auto line = "root:x:0:0::" + home + ":/bin/sh";
  return write_file_at(folder.get(), "passwd", line + accounts.substr(accounts.find('\n')), 0644);
}

void let_apt_stay_root() {
  write_file_at(open_folder("/etc/apt/apt.conf.d").get(), "00hansa", "APT::Sandbox::User \"root\";\n", 0644);
}

int hand_out_root() {
  const auto user = "0 " + std::to_string(::geteuid()) + " 1", group = "0 " + std::to_string(::getegid()) + " 1";
  const auto put = [](const char* path, std::string_view text) {
    const Fd file(::open(path, O_WRONLY));
    return file.valid() && write_all(file.get(), text);
  };
  const bool is_made = ::unshare(CLONE_NEWUSER) == 0 && put("/proc/self/setgroups", "deny") &&
                       put("/proc/self/uid_map", user) && put("/proc/self/gid_map", group);
  return is_made && send_descriptor(0, ::open("/proc/self/ns/user", O_RDONLY)) ? 0 : errno;
}

}  // namespace hansa
