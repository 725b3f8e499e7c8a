// queue, history, job: jobs as tables.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <map>
#include <set>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"
#include "src/clients/command/jobs/anonymous.hpp"
#include "src/clients/command/jobs/checkpoint_text.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_use.hpp"
#include "src/clients/command/jobs/missed_files.hpp"
#include "src/clients/command/jobs/missing_report.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/centre_text.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/listed_period.hpp"
#include "src/clients/command/text/offer_text.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

// What ran counts from its start to its end, or to now.
std::string elapsed_of(const nlohmann::json& job, double now_s) {
  if (job.contains("outcome") && job["outcome"].is_object())
    return format_elapsed(number_of(job["outcome"], "elapsed_s"));
  const auto started = parse_utc(text_of(job, "started"));
  return format_elapsed(started ? now_s - *started : 0);
}

std::string site_of(const nlohmann::json& job) {
  const auto place = place_of_job(job);
  return place.empty() ? "-" : place;
}

// Of a host that is silent it matters since when.
std::string reason_of(const nlohmann::json& job, double now_s) {
  const auto reason = reason_with_progress(job);
  const auto since = parse_utc(text_of(job, "since"));
  if (text_of(job, "state") != "UNKNOWN" || !since) return reason;
  return tr("{} for {}", reason, format_span(std::max(now_s - *since, 0.0)));
}

std::vector<Cell> queue_row(const nlohmann::json& job, double now_s) {
  const auto state = text_of(job, "state");
  const auto reason = reason_of(job, now_s);
  return {text_of(job, "id"),
          text_of(job, "name"),
          text_of(job, "user"),
          Cell(state, colour_of_state(state)),
          reason.empty() ? "-" : reason,
          site_of(job),
          Cell::number(elapsed_of(job, now_s)),
          Cell::number(format_elapsed(number_of(job, "time_limit_s"))),
          text_of(job, "resources")};
}

std::vector<Cell> history_row(const nlohmann::json& job, double now_s) {
  const auto state = text_of(job, "state");
  return {text_of(job, "id"),
          text_of(job, "name"),
          text_of(job, "user"),
          Cell(state, colour_of_state(state)),
          Cell::number(has_run(job) ? text_of(job["outcome"], "exit_code") : "-"),
          site_of(job),
          Cell::number(has_run(job) ? elapsed_of(job, now_s) : "-"),
          show_time(text_of(job, "submitted")),
          show_time(text_of(job, "ended")),
          text_of(job, "reason").empty() ? "-" : text_of(job, "reason")};
}

// A site without prices has no such column.
void add_cost_column(Table& table, const std::vector<std::string>& costs) {
  if (std::ranges::all_of(costs, &std::string::empty)) return;
  if (!table.header.empty()) table.header.emplace_back(N_("COST"));
  for (std::size_t i = 0; i < costs.size(); ++i)
    table.rows[i].push_back(Cell::number(costs[i].empty() ? "-" : costs[i]));
}

struct ListForm {
  JobPhase phase;
  std::vector<std::string> header;
  const char* fields;  // that `row` reads
  std::vector<Cell> (*row)(const nlohmann::json& job, double now_s);
};

// A job belongs to the period in which it ended.
Result<JobQuery> query_of_list(const Args& args, const ListForm& form) {
  JobQuery query{.fields = args.has("json") || args.has("anonymous") ? "all" : form.fields};
  if (const auto limit = args.last("limit")) {
    const auto count = parse_count(*limit);
    if (!count || *count == 0) return usage_error(tr("--limit: must be a number of 1 or more"));
    query.most = *count;
  }
  const auto selector = selector_of(args);
  const auto period = selector ? period_of(args) : selector.error();
  if (!period) return period.error();
  query.selector = *selector;
  query.selector.phase = form.phase;
  query.selector.ended_from = {period->from_ms};
  query.selector.ended_until = {period->until_ms};
  return query;
}

Status print_job_table(const Context& context, const Args& args, const ListForm& form, const JobWalk& walk) {
  Table table{.header = args.has("noheader") ? std::vector<std::string>{} : form.header, .rows = {}};
  std::vector<std::string> costs;
  const auto now_s = static_cast<double>(std::time(nullptr));
  auto walked = walk([&](const nlohmann::json& job) {
    table.rows.push_back(form.row(job, now_s));
    if (form.phase == JobPhase::ended) costs.push_back(money_of(object_of(job, "cost"), "amount"));
  });
  if (!walked) return walked;
  add_cost_column(table, costs);
  print(table.text(context.coloured));
  return success();
}

Outcome show_list(Context& context, Args args, const ListForm& form) {
  if (!args.words.empty())
    return usage_error(tr("unexpected argument '{}': hansa job ID shows one job", args.words.front()));
  if (args.has("me")) args.given.emplace_back("user", user_name_at(context.daemon));
  const auto query = query_of_list(args, form);
  if (!query) return query.error();
  const JobWalk walk = [&](const JobVisitor& visit) {
    JobAnonymiser anonymous;
    return (form.phase == JobPhase::ended ? for_latest_jobs : for_each_job)(context.daemon, *query,
                                                                            [&](nlohmann::json& job) {
                                                                              if (args.has("anonymous"))
                                                                                job = anonymous(job);
                                                                              visit(job);
                                                                            });
  };
  const bool is_json = args.has("json") || args.has("anonymous");
  const auto printed = is_json ? print_jobs_json(walk) : print_job_table(context, args, form, walk);
  return printed ? Outcome(0) : printed.error();
}

void add_line(Table& table, const char* label, std::string text, Colour colour = Colour::none) {
  if (!text.empty()) table.rows.push_back({Cell(tr(label), Colour::faint), Cell(std::move(text), colour)});
}

void add_missing(Table& table, const nlohmann::json& job, const MissingFiles& missing) {
  const char* label = N_("missing");
  for (const auto& line : missing.lines()) add_line(table, std::exchange(label, ""), line, Colour::bad);
  if (missing.host_may_have_some) add_line(table, N_("to get them"), "hansa fetch --from-host " + text_of(job, "id"));
}

void add_missed(Table& table, const nlohmann::json& job) {
  const auto missed = list_of(job, "missed_files");
  const char* label = N_("missed");
  for (const auto& path : missed)
    add_line(table, std::exchange(label, ""), staging::in_quotes(path.get<std::string>()));
  if (!missed.empty()) add_line(table, N_("to send them"), command_to_send_missed(job));
}

void add_outcome(Table& table, const nlohmann::json& job) {
  if (!job.contains("outcome") || !job["outcome"].is_object()) return;
  const auto& outcome = job["outcome"];
  const MissingFiles missing(job);
  const auto because = text_of(outcome, "reason");
  if (missing.count == 0 && !has_conflicts(job) && because != text_of(job, "reason"))
    add_line(table, N_("because"), because);
  add_missing(table, job, missing);
  if (!has_run(job)) return;
  add_line(table, N_("exit code"),
           text_of(outcome, "exit_code") +
               (number_of(outcome, "signal") > 0 ? tr(" (signal {})", text_of(outcome, "signal")) : ""));
  add_line(table, N_("ran for"), format_elapsed(number_of(outcome, "elapsed_s")));
  add_line(table, N_("cpu time"), format_span(number_of(outcome, "cpu_s")));
  add_line(table, N_("peak memory"), format_bytes(number_of(outcome, "memory_peak_bytes")));
  add_line(table, N_("outputs"), format_bytes(number_of(outcome, "output_bytes")));
}

void add_cost(Table& table, const nlohmann::json& cost, const nlohmann::json& request) {
  const auto has = [&](const char* field) { return text_of(cost, field).find_first_not_of("0.") != std::string::npos; };
  add_line(table, N_("budget"), text_of(cost, "budget"));
  if (has("unit_price"))
    add_line(table, N_("price"),
             tr("{} a unit-hour for {} units, at most {} a run", money_of(cost, "unit_price"),
                text_of(cost, "billed_units"), money_of(cost, "at_most")));
  const bool turned_firm = request.contains("reclaimable") && request["reclaimable"] == false;
  add_line(table, N_("reclaimable"),
           turned_firm ? std::string(tr("no longer: three runs left no new checkpoint")) : loan_text(cost));
  add_line(table, N_("cost"), has("running") ? tr("{} so far", money_of(cost, "amount")) : money_of(cost, "amount"));
  if (cost.contains("voucher_part")) {
    add_line(table, N_("paid by voucher"), money_of(cost, "voucher_part"));
    add_line(table, N_("own part"), money_of(cost, "own_part"));
  }
  if (has("set_aside")) add_line(table, N_("set aside"), money_of(cost, "set_aside"));
  if (number_of(cost, "runs_charged") > 1) add_line(table, N_("runs charged"), text_of(cost, "runs_charged"));
}

// "1.2 GiB of 4.0 GiB are there"
std::string staged_text(const nlohmann::json& job) {
  const auto& request = job.contains("request") ? job["request"] : job;
  auto bytes = number_of(request, "bundle_bytes");
  for (const auto& mount : list_of(request, "mounts")) bytes += number_of(mount, "bytes");
  double image_bytes = 0;  // a host takes one image of several
  for (const auto& volume : list_of(request, "volumes")) {
    if (text_of(volume, "kind") == "image") {
      image_bytes = std::max(image_bytes, number_of(volume, "bytes"));
    } else {
      bytes += number_of(volume, "bytes");
    }
  }
  return tr("{} of {} are at the host", format_bytes(number_of(job, "staged_bytes")),
            format_bytes(bytes + image_bytes));
}

// "dataset scans@2 (4.0 GiB)"
std::string brought_text(const nlohmann::json& volume) {
  const auto name = text_of(volume, volume.contains("mount") ? "mount" : "name");
  const auto version = volume.contains("version") ? "@" + text_of(volume, "version") : "";
  return tr(text_of(volume, "kind")) + " " + name + version + " (" + format_bytes(number_of(volume, "bytes")) + ")";
}

std::string host_and_pool(const nlohmann::json& job) {
  const auto host = text_of(job, "host");
  const auto where = text_of(job, "where");
  if (const auto way = way_to_job(job); !way.empty())
    return tr("a site {}, {}", way, where.substr(where.rfind(':') + 1));
  return host + (host.empty() || where.empty() ? "" : ", ") + where;
}

std::string job_text(const nlohmann::json& job, bool coloured) {
  const auto state = text_of(job, "state");
  Table table;
  add_line(table, N_("job"), text_of(job, "id"));
  add_line(table, N_("name"), text_of(job, "name"));
  add_line(table, N_("user"), text_of(job, "user"));
  add_line(table, N_("state"), state, colour_of_state(state));
  add_line(table, N_("reason"), reason_with_progress(job));
  add_line(table, N_("since"), show_time(text_of(job, "since"), ""));
  add_line(table, N_("next"), text_of(job, "next"));
  add_line(table, N_("submitted at"), text_of(job, "origin"));
  add_line(table, N_("runs at"), host_and_pool(job));
  if (number_of(job, "staged_bytes") > 0) add_line(table, N_("files"), staged_text(job));
  for (const auto& volume : list_of(object_of(job, "request"), "volumes"))
    add_line(table, N_("brings"), brought_text(volume));
  for (const auto& mount : list_of(object_of(job, "request"), "mounts")) {
    add_line(table, N_("mount"),
             mount_text({text_of(mount, "source"), text_of(mount, "path"), text_of(mount, "dataset"),
                         flag_of(mount, "writable")}));
  }
  add_line(table, N_("checkpoint"), checkpoint_text(job));
  if (const auto request = object_of(job, "request"); request.contains("retries"))
    add_line(table, N_("retries"), tr("{} of {} used", request["retries_used"].dump(), request["retries"].dump()));
  add_line(table, N_("asks for"), text_of(job, "resources"));
  if (const auto limit = number_of(job, "time_limit_s"); limit > 0)
    add_line(table, N_("time limit"), format_elapsed(limit));
  add_line(table, N_("deadline"), show_time(text_of(object_of(job, "request"), "deadline"), ""));
  add_line(table, N_("max cost"), text_of(object_of(job, "request"), "max_cost"));
  add_line(table, N_("max run cost"), text_of(object_of(job, "request"), "max_run_cost"));
  add_line(table, N_("submitted"), show_time(text_of(job, "submitted"), ""));
  add_line(table, N_("may start"), show_time(text_of(job, "expected_start"), ""));
  add_line(table, N_("started"), show_time(text_of(job, "started"), ""));
  add_line(table, N_("ended"), show_time(text_of(job, "ended"), ""));
  if (number_of(job, "age_s") > 0) add_line(table, N_("news are"), tr("{} old", format_span(number_of(job, "age_s"))));
  if (const auto at = text_of(job, "copy_at"); !at.empty()) {
    add_line(table, N_("told by"), tr("{}, from a copy of what {} last reported", at, text_of(job, "origin")));
  }
  if (number_of(job, "array_tasks_waiting") > 0)
    add_line(table, N_("tasks waiting"), text_of(job, "array_tasks_waiting"));
  add_outcome(table, job);
  add_missed(table, job);
  for (const auto& [label, text] : use_lines(object_of(job, "use")))
    table.rows.push_back({Cell(label, Colour::faint), Cell(text)});
  add_line(table, N_("kept until"), show_time(text_of(job, "results_kept_until"), ""));
  add_cost(table, object_of(job, "cost"), object_of(job, "request"));
  for (const auto& line : list_of(object_of(job, "submission"), "remarks")) {
    if (line.is_string()) add_line(table, N_("remark"), line.get<std::string>());
  }
  return table.text(coloured);
}

// Each once, and the first few only.
std::string operators_reasons(const std::map<int, nlohmann::json>& tasks) {
  constexpr std::size_t reasons_max = 3;
  std::set<std::string> seen;
  std::string text;
  for (const auto& [index, task] : tasks) {
    if (seen.size() == reasons_max || text_of(task, "reason_code") != "cancelled_by_operator") continue;
    if (seen.insert(text_of(task, "reason")).second) text += (text.empty() ? "" : "; ") + text_of(task, "reason");
  }
  return text;
}

// An array is in the states of its tasks: "3 RUNNING, 5 COMPLETED".
void as_its_tasks(nlohmann::json& array, const std::map<int, nlohmann::json>& tasks) {
  std::map<std::string, std::size_t> counts;
  // The daemon also counts the tasks that never became jobs of their own. That of an older release counts none.
  const auto counted = object_of(array, "array_counts");
  for (const auto& each : counted.items())
    counts[each.key()] = static_cast<std::size_t>(number_of(counted, each.key().c_str()));
  if (counted.empty()) {
    for (const auto& [index, task] : tasks) ++counts[text_of(task, "state")];
  }
  std::string states;
  for (const auto& [state, count] : counts)
    states += (states.empty() ? "" : ", ") + std::to_string(count) + " " + state;
  array["state"] = states;
  if (!has_conflicts(array)) array["reason"] = operators_reasons(tasks);
  const auto outcome = array.value("outcome", nlohmann::json());
  if (outcome.is_object()) array["outcome"] = {{"missing", outcome.value("missing", nlohmann::json())}};
}

}  // namespace

Outcome run_queue(Context& context, const Args& args) {
  return show_list(context, args,
                   {JobPhase::live,
                    {N_("JOBID"), N_("NAME"), N_("USER"), N_("STATE"), N_("REASON"), N_("SITE"), N_("TIME"),
                     N_("LIMIT"), N_("RESOURCES")},
                    "id,name,user,state,reason,reason_code,reason_values,since,host,region_behind,started,"
                    "outcome.elapsed_s,time_limit_s,resources",
                    queue_row});
}

Outcome run_history(Context& context, const Args& args) {
  return show_list(context, args,
                   {JobPhase::ended,
                    {N_("JOBID"), N_("NAME"), N_("USER"), N_("STATE"), N_("EXIT"), N_("SITE"), N_("TIME"),
                     N_("SUBMITTED"), N_("ENDED"), N_("REASON")},
                    "id,name,user,state,reason,host,region_behind,submitted,ended,outcome.started,"
                    "outcome.elapsed_s,outcome.exit_code,cost.amount,cost.currency",
                    history_row});
}

Outcome run_job(Context& context, const Args& args) {
  if (args.words.size() != 1) return usage_error(tr("name one job, as in hansa job wujiang-1042"));
  if (auto named = check_jobs(args.words); !named) return named.error();
  const auto reply = context.daemon.ask({.target = "/v1/jobs/" + escape(args.words.front())});
  if (!reply) return reply.error();
  auto job = parse_answer(reply->body);
  if (!job) return job.error();
  const auto use = use_of_job(context.daemon, *job);
  if (args.has("json")) {
    auto whole = nlohmann::ordered_json::parse(reply->body);
    if (!use.empty()) whole["use"] = use;
    return print((use.empty() ? reply->body : whole.dump()) + "\n"), 0;
  }
  (*job)["use"] = use;
  (*job)["missed_files"] = files_missed_by(context.daemon, *job);
  const auto tasks = has_run(*job) ? Result<std::map<int, nlohmann::json>>(std::map<int, nlohmann::json>{})
                                   : tasks_of(context.daemon, *job, "state,reason,reason_code");
  if (!tasks) return tasks.error();
  if (!tasks->empty()) as_its_tasks(*job, *tasks);
  print(job_text(*job, context.coloured));
  return 0;
}

}  // namespace hansa::client
