#include <algorithm>
#include <ctime>
#include <set>

#include "hansa/types/job.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/squeue_columns.hpp"
#include "src/clients/command/slurm/squeue_filter.hpp"
#include "src/clients/command/slurm/squeue_steps.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

struct Wanted {
  std::set<std::string> users, names, pools, states, steps;
  std::vector<std::string> jobs;
  std::string not_user;
  JobChoice choice;
  bool ended_too = false;
  bool follows_jobs = false;  // a tool looks for its jobs in the partition that it named, wherever they run
  bool forgets_jobs = false;  // a tool polls its job until squeue fails

  bool admits(const nlohmann::json& job) const {
    const auto in = [](const std::set<std::string>& set, const std::string& value) {
      return set.empty() || set.contains(value);
    };
    const auto asked = list_of(object_of(job, "request"), "pools");
    const bool asked_for_pool =
        follows_jobs && std::any_of(asked.begin(), asked.end(), [&](const auto& pool) { return in(pools, pool); });
    const auto user = text_of(job, "user");
    return in(users, user) && (not_user.empty() || user != not_user) && in(names, text_of(job, "name")) &&
           (asked_for_pool || in(pools, pool_of(job))) && in(states, text_of(job, "state")) && choice.admits(job);
  }
};

Status read_states(const Args& args, Wanted& wanted) {
  if (args.has("steps")) return success();
  if (args.has("start") && !args.has("states")) wanted.states = {"PENDING"};
  bool is_any = false;
  for (const auto& word : listed(args, "states")) {
    const auto state = full_state(word);
    is_any = is_any || in_capitals(word) == "ALL";
    if (state.empty() && in_capitals(word) != "ALL") return no_state(in_capitals(word));
    wanted.states.emplace(state);
    constexpr std::string_view live[] = {"PENDING", "CONFIGURING", "RUNNING", "COMPLETING", "UNKNOWN"};
    wanted.ended_too = wanted.ended_too || std::find(std::begin(live), std::end(live), state) == std::end(live);
  }
  if (is_any) wanted.states.clear();
  return success();
}

Status read_jobs(const Args& args, Wanted& wanted) {
  if (const auto list = args.last("jobs"); list && *list != no_value) {
    wanted.jobs = split(*list, ',');
    if (wanted.jobs.empty()) wanted.jobs.emplace_back();
  }
  if (args.last("steps").value_or(no_value) != no_value) wanted.steps = listed(args, "steps");
  if (wanted.jobs.empty()) {
    for (const auto& step : wanted.steps) wanted.jobs.push_back(step.substr(0, step.find('.')));
  }
  return check_jobs(wanted.jobs);
}

Result<Wanted> wanted_of(Context& context, const Args& args) {
  auto choice = JobChoice::of(context.daemon, args, context.has_slurms_name);
  if (!choice) return choice.error();
  Wanted wanted;
  wanted.choice = std::move(*choice);
  wanted.follows_jobs = wanted.forgets_jobs = context.has_slurms_name;
  for (const auto& user : listed(args, "user")) wanted.users.insert(name_of_user(user));
  if (args.has("me")) wanted.users = {user_name_at(context.daemon)};
  if (args.has("notme")) wanted.not_user = user_name_at(context.daemon);
  wanted.names = listed(args, "name");
  wanted.pools = listed(args, "partition");
  if (auto read = read_jobs(args, wanted); !read) return read.error();
  if (auto read = read_states(args, wanted); !read) return read.error();
  return wanted;
}

// Slurm forgets a job after MinJobAge. An array is over when its last task is.
Status check_remembered(Daemon& daemon, const std::string& id) {
  constexpr double min_job_age_s = 300;
  const auto job = read_json(daemon, "/v1/jobs/" + escape(id));
  if (!job || object_of(*job, "outcome").empty() || !flag_of(*job, "outputs_home")) return success();
  const auto ended = parse_utc(text_of(*job, "ended"));
  if (!ended || static_cast<double>(std::time(nullptr)) - *ended < min_job_age_s) return success();
  return not_found("job " + id + " ended more than five minutes ago; sacct lists it");
}

Status add_job(Daemon& daemon, const std::string& id, const Wanted& wanted, std::vector<nlohmann::json>& jobs) {
  const auto live = list_job_or_task(daemon, id, "");
  if (!live) return live.error();
  jobs.insert(jobs.end(), live->begin(), live->end());
  if (live->empty() && wanted.forgets_jobs) {
    if (auto remembered = check_remembered(daemon, id); !remembered) return remembered;
  }
  if (!wanted.ended_too) return success();
  const auto ended = list_job_or_task(daemon, id, "&history=1");
  if (!ended) return ended.error();
  jobs.insert(jobs.end(), ended->begin(), ended->end());
  return success();
}

// Each once, however often it is named.
Result<std::vector<nlohmann::json>> find_jobs(Daemon& daemon, const Wanted& wanted) {
  std::vector<nlohmann::json> jobs;
  for (const auto& id : wanted.jobs) {
    auto added = add_job(daemon, id, wanted, jobs);
    const bool is_unknown = !added && added.error().kind == ErrorKind::not_found;
    if (is_unknown && wanted.jobs.size() == 1 && wanted.steps.empty())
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
  std::set<std::string> seen;
  std::erase_if(jobs, [&](const auto& job) {
    return !wanted.admits(job) || (wanted.jobs.size() > 1 && !seen.insert(text_of(job, "id")).second);
  });
  return jobs;
}

Result<LineFormat> format_of(const Args& args) {
  if (const auto format = args.last("format")) return parse_format(*format);
  if (const auto format = args.last("Format")) return parse_long_format(*format);
  if (args.has("steps")) return parse_format("%.15i %.8j %.9P %.8u %.9M %N");
  if (args.has("start")) return parse_format("%.18i %.9P %.8j %.8u %.2t %.19S %.6D %20Y %R");
  if (args.has("long")) return parse_format("%.18i %.9P %.8j %.8u %.8T %.10M %.9l %.6D %R");
  return parse_format("%.18i %.9P %.8j %.8u %.2t %.10M %.6D %R");
}

void print_job(const Listing<JobRow>& listing, const Args& args, JobRow row) {
  const bool by_task = args.has("array") && text_of(*row.job, "task").empty();
  const auto tasks = by_task ? text_of(*row.job, "array_waiting") : "";
  const auto waiting = tasks.empty() ? Result<ArraySpec>(ArraySpec{}) : parse_array(tasks);
  if (!waiting || waiting->empty()) return print(listing.line(row));
  auto job = *row.job;
  row.job = &job;
  for (const auto task : waiting->tasks) {
    job["task"] = task;
    print(listing.line(row));
  }
}

Status print_jobs(const Context& context, const Args& args, const std::vector<JobRow>& rows) {
  const auto listing = Listing<JobRow>::of(job_columns(), format_of(args));
  if (!listing) return listing.error();
  print_head(context, args, listing->header());
  const auto* usual = !context.has_slurms_name ? "" : args.has("start") ? "S" : "P,t";
  for (const auto line : listing->order(rows, args.last("sort").value_or(usual))) print_job(*listing, args, rows[line]);
  return success();
}

Status print_steps(Context& context, const Args& args, const Wanted& wanted, const std::vector<JobRow>& jobs) {
  const auto listing = Listing<StepRow>::of(step_columns(), format_of(args));
  if (!listing) return listing.error();
  std::vector<StepRow> rows;
  for (const auto& job : jobs) {
    const auto steps = steps_of(context.daemon, job, wanted.steps);
    if (!steps) return steps.error();
    rows.insert(rows.end(), steps->begin(), steps->end());
  }
  print_head(context, args, listing->header());
  for (const auto line : listing->order(rows, args.last("sort").value_or("P"))) print(listing->line(rows[line]));
  return success();
}

Status print_queue(Context& context, const Args& args, const Wanted& wanted) {
  const auto jobs = find_jobs(context.daemon, wanted);
  if (!jobs) return jobs.error();
  if (args.has("json")) return print(nlohmann::json{{"jobs", *jobs}}.dump() + "\n"), success();
  std::vector<JobRow> rows;
  rows.reserve(jobs->size());
  for (const auto& job : *jobs)
    rows.push_back({.job = &job, .is_strict = context.has_slurms_name, .converts = !args.has("noconvert")});
  return args.has("steps") ? print_steps(context, args, wanted, rows) : print_jobs(context, args, rows);
}

}  // namespace

Outcome alias_squeue(Context& context, const Args& given) {
  // As in "squeue -j -l 1042".
  auto args = given;
  const auto list =
      std::find_if(args.given.rbegin(), args.given.rend(), [](auto& each) { return each.second == no_value; });
  if (list != args.given.rend() && args.words.size() == 1) {
    list->second = args.words.front();
  } else if (!args.words.empty()) {
    return usage_error("unexpected argument '" + args.words.front() + "'");
  }
  const auto wanted = wanted_of(context, args);
  if (!wanted) return wanted.error();
  return iterate(args, [&] { return print_queue(context, args, *wanted); });
}

}  // namespace hansa::client
