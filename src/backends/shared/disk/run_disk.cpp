#include "src/backends/shared/disk/run_disk.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "src/backends/shared/disk/other_files.hpp"
#include "src/backends/shared/disk/sweeper.hpp"
#include "src/node/run/disk_use.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {
namespace {

template <class Text>
std::optional<Text> read_text(const RunFolders& folders, const RunKey& run, const char* name) {
  const auto control = open_folder(folders.control_of(run));
  return control.valid() ? Text::from_text(read_file_at(control.get(), name).value_or("")) : std::nullopt;
}

}  // namespace

std::string describe_disk_limit(const DiskRules& rules) {
  if (rules.run_bytes_max == 0) return "; no limit on a run's disk space (backend.run_disk_bytes_max sets one)";
  return "; a run that uses more than " + size_text(rules.run_bytes_max) + " of disk space is ended";
}

bool RunDisk::is_low(const DiskSpace& space) const {
  const auto share = space.all_bytes / 100 * rules_.run_files_free_percent;
  return space.free_bytes < std::max(share, rules_.free_bytes_min) || space.lacks_files;
}

bool RunDisk::is_short(std::uint64_t of_bytes) const {
  const auto space = space_at(folders_.root());
  return space.free_bytes < rules_.free_bytes_min + of_bytes || space.lacks_files;
}

bool RunDisk::is_full() const {
  constexpr std::uint64_t some_chunks = 16u << 20;
  const auto space = space_at(folders_.root());
  return space.free_bytes < std::min(rules_.free_bytes_min, some_chunks) || space.lacks_files;
}

// Each call deletes only one class of files: some file systems show freed space late, and too much would be deleted.
std::vector<RunKey> RunDisk::make_room(const DiskSpace& space) {
  if (!is_low(space)) {
    results_only_.clear();
    full_since_.reset();
    return {};
  }
  const auto is_still_low = [this] { return is_low(space_at(folders_.root())); };
  if (delete_work(ended_runs(true), FilesNeed::none, is_still_low) || !is_short()) return {};
  const auto ended = ended_runs();
  if (delete_work(ended, FilesNeed::delivery, [this] { return is_short(); }) || keep_results_only(ended)) return {};
  const auto oldest =
      std::find_if(ended.begin(), ended.end(), [](const Ended& each) { return each.need == FilesNeed::people; });
  if (oldest != ended.end()) {
    delete_work(oldest->run);
    return {oldest->run};
  }
  delete_largest(ended);
  return {};
}

void RunDisk::make_room_for(std::uint64_t bytes) const {
  if (!is_short(bytes) || bytes > space_at(folders_.root()).all_bytes) return;
  const auto ended = ended_runs();
  for (const auto need : {FilesNeed::none, FilesNeed::delivery})
    delete_work(ended, need, [&] { return is_short(bytes); });
}

std::uint64_t RunDisk::deletable_bytes() {
  const auto measured = std::exchange(deletable_, {});
  std::uint64_t sum = 0;
  for (const auto& [run, need, ended_ms] : ended_runs()) {
    if (need != FilesNeed::none && need != FilesNeed::delivery) continue;
    const auto known = measured.find(run);
    sum += deletable_[run] = known != measured.end()
                                 ? known->second
                                 : bytes_used(folders_.work_of(run)) + bytes_used(folders_.kept_home_of(run));
  }
  return sum;
}

std::vector<RunDisk::Ended> RunDisk::ended_runs(bool only_unneeded) const {
  std::vector<Ended> found;
  const auto emptied = std::exchange(emptied_, {});
  for (const auto& run : folders_.all()) {
    const auto need = rules_.need ? rules_.need(run) : FilesNeed::run;
    if (only_unneeded && need != FilesNeed::none) continue;
    if (emptied.contains(run) || ::access(folders_.work_of(run).c_str(), F_OK) != 0) {
      if (need == FilesNeed::none && (emptied.contains(run) || errno == ENOENT)) emptied_.insert(run);
      continue;
    }
    const auto status = read_text<RunStatus>(folders_, run, "status");
    const bool is_over = status ? !status->unsettled : need == FilesNeed::none;  // without a status: it never started
    if (is_over) found.push_back({run, need, status ? status->ended_ms : 0});
  }
  std::stable_sort(found.begin(), found.end(), [](const auto& a, const auto& b) { return a.ended_ms < b.ended_ms; });
  return found;
}

bool RunDisk::delete_work(const std::vector<Ended>& runs, FilesNeed need, const std::function<bool()>& wanted) const {
  bool any = false;
  for (const auto& each : runs) {
    if (each.need != need) continue;
    if (!wanted()) break;
    delete_work(each.run);
    any = true;
  }
  return any;
}

bool RunDisk::keep_results_only(const std::vector<Ended>& runs) {
  bool any = false;
  for (const auto& each : runs) {
    if (each.need != FilesNeed::run || !results_only_.insert(each.run).second) continue;
    const auto spec = read_text<RunSpec>(folders_, each.run, "spec");
    if (!spec || !spec->names_results) continue;  // an older daemon's spec does not list the results
    delete_all_but(folders_.work_of(each.run), spec->results);
    any = true;
  }
  return any;
}

void RunDisk::delete_largest(const std::vector<Ended>& runs) {
  const auto now = std::chrono::steady_clock::now();
  if (!is_full()) return full_since_.reset();
  if (!full_since_) full_since_ = now;
  if (now - *full_since_ < rules_.full_patience) return;
  std::pair<std::uint64_t, const Ended*> largest{0, nullptr};
  for (const auto& each : runs) {
    if (each.need == FilesNeed::run)
      largest = std::max(largest,
                         {bytes_used(folders_.work_of(each.run)) + bytes_used(folders_.kept_home_of(each.run)), &each});
  }
  if (largest.second == nullptr) return;
  delete_work(largest.second->run);
  full_since_.reset();
}

// Renames the folders before deleting them, so that nobody takes a half-deleted folder for the complete results.
void RunDisk::delete_work(const RunKey& run) const {
  if (const auto home = folders_.set_aside(run, "home")) delete_folder(*home);
  delete_folder(folders_.set_aside(run, "work").value_or(folders_.work_of(run)));
}

std::vector<RunKey> RunDisk::too_large(const std::function<bool(const RunKey&)>& is_known_guest) const {
  std::vector<RunKey> found;
  if (rules_.run_bytes_max == 0) return found;
  for (const auto& run : folders_.all()) {
    if (is_known_guest && is_known_guest(run)) continue;
    if (::access((folders_.control_of(run) + "/status").c_str(), F_OK) == 0) continue;
    if (const auto spec = read_text<RunSpec>(folders_, run, "spec"); spec && spec->limits.apply()) continue;
    if (bytes_used(folders_.of(run)) > rules_.run_bytes_max) found.push_back(run);
  }
  return found;
}

}  // namespace hansa
