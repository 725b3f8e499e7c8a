// cancel, hold, release, rerun, discard; site forget.
#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/clients/command/jobs/cancel_jobs.hpp"
#include "src/clients/command/jobs/guests.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_wait.hpp"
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
template <class Job, class Act>
Outcome on_each(Context& context, const std::vector<Job>& jobs, Act act_on_one) {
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

template <class Act>
Outcome on_all(Context& context, const std::vector<std::string>& jobs, const char* act, Act act_on_one) {
  if (jobs.empty()) return usage_error(tr("name the jobs, as in hansa {} wujiang-1042", act));
  if (auto named = check_jobs(jobs); !named) return named.error();
  return on_each(context, jobs, act_on_one);
}

Outcome act_on_all(Context& context, const std::vector<std::string>& jobs, const char* act) {
  return on_all(context, jobs, act, [act](Daemon& daemon, const std::string& job) { return act_on(daemon, job, act); });
}

Status rerun_one(Daemon& daemon, const std::string& job, nlohmann::json& done) {
  const auto reply =
      daemon.ask({.method = "POST", .target = "/v1/jobs/" + escape(job) + "/rerun", .idempotency_key = random_key()});
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  const auto made = text_of(*answer, "new_job");
  if (!made.empty()) print("Submitted batch job " + made + "\n");
  done.push_back({{"job", job}, {"new_job", made.empty() ? nlohmann::json() : nlohmann::json(made)}});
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
  const auto tasks = tasks_of(daemon, *job);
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

Outcome cancel_matching_guests(Daemon& daemon, const Args& args, const Cancellation& how,
                               std::vector<std::string>& cancelled) {
  const auto filters = filters_of(args);
  if (!filters) return filters.error();
  const auto guests = list_guests(daemon, "", *filters);
  if (!guests) return guests.error();
  if (guests->empty()) return refusal(tr("no pending or running job matches"));
  const auto done = cancel_guests(daemon, *guests, how);
  if (!done) return done.error();
  for (const auto& guest : *guests) cancelled.push_back(text_of(guest, "id"));
  warn_of_absent(daemon, origins_of(*guests));
  return 0;
}

Outcome cancel_named(Context& context, const std::vector<std::string>& jobs, const std::string& reason,
                     std::vector<std::string>& cancelled) {
  std::set<std::string> origins;
  auto outcome = on_all(context, jobs, "cancel", [&](Daemon& daemon, const std::string& job) {
    auto done = cancel(daemon, {job, "", reason});
    if (done) cancelled.push_back(job);
    if (const auto dash = job.rfind('-'); done && dash != std::string::npos) origins.insert(job.substr(0, dash));
    return done;
  });
  warn_of_absent(context.daemon, origins);
  return outcome;
}

Error nothing_matches(Daemon& daemon, const Args& args) {
  const auto filters = filters_of(args);
  if (!filters) return filters.error();
  const auto guests = list_guests(daemon, "", *filters);
  if (!guests || guests->empty()) return refusal(tr("no pending or running job matches"));
  return refusal(tr("no pending or running job matches, except guests: an operator cancels those with --guests"));
}

Outcome cancel_matching(Context& context, const Args& args, const std::string& reason,
                        std::vector<std::string>& cancelled) {
  if (!args.words.empty()) return usage_error(tr("give either ids of jobs or filters, not both"));
  const auto filter = job_filter(args);
  if (!filter) return filter.error();
  if (args.has("guests"))
    return cancel_matching_guests(context.daemon, args, {.states = filter->states, .reason = reason}, cancelled);
  const auto found = matching(context.daemon, "", *filter);
  if (!found) return found.error();
  if (found->empty()) return nothing_matches(context.daemon, args);
  return on_each(context, *found, [&](Daemon& daemon, const Cancellation& each) {
    auto done = cancel(daemon, {each.job, each.states, reason});
    if (done) cancelled.push_back(each.job);
    return done;
  });
}

}  // namespace

Outcome run_cancel(Context& context, const Args& args) {
  const auto is_filter = [](const auto& option) { return option.first != "reason" && option.first != "json"; };
  const auto reason = args.last("reason").value_or("");
  std::vector<std::string> cancelled;
  auto outcome = std::ranges::any_of(args.given, is_filter) ? cancel_matching(context, args, reason, cancelled)
                                                            : cancel_named(context, args.words, reason, cancelled);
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
  auto outcome = on_all(context, args.words, "rerun",
                        [&](Daemon& daemon, const std::string& job) { return rerun_one(daemon, job, done); });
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
