// Where each run lives: STATE/runs/<file_name(run)>/{work,control,tmp}.
//
// `work` is the job's: its inputs, its outputs, where it starts. `control` is the daemon's and the wrapper's
// (run_files.hpp); a job run as another user can pass through it and write nothing there.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/result.hpp"

namespace hansa {

// The run of a trial job has a key that no job has. Its folder is hidden, and all() leaves it out.
inline constexpr const char* trial_prefix = ".trial-";
RunKey next_trial_run();
bool is_trial(const RunKey& run);

class RunFolders {
 public:
  explicit RunFolders(std::string state_folder);

  // Makes the folder of all runs.
  Status make_root() const;
  Status make(const RunKey& run) const;

  const std::string& root() const { return root_; }
  std::string of(const RunKey& run) const { return root_ + "/" + (is_trial(run) ? trial_prefix : "") + file_name(run); }
  std::string work_of(const RunKey& run) const { return of(run) + "/work"; }
  std::string calls() const { return root_ + "/.calls"; }  // of runs to their origins (run_call.hpp)
  std::string control_of(const RunKey& run) const { return of(run) + "/control"; }
  std::string tmp_of(const RunKey& run) const { return of(run) + "/tmp"; }
  std::string kept_home_of(const RunKey& run) const { return of(run) + "/home"; }
  // When the run has ended: takes its temporary home out of `tmp`, unless it is empty.
  void keep_home(const RunKey& run) const;

  std::vector<RunKey> all() const;

  // Takes the run's folder, or one part of it, out of sight in one step; returns where it went, to be deleted at
  // leisure.
  std::optional<std::string> set_aside(const RunKey& run, const std::string& part = "") const;
  // It has ended, and its files were deleted to make room.
  bool lacks_work(const RunKey& run) const;
  // What an earlier daemon set aside and did not come to delete, and its trial's files.
  std::vector<std::string> left_aside() const;

 private:
  std::string root_;
  std::string aside_;
};

}  // namespace hansa
