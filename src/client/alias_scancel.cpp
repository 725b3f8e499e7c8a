#include "hansa/types/job.hpp"
#include "src/client/aliases.hpp"
#include "src/client/cancel_jobs.hpp"
#include "src/client/formats.hpp"
#include "src/client/job_list.hpp"
#include "src/client/times.hpp"

namespace hansa::client {
namespace {

// "1042_[1-3,7]" names tasks; every other word one job.
Result<std::vector<std::string>> jobs_of_word(const std::string& word) {
  const auto bracket = word.find("_[");
  if (bracket == std::string::npos) return std::vector<std::string>{word};
  if (!word.ends_with(']')) return usage_error("'" + word + "' is not a job: write tasks as in 1042_[1-5]");
  const auto tasks = parse_array(word.substr(bracket + 2, word.size() - bracket - 3));
  if (!tasks) return tasks.error();
  std::vector<std::string> jobs;
  for (const auto task : tasks->tasks) jobs.push_back(word.substr(0, bracket) + "_" + std::to_string(task));
  return jobs;
}

// Of --me and --user the first counts. PENDING is all that does not run yet, as in Slurm.
Result<JobFilter> filter_of(const Args& args) {
  for (const auto* unknown : {"account", "clusters", "interactive", "qos", "reservation", "nodelist", "wckey"}) {
    if (args.has(unknown) && (args.words.empty() || std::string_view(unknown) != "clusters"))
      return usage_error("--" + std::string(unknown) +
                         " is not supported: select jobs by --user, --name, --partition or --state");
  }
  auto filter = job_filter(args);
  if (!filter) return filter;
  if (args.has("me")) filter->user = user_name();
  if (("," + filter->states + ",").find(",PENDING,") != std::string::npos) filter->states += ",CONFIGURING";
  return filter;
}

Result<std::vector<std::string>> named_jobs(const Args& args) {
  std::vector<std::string> jobs;
  for (const auto& word : args.words) {
    const auto named = jobs_of_word(word);
    if (!named) return named.error();
    jobs.insert(jobs.end(), named->begin(), named->end());
  }
  if (auto named = check_jobs(jobs); !named) return named.error();
  return jobs;
}

// Goes on after an error, which it tells, unless the daemon is away. A job that has ended is none, as in Slurm.
class Canceller {
 public:
  Canceller(Context& context, const Args& args)
      : daemon_(context.daemon), quiet_(args.has("quiet")), verbose_(args.has("verbose")) {}

  // An empty job stands for all that meet the filter.
  Status run(const std::string& job, const JobFilter& filter) {
    if (filter.empty()) return cancel_one({.job = job, .states = live_states});
    const auto found = matching(daemon_, job, filter);
    if (!found) return job.empty() ? Status(found.error()) : note(job, found.error());
    for (const auto& each : *found) {
      if (auto done = cancel_one(each); !done) return done;
    }
    return success();
  }
  bool failed() const { return failed_; }

 private:
  Status cancel_one(const Cancellation& what) {
    if (verbose_) complain("Terminating job " + what.job);
    const auto done = cancel(daemon_, what);
    return done ? success() : note(what.job, done.error());
  }

  Status note(const std::string& job, const Error& error) {
    if (error.kind == ErrorKind::unreachable) return error;
    if (!quiet_) complain("error: Kill job error on job id " + job + ": " + error.text);
    failed_ = true;
    return success();
  }

  Daemon& daemon_;
  bool quiet_, verbose_;
  bool failed_ = false;
};

}  // namespace

Outcome alias_scancel(Context& context, const Args& args) {
  const auto signal = args.last("signal").value_or("TERM");
  const auto plain = signal.starts_with("SIG") ? signal.substr(3) : signal;
  if (plain != "TERM" && plain != "KILL" && plain != "15" && plain != "9")
    return usage_error("signal " + signal + " is not supported: use TERM or KILL, which end the job");
  auto jobs = named_jobs(args);
  if (!jobs) return jobs.error();
  const auto filter = filter_of(args);
  if (!filter) return filter.error();
  if (jobs->empty() && filter->empty()) return usage_error("No job identification provided");
  if (jobs->empty()) jobs->emplace_back();
  Canceller canceller(context, args);
  for (const auto& job : *jobs) {
    if (auto done = canceller.run(job, *filter); !done) return done.error();
  }
  return canceller.failed() ? 1 : 0;
}

}  // namespace hansa::client
