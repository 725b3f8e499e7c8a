// Mail about a site's own jobs, as sbatch's --mail-type asks for it, and about budgets that run low. It is sent once at
// most: a daemon that ends forgets what it has not sent.
#pragma once

#include <mutex>
#include <set>
#include <string>

#include "hansa/types/api.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/requests/ask_controller.hpp"
#include "src/site/requests/run_index.hpp"

namespace hansa {

// The configured program, else mail or sendmail; empty when there is none, or "none" is configured.
std::string find_mailer(const std::string& configured);

class JobMail {
 public:
  JobMail(std::string mailer, const RunIndex& jobs, AskController controller, AdapterHost& adapters)
      : mailer_(std::move(mailer)),
        jobs_(jobs),
        controller_(std::move(controller)),
        adapter_(adapters, {.name = "mail", .sharing = rule_of(SharedResource::mails)}) {}

  // Any thread; returns at once.
  void hear(const FederationEvent& event);
  // Likewise, any other mail. No line of the body may begin with a user's text. `job` is for the log.
  void post(const ShareHolder& holder, const std::string& to, const std::string& subject, const std::string& body,
            const std::string& job) const;

 private:
  void ask(const JobName& name, const std::string& kind);
  void send(const JobView& job, const std::string& kind) const;
  void deliver(const std::string& to, const std::string& subject, const std::string& body,
               const std::string& job) const;

  const std::string mailer_;
  const RunIndex& jobs_;
  const AskController controller_;
  std::mutex mutex_;
  std::set<std::pair<std::uint64_t, std::string>> told_;  // number and event: one mail for all tasks of an array
  const Adapter<> adapter_;
};

}  // namespace hansa
