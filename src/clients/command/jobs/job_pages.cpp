#include "src/clients/command/jobs/job_pages.hpp"

#include <cstdlib>

#include "src/api/json/selector_query.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

// Guests have numbers of their own sites. They follow the last own job, and their pages go by offset.
constexpr const char* behind_own_jobs = "&after=18446744073709551615";

Result<JobPage> page_of_lines(const Reply& reply) {
  JobPage page;
  for (std::string_view rest = reply.body; !rest.empty();) {
    const auto end = std::min(rest.find('\n'), rest.size());
    auto job = parse_answer(rest.substr(0, end));
    if (!job) return job.error();
    page.jobs.push_back(std::move(*job));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  const auto total = reply.headers.find("x-total-count");
  if (total != reply.headers.end()) page.total = std::strtoull(total->second.c_str(), nullptr, 10);
  return page;
}

Result<JobPage> page_of_older_daemon(const Reply& reply) {
  const auto answer = parse_answer(reply.body);
  if (!answer) return answer.error();
  return JobPage{list_of(*answer, "jobs"), static_cast<std::size_t>(number_of(*answer, "total"))};
}

// Pages go by number and task, and a sentence is translated from its code and its values.
std::string fields_to_ask(const std::string& fields) {
  if (fields == "all") return fields;
  const bool is_translated = fields.contains("reason") && speaks_chinese();
  return "number,task," + fields + (is_translated ? ",reason_code,reason_values" : "");
}

// Returns false if `take` has had enough.
Result<bool> walk_own_jobs(Daemon& daemon, PageWalk walk, const std::function<bool(nlohmann::json&)>& take) {
  walk.selector.source = JobSource::own;
  const auto query = selector_query(walk.selector) + walk.further_query + "&limit=" + std::to_string(walk.page_size);
  for (std::string after;;) {
    auto page = read_job_page(daemon, query + after, walk.fields);
    if (!page) return page.error();
    const bool is_last = page->jobs.size() < walk.page_size;
    if (!is_last) after = "&after=" + text_of(page->jobs.back(), "number") + "_" + text_of(page->jobs.back(), "task");
    if (!take(page->jobs)) return false;
    if (is_last) return true;
  }
}

Status walk_guests(Daemon& daemon, const PageWalk& walk, const std::function<bool(nlohmann::json&)>& take) {
  const auto query = selector_query(walk.selector) + behind_own_jobs + "&limit=" + std::to_string(page_size_max);
  for (std::size_t offset = 0;; offset += page_size_max) {
    auto page = read_job_page(daemon, query + "&offset=" + std::to_string(offset), walk.fields);
    if (!page) return page.error();
    const bool is_last = page->jobs.size() < page_size_max;
    if (!take(page->jobs) || is_last) return success();
  }
}

}  // namespace

std::string selector_query(const JobSelector& selector) {
  std::string query;
  for (const auto& [name, value] : gateway::selector_parameters(selector)) query += "&" + name + "=" + escape(value);
  return query;
}

Result<JobPage> read_job_page(Daemon& daemon, const std::string& query, const std::string& fields) {
  const auto reply = daemon.ask({.target = "/v1/jobs?fields=" + fields_to_ask(fields) + query});
  if (!reply) return reply.error();
  const auto type = reply->headers.find("content-type");
  const bool has_lines = type != reply->headers.end() && type->second.starts_with("application/x-ndjson");
  daemon.selects_jobs = has_lines;
  return has_lines ? page_of_lines(*reply) : page_of_older_daemon(*reply);
}

Result<bool> selects_jobs(Daemon& daemon) {
  if (daemon.selects_jobs) return *daemon.selects_jobs;
  const auto page = read_job_page(daemon, std::string("&guests=0") + behind_own_jobs, "id");
  return page ? Result<bool>(daemon.selects_jobs == true) : page.error();
}

Status walk_pages(Daemon& daemon, const PageWalk& walk, const std::function<bool(nlohmann::json& jobs)>& take) {
  const auto source = walk.selector.source;
  const auto goes_on = source == JobSource::guests ? Result<bool>(true) : walk_own_jobs(daemon, walk, take);
  if (!goes_on) return goes_on.error();
  return *goes_on && source != JobSource::own ? walk_guests(daemon, walk, take) : success();
}

}  // namespace hansa::client
