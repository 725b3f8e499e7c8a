#include <algorithm>
#include <csignal>
#include <iostream>

#include "hansa/types/job.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/api/job_options/sbatch_values.hpp"
#include "src/api/json/selector_query.hpp"
#include "src/clients/command/jobs/cancel_jobs.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/slurm/column_fields.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/squeue_filter.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {
namespace {

struct Target {
  std::string job;   // empty: all that meet the filter
  std::string step;  // a number or "batch"; empty: the job as a whole
};

// "1042_[1-3,7]" names tasks, "1042_*" all of them, "1042.0" a step.
Status add_targets(const std::string& word, std::vector<Target>& targets) {
  const auto dot = std::min(word.find('.', word.find_first_of("0123456789")), word.size());
  const auto step = dot < word.size() ? word.substr(dot + 1) : "";
  if (dot < word.size() && step != "batch" && !parse_count(step))
    return usage_error("'" + word + "' is not a step: write it as in 1042.0 or 1042.batch");
  auto job = word.substr(0, dot);
  if (job.ends_with("_*")) job.resize(job.size() - 2);
  const auto bracket = job.find("_[");
  if (bracket == std::string::npos) return targets.push_back({job, step}), check_jobs({job});
  if (!job.ends_with(']')) return usage_error("'" + word + "' is not a job: write tasks as in 1042_[1-5]");
  const auto tasks = parse_array(job.substr(bracket + 2, job.size() - bracket - 3));
  if (!tasks) return tasks.error();
  for (const auto task : tasks->tasks) targets.push_back({job.substr(0, bracket + 1) + std::to_string(task), step});
  return check_jobs({job.substr(0, bracket) + "_0"});
}

// Commas part them as blanks do, except within brackets.
Result<std::vector<Target>> targets_of(const Args& args) {
  std::vector<Target> targets;
  for (const auto& word : args.words) {
    std::vector<std::string> items(1);
    for (const char c : word) {
      const bool parts =
          c == ',' && (items.back().find('[') == std::string::npos || items.back().find(']') != std::string::npos);
      if (parts) items.emplace_back();
      if (!parts) items.back() += c;
    }
    if (items.size() > 1) std::erase(items, "");
    for (const auto& item : items) {
      if (auto added = add_targets(item, targets); !added) return added.error();
    }
  }
  return targets;
}

// PENDING is all that does not run yet, as in Slurm. A site alone names no jobs, and does not narrow named ones.
Result<JobSelector> filter_of(Context& context, const Args& args) {
  for (const std::string option : {"account", "nodelist", "qos", "reservation", "wckey"}) {
    if (args.last(option) == "") return usage_error("--" + option + " is empty: give a value, or leave the option out");
  }
  auto filter = selector_of(args);
  if (!filter) return filter;
  for (auto& user : filter->users) user = name_of_user(user);
  if (args.has("me")) filter->users = {user_name_at(context.daemon)};
  if (std::ranges::count(filter->states, "PENDING") > 0) filter->states.emplace_back("CONFIGURING");
  auto shared = args;
  if (!args.words.empty()) std::erase_if(shared.given, [](const auto& each) { return each.first == "clusters"; });
  if (auto read = read_shared_criteria(context.daemon, shared, *filter); !read) return read.error();
  if (*filter == JobSelector{.sites = filter->sites}) filter->sites.clear();
  return filter;
}

bool is_confirmed(const nlohmann::json& job, bool ends, const std::string& step) {
  while (true) {
    print(std::string(ends ? "Cancel " : "Signal ") + (step.empty() ? "job_id=" : "step_id=") + slurm_shown_id(job) +
          (step.empty() ? "" : "." + step) + " name=" + harmless(text_of(job, "name")) + " partition=" + pool_of(job) +
          " [y/n]? ");
    flush_output();
    std::string answer;
    if (!std::getline(std::cin, answer) || in_capitals(answer).starts_with('N')) return false;
    if (in_capitals(answer).starts_with('Y')) return true;
  }
}

// Goes on after an error, which it tells, unless the daemon is away. A job that has ended is none, as in Slurm.
class Canceller {
 public:
  // `signal` is 0 where none is named.
  Canceller(Context& context, const Args& args, int signal, JobSelector filter)
      : context_(context), args_(args), signal_(signal), filter_(std::move(filter)) {}

  // The jobs that end without a question are cancelled together.
  Status run(const std::vector<Target>& targets) {
    auto together = filter_;
    bool has_some = false;
    for (const auto& target : targets) {
      if (ends_job(target) && !args_.has("interactive")) {
        has_some = true;
        if (!target.job.empty()) together.jobs.push_back(*gateway::parse_job_word(target.job));
      } else if (auto done = run_singly(target); !done) {
        return done;
      }
    }
    if (filter_ == JobSelector{}) together.states = live_states();
    return has_some ? cancel_together(together) : success();
  }
  bool failed() const { return failed_; }

 private:
  Status cancel_together(const JobSelector& selector) {
    const auto cancelled = cancel_selected(context_.daemon, selector);
    if (!cancelled) return cancelled.error();
    for (const auto& job : cancelled->done) tell(job, success());
    for (const auto& [job, error] : cancelled->failed) tell(job, error);
    return success();
  }

  Status run_singly(const Target& target) {
    const bool ends = ends_job(target);
    auto jobs = list_target(target);
    if (!jobs) return target.job.empty() ? Status(jobs.error()) : note(target.job, jobs.error());
    auto& chosen = jobs->get_ref<nlohmann::json::array_t&>();
    if (!ends) std::erase_if(chosen, [](const auto& job) { return slurm_state_of(job) != "RUNNING"; });
    if (!ends && chosen.empty() && filter_ == JobSelector{}) return note(target.job, refusal("the job does not run"));
    if (args_.has("interactive"))
      std::erase_if(chosen, [&](const auto& job) { return !is_confirmed(job, ends || signal_ == 0, target.step); });
    return ends ? cancel_each(*jobs) : signal_each(*jobs, target.step);
  }

  Result<nlohmann::json> list_target(const Target& target) const {
    JobQuery query{filter_, fields_of_squeue({"Name", "Partition", "State"}, fields_to_cancel)};
    query.selector.source = JobSource::own;
    if (target.job.empty()) return list_jobs(context_.daemon, query);
    auto jobs = nlohmann::json::array();
    const auto listed =
        for_named_jobs(context_.daemon, target.job, query, [&](const auto& job) { jobs.push_back(job); });
    return listed ? Result<nlohmann::json>(std::move(jobs)) : listed.error();
  }

  // In Slurm TERM is a signal like others; hansa-scancel has always ended the job for it.
  bool ends_job(const Target& target) const {
    if (!target.step.empty() && target.step != "batch") return false;
    return signal_ == 0 || signal_ == SIGKILL ||
           (signal_ == SIGTERM && !context_.has_slurms_name && target.step.empty());
  }

  Status cancel_each(const nlohmann::json& jobs) {
    const auto found = cancellations_of(context_.daemon, jobs, filter_, false);
    if (!found) return found.error();
    for (const auto& each : *found) {
      auto done = cancel(context_.daemon, each);
      if (!done && done.error().kind == ErrorKind::unreachable) return done;
      tell(each.job, done);
    }
    return success();
  }

  void tell(const std::string& job, const Status& cancelled) {
    if (args_.has("verbose")) complain("Terminating job " + job);
    if (cancelled || (cancelled.error().kind == ErrorKind::not_found && passes_over_unknown_jobs())) return;
    (void)note(job, cancelled.error());
  }

  // As Slurm does, which has forgotten most jobs that have ended. Where others' jobs are hidden, it may be one of
  // these.
  bool passes_over_unknown_jobs() {
    if (!context_.has_slurms_name) return false;
    const auto me = read_json(context_.daemon, "/v1/me");
    return me && text_of(*me, "sees") == "all";
  }

  Status signal_each(const nlohmann::json& jobs, const std::string& step) {
    for (const auto& job : jobs) {
      if (auto done = signal_one(text_of(job, "id"), step); !done) return done;
    }
    return success();
  }

  Status signal_one(const std::string& job, const std::string& step) {
    const auto number = std::to_string(signal_ == 0 ? SIGKILL : signal_);
    const auto* whole = args_.has("full") ? "all" : args_.has("batch") ? "script" : "steps";
    const auto to = step.empty() ? whole : step == "batch" ? "script" : step;
    if (args_.has("verbose")) complain("Signal " + number + " to job " + job + (step.empty() ? "" : "." + step));
    const auto reply = context_.daemon.ask(
        {.method = "POST", .target = "/v1/jobs/" + escape(job) + "/signal?signal=" + number + "&to=" + to});
    return reply ? success() : note(job, reply.error());
  }

  Status note(const std::string& job, const Error& error) {
    if (error.kind == ErrorKind::unreachable) return error;
    if (!args_.has("quiet")) complain("error: Kill job error on job id " + job + ": " + error.text);
    failed_ = true;
    return success();
  }

  Context& context_;
  const Args& args_;
  int signal_;
  JobSelector filter_;
  bool failed_ = false;
};

}  // namespace

Outcome alias_scancel(Context& context, const Args& args) {
  const auto signal = args.last("signal");
  if (signal && signal_number(*signal) < 1) return usage_error("Unknown job signal: " + *signal);
  if (args.has("sibling")) return refusal("a job has no siblings here: it is at one site at a time");
  auto targets = targets_of(args);
  if (!targets) return targets.error();
  const auto filter = filter_of(context, args);
  if (!filter) return filter.error();
  if (targets->empty() && (*filter == JobSelector{} || !args.words.empty()))
    return usage_error("No job identification provided");
  if (targets->empty()) targets->emplace_back();
  Canceller canceller(context, args, signal ? signal_number(*signal) : 0, *filter);
  if (auto done = canceller.run(*targets); !done) return done.error();
  return canceller.failed() ? 1 : 0;
}

}  // namespace hansa::client
