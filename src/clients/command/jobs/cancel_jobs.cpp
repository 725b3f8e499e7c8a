#include "src/clients/command/jobs/cancel_jobs.hpp"

#include <set>

#include "hansa/types/job.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

static void add_rest_of_array(const nlohmann::json& array, bool task_by_task, std::vector<Cancellation>& found) {
  const auto id = text_of(array, "id");
  const bool is_whole = text_of(array, "task").empty();
  if (!task_by_task || !is_whole) return found.push_back({id, "PENDING"});
  const auto waiting = parse_array(text_of(array, "array_waiting"));
  if (!waiting) return;
  for (const auto task : waiting->tasks) found.push_back({id + "_" + std::to_string(task), "PENDING"});
}

Result<JobFilter> job_filter(const Args& args) {
  if (auto checked = check_filters(args); !checked) return checked.error();
  JobFilter filter{.user = args.last("user").value_or(""),
                   .name = args.last("name").value_or(""),
                   .pool = args.last("partition").value_or("")};
  for (const auto& [name, value] : args.given) {
    if (name != "state") continue;
    const auto states = full_states(value);
    if (!states) return states.error();
    filter.states += (filter.states.empty() ? "" : ",") + *states;
  }
  return filter;
}

Result<std::vector<Cancellation>> matching(Daemon& daemon, const std::string& job, const JobFilter& filter) {
  std::string query;
  if (!filter.user.empty()) query += "&user=" + escape(filter.user);
  if (!filter.name.empty()) query += "&name=" + escape(filter.name);
  if (!filter.states.empty()) query += "&state=" + filter.states;
  const auto list =
      job.empty() ? list_jobs(daemon, {.filters = query, .guests = false}) : list_job_or_task(daemon, job, query);
  if (!list) return list.error();
  std::vector<const nlohmann::json*> chosen;
  std::set<std::string> partly_spared;  // the arrays that have a waiting task which the filter does not select
  for (const auto& each : *list) {
    if ((filter.pool.empty() || pool_of(each) == filter.pool) && (!filter.admits || filter.admits(each))) {
      chosen.push_back(&each);
    } else if (text_of(each, "state") == "PENDING") {
      partly_spared.insert(text_of(each, "number"));
    }
  }
  std::vector<Cancellation> found;
  for (const auto* each : chosen) {
    // An array's waiting tasks are listed as one row. Its other tasks have their own rows, and are chosen singly.
    if ((!filter.pool.empty() || filter.admits) && number_of(*each, "array_tasks_waiting") > 0) {
      add_rest_of_array(*each, partly_spared.contains(text_of(*each, "number")), found);
    } else {
      found.push_back({text_of(*each, "id"), filter.states.empty() ? live_states : filter.states});
    }
  }
  return found;
}

Status cancel(Daemon& daemon, const Cancellation& what) {
  auto query = what.states.empty() ? "" : "?state=" + what.states;
  if (!what.reason.empty()) query += (query.empty() ? "?reason=" : "&reason=") + escape(what.reason);
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/jobs/" + escape(what.job) + "/cancel" + query});
  return reply ? success() : Status(reply.error());
}

}  // namespace hansa::client
