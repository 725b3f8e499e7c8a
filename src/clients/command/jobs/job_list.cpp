#include "src/clients/command/jobs/job_list.hpp"

#include <algorithm>
#include <set>

#include "hansa/types/job_matching.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/json/selector_query.hpp"
#include "src/base/text/split.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/jobs/job_pages.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/jobs/older_job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

// The daemon's controller does nothing else while it makes a page: for this many jobs, a few milliseconds.
constexpr std::size_t jobs_per_page = 1'000;

std::string with_fields(const std::string& fields, const char* further) {
  return fields == "all" ? fields : fields + "," + further;
}

// The first page shows whether the daemon selects. If it does not, nothing was passed on yet, and the list begins anew.
Status ask_for_selected_jobs(Daemon& daemon, const JobQuery& query, const JobVisitor& visit) {
  std::size_t count = 0;
  const auto visit_within_limit = [&](nlohmann::json& job) {
    if (count++ < query.most) visit(job);
  };
  const auto take = [&](nlohmann::json& jobs) {
    if (daemon.selects_jobs == true) std::for_each(jobs.begin(), jobs.end(), visit_within_limit);
    return daemon.selects_jobs == true && count < query.most;
  };
  const PageWalk walk{query.selector, query.fields, std::min(query.most, jobs_per_page)};
  auto walked = daemon.selects_jobs == false ? success() : walk_pages(daemon, walk, take);
  if (!walked || daemon.selects_jobs == true) return walked;
  if (count > 0) return unreadable_answer();
  return select_for_older_daemon(daemon, query.selector, visit_within_limit);
}

// The daemon refuses a request whose head is too large. So very long lists of names, users or nodes are matched here.
Status for_selected_jobs(Daemon& daemon, const JobQuery& query, const JobVisitor& visit) {
  constexpr std::size_t query_bytes_max = 8u << 10;
  if (selector_query(query.selector).size() <= query_bytes_max) return ask_for_selected_jobs(daemon, query, visit);
  JobQuery wider{.selector = query.selector};
  wider.selector.names = wider.selector.users = wider.selector.nodes = {};
  std::size_t count = 0;
  return ask_for_selected_jobs(daemon, wider, [&](nlohmann::json& job) {
    if (is_selected_here(query.selector, job) && count++ < query.most) visit(job);
  });
}

// A job that ends meanwhile moves the older ones to later pages, so a page may repeat some.
Result<nlohmann::json> newest_jobs(Daemon& daemon, const JobQuery& query) {
  auto jobs = nlohmann::json::array();
  std::set<std::string> seen;
  const auto size = std::min(query.most, page_size_max);
  const auto asked = selector_query(query.selector) + "&order=newest&limit=" + std::to_string(size) + "&offset=";
  for (std::size_t offset = 0;; offset += size) {
    auto page = read_job_page(daemon, asked + std::to_string(offset), with_fields(query.fields, "id,epoch"));
    if (!page) return page.error();
    for (auto& job : page->jobs) {
      if (jobs.size() < query.most && seen.insert(text_of(job, "id") + " " + text_of(job, "epoch")).second)
        jobs.push_back(std::move(job));
    }
    if (jobs.size() == query.most || page->jobs.size() < size) return jobs;
  }
}

Result<nlohmann::json> newest_jobs_of_older_daemon(Daemon& daemon, const JobQuery& query) {
  std::multimap<std::string, nlohmann::json> by_submission;
  const auto selected = select_for_older_daemon(daemon, query.selector, [&](nlohmann::json& job) {
    by_submission.emplace(text_of(job, "submitted"), nullptr)->second.swap(job);
    if (by_submission.size() > query.most) by_submission.erase(by_submission.begin());
  });
  if (!selected) return selected.error();
  auto jobs = nlohmann::json::array();
  for (auto each = by_submission.rbegin(); each != by_submission.rend(); ++each)
    jobs.push_back(std::move(each->second));
  return jobs;
}

// Only the route of a single job knows the host names of its nodes, and why a name means no job.
Status complete_named(Daemon& daemon, const std::string& word, const JobQuery& query, nlohmann::json& jobs) {
  const bool wants_machines = query.fields == "all" || query.fields.find("machines") != std::string::npos;
  const bool lacks_machines = wants_machines && jobs.size() == 1 && text_of(jobs.front(), "state") == "RUNNING";
  if (!jobs.empty() && !lacks_machines) return success();
  const auto job = read_json(daemon, "/v1/jobs/" + escape(word));
  if (job && lacks_machines) jobs.front()["machines"] = text_of(*job, "machines");
  return job || job.error().kind == ErrorKind::refused ? success() : job.error();  // refused: it waits in its array
}

}  // namespace

Result<JobSelector> selector_of(const Args& args) {
  JobSelector selector{.source = args.has("guests") ? JobSource::guests : JobSource::any};
  for (const auto& [name, value] : args.given) {
    if (name != "user" && name != "name" && name != "partition" && name != "state") continue;
    if (value.empty()) return usage_error(tr("--{} is empty: give a value, or leave the option out", name));
    if (name == "user") selector.users = {value};
    if (name == "name") selector.names = {value};
    if (name == "partition") selector.pools = {value};
    const auto states = name == "state" ? full_states(value) : std::string();
    if (!states) return states.error();
    std::ranges::copy(split(*states, ','), std::back_inserter(selector.states));
  }
  return selector;
}

Status check_jobs(const std::vector<std::string>& words) {
  for (const auto& word : words) {
    if (const auto name = gateway::parse_job_word(word); !name) return name.error();
  }
  return success();
}

Result<nlohmann::json> read_json(Daemon& daemon, const std::string& target) {
  const auto reply = daemon.ask({.target = target});
  return reply ? parse_answer(reply->body) : reply.error();
}

void remark_on_missing_link(const nlohmann::json& job) {
  if (text_of(job, "reason_code") == "no_link") remark(text_of(job, "next"));
}

Status for_each_job(Daemon& daemon, const JobQuery& query, const JobVisitor& visit) {
  if (query.selector.phase != JobPhase::any) return for_selected_jobs(daemon, query, visit);
  nlohmann::json array;  // the daemon lists an array before its tasks, so each job waits here for them
  auto walked = for_selected_jobs(daemon, query, [&](nlohmann::json& job) {
    const auto id = id_of(job);
    const bool is_task = id.task != JobId::no_task;
    if (!array.is_null() && !(is_task && id.number == id_of(array).number)) {
      visit(array);
      array = nullptr;
    }
    if (is_task) return visit(job);
    array.swap(job);
  });
  if (walked && !array.is_null()) visit(array);
  return walked;
}

Status for_latest_jobs(Daemon& daemon, const JobQuery& query, const JobVisitor& visit) {
  if (query.most == SIZE_MAX && query.selector.source != JobSource::guests) return for_each_job(daemon, query, visit);
  const auto selects = selects_jobs(daemon);
  if (!selects) return selects.error();
  auto jobs = *selects ? newest_jobs(daemon, query) : newest_jobs_of_older_daemon(daemon, query);
  if (!jobs) return jobs.error();
  std::for_each(jobs->rbegin(), jobs->rend(), visit);
  return success();
}

Status for_named_jobs(Daemon& daemon, const std::string& word, JobQuery query, const JobVisitor& visit) {
  const auto name = gateway::parse_job_word(word);
  if (!name) return name.error();
  query.selector.source = JobSource::own;
  query.selector.jobs = {*name};
  query.fields = with_fields(query.fields, "state");
  auto jobs = list_jobs(daemon, query);
  if (!jobs) return jobs.error();
  if (auto completed = complete_named(daemon, word, query, *jobs); !completed) return completed;
  std::for_each(jobs->begin(), jobs->end(), visit);
  return success();
}

Result<nlohmann::json> list_jobs(Daemon& daemon, const JobQuery& query) {
  auto jobs = nlohmann::json::array();
  const auto walked = for_each_job(daemon, query, [&](nlohmann::json& job) { jobs.push_back(std::move(job)); });
  if (!walked) return walked.error();
  return jobs;
}

Status print_jobs_json(const JobWalk& walk) {
  constexpr std::string_view opening = R"({"jobs":[)";
  bool is_first = true;
  auto walked = walk([&](const nlohmann::json& job) {
    print(std::exchange(is_first, false) ? opening : ",");
    print(job.dump());
  });
  if (walked) print(std::string(is_first ? opening : "") + "]}\n");
  return walked;
}

Result<std::map<int, nlohmann::json>> tasks_of(Daemon& daemon, const nlohmann::json& job, const std::string& fields) {
  std::map<int, nlohmann::json> tasks;
  if (!text_of(job, "task").empty() || !text_of(job, "copy_at").empty()) return tasks;
  const JobSelector array{.phase = JobPhase::any, .source = JobSource::own, .jobs = {{.number = id_of(job).number}}};
  const auto walked = for_each_job(daemon, {array, fields}, [&](nlohmann::json& task) {
    if (const auto index = id_of(task).task; index != JobId::no_task) tasks[index].swap(task);
  });
  if (!walked) return walked.error();
  return tasks;
}

std::string pool_of(const nlohmann::json& job) {
  if (const auto where = text_of(job, "where"); !where.empty()) return pool_in(where, "");
  const auto request = job.find("request");
  const auto pools = request == job.end() ? nlohmann::json() : list_of(*request, "pools");
  return pool_in("", pools.empty() || !pools.front().is_string() ? "" : pools.front().get<std::string>());
}

bool has_run(const nlohmann::json& job) {
  return job.is_object() && job.contains("outcome") && !text_of(job["outcome"], "started").empty();
}

}  // namespace hansa::client
