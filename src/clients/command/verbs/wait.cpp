#include <unistd.h>

#include <csignal>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_wait.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

// A number alone is seconds, as for timeout(1) and in the Python client. With 0 the jobs are looked at once.
Result<std::uint64_t> parse_timeout(const std::string& text) {
  if (text == "0" || text == "0s") return std::uint64_t{0};
  const bool is_number = !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
  if (auto span = parse_time(is_number ? text + "s" : text)) return span;
  return usage_error(tr("--timeout: '{}' is not a time: write whole seconds, or a time such as 10m or 1h30m", text));
}

// Ends the command soon after its timeout even while the daemon is starting, gone or stuck.
class LastResort {
 public:
  explicit LastResort(std::uint64_t timeout_s) {
    constexpr unsigned grace_s = 5;
    message_ = speaker() + ": " + tr("the time of --timeout is over, and the daemon does not answer") + "\n";
    std::signal(SIGALRM, give_up);
    alarm(static_cast<unsigned>(timeout_s) + grace_s);
  }
  LastResort(const LastResort&) = delete;
  LastResort& operator=(const LastResort&) = delete;
  ~LastResort() { alarm(0); }

 private:
  static void give_up(int) {
    [[maybe_unused]] const auto written = write(STDERR_FILENO, message_.data(), message_.size());
    _exit(exit_timed_out);
  }

  static inline std::string message_;
};

Outcome wait_as_asked(Context& context, const Args& args) {
  const auto timeout = args.last("timeout");
  if (!timeout) return wait_for(context.daemon, args.words);
  const auto timeout_s = parse_timeout(*timeout);
  if (!timeout_s) return timeout_s.error();
  const LastResort last_resort(*timeout_s);
  return wait_for(context.daemon, args.words, std::chrono::steady_clock::now() + std::chrono::seconds(*timeout_s));
}

}  // namespace

Outcome run_wait(Context& context, const Args& args) {
  if (args.words.empty()) return usage_error(tr("name the jobs to wait for"));
  if (auto named = check_jobs(args.words); !named) return named.error();
  auto code = wait_as_asked(context, args);
  if (code) report_json({{"jobs", args.words}, {"exit_code", *code}});
  return code;
}

}  // namespace hansa::client
