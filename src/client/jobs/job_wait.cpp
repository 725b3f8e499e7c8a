#include "src/client/jobs/job_wait.hpp"

#include <algorithm>

#include "src/client/http/patience.hpp"
#include "src/client/http/problem.hpp"
#include "src/client/jobs/job_list.hpp"
#include "src/client/jobs/missing_report.hpp"
#include "src/client/text/json_read.hpp"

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

// How the jobs that are waited for end.
class Ends {
 public:
  explicit Ends(Daemon& daemon) : daemon_(daemon) {}

  Status wait_for(const std::string& job) {
    while (true) {
      const auto reply = ask_for_news(daemon_, "/v1/jobs/" + escape(job), "?wait=60");
      if (!reply) return reply.error();
      const auto view = parse_answer(reply->body);
      if (!view) return view.error();
      if (!is_over(*view)) continue;
      return has_run(*view) ? add(*view) : wait_for_tasks(*view);
    }
  }

  // The worst exit code of a job; when all are 0, whether results are missing or in conflict.
  int tell() const {
    missing_.say();
    conflicts_.say();
    if (worst_ != 0) return worst_;
    return conflicts_.empty() ? missing_.exit_code() : exit_results_missing;
  }

 private:
  // An array is over when its last task was split off; what was wanted is the end of its tasks, and the worst of them.
  // What was no array ended without a run.
  Status wait_for_tasks(const nlohmann::json& array) {
    const auto tasks = tasks_of(daemon_, array);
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
  int worst_ = 0;
  MissingReport missing_;
  ConflictReport conflicts_;
};

}  // namespace

Result<int> wait_for(Daemon& daemon, const std::vector<std::string>& jobs) {
  Ends ends(daemon);
  for (const auto& job : jobs) {
    if (auto ended = ends.wait_for(job); !ended) return ended.error();
  }
  return ends.tell();
}

}  // namespace hansa::client
