#include "src/backends/shared/job_trials.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>

#include "messages/health.hpp"
#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/shared/disk/sweeper.hpp"
#include "src/base/os/nearest_existing.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

Reason why_root_is_squashed(const std::string& folder, const Account& account) {
  if (!account.switch_user) return {};
  const auto path = folder + "/" + trial_prefix + random_name();
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  // Squashed root acts as `nobody`, so the first chown works if the account is `nobody`. Only root passes the second.
  const bool works =
      file.valid() && ::fchown(file.get(), account.uid, account.gid) == 0 && ::fchown(file.get(), 0, 0) == 0;
  const int error = works ? 0 : errno;
  ::unlink(path.c_str());
  if (error != EPERM && error != EACCES) return {};
  return {ReasonCode::root_squashed, {{"path", folder}, {"user", account.name}, {"error", std::strerror(error)}}};
}

Reason try_in_own_folder(const std::string& folder, const std::function<Reason(const std::string&)>& trial) {
  const auto parent = nearest_existing(folder);
  std::string own = parent / ".check-XXXXXX";
  if (::mkdtemp(own.data()) == nullptr)
    return failed_trial({ReasonCode::run_folder_not_created, {{"path", own}, {"error", std::strerror(errno)}}});
  ::chmod(own.c_str(), 0711);
  auto verdict = trial(own);
  delete_folder(own);
  return verdict;
}

void JobTrials::start() {
  handler_->on_event(JobTried{ReasonCode::trial_running});
  loop_.post(try_job_);
}

// Drops the digits, so that verdicts that differ only in the number of a folder or pod count as the same.
static std::string gist_of(const Reason& verdict) {
  auto text = to_text(verdict);
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

void JobTrials::ended(const Reason& verdict) {
  if (gist_of(std::exchange(told_, verdict)) != gist_of(verdict)) handler_->on_event(JobTried{verdict});
  const int pause_s_max = verdict.code == ReasonCode::trial_failed ? 15 : 60;
  is_resting_ = verdict.empty();
  pause_s_ = is_resting_ ? 0 : std::min(pause_s_ + 1, pause_s_max);
  if (!is_resting_) try_after(pause_s_);
}

void JobTrials::doubt() {
  if (std::exchange(is_resting_, false)) try_after(1);
}

void JobTrials::try_after(int seconds) {
  loop_.post_later([this, seconds] { seconds > 1 ? try_after(seconds - 1) : try_job_(); });
}

}  // namespace hansa
