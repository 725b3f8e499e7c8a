#include "src/clients/command/jobs/older_job_list.hpp"

#include <algorithm>
#include <cmath>

#include "hansa/types/job_matching.hpp"
#include "src/api/json/selector_query.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/jobs/job_pages.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

JobRequest request_to_match(const nlohmann::json& job) {
  JobRequest request;
  request.name = text_of(job, "name");
  for (const auto& pool : list_of(object_of(job, "request"), "pools")) {
    if (pool.is_string()) request.resources.pools.push_back(pool.get<std::string>());
  }
  const auto submission = object_of(job, "submission");
  const auto options = object_of(submission, "options");
  auto& home = request.home.edit();
  home.budget = text_of(object_of(job, "cost"), "budget");
  home.billing_account = text_of(submission, "account");
  home.qos = text_of(submission, "qos");
  for (const auto& each : options.items())
    home.options.edit().repeated.push_back({each.key(), text_of(options, each.key().c_str())});
  return request;
}

// Fills in what matches() reads.
JobView view_to_match(const nlohmann::json& job) {
  const auto time = [&](const char* field) {
    return WallTime{std::llround(1'000 * parse_utc(text_of(job, field)).value_or(0))};
  };
  return {.id = id_of(job),
          .user = text_of(job, "user"),
          .state = text_of(job, "state"),
          .reason = text_of(job, "reason_code") == "deadline_missed" ? ReasonCode::deadline_missed : ReasonCode::none,
          .origin = {text_of(job, "origin")},
          .host = {text_of(job, "host")},
          .host_is_final = flag_of(job, "host_is_final"),
          .where = text_of(job, "where"),
          .submitted = time("submitted"),
          .ended = time("ended"),
          .request = request_to_match(job)};
}

Status walk_older_jobs(Daemon& daemon, const PageWalk& walk, const JobVisitor& visit) {
  return walk_pages(daemon, walk, [&](nlohmann::json& jobs) {
    for (auto& job : jobs) {
      if (is_selected_here(walk.selector, job)) visit(job);
    }
    return true;
  });
}

// The daemon knows which site a number alone belongs to, and lists by number only its own jobs.
Status select_named(Daemon& daemon, const JobSelector& selector, const JobName& name, const JobVisitor& visit) {
  const auto named = read_json(daemon, "/v1/jobs/" + escape(gateway::job_word(name)));
  if (!named) return named.error();
  const auto id = text_of(*named, "id");
  PageWalk walk{.selector = selector, .further_query = "&number=" + text_of(*named, "number")};
  walk.selector.source = JobSource::own;
  walk.selector.jobs.clear();
  return walk_older_jobs(daemon, walk, [&](nlohmann::json& job) {
    if (const auto each = text_of(job, "id"); each == id || each.starts_with(id + "_")) visit(job);
  });
}

// The daemon refuses to show a task that still waits in its array, so it shows as its array does.
Status select_job_or_task(Daemon& daemon, const JobSelector& selector, const JobName& name, const JobVisitor& visit) {
  auto selected = select_named(daemon, selector, name, visit);
  if (selected || selected.error().kind != ErrorKind::refused || name.task == JobId::no_task) return selected;
  return select_named(daemon, selector, {name.site, name.number}, [&](nlohmann::json& job) {
    if (text_of(job, "array_waiting").empty()) return;
    job["task"] = name.task;
    job["id"] = text_of(job, "id") + "_" + std::to_string(name.task);
    visit(job);
  });
}

Status select_in_phase(Daemon& daemon, const JobSelector& selector, const JobVisitor& visit) {
  if (selector.jobs.empty()) return walk_older_jobs(daemon, {.selector = selector}, visit);
  for (const auto& name : selector.jobs) {
    if (auto selected = select_job_or_task(daemon, selector, name, visit); !selected) return selected;
  }
  return success();
}

}  // namespace

// Before release 0.4.0 a daemon ignores only_guests. A guest is recognised by "@origin" in its user.
bool is_selected_here(const JobSelector& selector, const nlohmann::json& job) {
  const bool is_guest = text_of(job, "user").ends_with("@" + text_of(job, "origin"));
  return (is_guest || selector.source != JobSource::guests) && matches(selector, view_to_match(job));
}

// Release 0.1.0 lists either live or ended jobs. The live ones are asked for first: a job that ends between the two
// questions is then seen twice and counts as ended, rather than not at all.
Status select_for_older_daemon(Daemon& daemon, const JobSelector& selector, const JobVisitor& visit) {
  if (selector.phase != JobPhase::any) return select_in_phase(daemon, selector, visit);
  std::map<JobId, nlohmann::json> jobs;
  auto each_phase = selector;
  for (const auto phase : {JobPhase::live, JobPhase::ended}) {
    each_phase.phase = phase;
    auto selected = select_in_phase(daemon, each_phase, [&](nlohmann::json& job) { jobs[id_of(job)].swap(job); });
    if (!selected) return selected;
  }
  for (auto& [id, job] : jobs) visit(job);
  return success();
}

}  // namespace hansa::client
