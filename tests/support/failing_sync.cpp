#include "tests/support/failing_sync.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "src/base/os/fd.hpp"

namespace hansa::test {
namespace {

class Syncs {
 public:
  void fail(int count, int passing) {
    const std::lock_guard lock(mutex_);
    failing_ = count;
    passing_ = passing;
  }

  int sync(int fd, long call) {
    const std::lock_guard lock(mutex_);
    struct stat facts {};
    ::fstat(fd, &facts);
    auto& synced_bytes = synced_bytes_[{facts.st_dev, facts.st_ino}];
    const bool fails = failing_ > 0 && passing_-- <= 0;
    if (!fails) {
      synced_bytes = facts.st_size;
      return static_cast<int>(::syscall(call, fd));
    }
    --failing_;
    if (S_ISREG(facts.st_mode)) lose(fd, synced_bytes, facts.st_size);
    errno = EIO;
    return -1;
  }

 private:
  static void lose(int fd, off_t from, off_t to) {
    const Fd file(::open(("/proc/self/fd/" + std::to_string(fd)).c_str(), O_WRONLY | O_CLOEXEC));
    const std::vector<char> zeros(static_cast<std::size_t>(to > from ? to - from : 0));
    [[maybe_unused]] const auto written = ::pwrite(file.get(), zeros.data(), zeros.size(), from);
  }

  std::mutex mutex_;
  int failing_ = 0;
  int passing_ = 0;
  std::map<std::pair<dev_t, ino_t>, off_t> synced_bytes_;
};

Syncs& syncs() {
  static Syncs all;
  return all;
}

}  // namespace

void fail_syncs(int count, int passing) {
  syncs().fail(count, passing);
}

}  // namespace hansa::test

extern "C" int fsync(int fd) {
  return hansa::test::syncs().sync(fd, SYS_fsync);
}
extern "C" int fdatasync(int fd) {
  return hansa::test::syncs().sync(fd, SYS_fdatasync);
}
