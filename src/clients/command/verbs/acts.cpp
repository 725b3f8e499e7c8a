// cancel, hold, release, rerun, discard; site forget.
#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/api/json/selector_query.hpp"
#include "src/clients/command/jobs/cancel_jobs.hpp"
#include "src/clients/command/jobs/guests.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_wait.hpp"
#include "src/clients/command/jobs/rerun_job.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

Status act_on(Daemon& daemon, const std::string& job, const char* act) {
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/jobs/" + escape(job) + "/" + act});
  return reply ? success() : Status(reply.error());
}

Status release_one(Daemon& daemon, const std::string& job, nlohmann::json& done) {
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/jobs/" + escape(job) + "/release"});
  if (!reply) return reply.error();
  tell_what_still_waits(*reply);
  const auto answer = parse_answer(reply->body);
  done.push_back({{"job", job}, {"still_waits", answer ? list_of(*answer, "still_waits") : nlohmann::json::array()}});
  return success();
}

// Each job is tried; the last error decides the exit code, and the others are said as well.
template <class Act>
Outcome on_all(Context& context, const std::vector<std::string>& jobs, const char* act, Act act_on_one) {
  if (jobs.empty()) return usage_error(tr("name the jobs, as in hansa {} wujiang-1042", act));
  if (auto named = check_jobs(jobs); !named) return named.error();
  std::optional<Error> failed;
  for (const auto& job : jobs) {
    const auto done = act_on_one(context.daemon, job);
    if (done) continue;
    if (done.error().kind == ErrorKind::unreachable) return done.error();
    if (failed) complain(failed->text);
    failed = done.error();
  }
  if (failed) return *failed;
  return 0;
}

Outcome act_on_all(Context& context, const std::vector<std::string>& jobs, const char* act) {
  return on_all(context, jobs, act, [act](Daemon& daemon, const std::string& job) { return act_on(daemon, job, act); });
}

void tell_rerun(const Rerun& rerun, nlohmann::json& done) {
  const auto& made = rerun.new_job;
  if (!made.empty()) print("Submitted batch job " + made + "\n");
  if (rerun.ignores_save)
    remark(
        tr("{} starts from the beginning, not from the checkpoint or the files that {} has left. To go on from "
           "those, cancel it and run hansa rerun --continue {}",
           made, rerun.job, rerun.job));
  done.push_back({{"job", rerun.job}, {"new_job", made.empty() ? nlohmann::json() : nlohmann::json(made)}});
}

Status rerun_one(Daemon& daemon, const std::string& job, nlohmann::json& done) {
  const auto rerun = rerun_from_start(daemon, job);
  if (rerun) tell_rerun(*rerun, done);
  return rerun ? success() : rerun.error();
}

Status continue_one(Daemon& daemon, const std::string& job, nlohmann::json& done) {
  const auto reruns = rerun_from_save(daemon, job);
  if (!reruns) return reruns.error();
  for (const auto& rerun : *reruns) tell_rerun(rerun, done);
  return success();
}

Status discard_results(Daemon& daemon, const std::string& job) {
  const auto reply = daemon.ask({.method = "DELETE", .target = "/v1/jobs/" + escape(job) + "/outputs"});
  return reply ? success() : Status(reply.error());
}

Status discard_job_or_array(Daemon& daemon, const std::string& name) {
  const auto reply = daemon.ask({.target = "/v1/jobs/" + escape(name)});
  if (!reply) return reply.error();
  const auto job = parse_answer(reply->body);
  if (!job) return job.error();
  if (has_run(*job)) return discard_results(daemon, name);
  const auto tasks = tasks_of(daemon, *job, "id,outputs_home");
  if (!tasks) return tasks.error();
  if (tasks->empty()) return discard_results(daemon, name);
  for (const auto& [number, task] : *tasks) {
    if (!flag_of(task, "outputs_home")) continue;
    if (auto done = discard_results(daemon, text_of(task, "id")); !done) return done;
  }
  return success();
}

std::string plural(double count, const char* one, const char* many) {
  return tr(count == 1 ? one : many, std::to_string(static_cast<long long>(count)));
}

void tell_forgotten(const std::string& site, const nlohmann::json& answer) {
  const auto alive = number_of(answer, "runs_perhaps_alive");
  print(tr("{} is forgotten: {} given up there, and {} for it\n", site,
           plural(number_of(answer, "jobs_given_up"), N_("{} job was"), N_("{} jobs were")),
           plural(number_of(answer, "runs_let_go"), N_("{} run of its jobs here no longer waits"),
                  N_("{} runs of its jobs here no longer wait"))));
  if (alive == 0) return;
  complain(
      tr("{} may still be alive at {}, so jobs may run twice; {}", plural(alive, N_("{} run"), N_("{} runs")), site,
         (flag_of(answer, "may_return") ? tr("{} stops them when it answers", site)
                                        : tr("nothing will stop them, because {} is no longer a known peer", site))));
}

Outcome forget_site(Context& context, const Args& args) {
  if (args.words.size() != 2) return usage_error(tr("name one site, as in hansa site forget taihu"));
  const auto& site = args.words[1];
  const auto reply = context.daemon.ask(
      {.method = "POST",
       .target = "/v1/sites/" + escape(site) + "/forget" + (args.has("even-if-alive") ? "?even_if_alive=1" : "")});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  tell_forgotten(site, *answer);
  return 0;
}

Outcome tell_site(Context& context, const std::string& site, const std::string& what) {
  const auto reply = context.daemon.ask({.method = "POST", .target = "/v1/sites/" + escape(site) + "/" + what});
  if (!reply) return reply.error();
  return 0;
}

Result<JobSelector> selector_to_cancel(const Args& args) {
  auto selector = selector_of(args);
  if (!selector) return selector;
  const bool has_filters = *selector != JobSelector{};
  if (has_filters && !args.words.empty()) return usage_error(tr("give either ids of jobs or filters, not both"));
  if (!has_filters && args.words.empty())
    return usage_error(tr("name the jobs, as in hansa {} wujiang-1042", "cancel"));
  for (const auto& word : args.words) {
    const auto name = gateway::parse_job_word(word);
    if (!name) return name.error();
    selector->jobs.push_back(*name);
  }
  return selector;
}

Error nothing_matches(Daemon& daemon, const JobSelector& selector) {
  const auto guests = list_guests(daemon, "", selector);
  if (!guests || guests->empty()) return refusal(tr("no pending or running job matches"));
  return refusal(tr("no pending or running job matches, except guests: an operator cancels those with --guests"));
}

std::set<std::string> origins_in(const std::vector<std::string>& jobs) {
  std::set<std::string> origins;
  for (const auto& job : jobs) {
    if (const auto dash = job.rfind('-'); dash != std::string::npos) origins.insert(job.substr(0, dash));
  }
  return origins;
}

// A host that can't be reached goes on with the job, and charges for it. One such job stands for all.
void warn_of_unreached_hosts(Daemon& daemon, JobSelector selector) {
  selector.states = {"COMPLETING"};
  std::string warning;
  (void)for_each_job(daemon, {.selector = std::move(selector), .fields = "id,next,next_code"}, [&](auto& job) {
    const auto code = text_of(job, "next_code");
    if (warning.empty() && (code == "host_is_cut" || code == "next_cancelled_if_heard"))
      warning = text_of(job, "id") + ": " + text_of(job, "next");
  });
  if (!warning.empty()) complain(warning);
}

// The last error decides the exit code, and the others are said as well.
Outcome cancel_as_asked(Daemon& daemon, const Args& args, std::vector<std::string>& done) {
  const auto selector = selector_to_cancel(args);
  auto cancelled = selector ? cancel_selected(daemon, *selector, args.last("reason").value_or("")) : selector.error();
  if (!cancelled) return cancelled.error();
  done = std::move(cancelled->done);
  const auto& failed = cancelled->failed;
  if (done.empty() && failed.empty()) return nothing_matches(daemon, *selector);
  for (std::size_t i = 0; i + 1 < failed.size(); ++i) complain(failed[i].second.text);
  warn_of_absent(daemon, origins_in(done));
  if (!done.empty()) warn_of_unreached_hosts(daemon, *selector);
  return failed.empty() ? Outcome(0) : failed.back().second;
}

}  // namespace

Outcome run_cancel(Context& context, const Args& args) {
  std::vector<std::string> cancelled;
  auto outcome = cancel_as_asked(context.daemon, args, cancelled);
  if (args.has("json")) print(nlohmann::json{{"cancelled", cancelled}}.dump() + "\n");
  return outcome;
}

Outcome run_hold(Context& context, const Args& args) {
  return act_on_all(context, args.words, "hold");
}
Outcome run_release(Context& context, const Args& args) {
  auto done = nlohmann::json::array();
  auto outcome = on_all(context, args.words, "release",
                        [&](Daemon& daemon, const std::string& job) { return release_one(daemon, job, done); });
  report_json({{"jobs", done}});
  return outcome;
}
Outcome run_rerun(Context& context, const Args& args) {
  auto done = nlohmann::json::array();
  auto outcome = on_all(context, args.words, "rerun", [&](Daemon& daemon, const std::string& job) {
    return args.has("continue") ? continue_one(daemon, job, done) : rerun_one(daemon, job, done);
  });
  report_json({{"jobs", done}});
  return outcome;
}
Outcome run_discard(Context& context, const Args& args) {
  return on_all(context, args.words, "discard", discard_job_or_array);
}
Outcome run_site(Context& context, const Args& args) {
  const auto what = args.words.empty() ? std::string() : args.words.front();
  if (what == "check") return run_site_check(context, args);
  if (what == "forget") return forget_site(context, args);
  if (what == "adopt" && args.words.size() == 2) return tell_site(context, args.words[1], "adopt");
  if (what == "entrust" && args.words.size() == 3) {
    return tell_site(context, args.words[1], "entrust?custodian=" + escape(args.words[2]));
  }
  return usage_error(tr("write check, forget, adopt or entrust, and a site, as in hansa site forget taihu"));
}

}  // namespace hansa::client
