#include "src/client/cancel_jobs.hpp"

#include "src/client/aliases.hpp"
#include "src/client/job_facts.hpp"
#include "src/client/job_list.hpp"
#include "src/client/json_read.hpp"

namespace hansa::client {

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
  std::vector<Cancellation> found;
  for (const auto& each : *list) {
    if (!filter.pool.empty() && pool_of(each) != filter.pool) continue;
    if (filter.admits && !filter.admits(each)) continue;
    // What waits within an array is listed as the array; its other tasks may be in other pools, and are listed too.
    const bool is_rest = (!filter.pool.empty() || filter.admits) && number_of(each, "array_tasks_waiting") > 0;
    found.push_back({text_of(each, "id"), is_rest ? "PENDING" : filter.states.empty() ? live_states : filter.states});
  }
  return found;
}

Status cancel(Daemon& daemon, const Cancellation& what) {
  const auto reply = daemon.ask(
      {.method = "POST",
       .target = "/v1/jobs/" + escape(what.job) + "/cancel" + (what.states.empty() ? "" : "?state=" + what.states)});
  return reply ? success() : Status(reply.error());
}

}  // namespace hansa::client
