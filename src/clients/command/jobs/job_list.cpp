#include "src/clients/command/jobs/job_list.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "hansa/types/ids.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t page_size = 10'000;

// Behind it the next page begins: "1042_" when its tasks follow, "1042_7" for one of them.
std::string place_of(const nlohmann::json& job) {
  return text_of(job, "number") + "_" + text_of(job, "task");
}

struct Page {
  std::size_t limit = page_size;
  std::string after;
  bool guests = false;
};

Result<nlohmann::json> read_page(Daemon& daemon, const std::string& filters, const Page& page) {
  const auto reply =
      daemon.ask({.target = "/v1/jobs?limit=" + std::to_string(page.limit) + (page.guests ? "" : "&guests=0") +
                            (page.after.empty() ? "" : "&after=" + page.after) + filters});
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  return list_of(*answer, "jobs");
}

void add_admitted(const JobQuery& query, const nlohmann::json& page, nlohmann::json& jobs) {
  for (const auto& job : page) {
    if (!query.admits || query.admits(job)) jobs.push_back(query.shorten ? query.shorten(job) : job);
  }
}

// Behind this site's own jobs: the runs of others here, or in a history what a site that was adopted leaves.
Status add_guests(Daemon& daemon, const JobQuery& query, const std::string& last_own, nlohmann::json& jobs) {
  if (!query.guests) return success();
  const auto guests = read_page(daemon, query.filters, {.after = last_own, .guests = true});
  if (!guests) return guests.error();
  add_admitted(query, *guests, jobs);
  return success();
}

Result<nlohmann::json> list_latest(Daemon& daemon, const JobQuery& query) {
  nlohmann::json jobs = nlohmann::json::array();
  const auto keep_latest = [&] {
    if (jobs.size() > query.most) jobs.erase(jobs.begin(), jobs.end() - static_cast<std::ptrdiff_t>(query.most));
  };
  Page next;
  while (true) {
    const auto page = read_page(daemon, query.filters, next);
    if (!page) return page.error();
    add_admitted(query, *page, jobs);
    keep_latest();
    if (!page->empty()) next.after = place_of(page->back());
    if (page->size() < page_size) break;
  }
  if (auto added = add_guests(daemon, query, next.after, jobs); !added) return added.error();
  keep_latest();
  return jobs;
}

}  // namespace

Status check_filters(const Args& args) {
  for (const auto& [name, value] : args.given) {
    const bool is_filter = name == "user" || name == "name" || name == "state" || name == "partition";
    if (is_filter && value.empty())
      return usage_error(tr("--{} is empty: give a value, or leave the option out", name));
  }
  return success();
}

Result<std::string> filters_of(const Args& args) {
  if (auto checked = check_filters(args); !checked) return checked.error();
  std::string filters;
  for (const auto& [name, value] : args.given) {
    if (name == "user" || name == "name") filters += "&" + name + "=" + escape(value);
    if (name == "guests") filters += "&only_guests=1";
    if (name != "state") continue;
    const auto states = full_states(value);
    if (!states) return states.error();
    filters += "&state=" + *states;
  }
  return filters;
}

// A number alone is a job of the daemon's site, whose name is not known here: any will do to see whether it is one.
Status check_jobs(const std::vector<std::string>& words) {
  for (const auto& word : words) {
    const bool numeric = !word.empty() && word.find_first_not_of("0123456789_") == std::string::npos;
    if (numeric && parse_job_name("here-" + word)) continue;
    if (const auto name = parse_job_name(word); !name) return name.error();
  }
  return success();
}

Result<nlohmann::json> list_jobs(Daemon& daemon, const JobQuery& query) {
  if (query.latest) return list_latest(daemon, query);
  const auto first = std::min(query.most, page_size);
  auto all = read_page(daemon, query.filters, {.limit = first, .guests = query.guests});
  if (!all || all->size() < first || query.most <= page_size) return all;
  nlohmann::json jobs = nlohmann::json::array();
  Page next;
  while (jobs.size() < query.most) {
    const auto page = read_page(daemon, query.filters, next);
    if (!page) return page.error();
    for (const auto& job : *page) jobs.push_back(job);
    if (page->size() < page_size) break;
    next.after = place_of(jobs.back());
  }
  if (auto added = add_guests(daemon, query, jobs.empty() ? "" : place_of(jobs.back()), jobs); !added)
    return added.error();
  return jobs;
}

// A guest that ends meanwhile moves the older ones to later pages, so a page may repeat some.
Result<nlohmann::json> list_latest_guests(Daemon& daemon, const JobQuery& query) {
  auto guests = nlohmann::json::array();
  std::set<std::string> earlier;
  const Page each{.limit = query.admits ? page_size : std::min(query.most, page_size), .after = {}, .guests = true};
  for (std::size_t offset = 0; guests.size() < query.most; offset += each.limit) {
    const auto page = read_page(daemon, query.filters + "&order=newest&offset=" + std::to_string(offset), each);
    if (!page) return page.error();
    const auto run_of = [](const nlohmann::json& job) { return text_of(job, "id") + " " + text_of(job, "epoch"); };
    for (const auto& job : *page) {
      if (guests.size() < query.most && !earlier.contains(run_of(job)) && (!query.admits || query.admits(job)))
        guests.push_back(job);
    }
    if (page->size() < each.limit) break;
    for (const auto& job : *page) earlier.insert(run_of(job));
  }
  std::reverse(guests.begin(), guests.end());
  if (query.shorten) std::transform(guests.begin(), guests.end(), guests.begin(), query.shorten);
  return guests;
}

// The daemon knows which site a number alone belongs to, and lists by number only its own jobs.
Result<nlohmann::json> list_named(Daemon& daemon, const std::string& id, const std::string& filters) {
  const auto reply = daemon.ask({.target = "/v1/jobs/" + escape(id)});
  if (!reply) return reply.error();
  const auto job = parse_answer(reply->body);
  if (!job) return job.error();
  const auto name = text_of(*job, "id");
  const auto all = list_jobs(daemon, {.filters = "&number=" + text_of(*job, "number") + filters, .guests = false});
  if (!all) return all.error();
  auto jobs = nlohmann::json::array();
  for (const auto& item : *all) {
    const auto each = text_of(item, "id");
    if (each == name || each.starts_with(name + "_")) jobs.push_back(item);
    if (each == name) jobs.back()["machines"] = text_of(*job, "machines");
  }
  return jobs;
}

Result<nlohmann::json> list_job_or_task(Daemon& daemon, const std::string& id, const std::string& filters) {
  auto jobs = list_named(daemon, id, filters);
  const auto mark = id.rfind('_');
  if (jobs || jobs.error().kind != ErrorKind::refused || mark == std::string::npos) return jobs;
  auto array = list_named(daemon, id.substr(0, mark), filters);
  if (!array) return array;
  if (array->empty() || text_of(array->front(), "array_waiting").empty()) return nlohmann::json::array();
  array->front()["task"] = std::stoi(id.substr(mark + 1));
  array->front()["id"] = text_of(array->front(), "id") + id.substr(mark);
  return nlohmann::json::array({array->front()});
}

Result<nlohmann::json> list_in_any_state(Daemon& daemon, const std::string& id, const std::string& filters) {
  std::map<std::pair<double, double>, nlohmann::json> by_number;
  for (const auto* history : {"", "&history=1"}) {
    const auto jobs = id.empty() ? list_jobs(daemon, {.filters = filters + history, .guests = false, .latest = true})
                                 : list_job_or_task(daemon, id, filters + history);
    if (!jobs) return jobs.error();
    for (const auto& job : *jobs) by_number[{number_of(job, "number"), number_of(job, "task", INFINITY)}] = job;
  }
  auto all = nlohmann::json::array();
  for (auto& [number, job] : by_number) all.push_back(std::move(job));
  return all;
}

Result<nlohmann::json> read_json(Daemon& daemon, const std::string& target) {
  const auto reply = daemon.ask({.target = target});
  return reply ? parse_answer(reply->body) : reply.error();
}

std::string pool_of(const nlohmann::json& job) {
  const auto where = text_of(job, "where");
  if (!where.empty()) return where.substr(0, where.find('['));
  const auto pools = list_of(job.value("request", nlohmann::json::object()), "pools");
  return pools.empty() || !pools.front().is_string() ? "any" : pools.front().get<std::string>();
}

// Those that wait or run are asked for first: one that ends between the two questions is seen twice, and counts as
// ended, rather than not at all.
Result<std::map<int, nlohmann::json>> tasks_of(Daemon& daemon, const nlohmann::json& job) {
  std::map<int, nlohmann::json> tasks;
  if (!text_of(job, "task").empty() || !text_of(job, "copy_at").empty()) return tasks;
  for (const auto* history : {"", "&history=1"}) {
    const auto jobs = list_jobs(daemon, {.filters = "&number=" + text_of(job, "number") + history, .guests = false});
    if (!jobs) return jobs.error();
    for (const auto& task : *jobs) {
      const auto index = static_cast<int>(number_of(task, "task", -1));
      if (index >= 0) tasks[index] = task;
    }
  }
  return tasks;
}

bool has_run(const nlohmann::json& job) {
  return job.is_object() && job.contains("outcome") && !text_of(job["outcome"], "started").empty();
}

}  // namespace hansa::client
