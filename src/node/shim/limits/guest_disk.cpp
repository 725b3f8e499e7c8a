#include "src/node/shim/limits/guest_disk.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <utility>

#include "src/base/os/sparse_file.hpp"
#include "src/base/os/step_log.hpp"
#include "src/node/run/disk_use.hpp"
#include "src/node/shim/limits/loop_file.hpp"

namespace hansa {
namespace {

// The disk is this much larger than the limit, so that a job that gets ENOSPC has clearly exceeded the limit.
constexpr std::uint64_t disk_slack_bytes = 8u << 20;
// The names of the work folder on the disk, before and after the run.
constexpr const char* arriving_work = "/arriving";
constexpr const char* leaving_work = "/leaving";

void remove_quietly(const std::string& path) {
  std::error_code ignored;
  std::filesystem::remove_all(path, ignored);
}

// The number of inodes for the disk: at most half of the host's free ones, so that the files can be copied back.
std::uint64_t files_for(std::uint64_t bytes, const std::string& host_folder) {
  const auto wanted = std::clamp<std::uint64_t>(bytes / 8192, 32'768, 16'000'000);
  struct statvfs host {};
  const bool counts_files = ::statvfs(host_folder.c_str(), &host) == 0 && host.f_files > 0;
  return counts_files ? std::min<std::uint64_t>(wanted, host.f_favail / 2) : wanted;
}

// Holes do not count, or sparse inputs would enlarge the disk.
off_t data_bytes_of(const char* path, const struct stat& facts) {
  if (!S_ISREG(facts.st_mode)) return facts.st_size;
  const Fd file(::open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  return data_bytes_in(file.get()) / static_cast<off_t>(facts.st_nlink);
}

void count_inputs(const std::string& folder, std::uint64_t& bytes, std::uint64_t& files) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    struct stat facts {};
    ::lstat(entry->path().c_str(), &facts);
    bytes += static_cast<std::uint64_t>(data_bytes_of(entry->path().c_str(), facts)) + 4096;
    ++files;
  }
}

bool point_link(const std::string& link, const std::string& target) {
  const auto draft = link + ".new";
  return ::symlink(target.c_str(), draft.c_str()) == 0 && ::rename(draft.c_str(), link.c_str()) == 0;
}

}  // namespace

GuestDisk::GuestDisk(const RunSpec& spec)
    : spec_(spec),
      run_(spec.work_folder.substr(0, spec.work_folder.rfind('/'))),
      mounted_(run_ + "/mounted"),
      copy_(run_ + "/replaced", static_cast<std::uint64_t>(spec.limits.disk_reserve_bytes)) {}

// If copying back fails, the work folder is removed, so that partial results are reported as lost and not as complete.
bool GuestDisk::leave() {
  if (spec_.limits.disk_formatter.empty() || std::exchange(has_left_, true)) return true;
  for (const auto* folder : {&spec_.work_folder, &spec_.tmp_folder}) ::umount2(folder->c_str(), MNT_DETACH);
  const bool are_lost = has_results_ && (!bring_back() || has_lost_writes());
  const bool is_hosts_fault = are_lost && (copy_.lacked_room() || has_lost_writes());
  if (are_lost) remove_quietly(spec_.work_folder);
  if (has_results_) point_link(run_ + live_link, ".");  // the daemon may still read through this link
  ::unlink((run_ + disk_file).c_str());
  remove_quietly(mounted_ + leaving_work);  // otherwise unmounting would first flush these files
  unmount_deleted_loop_file(mounted_);
  ::rmdir(mounted_.c_str());
  return !is_hosts_fault;
}

Reason GuestDisk::enter(const MissLayer& misses) {
  if (spec_.limits.disk_formatter.empty()) return {};
  auto problem = make();
  if (problem.empty()) problem = mount();
  if (problem.empty() && !fill(misses)) problem = std::strerror(errno);
  if (!problem.empty()) return {ReasonCode::guest_disk_not_made, {{"error", problem}}};
  has_results_ = true;
  const auto free_bytes = space_at(mounted_).free_bytes;
  const auto allowed = std::min(free_bytes, static_cast<std::uint64_t>(spec_.disk_bytes_max) + layer_.spare_bytes());
  free_bytes_min_ = std::max(free_bytes - allowed, disk_slack_bytes / 2);
  return {};
}

std::string GuestDisk::make() {
  auto bytes = static_cast<std::uint64_t>(spec_.disk_bytes_max) + disk_slack_bytes;
  auto files = files_for(bytes, run_);
  count_inputs(spec_.work_folder, bytes, files);
  return make_loop_file(run_ + disk_file, spec_.limits.disk_formatter, bytes + layer_.bytes(), files + layer_.files());
}

std::string GuestDisk::mount() {
  for (const auto* folder : {&mounted_, &spec_.tmp_folder}) ::mkdir(folder->c_str(), 0700);
  return mount_loop_file(run_ + disk_file, mounted_);
}

bool GuestDisk::fill(const MissLayer& misses) {
  const auto work = mounted_ + "/work", temporary = mounted_ + "/tmp", control = mounted_ + "/control";
  const auto cover = [](const std::string& folder, const std::string& with) {
    return ::mount(with.c_str(), folder.c_str(), nullptr, MS_BIND, nullptr) == 0;
  };
  if (::mkdir(temporary.c_str(), 0700) != 0 || ::mkdir(control.c_str(), 0700) != 0) return false;
  root_ = open_folder(mounted_);
  logs_ = open_folder(control);
  return copy_.copy_in(spec_.work_folder, mounted_ + arriving_work, {spec_.uid, spec_.gid}) &&
         layer_.lay_beneath(mounted_ + arriving_work, work, root_.get(), misses) && cover(spec_.work_folder, work) &&
         cover(spec_.tmp_folder, temporary) &&
         point_link(run_ + live_link, "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(root_.get()));
}

bool GuestDisk::holds_much() const {
  constexpr std::uint64_t many_bytes = 64u << 20, many_files = 1'000;
  struct statvfs disk {};
  return has_results_ && ::fstatvfs(root_.get(), &disk) == 0 &&
         ((disk.f_blocks - disk.f_bfree) * disk.f_frsize > many_bytes || disk.f_files - disk.f_ffree > many_files);
}

Reason GuestDisk::why_full() const {
  struct statvfs disk {};
  if (!has_results_ || ::fstatvfs(root_.get(), &disk) != 0) return {};
  if (disk.f_bavail * disk.f_frsize < free_bytes_min_) return ReasonCode::disk_limit;
  return disk.f_favail == 0 ? Reason(ReasonCode::file_limit_of_site) : Reason();
}

// Only a failing syncfs() proves a loss, as a job can provoke ext4 errors. It fails only once, so the result is kept.
bool GuestDisk::has_lost_writes() {
  if (!root_.valid() || has_lost_writes_) return has_lost_writes_;
  const auto before = std::exchange(complaints_, complaints_of_ext4(root_.get()));
  has_lost_writes_ = complaints_ != before && ::syncfs(root_.get()) != 0;
  return has_lost_writes_;
}

bool GuestDisk::bring_back() {
  for (const auto& part : std::initializer_list<std::string>{
           "/control/stdout", "/control/stderr", step_log_beside(std::string("/tmp") + steps_file), "/tmp/home"}) {
    if (!copy_.copy_back(mounted_ + part, run_ + part) && part == "/tmp/home") remove_quietly(run_ + part);
  }
  remove_quietly(mounted_ + "/tmp");
  const auto work = mounted_ + "/work";
  if (!layer_.take_apart(work)) return false;
  if (::access(work.c_str(), F_OK) == 0) {
    copy_.drop_changed(spec_.work_folder, work);
    if (::rename(work.c_str(), (mounted_ + leaving_work).c_str()) != 0) return false;
  }
  return layer_.copy_back(mounted_ + leaving_work);
}

void GuestDisk::recover() {
  has_results_ = mount().empty();
}

int recover_guest_disk(const char* control_path) {
  const auto spec = RunSpec::from_text(read_file_at(open_folder(control_path).get(), "spec").value_or(""));
  if (spec) GuestDisk(*spec).recover();
  return spec ? 0 : 1;
}

}  // namespace hansa
