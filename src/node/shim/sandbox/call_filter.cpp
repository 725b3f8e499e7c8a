#include "src/node/shim/sandbox/call_filter.hpp"

#include <sched.h>
#include <seccomp.h>
#include <sys/personality.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <memory>
#include <string>

namespace hansa {
namespace {

// Keyrings are not isolated by namespaces: a process can reach any key of its user by the key's number.
constexpr const char* keyring_calls[] = {"add_key", "keyctl", "request_key"};

constexpr const char* namespace_calls[] = {"chroot",     "fsconfig",      "fsmount",     "fsopen",    "fspick",
                                           "mount",      "mount_setattr", "move_mount",  "open_tree", "open_tree_attr",
                                           "pivot_root", "setdomainname", "sethostname", "setns",     "umount",
                                           "umount2",    "unshare"};

// clang-format off
constexpr const char* machine_calls[] = {
    "_sysctl", "acct", "bdflush", "bpf", "clock_settime", "clock_settime64", "create_module", "delete_module",
    "fanotify_init", "finit_module", "get_kernel_syms", "init_module", "io_uring_enter", "io_uring_register",
    "io_uring_setup", "ioperm", "iopl", "kcmp", "kexec_file_load", "kexec_load", "lookup_dcookie", "migrate_pages",
    "nfsservctl", "open_by_handle_at", "process_madvise", "query_module", "quotactl", "quotactl_fd", "reboot",
    "settimeofday", "stime", "swapoff", "swapon", "sysfs", "syslog", "uselib", "userfaultfd", "ustat", "vhangup",
    "vm86", "vm86old"};
// clang-format on

class CallRules {
 public:
  // The rules cover 32-bit programs too. Without the SSB flag, kernels before 5.16 slow a filtered process down.
  CallRules() {
    note(::seccomp_attr_set(rules_.get(), SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ERRNO(ENOSYS)));
    ::seccomp_attr_set(rules_.get(), SCMP_FLTATR_CTL_SSB, 1);
    if (::seccomp_arch_native() == SCMP_ARCH_X86_64) note(::seccomp_arch_add(rules_.get(), SCMP_ARCH_X86));
    if (::seccomp_arch_native() == SCMP_ARCH_AARCH64) note(::seccomp_arch_add(rules_.get(), SCMP_ARCH_ARM));
  }

  void refuse(const char* name, unsigned error = EPERM) {
    if (const int call = ::seccomp_syscall_resolve_name(name); call != __NR_SCMP_ERROR)
      note(::seccomp_rule_add(rules_.get(), SCMP_ACT_ERRNO(error), call, 0));
  }

  void refuse_if(int call, std::uint32_t mask, std::uint32_t value) {
    const scmp_arg_cmp first{0, SCMP_CMP_MASKED_EQ, mask, value};
    note(::seccomp_rule_add_array(rules_.get(), SCMP_ACT_ERRNO(EPERM), call, 1, &first));
  }

  bool load() {
    if (error_ == 0) note(::seccomp_load(rules_.get()));
    errno = error_;
    return error_ == 0;
  }

 private:
  void note(int result) {
    if (result < 0) error_ = -result;
  }

  std::unique_ptr<void, void (*)(void*)> rules_{::seccomp_init(SCMP_ACT_ALLOW), ::seccomp_release};
  int error_ = 0;
};

// A filter can't read the flags of clone3(). After ENOSYS, the C library calls clone().
void refuse_namespaces(CallRules& rules) {
  for (const auto* name : namespace_calls) rules.refuse(name);
  rules.refuse("clone3", ENOSYS);
  for (const std::uint32_t flag :
       {CLONE_NEWUSER, CLONE_NEWNS, CLONE_NEWNET, CLONE_NEWPID, CLONE_NEWIPC, CLONE_NEWUTS, CLONE_NEWCGROUP})
    rules.refuse_if(SCMP_SYS(clone), flag, flag);
}

// personality(0xffffffff) only queries, and must pass. So each bit is refused only if the checked bit before it, in a
// ring, is clear. That catches every other value with a forbidden bit.
void refuse_personalities(CallRules& rules) {
  std::uint32_t before = 1u << 31;
  for (std::uint32_t bit = 1; bit != 0; bit <<= 1) {
    if (bit == PER_LINUX32 || bit == UNAME26) continue;
    rules.refuse_if(SCMP_SYS(personality), bit | before, bit);
    before = bit;
  }
}

}  // namespace

bool pretend_other_users() {
  CallRules rules;
  for (const std::string name : {"chown", "fchown", "fchownat", "lchown", "setgid", "setgroups", "setregid",
                                 "setresgid", "setresuid", "setreuid", "setuid"}) {
    for (const auto& each : {name, name + "32"}) rules.refuse(each.c_str(), 0);
  }
  return rules.load();
}

bool filter_calls(CallFilter filter) {
  if (filter == CallFilter::none) return true;
  constexpr long join_session_keyring = 1;
  // Leave the host's session keyring, which file systems search. This fails harmlessly in a kernel without keyrings.
  ::syscall(SYS_keyctl, join_session_keyring, nullptr);
  CallRules rules;
  for (const auto* name : keyring_calls) rules.refuse(name);
  rules.refuse_if(SCMP_SYS(socket), ~0u, AF_VSOCK);
  if (filter == CallFilter::lifted) return rules.load();
  for (const auto* name : machine_calls) rules.refuse(name);
  rules.refuse_if(SCMP_SYS(socket), ~0u, AF_ALG);
  refuse_namespaces(rules);
  refuse_personalities(rules);
  return rules.load();
}

}  // namespace hansa
