// JobTrials: schedules a site's trial jobs, and reports their verdicts. Each backend supplies the trial itself.
//
// After a trial has passed, none runs until doubt(). A failed trial is repeated, so the site opens once it is repaired.
#pragma once

#include <functional>
#include <string>

#include "hansa/ports/backend.hpp"
#include "messages/health.hpp"
#include "src/backends/shared/account.hpp"
#include "src/base/os/event_loop.hpp"

namespace hansa {

inline Reason failed_trial(const Reason& why) {
  return quoting(ReasonCode::trial_failed, "why", why);
}
inline Reason incomplete_trial(const Reason& why) {
  return quoting(ReasonCode::trial_incomplete, "why", why);
}

// Root must chown each run's files. Returns why the file system of `folder` denies that (root squash), or else nothing.
Reason why_root_is_squashed(const std::string& folder, const Account& account);

// Runs `trial` in a temporary folder inside `folder` or its nearest existing parent, and then deletes that folder.
Reason try_in_own_folder(const std::string& folder, const std::function<Reason(const std::string&)>& trial);

class JobTrials {
 public:
  // The backend must answer each call of `try_job` with one call of ended().
  JobTrials(EventLoop& loop, BackendHandler* handler, std::function<void()> try_job)
      : loop_(loop), handler_(handler), try_job_(std::move(try_job)) {}

  void start();  // any thread; the other methods are only for the loop's thread
  void ended(const Reason& verdict);
  // Schedules a new trial. Call this when a real job did not start, because the site may be at fault.
  void doubt();

 private:
  void try_after(int seconds);

  EventLoop& loop_;
  BackendHandler* handler_;
  std::function<void()> try_job_;
  Reason told_ = ReasonCode::trial_running;
  bool is_resting_ = false;  // the last trial passed, and no other is scheduled
  int pause_s_ = 0;
};

}  // namespace hansa
