#include "src/files/file_lease.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

namespace hansa::staging {

Lease try_lease(int file) {
  constexpr std::uint32_t remote_types[] = {NFS_SUPER_MAGIC, 0xff534d42, 0xfe534d42};  // with CIFS and SMB 2
  ::fcntl(file, F_SETSIG, SIGURG);  // a broken lease sends SIGIO by default, which would end this process
  if (::fcntl(file, F_SETLEASE, F_RDLCK) == 0) return ::fcntl(file, F_SETLEASE, F_UNLCK), Lease::granted;
  struct statfs facts {};
  if (errno != EAGAIN || ::fstatfs(file, &facts) != 0) return Lease::unknown;
  return std::ranges::count(remote_types, static_cast<std::uint32_t>(facts.f_type)) > 0 ? Lease::unknown
                                                                                        : Lease::refused;
}

}  // namespace hansa::staging
