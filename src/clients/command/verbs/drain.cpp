#include <algorithm>
#include <chrono>
#include <ctime>
#include <optional>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/closing.hpp"
#include "src/clients/command/verbs/maintenance_text.hpp"
#include "src/clients/command/verbs/older_daemon.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

// A time of the command line, in milliseconds since 1970; 0 when it was not given.
Result<std::int64_t> moment_of(const Args& args, const char* option, std::int64_t after_s) {
  const auto given = args.last(option);
  if (!given) return std::int64_t{0};
  const auto moment = parse_moment(*given, after_s);
  if (!moment) return usage_error("--" + std::string(option) + ": " + moment.error().text);
  if (*moment <= after_s) {
    return usage_error(tr("--{}: {} is not later than {}", option, show_moment(static_cast<double>(*moment)),
                          show_moment(static_cast<double>(after_s))));
  }
  return 1000 * *moment;
}

Status ask_to_drain(Daemon& daemon, const Args& args, nlohmann::ordered_json order) {
  const auto reason = args.last("reason");
  // An older daemon takes a reason only for cancelling guests.
  const auto older = reason ? version_before_0_6(daemon) : std::nullopt;
  if (older && !args.has("cancel-guests")) {
    return refusal(
        tr("the daemon has the older version {}, which keeps no reason for a drain, so nothing was changed: "
           "leave out --reason, or upgrade the daemon",
           *older));
  }
  if (reason && !older) order["reason"] = *reason;
  const auto reply = daemon.ask({.method = "POST", .target = "/v1/site/drain", .json = &order});
  return reply ? success() : Status(reply.error());
}

// --until counts from the drain's beginning: "03:00" is the next 03:00 after it, and "+2h" is two hours after it.
Status order_drain(Daemon& daemon, const Args& args) {
  const auto now_s = static_cast<std::int64_t>(std::time(nullptr));
  const auto at = moment_of(args, "at", now_s);
  if (!at) return at.error();
  const auto until = moment_of(args, "until", *at > 0 ? *at / 1000 : now_s);
  if (!until) return until.error();
  auto when = nlohmann::ordered_json::object();
  if (*at > 0) when["at_ms"] = *at;
  if (*until > 0) when["until_ms"] = *until;
  if (auto done = ask_to_drain(daemon, args, when); !done || when.empty() || args.has("json")) return done;
  const auto text_of_ms = [](std::int64_t ms) { return show_moment(static_cast<double>(ms) / 1000); };
  print((*at > 0 ? tr("the site is drained from {}", text_of_ms(*at)) : tr("the site is drained now")) +
        (*until > 0 ? tr(" until {}", text_of_ms(*until)) : tr(" until hansa resume")) + "\n");
  return success();
}

void tell_own_runs(Daemon& daemon) {
  const auto jobs = list_jobs(daemon, {{.source = JobSource::own, .states = {"RUNNING"}}, "host,origin"});
  const auto is_here = [](const nlohmann::json& job) { return text_of(job, "host") == text_of(job, "origin"); };
  if (const auto count = jobs ? std::count_if(jobs->begin(), jobs->end(), is_here) : 0; count > 0)
    complain(tr("jobs of this site that still run here: {}; hansa queue lists them", std::to_string(count)));
}

// The runs that this site has passed on as a centre, and that have not ended.
Result<double> count_passed_runs(Daemon& daemon) {
  const auto sites = read_json(daemon, "/v1/sites");
  if (!sites) return sites.error();
  for (const auto& site : list_of(*sites, "sites")) {
    const auto passed = object_of(site, "passed");
    if (flag_of(site, "self")) return number_of(passed, "outward_open") + number_of(passed, "inward_open");
  }
  return 0.0;
}

// The site's status counts only runs that hold nodes. So also look for jobs that fetch inputs or store results.
Result<double> count_jobs_at_work(Daemon& daemon, const nlohmann::json& status) {
  if (const auto runs = number_of(status, "runs_here"); runs > 0) return runs;
  const JobSelector here{.states = {"CONFIGURING", "RUNNING", "COMPLETING"}, .hosts = {text_of(status, "site")}};
  const auto jobs = list_jobs(daemon, {here, "id"});
  if (!jobs) return jobs.error();
  if (jobs->empty()) return count_passed_runs(daemon);
  return static_cast<double>(jobs->size());
}

// A job that Slurm holds back may never start, so the operator must learn which jobs to look at.
void name_awaited_jobs(Daemon& daemon, const std::string& site) {
  constexpr std::size_t named_max = 10;
  const JobSelector here{.states = {"PENDING", "CONFIGURING", "RUNNING", "COMPLETING"}, .hosts = {site}};
  const auto jobs = list_jobs(daemon, {here, "id,state", named_max + 1});
  if (!jobs) return;
  std::string names;
  std::size_t count = 0;
  for (const auto& job : *jobs) {
    if (++count > named_max) break;
    names += (names.empty() ? "" : ", ") + text_of(job, "id") + " (" + text_of(job, "state") + ")";
  }
  if (count > 0)
    complain(tr("jobs that must end first, or be cancelled: {}", names + (count > named_max ? ", …" : "")));
}

Status wait_until_nothing_runs(Daemon& daemon) {
  flush_output();
  for (bool is_first = true;; is_first = false) {
    const auto reply = ask_for_news(daemon, "/v1/status", "");
    const auto status = reply ? parse_answer(reply->body) : Result<nlohmann::json>(reply.error());
    if (!status) return status.error();
    if (!flag_of(*status, "draining")) return refusal(tr("the drain has ended, so the site starts jobs again"));
    const auto count = count_jobs_at_work(daemon, *status);
    if (!count && count.error().kind != ErrorKind::unreachable) return count.error();
    if (count && *count == 0) return success();
    if (is_first) {
      complain(tr("waiting until no job runs here; the site stays drained if you interrupt this"));
      name_awaited_jobs(daemon, text_of(*status, "site"));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
}

Outcome finish_drain_as_json(Daemon& daemon, const Args& args) {
  auto cancelled = cancel_guests_if_asked(daemon, args);
  if (!cancelled) return cancelled.error();
  if (auto idle = args.has("wait") ? wait_until_nothing_runs(daemon) : success(); !idle) return idle.error();
  return print_site_state(daemon, *cancelled, nlohmann::json::object());
}

void tell_windows_left(Daemon& daemon) {
  const auto status = read_json(daemon, "/v1/status");
  if (!status) return;
  for (const auto& window : list_of(*status, "maintenance_windows"))
    print(tr("maintenance is still planned from {}", window_text(window)) + "\n");
}

}  // namespace

Outcome run_drain(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  for (const auto* now_only : {"cancel-guests", "wait"}) {
    if (args.has("at") && args.has(now_only)) return usage_error(tr("give either --{} or --at, not both", now_only));
  }
  if (auto drained = order_drain(context.daemon, args); !drained) return drained.error();
  if (args.has("json")) return finish_drain_as_json(context.daemon, args);
  if (args.has("at")) return 0;
  tell_own_runs(context.daemon);
  const auto until = args.last("until");
  auto closed = after_closing(context.daemon, args, "",
                              advice_while_connected(until ? "drain --until '" + *until + "'" : "drain"));
  if (!closed || !args.has("wait")) return closed;
  if (auto idle = wait_until_nothing_runs(context.daemon); !idle) return idle.error();
  print(tr("no job runs at this site") + "\n");
  return 0;
}

Outcome run_resume(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  const auto reply = context.daemon.ask({.method = "POST", .target = "/v1/site/resume"});
  const auto answer = reply ? parse_answer(reply->body) : Result<nlohmann::json>(reply.error());
  if (!answer) return answer.error();
  const auto cancelled = answer->value("cancelled_window", nlohmann::json());
  if (args.has("json"))
    return print_site_state(context.daemon, nlohmann::json::array(), {{"cancelled_window", cancelled}});
  if (cancelled.is_object())
    print(tr("the site was not drained, so this cancelled the maintenance planned from {}", window_text(cancelled)) +
          "\n");
  tell_windows_left(context.daemon);
  return 0;
}

}  // namespace hansa::client
