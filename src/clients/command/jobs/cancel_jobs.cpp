#include "src/clients/command/jobs/cancel_jobs.hpp"

#include <algorithm>
#include <set>

#include "hansa/types/job_matching.hpp"
#include "src/api/json/selector_query.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/jobs/job_pages.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

// Cancelling an array's pending tasks also ends those that are jobs of their own. So if one of those is not chosen,
// the tasks that wait in the array are cancelled one by one.
Status add_rest_of_array(Daemon& daemon, const nlohmann::json& array, const std::set<JobId>& chosen,
                         std::vector<Cancellation>& found) {
  const auto id = text_of(array, "id");
  bool spares_some = false;
  auto listed = for_named_jobs(daemon, id, {.selector = {.states = {"PENDING"}}, .fields = "id"},
                               [&](const nlohmann::json& job) { spares_some |= !chosen.contains(id_of(job)); });
  const auto waiting = parse_array(text_of(array, "array_waiting"));
  if (!listed || !waiting) return listed;
  if (!spares_some) return found.push_back({id, {"PENDING"}}), success();
  for (const auto task : waiting->tasks) found.push_back({id + "_" + std::to_string(task), {"PENDING"}});
  return success();
}

// Goes on after an error, unless the daemon is away.
Status cancel_and_note(Daemon& daemon, const Cancellation& what, Cancelled& cancelled) {
  auto done = cancel(daemon, what);
  if (!done && done.error().kind == ErrorKind::unreachable) return done;
  if (done) cancelled.done.push_back(what.job);
  if (!done) cancelled.failed.emplace_back(what.job, done.error());
  return success();
}

Status cancel_each_named(Daemon& daemon, const JobSelector& selector, const std::string& reason, Cancelled& cancelled) {
  for (const auto& name : selector.jobs) {
    if (auto done = cancel_and_note(daemon, {gateway::job_word(name), selector.states, reason}, cancelled); !done)
      return done;
  }
  return success();
}

Result<nlohmann::json> jobs_to_cancel(Daemon& daemon, const JobSelector& selector, Cancelled& cancelled) {
  const JobQuery query{selector, fields_to_cancel};
  if (selector.jobs.empty()) return list_jobs(daemon, query);
  auto jobs = nlohmann::json::array();
  for (const auto& name : selector.jobs) {
    const auto word = gateway::job_word(name);
    const auto listed = for_named_jobs(daemon, word, query, [&](const nlohmann::json& job) { jobs.push_back(job); });
    if (!listed && listed.error().kind == ErrorKind::unreachable) return listed.error();
    if (!listed) cancelled.failed.emplace_back(word, listed.error());
  }
  return jobs;
}

Status cancel_each_listed(Daemon& daemon, const JobSelector& selector, const std::string& reason,
                          Cancelled& cancelled) {
  const auto jobs = jobs_to_cancel(daemon, selector, cancelled);
  const auto found = jobs ? cancellations_of(daemon, *jobs, selector, true) : jobs.error();
  if (!found) return found.error();
  for (const auto& each : *found) {
    if (auto done = cancel_and_note(daemon, {each.job, each.states, reason}, cancelled); !done) return done;
  }
  if (selector.source == JobSource::guests)  // a guest that is not found has moved meanwhile
    std::erase_if(cancelled.failed, [](const auto& each) { return each.second.kind == ErrorKind::not_found; });
  return success();
}

Status cancel_in_one_step(Daemon& daemon, JobSelector selector, const std::string& reason, Cancelled& cancelled) {
  auto body = nlohmann::ordered_json::object();
  for (const auto& name : std::exchange(selector.jobs, {})) body["jobs"].push_back(gateway::job_word(name));
  if (!reason.empty()) body["reason"] = reason;
  const auto reply =
      daemon.ask({.method = "POST", .target = "/v1/jobs/cancel?" + selector_query(selector).substr(1), .json = &body});
  const auto answer = reply ? parse_answer(reply->body) : reply.error();
  if (!answer) return answer.error();
  for (const auto& job : list_of(*answer, "done")) {
    if (job.is_string()) cancelled.done.push_back(job.get<std::string>());
  }
  for (const auto& line : list_of(*answer, "failed"))
    cancelled.failed.emplace_back(text_of(line, "job"), problem_of({.body = line.dump()}));
  return success();
}

// One request names only so many jobs. The last ones go first, since they are the likeliest to wait.
Status cancel_in_few_steps(Daemon& daemon, const JobSelector& whole, const std::string& reason, Cancelled& cancelled) {
  auto selector = whole;
  auto rest = std::exchange(selector.jobs, {});
  do {
    const auto first = rest.end() - static_cast<std::ptrdiff_t>(std::min(rest.size(), gateway::named_jobs_max));
    selector.jobs.assign(first, rest.end());
    rest.erase(first, rest.end());
    if (auto done = cancel_in_one_step(daemon, selector, reason, cancelled); !done) return done;
  } while (!rest.empty());
  return success();
}

}  // namespace

JobSelector::Words live_states() {
  return {"PENDING", "CONFIGURING", "RUNNING", "COMPLETING", "UNKNOWN"};
}

Result<Cancelled> cancel_selected(Daemon& daemon, JobSelector selector, const std::string& reason) {
  if (selector.source == JobSource::any) selector.source = JobSource::own;
  const bool is_by_name = !selector.jobs.empty() && only_names_jobs(selector);
  const auto selects = is_by_name && selector.jobs.size() == 1 ? Result<bool>(false) : selects_jobs(daemon);
  if (!selects) return selects.error();
  const auto cancel_all = *selects ? cancel_in_few_steps : is_by_name ? cancel_each_named : cancel_each_listed;
  Cancelled cancelled;
  if (auto done = cancel_all(daemon, selector, reason, cancelled); !done) return done.error();
  return cancelled;
}

Result<std::vector<Cancellation>> cancellations_of(Daemon& daemon, nlohmann::json chosen, const JobSelector& selector,
                                                   bool chose_all) {
  std::stable_partition(chosen.begin(), chosen.end(), [](const auto& job) { return !flag_of(job, "host_is_final"); });
  std::set<JobId> ids;
  for (const auto& job : chosen) ids.insert(id_of(job));
  const bool may_spare_tasks = !chose_all || needs_view(selector) || !selector.names.empty();
  std::vector<Cancellation> found;
  for (const auto& job : chosen) {
    const bool is_array = text_of(job, "task").empty() && !text_of(job, "array_waiting").empty();
    if (!is_array || !may_spare_tasks) {
      found.push_back({text_of(job, "id"), selector.states.empty() ? live_states() : selector.states});
    } else if (auto added = add_rest_of_array(daemon, job, ids, found); !added) {
      return added.error();
    }
  }
  return found;
}

Status cancel(Daemon& daemon, const Cancellation& what) {
  auto query = selector_query({.states = what.states}) + (what.reason.empty() ? "" : "&reason=" + escape(what.reason));
  if (!query.empty()) query.front() = '?';
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/jobs/" + escape(what.job) + "/cancel" + query});
  return reply ? success() : Status(reply.error());
}

}  // namespace hansa::client
