#include <algorithm>
#include <cmath>
#include <set>

#include "src/api/job_options/begin_time.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/jobs/missing_report.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/slurm/accounting_table.hpp"
#include "src/clients/command/slurm/column_fields.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/step_facts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

// Parses the formats of --begin, but as a time in the past: "now-2days", "08:00", "12/24".
Result<std::time_t> parse_past_time(std::string text) {
  const auto now = std::time(nullptr);
  const bool counts_back = text.starts_with("now-");
  if (counts_back) text[3] = '+';
  if (text == "today" || text == "midnight") text = "00:00";
  auto time = parse_begin_time(text, now);
  if (!time) return time;
  if (counts_back) return 2 * now - *time;
  if (text.starts_with("now") || text == "tomorrow") return time;
  for (const std::time_t days : {1, 365}) {
    if (time && *time > now) time = parse_begin_time(text, now - days * 86'400);
  }
  return time;
}

std::string all_given(const Args& args, std::string_view name) {
  std::string list;
  for (const auto& [option, value] : args.given) {
    if (option == name) list += value + ",";
  }
  return list;
}

// An option that is given without items matches no job.
JobSelector::Words items_given(const Args& args, std::string_view name) {
  auto items = split(all_given(args, name), ',');
  if (items.empty() && args.has(name)) items.emplace_back();
  return items;
}

// A job's name may hold commas itself, as in "lr=0.1,size=32".
JobSelector::Words accounted_names(const Args& args) {
  auto names = items_given(args, "name");
  for (const auto& [option, value] : args.given) {
    if (option == "name" && value.contains(',')) names.push_back(value);
  }
  return names;
}

JobSelector::Words accounted_users(Daemon& daemon, const Args& args) {
  if (!args.has("jobs") && !args.has("allusers") && !args.has("user") && ::geteuid() != 0)
    return {user_name_at(daemon)};
  JobSelector::Words users;
  for (const auto& user : split(all_given(args, "user"), ',')) users.push_back(name_of_user(user));
  return users;
}

Result<JobSelector> accounting_selector(Daemon& daemon, const Args& args) {
  const auto from = parse_past_time(args.last("starttime").value_or(args.has("jobs") ? "1971-01-01" : "today"));
  const auto until = parse_past_time(args.last("endtime").value_or("now+1day"));
  if (!from || !until) return (from ? until : from).error();
  const auto states = args.has("state") ? full_states(all_given(args, "state")) : std::string();
  if (!states) return states.error();
  return JobSelector{.phase = JobPhase::any,
                     .source = JobSource::own,
                     .users = accounted_users(daemon, args),
                     .names = accounted_names(args),
                     .accounted_states = split(*states, ','),
                     .until = {(std::max<std::int64_t>(*until, 0) + 1) * 1'000},
                     .ended_from = {std::max<std::int64_t>(*from, 0) * 1'000},
                     .accounts = items_given(args, "accounts"),
                     .pools = items_given(args, "partition")};
}

// Named jobs come in the order of their names. An unknown one is no error, as in Slurm.
Status for_accounted_jobs(Daemon& daemon, const Args& args, const JobQuery& query, const JobVisitor& visit) {
  if (!args.has("jobs")) return for_each_job(daemon, query, visit);
  auto ids = split(all_given(args, "jobs"), ',');
  for (auto& id : ids) id = id.substr(0, id.find('.'));
  if (auto named = check_jobs(ids); !named) return named;
  for (std::set<std::string> seen; const auto& id : ids) {
    auto walked = seen.insert(id).second ? for_named_jobs(daemon, id, query, visit) : success();
    if (!walked && walked.error().kind != ErrorKind::not_found) return walked;
  }
  return success();
}

// The daemon can't select by group, which comes from the accounts of this machine.
bool is_in_groups(const JobSelector::Words& groups, const nlohmann::json& job) {
  return groups.empty() || std::ranges::any_of(groups, [&](const std::string& group) {
           return !group.empty() && (group == job_fact("Group", job) || group == job_fact("GID", job));
         });
}

// The step "batch" is made from the job's outcome and its first node.
std::string accounted_fields(const std::vector<AccountingColumn>& columns, const Args& args) {
  const bool has_steps = !args.has("allocations");
  std::vector<std::string_view> names;
  if (has_steps) names = {"State", "NodeList", "Start", "End"};
  if (args.has("group")) names.emplace_back("Group");
  for (const auto& column : columns) {
    if (find_job_fact(column.name)->of != nullptr) names.emplace_back(column.name);
  }
  return fields_of_sacct(names, std::string("id,array_waiting,reason,outcome.conflicts") +
                                    (has_steps ? ",outcome,request.cores_per_node" : ""));
}

Result<std::vector<AccountingColumn>> sacct_columns(const Args& args, const std::string& usual) {
  auto list = all_given(args, "format") + all_given(args, "fields");
  if (args.has("brief")) list += "JobID,State,ExitCode";
  if (args.has("long"))
    list += ",JobID,JobIDRaw,JobName,Partition,MaxRSS,NTasks,AllocCPUS,Elapsed,State,ExitCode,ReqMem,AllocTRES";
  if (in_capitals(list) == "ALL,") {
    list.clear();
    for (const auto& fact : job_facts()) list.append(fact.name).append(",");
  }
  auto columns = parse_accounting_columns(list.empty() ? usual : list);
  for (auto& column : columns) {
    const auto* fact = find_job_fact(column.name);
    if (fact == nullptr) return usage_error("Invalid field requested: \"" + column.name + "\"");
    column = {std::string(fact->name), column.width != 0 ? column.width : fact->width};
  }
  return columns;
}

// Converts a size for --units: "2048K" in the unit "M" is "2.00M".
std::string in_units(const std::string& size, const std::string& unit) {
  constexpr std::string_view units = "KMGT";
  const auto from = size.empty() ? std::string_view::npos : units.find(size.back());
  const auto to = unit.empty() ? std::string_view::npos : units.find(in_capitals(unit).front());
  if (from == std::string_view::npos || to == std::string_view::npos || from == to) return size;
  const auto text =
      std::to_string(std::stod(size) * std::pow(1024.0, static_cast<double>(from) - static_cast<double>(to)) + 0.005);
  return text.substr(0, text.find('.') + 3) + units[to];
}

void print_accounted(const std::vector<AccountingColumn>& columns, const nlohmann::json& job,
                     const nlohmann::json& step, const Args& args) {
  std::vector<std::string> cells;
  for (const auto& column : columns) {
    const auto& name = column.name;
    auto& cell = cells.emplace_back(step.is_null() ? job_fact(name, job) : step_fact(name, job, step));
    if (name.ends_with("RSS") || name == "ReqMem") cell = in_units(cell, args.last("units").value_or(""));
  }
  print_accounting_line(columns, cells, args);
}

// The job's steps that -j names: "0" and "batch" for -j 7.0,7.batch. Empty if -j names the whole job.
std::set<std::string> named_steps(const Args& args, const nlohmann::json& job) {
  const auto ids = all_given(args, "jobs");
  if (!ids.contains('.')) return {};
  const std::set names{job_fact("JobID", job), job_fact("JobIDRaw", job), text_of(job, "number"), text_of(job, "id")};
  std::set<std::string> steps;
  for (const auto& id : split(ids, ',')) {
    if (names.contains(id)) return {};
    if (names.contains(id.substr(0, id.find('.')))) steps.insert(id.substr(id.find('.') + 1));
  }
  return steps;
}

void print_with_steps(Daemon& daemon, const std::vector<AccountingColumn>& columns, const nlohmann::json& job,
                      const Args& args) {
  const auto named = named_steps(args, job);
  if (named.empty()) print_accounted(columns, job, nullptr, args);
  if (args.has("allocations")) return;
  for (const auto& step : accounted_steps(daemon, job)) {
    if (named.empty() || named.contains(text_of(step, "step"))) print_accounted(columns, job, step, args);
  }
}

}  // namespace

Outcome alias_sacct(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error("unexpected argument '" + args.words.front() + "'");
  if (args.has("helpformat")) {
    for (const auto& fact : job_facts()) print(std::string(fact.name) + "\n");
    return 0;
  }
  const auto preferred = from_environment("SACCT_FORMAT");
  const auto columns =
      sacct_columns(args, preferred.empty() ? "JobID,JobName,Partition,Account,AllocCPUS,State,ExitCode" : preferred);
  if (!columns) return columns.error();
  const auto selector = accounting_selector(context.daemon, args);
  if (!selector) return selector.error();
  const auto groups = items_given(args, "group");
  auto header = once([&] { print_accounting_header(*columns, args); });
  ConflictReport conflicts;
  const auto walked = for_accounted_jobs(context.daemon, args, {*selector, accounted_fields(*columns, args)},
                                         [&](const nlohmann::json& job) {
                                           if (!is_in_groups(groups, job)) return;
                                           header();
                                           conflicts.add(job);
                                           print_with_steps(context.daemon, *columns, job, args);
                                         });
  if (!walked) return walked.error();
  header();
  // Keep the conflicts out of output for programs, which may read standard output and error as one stream.
  if (!args.has("noheader") && !args.has("parsable") && !args.has("parsable2")) conflicts.say();
  return 0;
}

Outcome alias_sstat(Context& context, const Args& given) {
  auto args = given;
  for (const auto& word : given.words) args.given.emplace_back("jobs", word);
  if (!args.has("jobs")) return usage_error("name a running job with -j");
  const auto columns = sacct_columns(args, "JobID,MaxVMSize,MaxRSS,AveCPU,NTasks");
  if (!columns) return columns.error();
  std::vector<nlohmann::json> jobs;
  const JobQuery query{{.phase = JobPhase::any}, accounted_fields(*columns, args)};
  const auto walked =
      for_accounted_jobs(context.daemon, args, query, [&](const nlohmann::json& job) { jobs.push_back(job); });
  if (!walked) return walked.error();
  print_accounting_header(*columns, args);
  for (const auto& job : jobs) {
    if (text_of(job, "state") == "RUNNING") {
      const auto named = named_steps(args, job);
      for (const auto& step : accounted_steps(context.daemon, job)) {
        const auto number = text_of(step, "step");
        const bool is_meant = named.empty() ? number == "batch" || args.has("allusers") : named.contains(number);
        if (is_meant && text_of(step, "ended").empty()) print_accounted(*columns, job, step, args);
      }
    } else {
      complain("error: no steps running for job " + job_fact("JobID", job));
    }
  }
  return 0;
}

}  // namespace hansa::client
