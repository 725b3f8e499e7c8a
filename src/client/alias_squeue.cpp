#include <algorithm>
#include <cctype>
#include <set>

#include "hansa/types/job.hpp"
#include "src/client/aliases.hpp"
#include "src/client/formats.hpp"
#include "src/client/job_facts.hpp"
#include "src/client/job_list.hpp"
#include "src/client/json_read.hpp"
#include "src/client/slurm_format.hpp"
#include "src/client/squeue_columns.hpp"
#include "src/client/times.hpp"

namespace hansa::client {
namespace {

// The last value of either name of an option, in parts. An empty one is a part, which no job meets: a variable that is
// not set must not mean everybody's jobs.
std::vector<std::string> listed(const Args& args, std::string_view name, std::string_view other) {
  auto text = args.last(name);
  if (!text) text = args.last(other);
  if (!text) return {};
  auto parts = split(*text, ',');
  if (parts.empty()) parts.emplace_back();
  return parts;
}

struct Wanted {
  std::set<std::string> users, names, pools, states, sites;
  std::set<std::string> accounts, qualities;  // of service; both in capitals, since Slurm takes any case
  std::vector<std::string> jobs;
  bool ended_too = false;
  bool follows_jobs = false;  // a tool looks for its jobs in the cluster and partition that it named, wherever they run

  bool admits(const nlohmann::json& job) const {
    const auto in = [](const std::set<std::string>& set, const std::string& value) {
      return set.empty() || set.contains(value);
    };
    const auto host = text_of(job, "host");
    if (!in(sites, host.empty() ? text_of(job, "origin") : host) &&
        !(follows_jobs && in(sites, text_of(job, "origin"))))
      return false;
    const auto asked = list_of(object_of(job, "request"), "pools");
    const bool asked_for_pool =
        follows_jobs && std::any_of(asked.begin(), asked.end(), [&](const auto& pool) { return in(pools, pool); });
    const auto has = [&](const std::set<std::string>& set, const char* fact) {
      return set.empty() || (!job_fact(fact, job).empty() && set.contains(in_capitals(job_fact(fact, job))));
    };
    return has(accounts, "Account") && has(qualities, "QOS") && in(users, text_of(job, "user")) &&
           in(names, text_of(job, "name")) && (asked_for_pool || in(pools, pool_of(job))) &&
           in(states, text_of(job, "state"));
  }
};

Result<Wanted> wanted_of(const Args& args) {
  Wanted wanted;
  for (const auto& user : listed(args, "user", "users")) wanted.users.insert(user);
  if (args.has("me")) wanted.users = {user_name()};
  for (const auto& name : listed(args, "name", "")) wanted.names.insert(name);
  for (const auto& pool : listed(args, "partition", "")) wanted.pools.insert(pool);
  for (const auto& account : listed(args, "account", "")) wanted.accounts.insert(in_capitals(account));
  for (const auto& quality : listed(args, "qos", "")) wanted.qualities.insert(in_capitals(quality));
  for (const auto& site : listed(args, "clusters", "")) wanted.sites.insert(site);
  if (wanted.sites.contains("all")) wanted.sites.clear();
  wanted.jobs = listed(args, "job", "jobs");
  if (auto named = check_jobs(wanted.jobs); !named) return named.error();
  for (auto word : listed(args, "state", "states")) {
    std::transform(word.begin(), word.end(), word.begin(), [](unsigned char c) { return std::toupper(c); });
    if (word == "ALL") {
      wanted.ended_too = true;
      wanted.states.clear();
      break;
    }
    const auto state = full_state(word);
    if (state.empty()) return no_state(word);
    wanted.states.insert(std::string(state));
    constexpr std::string_view live[] = {"PENDING", "CONFIGURING", "RUNNING", "COMPLETING", "UNKNOWN"};
    wanted.ended_too = wanted.ended_too || std::find(std::begin(live), std::end(live), state) == std::end(live);
  }
  return wanted;
}

Status add_job(Daemon& daemon, const std::string& id, const Wanted& wanted, std::vector<nlohmann::json>& jobs) {
  for (const auto* history : {"", "&history=1"}) {
    if (*history != '\0' && !wanted.ended_too) continue;
    const auto list = list_job_or_task(daemon, id, history);
    if (!list) return list.error();
    jobs.insert(jobs.end(), list->begin(), list->end());
  }
  return success();
}

Result<std::vector<nlohmann::json>> find_jobs(Daemon& daemon, const Wanted& wanted) {
  std::vector<nlohmann::json> jobs;
  for (const auto& id : wanted.jobs) {
    auto added = add_job(daemon, id, wanted, jobs);
    const bool is_unknown = !added && added.error().kind == ErrorKind::not_found;
    if (is_unknown && wanted.jobs.size() == 1)
      return invalid_job(added.error());  // of several, squeue shows the others
    if (!added && !is_unknown) return added.error();
  }
  const auto user = wanted.users.size() == 1 ? "&user=" + escape(*wanted.users.begin()) : std::string();
  for (const auto* history : {"", "&history=1"}) {
    if (!wanted.jobs.empty() || (*history != '\0' && !wanted.ended_too)) continue;
    const auto list = list_jobs(daemon, {.filters = user + history, .guests = false});
    if (!list) return list.error();
    jobs.insert(jobs.end(), list->begin(), list->end());
  }
  std::erase_if(jobs, [&](const auto& job) { return !wanted.admits(job); });
  return jobs;
}

Result<LineFormat> format_of(const Args& args) {
  if (const auto format = args.last("format")) return parse_format(*format);
  if (const auto format = args.last("Format")) return parse_squeue_fields(*format);
  if (args.has("start")) return parse_format("%.18i %.9P %.8j %.8u %.2t %.19S %.6D %20Y %R");
  if (args.has("long")) return parse_format("%.18i %.9P %.8j %.8u %.8T %.10M %.9l %.6D %R");
  return parse_format("%.18i %.9P %.8j %.8u %.2t %.10M %.6D %R");
}

void print_job(const Context& context, const Args& args, const LineFormat& format, nlohmann::json job) {
  const bool converts = !args.has("noconvert");
  const auto value = context.has_slurms_name ? strict_squeue_value : squeue_value;
  const auto print_line = [&] {
    print(format_line(format, [&](char letter) { return value(letter, job, converts); }));
  };
  const bool by_task = args.has("array") && text_of(job, "task").empty() && !text_of(job, "array_waiting").empty();
  const auto waiting = by_task ? parse_array(text_of(job, "array_waiting")) : Result<ArraySpec>(ArraySpec{});
  if (!waiting || waiting->empty()) return print_line();
  for (const auto task : waiting->tasks) {
    job["task"] = task;
    print_line();
  }
}

Status print_queue(Context& context, const Args& args, const Wanted& wanted, const LineFormat& format) {
  auto jobs = find_jobs(context.daemon, wanted);
  if (!jobs) return jobs.error();
  if (args.has("json")) return print(nlohmann::json{{"jobs", *jobs}}.dump() + "\n"), success();
  const auto order = sorted_lines(jobs->size(), args.last("sort").value_or(context.has_slurms_name ? "P,t" : ""),
                                  [&](std::size_t line, char letter) { return squeue_value(letter, (*jobs)[line]); });
  if (context.has_slurms_name && args.has("clusters") && !args.has("noheader"))
    print("CLUSTER: " + *args.last("clusters") + "\n");
  if (!args.has("noheader")) print(format_header(format, squeue_names()));
  for (const auto line : order) print_job(context, args, format, std::move((*jobs)[line]));
  return success();
}

}  // namespace

Outcome alias_squeue(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error("unexpected argument '" + args.words.front() + "'");
  const auto format = format_of(args);
  if (!format) return format.error();
  auto wanted = wanted_of(args);
  if (!wanted) return wanted.error();
  wanted->follows_jobs = context.has_slurms_name;
  if (args.has("start")) wanted->states = {"PENDING"};
  for (const auto* other : {"licenses", "nodelist", "reservation"}) {
    if (args.has(other)) complain("--" + std::string(other) + " has no effect: jobs have none across sites");
  }
  return iterate(args, [&] { return print_queue(context, args, *wanted, *format); });
}

}  // namespace hansa::client
