// Lists the jobs that a JobSelector selects. The daemon selects them, and sends only the fields that are asked for.
//
// A list is whole unless its caller sets a limit. Jobs are passed on page by page, as they arrive.
#pragma once

#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "hansa/types/job_selector.hpp"
#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Reads --guests, the last --user, --name and --partition, and every --state. An empty value is refused: an unset
// variable would otherwise mean everybody's jobs, also to those who cancel them.
Result<JobSelector> selector_of(const Args& args);

// Whether each word names a job, as in wujiang-1042, 1042 or 1042_7; nothing is asked of the daemon for others.
Status check_jobs(const std::vector<std::string>& words);

Result<nlohmann::json> read_json(Daemon& daemon, const std::string& target);

// Tells the user at once if the job waits for a link that is missing, since a request to its host would only hang.
void remark_on_missing_link(const nlohmann::json& job);

struct JobQuery {
  JobSelector selector{};
  std::string fields = "all";  // or those that the caller reads besides "number" and "task": "id,request.nodes"
  std::size_t most = SIZE_MAX;
};

// It may change the job, or take it.
using JobVisitor = std::function<void(nlohmann::json& job)>;

// Passes the jobs of a list to its argument.
using JobWalk = std::function<Status(const JobVisitor&)>;

// Own jobs by number, then guests. With JobPhase::any, the tasks that wait in an array follow its other tasks.
Status for_each_job(Daemon& daemon, const JobQuery& query, const JobVisitor& visit);
// The last `most` jobs by their submission, the latest last.
Status for_latest_jobs(Daemon& daemon, const JobQuery& query, const JobVisitor& visit);
// Selects only within one job, task, or array. If `word` means none, the error is the daemon's for that name.
Status for_named_jobs(Daemon& daemon, const std::string& word, JobQuery query, const JobVisitor& visit);

// An array of all that for_each_job() finds.
Result<nlohmann::json> list_jobs(Daemon& daemon, const JobQuery& query);

// Prints {"jobs": […]} while `walk` finds them. After an error the text stays unfinished, so no parser accepts it.
Status print_jobs_json(const JobWalk& walk);

// The tasks of an array that are jobs of their own by now, by their index; none when it is no array.
Result<std::map<int, nlohmann::json>> tasks_of(Daemon& daemon, const nlohmann::json& job,
                                               const std::string& fields = "all");

// The pool where a job is, or the first that it would like; "any" when it named none.
std::string pool_of(const nlohmann::json& job);

// Whether a job has ended and something of it has run. An array itself never has; its tasks have.
bool has_run(const nlohmann::json& job);

}  // namespace hansa::client
