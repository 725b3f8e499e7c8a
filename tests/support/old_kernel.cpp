// old_kernel 3.10|4.19 PROGRAM [ARGUMENT]…: runs it, and all that it starts, with the system calls of that Linux.
//
// A seccomp filter refuses every later call, and the later flags of older calls, with that kernel's errno. The files of
// /proc and /sys stay those of the real kernel. Linked with -static, it runs in any root.
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <string_view>
#include <vector>

namespace {

struct LaterFlag {
  int since;  // 315: Linux 3.15
  std::uint32_t call;
  std::uint32_t argument;
  std::uint16_t test;  // BPF_JEQ or BPF_JSET
  std::uint32_t value;
  std::uint32_t error = EINVAL;
};

constexpr std::uint32_t by_pidfd = 3;
constexpr LaterFlag later_flags[] = {
    {311, SYS_openat, 2, BPF_JSET, O_TMPFILE & ~O_DIRECTORY, EISDIR},
    {315, SYS_timerfd_create, 0, BPF_JEQ, CLOCK_BOOTTIME},
    {315, SYS_fcntl, 1, BPF_JEQ, F_OFD_GETLK},
    {315, SYS_fcntl, 1, BPF_JEQ, F_OFD_SETLK},
    {315, SYS_fcntl, 1, BPF_JEQ, F_OFD_SETLKW},
    {317, SYS_fcntl, 1, BPF_JEQ, F_ADD_SEALS},
    {403, SYS_prctl, 0, BPF_JEQ, PR_CAP_AMBIENT},
    {406, SYS_unshare, 0, BPF_JSET, CLONE_NEWCGROUP},
    {413, SYS_ioctl, 1, BPF_JEQ, TIOCGPTPEER, ENOTTY},
    {504, SYS_waitid, 0, BPF_JEQ, by_pidfd},
};

// Calls are numbered in the order of their arrival, on x86-64 and on arm64. Jumps count from the next line.
std::vector<sock_filter> filter_for(int version, std::uint32_t last_call) {
  const sock_filter load_call = BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr));
  std::vector<sock_filter> lines{load_call, BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, last_call, 0, 1),
                                 BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS)};
  for (const auto& flag : later_flags) {
    if (flag.since <= version) continue;
    const std::uint32_t place = offsetof(seccomp_data, args) + flag.argument * sizeof(std::uint64_t);
    lines.push_back(load_call);
    lines.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, flag.call, 0, 3));
    lines.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, place));
    lines.push_back(BPF_JUMP(BPF_JMP | flag.test | BPF_K, flag.value, 0, 1));
    lines.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | flag.error));
  }
  lines.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  return lines;
}

// Only root may keep set-uid programs working under a filter.
bool install(std::vector<sock_filter> lines) {
  const sock_fprog filter{static_cast<unsigned short>(lines.size()), lines.data()};
  const auto is_taken = [&] { return ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0; };
  return is_taken() || (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && is_taken());
}

}  // namespace

int main(int argc, char** argv) {
  const std::string_view version = argc > 2 ? argv[1] : "";
  if (version != "3.10" && version != "4.19") {
    std::fputs("usage: old_kernel 3.10|4.19 PROGRAM [ARGUMENT]...\n", stderr);
    return 64;
  }
  if (!install(version == "3.10" ? filter_for(310, SYS_finit_module) : filter_for(419, SYS_rseq))) {
    std::perror("old_kernel: this kernel takes no filter");
    return 77;
  }
  ::execvp(argv[2], argv + 2);
  std::perror(argv[2]);
  return 127;
}
