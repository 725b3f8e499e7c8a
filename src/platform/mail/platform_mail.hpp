// PlatformMail: tells organisations of their approval, a low balance, sessions that will stop, and results that will
// expire. It tells a member of changes to the account.
//
// Each mail is in Chinese and English, and is sent once at most. Any thread; no call waits.
#pragma once

#include "src/platform/platform_access.hpp"
#include "src/platform/services/surroundings.hpp"
#include "src/site/local_users/job_mail.hpp"

namespace hansa {

namespace platform {
class PlatformStore;
}

class PlatformMail {
 public:
  struct Options {
    std::string name;  // of the platform
    std::string url;
    Duration results_kept{0};
    std::int32_t utc_offset_minutes = 0;
    std::function<WallTime()> clock;
    std::function<bool(const JobId&)> is_discarded;
    AskController controller;
    std::function<ApiHandler&()> api;  // called only after the controller has started
  };
  // Everything that is passed by reference must outlive the actors of `adapters`.
  static Result<std::unique_ptr<PlatformMail>> open(Options options, platform::PlatformStore& store,
                                                    const JobMail& mailer, AdapterHost& adapters);

  void approved(const std::string& organisation) const;
  void balance_low(const std::string& budget, const std::string& balance) const;
  void account_changed(const AccountChange& change) const;
  void machine_ending(const JobView& job) const;
  void tell_user(const serving::Mail& letter) const;
  // Starts polling jobs for expiring results and sessions about to stop. Call it once the controller runs.
  void watch_jobs() const;

 private:
  class Expiry;
  class IdleSessions;
  PlatformMail(Options options, platform::PlatformStore& store, const JobMail& mailer, AdapterHost& adapters);
  void tell_of_session(const JobView& job, ReasonId subject, ReasonId text) const;
  // An empty `member` sends the mail to the organisation's administrators.
  void send(const std::string& organisation, const std::string& member, const Reason& subject, const Reason& text,
            const std::string& links) const;
  void send_to(const std::set<std::string>& addresses, const std::string& organisation, const Reason& subject,
               const Reason& text, const std::string& links) const;

  const Options options_;
  platform::PlatformStore& store_;
  const JobMail& mailer_;
  const Duration notice_;  // how long before results expire their owner is told
  const Adapter<Expiry> adapter_;
  const Adapter<IdleSessions> sessions_;
};

}  // namespace hansa
