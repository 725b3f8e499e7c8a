#include <algorithm>
#include <ctime>
#include <deque>
#include <set>

#include "hansa/types/job.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/cancel_jobs.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/slurm/column_fields.hpp"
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
  JobSelector selector{.source = JobSource::own};
  std::vector<std::string> jobs;
  std::set<std::string> steps;
  bool ended_too = false;
  bool forgets_jobs = false;  // a tool polls its job until squeue fails
};

Status read_states(const Args& args, Wanted& wanted) {
  if (args.has("steps")) return success();
  auto& states = wanted.selector.states;
  if (args.has("start") && !args.has("states")) states = {"PENDING"};
  bool is_any = false;
  for (const auto& word : listed(args, "states")) {
    const auto state = full_state(word);
    is_any = is_any || in_capitals(word) == "ALL";
    if (state.empty() && in_capitals(word) != "ALL") return no_state(in_capitals(word));
    states.emplace_back(state);
    wanted.ended_too = wanted.ended_too || std::ranges::count(live_states(), state) == 0;
  }
  if (is_any) states.clear();
  return success();
}

Status read_jobs(const Args& args, Wanted& wanted) {
  if (const auto list = args.last("jobs"); list && *list != no_value) {
    wanted.jobs = split(*list, ',');
    if (wanted.jobs.empty()) wanted.jobs.emplace_back();
  }
  if (args.last("steps").value_or(no_value) != no_value)
    std::ranges::copy(listed(args, "steps"), std::inserter(wanted.steps, wanted.steps.end()));
  if (wanted.jobs.empty()) {
    for (const auto& step : wanted.steps) wanted.jobs.push_back(step.substr(0, step.find('.')));
  }
  return check_jobs(wanted.jobs);
}

Result<Wanted> wanted_of(Context& context, const Args& args) {
  Wanted wanted;
  auto& selector = wanted.selector;
  if (auto read = read_shared_criteria(context.daemon, args, selector); !read) return read.error();
  // A tool looks for its jobs at the site and in the partition that it named, wherever they run.
  selector.as_submitted = wanted.forgets_jobs = context.has_slurms_name;
  selector.users = args.has("me") ? JobSelector::Words{user_name_at(context.daemon)} : listed_users(args, "user");
  if (args.has("notme")) selector.other_than_users = {user_name_at(context.daemon)};
  selector.names = listed(args, "name");
  selector.pools = listed(args, "partition");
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

Status for_jobs_of(Daemon& daemon, const std::string& id, const Wanted& wanted, JobQuery query,
                   const JobVisitor& visit) {
  const auto walk = [&](const JobVisitor& each) {
    return id.empty() ? for_each_job(daemon, query, each) : for_named_jobs(daemon, id, query, each);
  };
  bool lives = false;
  auto walked = walk([&](nlohmann::json& job) {
    lives = true;
    visit(job);
  });
  if (walked && !id.empty() && !lives && wanted.forgets_jobs) walked = check_remembered(daemon, id);
  query.selector.phase = JobPhase::ended;
  return walked && wanted.ended_too ? walk(visit) : walked;
}

// Each once, however often it is named.
Status find_jobs(Daemon& daemon, const Wanted& wanted, const std::string& fields, const JobVisitor& visit) {
  if (wanted.jobs.empty()) return for_jobs_of(daemon, "", wanted, {wanted.selector, fields}, visit);
  std::set<JobId> seen;
  for (const auto& id : wanted.jobs) {
    auto walked = for_jobs_of(daemon, id, wanted, {wanted.selector, fields}, [&](nlohmann::json& job) {
      if (seen.insert(id_of(job)).second) visit(job);
    });
    const bool is_unknown = !walked && walked.error().kind == ErrorKind::not_found;
    if (is_unknown && wanted.jobs.size() == 1 && wanted.steps.empty())
      return invalid_job(walked.error());  // of several, squeue shows the others
    if (!walked && !is_unknown) return walked;
  }
  return success();
}

JobRow row_of_job(const Context& context, const Args& args, const nlohmann::json& job) {
  return {.job = &job, .is_strict = context.has_slurms_name, .converts = !args.has("noconvert")};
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

// Lines that need no sorting are printed as their jobs arrive.
Status print_jobs(Context& context, const Args& args, const Wanted& wanted) {
  const auto listing = Listing<JobRow>::of(job_columns(), format_of(args));
  if (!listing) return listing.error();
  const auto sort = args.last("sort").value_or(!context.has_slurms_name ? "" : args.has("start") ? "S" : "P,t");
  const auto fields = fields_of_squeue(listing->names_read(sort), args.has("array") ? "array_waiting" : "");
  auto head = once([&] { print_head(context, args, listing->header()); });
  std::deque<nlohmann::json> jobs;
  std::vector<JobRow> rows;
  auto found = find_jobs(context.daemon, wanted, fields, [&](nlohmann::json& job) {
    if (!sort.empty()) return rows.push_back(row_of_job(context, args, jobs.emplace_back(std::move(job))));
    head();
    print_job(*listing, args, row_of_job(context, args, job));
  });
  if (!found) return found;
  head();
  for (const auto line : listing->order(rows, sort)) print_job(*listing, args, rows[line]);
  return success();
}

Status print_steps(Context& context, const Args& args, const Wanted& wanted) {
  const auto listing = Listing<StepRow>::of(step_columns(), format_of(args));
  if (!listing) return listing.error();
  auto running = wanted;
  running.selector.accounted_states = {"RUNNING"};
  std::vector<nlohmann::json> jobs;
  const auto fields =
      fields_of_squeue({"JobID", "UserName", "Partition", "State", "BatchHost", "MinCpus"}, "id,origin,started");
  auto found = find_jobs(context.daemon, running, fields, [&](nlohmann::json& job) { jobs.push_back(std::move(job)); });
  if (!found) return found;
  std::vector<StepRow> rows;
  for (const auto& job : jobs) {
    const auto steps = steps_of(context.daemon, row_of_job(context, args, job), wanted.steps);
    if (!steps) return steps.error();
    rows.insert(rows.end(), steps->begin(), steps->end());
  }
  print_head(context, args, listing->header());
  for (const auto line : listing->order(rows, args.last("sort").value_or("P"))) print(listing->line(rows[line]));
  return success();
}

Status print_queue(Context& context, const Args& args, const Wanted& wanted) {
  if (args.has("json"))
    return print_jobs_json([&](const JobVisitor& visit) { return find_jobs(context.daemon, wanted, "all", visit); });
  return args.has("steps") ? print_steps(context, args, wanted) : print_jobs(context, args, wanted);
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
