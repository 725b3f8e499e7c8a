// JobTrials: when a site tries a job, and what it tells of that. Each backend knows how to try one.
//
// A site that is well tries nothing. One that is not tries again and again, so it opens when the cause is gone.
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

// Root gives each run's files to its account. Empty unless the file system of `folder` denies root that right.
Reason why_root_is_powerless(const std::string& folder, const Account& account);

// The verdict of a trial that ran in a new folder, in `folder` or where that will be. Nothing of it stays.
Reason try_in_own_folder(const std::string& folder, const std::function<Reason(const std::string&)>& trial);

class JobTrials {
 public:
  // Each call of `try_job` leads to one of ended().
  JobTrials(EventLoop& loop, BackendHandler* handler, std::function<void()> try_job)
      : loop_(loop), handler_(handler), try_job_(std::move(try_job)) {}

  void start();  // any thread; the others are for the loop's
  void ended(const Reason& verdict);
  // A real job did not start, perhaps through no fault of its own.
  void doubt();

 private:
  void try_after(int seconds);

  EventLoop& loop_;
  BackendHandler* handler_;
  std::function<void()> try_job_;
  Reason told_ = ReasonCode::trial_running;
  bool is_resting_ = false;  // the last one passed, and none is planned
  int pause_s_ = 0;
};

}  // namespace hansa
