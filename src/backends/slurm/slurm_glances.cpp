// A glance reads the runs' own folders. They show starts and ends without any query to Slurm.
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/node/shim/user_wrapper.hpp"

namespace hansa {

// Estimates the total time of these reads as median times count, so that a few delays on a busy machine don't count.
static Duration usual_sum(std::vector<Duration>& looks) {
  if (looks.empty()) return Duration{0};
  const auto count = std::ssize(looks);
  std::nth_element(looks.begin(), looks.begin() + count / 2, looks.end());
  return count * looks[looks.size() / 2];
}

// Reads from the run's folder whether it is lent and who submitted it. Neither changes once Slurm has the job.
const SlurmRun::Facts& SlurmSupervisor::facts_of(const RunKey& key, SlurmRun& run) const {
  if (run.facts.are_final) return run.facts;
  const auto control = control_of(key);
  const auto spec = RunSpec::from_text(read_file_at(control.get(), "spec").value_or(""));
  run.facts = {.is_lent = spec && spec->is_lent, .are_final = run.id != 0 || run.told_started};
  if (struct stat file{}; ::fstatat(control.get(), user_status_file, &file, AT_SYMLINK_NOFOLLOW) == 0)
    run.facts.submitter = file.st_uid;
  return run.facts;
}

// Checks the wrapper's status file, which exists from the start and is blank until the run ends. The file is opened and
// read, because NFS would answer a stat() from its cache. A run that has just started is checked more often.
bool SlurmSupervisor::may_have_ended(const RunKey& key, SlurmRun& run) {
  constexpr Duration pause_max = std::chrono::seconds(3);
  if (now() < run.glance_at) return false;
  const Duration age = std::chrono::milliseconds(wall_ms() - run.started.unix_ms);
  run.glance_at = now() + std::min({age / 5, pause_max, own_.poll_max});
  const auto path = folders_.control_of(key) + "/" + (facts_of(key, run).submitter ? user_status_file : "status.new");
  const Fd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  char first = 0;
  return ::read(file.get(), &first, 1) != 1 || (first != ' ' && first != '\0');
}

void SlurmSupervisor::glance() {
  if (!in_charge()) return;
  std::vector<RunKey> keys;
  for (auto& [key, run] : runs_) {
    if (!run.is_left_alone() || may_have_ended(key, run)) keys.push_back(key);
  }
  std::vector<Duration> looks;
  for (const auto& key : keys) {
    const auto began = now();
    const auto sight = see(key);
    looks.push_back(now() - began);
    if (sight.standing == SlurmStanding::running) note_started(key, runs_.at(key), sight);
    if (sight.standing == SlurmStanding::running || sight.standing == SlurmStanding::untouched) continue;
    auto& run = runs_.at(key);
    run.has_status = true;
    if (sight.standing == SlurmStanding::ended) {
      look_at(key, sight, {});
    } else if (sight.standing == SlurmStanding::unsettled && !run.unsettled_since) {
      run.unsettled_since = now();
      poll_soon();
    } else if (sight.standing == SlurmStanding::unsettled && own_.poll_min > SlurmSettings().poll_max) {
      awaits_use_of_steps(key, run);  // asks sacct now, so that the end need not wait for another slow round
    }
  }
  // The estimated duration of a glance at most doubles each time, because a small sample may be slow by chance.
  glance_took_ = std::min(usual_sum(looks), 2 * glance_took_ + std::chrono::milliseconds(1));
  next_glance_ = end_of_time;
  glance_soon();
}

// Glances often while runs start and end, so that the next runs reach Slurm before it schedules again. With many runs
// or a slow file system it glances less often, and spends about a twentieth of the time on it.
void SlurmSupervisor::glance_soon() {
  constexpr Duration soonest = std::chrono::milliseconds(50), lively_for = std::chrono::seconds(3);
  const auto latest = std::min<Duration>(own_.poll_min, std::chrono::seconds(1));
  const auto delay =
      now() - last_change_ < lively_for ? std::min(latest, std::max(soonest, 20 * glance_took_)) : latest;
  if (runs_.empty() || next_glance_ <= now() + delay) return;
  next_glance_ = now() + delay;
  alarms_.after(delay, [this, at = next_glance_] {
    if (at == next_glance_) glance();
  });
}

}  // namespace hansa
