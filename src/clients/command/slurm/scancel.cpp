#include <algorithm>
#include <csignal>
#include <iostream>

#include "hansa/types/job.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/api/job_options/sbatch_values.hpp"
#include "src/clients/command/jobs/cancel_jobs.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/shared/local_users.hpp"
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
Result<JobFilter> filter_of(Context& context, Args args) {
  bool chooses = false;
  for (const std::string option : {"account", "nodelist", "qos", "reservation", "wckey"}) {
    if (args.last(option) == "") return usage_error("--" + option + " is empty: give a value, or leave the option out");
    chooses = chooses || args.has(option);
  }
  auto filter = job_filter(args);
  if (!filter) return filter;
  filter->user = args.has("me") ? user_name_at(context.daemon) : name_of_user(filter->user);
  if (("," + filter->states + ",").find(",PENDING,") != std::string::npos) filter->states += ",CONFIGURING";
  if (!args.words.empty()) std::erase_if(args.given, [](const auto& each) { return each.first == "clusters"; });
  const auto choice = JobChoice::of(context.daemon, args, false);
  if (!choice) return choice.error();
  if (chooses || (args.has("clusters") && !filter->empty()))
    filter->admits = [choice = *choice](const nlohmann::json& job) { return choice.admits(job); };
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
  Canceller(Context& context, const Args& args, int signal) : context_(context), args_(args), signal_(signal) {}

  Status run(const Target& target, const JobFilter& filter) {
    const bool ends = ends_job(target);
    if (ends && filter.empty() && !args_.has("interactive"))
      return cancel_one({.job = target.job, .states = live_states});
    bool runs = false;
    auto narrower = filter;
    if (!ends || args_.has("interactive")) {
      narrower.admits = [&](const nlohmann::json& job) {
        if (!ends && slurm_state_of(job) != "RUNNING") return false;
        runs = true;
        if (filter.admits && !filter.admits(job)) return false;
        return !args_.has("interactive") || is_confirmed(job, ends || signal_ == 0, target.step);
      };
    }
    const auto found = matching(context_.daemon, target.job, narrower);
    if (!found) return target.job.empty() ? Status(found.error()) : note(target.job, found.error());
    if (!ends && !runs && filter.empty()) return note(target.job, refusal("the job does not run"));
    for (const auto& each : *found) {
      if (auto done = ends ? cancel_one(each) : signal_one(each.job, target.step); !done) return done;
    }
    return success();
  }
  bool failed() const { return failed_; }

 private:
  // In Slurm TERM is a signal like others; hansa-scancel has always ended the job for it.
  bool ends_job(const Target& target) const {
    if (!target.step.empty() && target.step != "batch") return false;
    return signal_ == 0 || signal_ == SIGKILL ||
           (signal_ == SIGTERM && !context_.has_slurms_name && target.step.empty());
  }

  Status cancel_one(const Cancellation& what) {
    if (args_.has("verbose")) complain("Terminating job " + what.job);
    const auto done = cancel(context_.daemon, what);
    if (done || (done.error().kind == ErrorKind::not_found && passes_over_unknown_jobs())) return success();
    return note(what.job, done.error());
  }

  // As Slurm does, which has forgotten most jobs that have ended. Where others' jobs are hidden, it may be one of
  // these.
  bool passes_over_unknown_jobs() {
    if (!context_.has_slurms_name) return false;
    const auto me = read_json(context_.daemon, "/v1/me");
    return me && text_of(*me, "sees") == "all";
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
  if (targets->empty() && (filter->empty() || !args.words.empty()))
    return usage_error("No job identification provided");
  if (targets->empty()) targets->emplace_back();
  Canceller canceller(context, args, signal ? signal_number(*signal) : 0);
  for (const auto& target : *targets) {
    if (auto done = canceller.run(target, *filter); !done) return done.error();
  }
  return canceller.failed() ? 1 : 0;
}

}  // namespace hansa::client
