// RunDisk: keeps room on the disk that the runs write to.
//
// Problem: files of ended runs stay for those who may want them, and one run may fill the disk, with the journal and
// everybody's results on it. Idea: when free space runs low, the least needed files are deleted first:
//
//   free space below           what is deleted, the oldest run first
//   run_files_free_percent     files of runs whose results are home
//   free_bytes_min             1. files of runs whose results are collected; 2. files that are not results, of runs
//                              not collected yet; 3. results that could not be sent home, one run for each call
//   free_bytes_min, and full   all files of the largest run whose results are not collected, since the disk has no
//   for full_patience          room to collect them
//
// Control folders are never deleted, because the start claim in them keeps a repeated command from starting the run.
// Threading: one thread at a time. Nothing of a run that may be alive is deleted.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "src/backends/shared/disk/disk_rules.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/node/run/disk_use.hpp"

namespace hansa {

class RunDisk {
 public:
  RunDisk(RunFolders folders, DiskRules rules) : folders_(std::move(folders)), rules_(std::move(rules)) {}

  // Deletes files until there is room. Returns the runs whose undelivered results were deleted.
  std::vector<RunKey> make_room() { return make_room(space_at(folders_.root())); }
  // For a caller that has just measured the disk. With ample `space`, this makes no call on the file system.
  std::vector<RunKey> make_room(const DiskSpace& space);
  // Deletes files until `bytes` fit above free_bytes_min. It never deletes the only copy of a result.
  void make_room_for(std::uint64_t bytes) const;
  // The most that make_room_for() could free. Each run is measured only once.
  std::uint64_t deletable_bytes();
  // The unfinished runs that use more than run_bytes_max. Guests that GuestRoom watches are left out.
  std::vector<RunKey> too_large(const std::function<bool(const RunKey&)>& is_known_guest = {}) const;

 private:
  struct Ended {
    RunKey run;
    FilesNeed need = FilesNeed::run;
    std::int64_t ended_ms = 0;
  };

  bool is_low(const DiskSpace& space) const;
  bool is_short(std::uint64_t of_bytes = 0) const;
  bool is_full() const;
  std::vector<Ended> ended_runs(bool only_unneeded = false) const;
  bool delete_work(const std::vector<Ended>& runs, FilesNeed need, const std::function<bool()>& wanted) const;
  bool keep_results_only(const std::vector<Ended>& runs);
  void delete_largest(const std::vector<Ended>& runs);
  void delete_work(const RunKey& run) const;

  const RunFolders folders_;
  const DiskRules rules_;
  std::set<RunKey> results_only_;  // runs whose files other than results are deleted already
  std::map<RunKey, std::uint64_t> deletable_;
  mutable std::set<RunKey>
      emptied_;  // runs that nobody needs and whose files are gone, so that none is looked up again
  std::optional<std::chrono::steady_clock::time_point> full_since_;
};

std::string describe_disk_limit(const DiskRules& rules);

}  // namespace hansa
