#include "src/clients/command/jobs/job_wait.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "hansa/types/translation.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/missing_report.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

bool is_over(const nlohmann::json& job) {
  return job.contains("outcome") && job["outcome"].is_object() && flag_of(job, "outputs_home");
}

int exit_code_of_job(const nlohmann::json& job) {
  const auto code = static_cast<int>(number_of(job["outcome"], "exit_code"));
  const bool completed = text_of(job, "state") == "COMPLETED";
  return code == 0 && !completed ? 1 : code;
}

// The id of the job whose dependency can never be met. An older daemon reports only the job's own dependency.
std::string blocker_in(const nlohmann::json& job) {
  const bool is_blocked = text_of(job, "reason_code") == "dependency_never_satisfied";
  return is_blocked ? text_of(job, "id") : text_of(job, "blocked_by");
}

class Ends {
 public:
  Ends(Daemon& daemon, std::chrono::steady_clock::time_point deadline) : daemon_(daemon), deadline_(deadline) {}

  // `later` are the jobs to be waited for next. They are checked once now, so that a blocked one is reported early.
  Status wait_for(const std::string& job, std::span<const std::string> later = {}) {
    for (auto pause = first_pause; !timed_out_;) {
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline_ - std::chrono::steady_clock::now());
      const auto wait_ms = std::clamp(left, std::chrono::milliseconds(0), pause).count();
      const auto view = look_at(job, "?wait=" + std::to_string(static_cast<double>(wait_ms) / 1000));
      if (!view) return view.error();
      if (is_over(*view)) return has_run(*view) ? add(*view) : wait_for_tasks(*view);
      if (!std::exchange(has_looked_ahead_, true)) {
        for (const auto& other : later) (void)look_at(other, "");
      }
      if (std::chrono::steady_clock::now() >= deadline_) give_up(*view);
      const bool depends = !text_of(object_of(*view, "submission"), "dependency").empty();
      pause = depends ? std::min(2 * pause, dependent_pause_max) : pause_max;
    }
    return success();
  }

  int tell() const {
    missing_.say();
    conflicts_.say();
    if (timed_out_) return exit_timed_out;
    if (worst_ != 0) return worst_;
    return conflicts_.empty() ? missing_.exit_code() : exit_results_missing;
  }

 private:
  // The daemon ends a long poll early only when the job ends. So a job with dependencies is polled more often.
  static constexpr std::chrono::milliseconds first_pause{1'000};
  static constexpr std::chrono::milliseconds dependent_pause_max{8'000};
  static constexpr std::chrono::milliseconds pause_max{60'000};

  Result<nlohmann::json> look_at(const std::string& job, const std::string& wait) {
    const auto reply = ask_for_news(daemon_, "/v1/jobs/" + escape(job), wait);
    auto view = reply ? parse_answer(reply->body) : Result<nlohmann::json>(reply.error());
    if (view) tell_if_blocked(*view);
    return view;
  }

  void tell_if_blocked(const nlohmann::json& job) {
    const auto id = text_of(job, "id");
    const auto blocker = blocker_in(job);
    if (std::exchange(blockers_[id], blocker) == blocker || blocker.empty()) return;
    remark((blocker == id ? tr("{} has a dependency that can never be met.", id)
                          : tr("{} waits for {}, which has a dependency that can never be met.", id, blocker)) +
           " " + tr("The wait goes on until you change that dependency, or run hansa cancel {}", blocker));
  }

  void give_up(const nlohmann::json& job) {
    timed_out_ = true;
    const auto reason = text_of(job, "reason");
    complain(tr("the time of --timeout is over, and {} is still {}; the job is not cancelled", text_of(job, "id"),
                text_of(job, "state") + (reason.empty() ? "" : " (" + reason + ")")));
  }

  // Waits for each task of an array, because the array itself counts as ended once its last task has been placed. If
  // there are no tasks, `array` is an ordinary job that ended without running.
  Status wait_for_tasks(const nlohmann::json& array) {
    const auto tasks =
        tasks_of(daemon_, array, "id,state,reason,outputs_home,outcome.exit_code,outcome.missing,outcome.conflicts");
    if (!tasks) return tasks.error();
    if (tasks->empty()) return add(array);
    if (text_of(array, "state") == "CANCELLED") worst_ = std::max(worst_, 1);
    for (const auto& [index, task] : *tasks) {
      auto ended = is_over(task) ? add(task) : wait_for(text_of(task, "id"));
      if (!ended) return ended;
    }
    return success();
  }

  Status add(const nlohmann::json& job) {
    worst_ = std::max(worst_, exit_code_of_job(job));
    missing_.add(job);
    conflicts_.add(job);
    return success();
  }

  Daemon& daemon_;
  std::chrono::steady_clock::time_point deadline_;
  bool timed_out_ = false;
  bool has_looked_ahead_ = false;
  std::map<std::string, std::string> blockers_;  // the last blocker_in() of each job
  int worst_ = 0;
  MissingReport missing_;
  ConflictReport conflicts_;
};

}  // namespace

Result<int> wait_for(Daemon& daemon, const std::vector<std::string>& jobs,
                     std::chrono::steady_clock::time_point deadline) {
  Ends ends(daemon, deadline);
  for (std::size_t i = 0; i < jobs.size(); ++i) {
    if (auto ended = ends.wait_for(jobs[i], std::span(jobs).subspan(i + 1)); !ended) return ended.error();
  }
  return ends.tell();
}

void tell_what_still_waits(const Reply& reply) {
  const auto answer = parse_answer(reply.body);
  if (!answer) return;
  for (const auto& obstacle : list_of(*answer, "still_waits")) complain(text_of(obstacle, "text"));
}

}  // namespace hansa::client
