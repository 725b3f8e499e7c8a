// All jobs that a filter means, page by page.
//
// Pages go by job number and, within an array, by task. Guests (runs here for other origins) have numbers of their own
// and come once.
#pragma once

#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// An empty --user, as of a variable that is not set, would mean everybody's jobs, also to those who cancel them.
Status check_filters(const Args& args);

// --user, --name and --state as a query: "&user=ann&state=PENDING".
Result<std::string> filters_of(const Args& args);

Result<nlohmann::json> read_json(Daemon& daemon, const std::string& target);

struct JobQuery {
  std::string filters;
  bool guests = true;
  std::size_t most = 100'000;
  bool latest = false;  // of more than `most`, the last ones
  // With `latest`, this replaces each job as it arrives, so that a long history fits in memory. It must keep "number"
  // and "task".
  std::function<nlohmann::json(const nlohmann::json&)> shorten = {};
  // With `latest`, only the jobs that this accepts are listed, and only they count towards `most`.
  std::function<bool(const nlohmann::json&)> admits = {};
};

// Whether each word names a job, as in wujiang-1042, 1042 or 1042_7; nothing is asked of the daemon for others.
Status check_jobs(const std::vector<std::string>& words);

// An array of job views.
Result<nlohmann::json> list_jobs(Daemon& daemon, const JobQuery& query);

// The last guests that arrived, the latest last. Their numbers are of several sites, and so give no order.
Result<nlohmann::json> list_latest_guests(Daemon& daemon, const JobQuery& query);
// One job, or one task, or an array with its tasks, as far as they meet `filters`.
Result<nlohmann::json> list_named(Daemon& daemon, const std::string& id, const std::string& filters);

// As list_named(), and also a task that still waits in its array.
Result<nlohmann::json> list_job_or_task(Daemon& daemon, const std::string& id, const std::string& filters);
// Whether they wait, run or have ended, each once and by number. An empty id means all that meet the filters.
Result<nlohmann::json> list_in_any_state(Daemon& daemon, const std::string& id, const std::string& filters = "");

// The pool where a job is, or the first that it would like; "any" when it named none.
std::string pool_of(const nlohmann::json& job);

// The tasks of an array that are jobs of their own by now, by their index; none when it is no array.
Result<std::map<int, nlohmann::json>> tasks_of(Daemon& daemon, const nlohmann::json& job);

// Whether a job has ended and something of it has run. An array itself never has; its tasks have.
bool has_run(const nlohmann::json& job);

}  // namespace hansa::client
