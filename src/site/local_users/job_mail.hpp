// Sends mail about a site's own jobs, as sbatch's --mail-type asks, and about budgets that run low. Each mail is sent
// at most once: unsent mail is lost when the daemon ends.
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

  // Queues a mail if the event calls for one. It may be called from any thread, and returns at once.
  void hear(const FederationEvent& event);
  // Queues a mail. No line of `body` may begin with a user's text, as mailers obey "~" there. `job` is for the log.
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
  std::set<std::pair<std::uint64_t, std::string>> told_;  // job number and event, so that an array gets one mail
  const Adapter<> adapter_;
};

}  // namespace hansa
