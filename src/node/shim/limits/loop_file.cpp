#include "src/node/shim/limits/loop_file.hpp"

#include <fcntl.h>
#include <linux/loop.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "src/base/os/sparse_file.hpp"
#include "src/base/os/subprocess.hpp"

namespace hansa {
namespace {

// Lists every feature, since mke2fs.conf may enable some that the kernel lacks. Formatting then writes about 200 KiB.
constexpr const char* ext4_features =
    "none,has_journal,extent,flex_bg,sparse_super,sparse_super2,uninit_bg,dir_index,dir_nlink,filetype,ext_attr,"
    "large_file,huge_file,extra_isize";
constexpr const char* ext4_layout = "nodiscard,lazy_itable_init=1,lazy_journal_init=1,num_backup_sb=0";
constexpr std::uint64_t inode_bytes = 256;
constexpr unsigned long disk_mount_flags = MS_NOSUID | MS_NODEV;

std::string loop_problem(const std::string& what) {
  return what + ": " + std::strerror(errno);
}

// Creates the device file if it is missing: in a container, new loop devices do not appear in /dev.
Fd open_loop_device(const std::string& name) {
  const auto path = "/dev/" + name;
  unsigned kind = 0, number = 0;
  char colon = 0;
  if (::access(path.c_str(), F_OK) != 0 && std::ifstream("/sys/block/" + name + "/dev") >> kind >> colon >> number)
    ::mknod(path.c_str(), S_IFBLK | 0600, makedev(kind, number));
  return Fd(::open(path.c_str(), O_RDWR | O_CLOEXEC));
}

// Linux before 5.8 lacks LOOP_CONFIGURE, and needs LOOP_SET_FD and LOOP_SET_STATUS64 instead.
bool attach_loop_file(int device, int file) {
  loop_config config{};
  config.fd = static_cast<std::uint32_t>(file);
  config.info.lo_flags = LO_FLAGS_AUTOCLEAR;
  if (::ioctl(device, LOOP_CONFIGURE, &config) == 0) return true;
  if (errno == EBUSY || ::ioctl(device, LOOP_SET_FD, file) != 0) return false;
  if (::ioctl(device, LOOP_SET_STATUS64, &config.info) == 0) return true;
  ::ioctl(device, LOOP_CLR_FD);
  return false;
}

// `discard` returns the space of deleted files to the host. Older kernels refuse no_prefetch_block_bitmaps.
bool mount_ext4(const std::string& name, const std::string& folder) {
  const auto with = [&](const char* options) {
    return ::mount(("/dev/" + name).c_str(), folder.c_str(), "ext4", disk_mount_flags, options) == 0;
  };
  if (!with("discard,noinit_itable,no_prefetch_block_bitmaps") && !with("discard,noinit_itable")) return false;
  // Otherwise the first new file would make the kernel compute the bitmaps of up to 256 empty groups of blocks.
  std::ofstream("/sys/fs/ext4/" + name + "/mb_prefetch") << 1;
  return true;
}

}  // namespace

// Formats a memfd and then copies it to `path`, because in memory the syncs of mke2fs cost nothing.
std::string make_loop_file(const std::string& path, const std::string& formatter, std::uint64_t bytes,
                           std::uint64_t files) {
  const auto journal_mib = std::clamp<std::uint64_t>(bytes >> 28, 4, 64);
  const auto kept_by_ext4 = bytes / 4096 + std::min<std::uint64_t>(bytes / 32, 16u << 20);
  const auto size = static_cast<off_t>(bytes + kept_by_ext4 + files * inode_bytes + (journal_mib << 20));
  const Fd draft(::memfd_create("disk", MFD_CLOEXEC));
  if (!draft.valid() || ::ftruncate(draft.get(), size) != 0) return loop_problem("memfd_create");
  Subprocess program;
  program.words = {formatter,
                   "-qF",
                   "-b4096",
                   "-m0",
                   "-G256",
                   "-I" + std::to_string(inode_bytes),
                   "-N" + std::to_string(files),
                   "-Jsize=" + std::to_string(journal_mib),
                   "-O",
                   ext4_features,
                   "-E",
                   ext4_layout,
                   "/proc/self/fd/3"};
  program.descriptors.push_back(draft.get());
  const auto end = run_subprocess(std::move(program), [](pid_t) { return true; });
  if (end.start_error != 0) return formatter + ": " + std::strerror(end.start_error);
  if (end.code != 0) return formatter + ": " + end.err.substr(0, end.err.find('\n'));
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  return file.valid() && copy_sparse_file(draft.get(), file.get()) ? "" : loop_problem(path);
}

std::string mount_loop_file(const std::string& path, const std::string& folder) {
  if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return loop_problem("unshare");
  // The lock waits for an earlier mount to go: a loop device keeps its file open, and with it the lock.
  const Fd file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (!file.valid() || ::flock(file.get(), LOCK_EX) != 0) return loop_problem(path);
  const Fd control(::open("/dev/loop-control", O_RDWR | O_CLOEXEC));
  // Retry, because another process may take the free device first.
  for (int tries = 0; control.valid() && tries < 10'000; ++tries) {
    const int number = ::ioctl(control.get(), LOOP_CTL_GET_FREE);
    if (number < 0) break;
    const auto name = "loop" + std::to_string(number);
    const Fd device = open_loop_device(name);
    if (device.valid() && attach_loop_file(device.get(), file.get()))
      return mount_ext4(name, folder) ? "" : loop_problem("mount -t ext4");
    if (errno != EBUSY && errno != ENXIO) return loop_problem("/dev/" + name);
  }
  return loop_problem("/dev/loop-control");
}

void unmount_deleted_loop_file(const std::string& folder) {
  ::mount(nullptr, folder.c_str(), nullptr, MS_REMOUNT | disk_mount_flags, "nobarrier,nodiscard");
  ::umount2(folder.c_str(), MNT_DETACH);
}

std::int64_t complaints_of_ext4(int folder) {
  struct stat facts {};
  ::fstat(folder, &facts);
  std::error_code ignored;
  const auto device = std::filesystem::read_symlink(
      "/sys/dev/block/" + std::to_string(major(facts.st_dev)) + ":" + std::to_string(minor(facts.st_dev)), ignored);
  std::int64_t warnings = 0, errors = 0;
  std::ifstream("/sys/fs/ext4" / device.filename() / "warning_count") >> warnings;
  std::ifstream("/sys/fs/ext4" / device.filename() / "errors_count") >> errors;
  return warnings + errors;
}

}  // namespace hansa
