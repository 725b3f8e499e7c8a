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

Result<nlohmann::json> accounted_jobs(Daemon& daemon, const Args& args) {
  auto ids = split(all_given(args, "jobs"), ',');
  if (!args.has("jobs")) {
    const bool only_own = !args.has("allusers") && !args.has("user") && ::geteuid() != 0;
    return list_in_any_state(daemon, "", only_own ? "&user=" + escape(user_name_at(daemon)) : "");
  }
  auto all = nlohmann::json::array();
  for (auto& id : ids) id = id.substr(0, id.find('.'));
  if (auto named = check_jobs(ids); !named) return named.error();
  for (std::set<std::string> seen; const auto& id : ids) {
    if (!seen.insert(id).second) continue;
    const auto jobs = list_in_any_state(daemon, id);
    if (!jobs && jobs.error().kind != ErrorKind::not_found) return jobs.error();
    if (jobs) all.insert(all.end(), jobs->begin(), jobs->end());
  }
  return all;
}

Result<std::vector<nlohmann::json>> selected_jobs(Daemon& daemon, const Args& args) {
  const auto from = parse_past_time(args.last("starttime").value_or(args.has("jobs") ? "1971-01-01" : "today"));
  const auto until = parse_past_time(args.last("endtime").value_or("now+1day"));
  if (!from || !until) return (from ? until : from).error();
  const auto states = args.has("state") ? full_states(all_given(args, "state")) : std::string();
  if (!states) return states.error();
  const auto jobs = accounted_jobs(daemon, args);
  if (!jobs) return jobs.error();
  std::string users;
  for (const auto& user : split(all_given(args, "user"), ',')) users += name_of_user(user) + ",";
  const auto groups = all_given(args, "group");
  std::vector<nlohmann::json> selected;
  std::copy_if(jobs->begin(), jobs->end(), std::back_inserter(selected), [&](const nlohmann::json& job) {
    const auto meets = [&](const std::string& list, const char* fact) {
      const auto value = list.empty() ? "" : job_fact(fact, job);
      return list.empty() || (!value.empty() && ("," + list + ",").find("," + value + ",") != std::string::npos);
    };
    return parse_utc(text_of(job, "ended")).value_or(INFINITY) >= static_cast<double>(*from) &&
           parse_utc(text_of(job, "submitted")).value_or(0) < static_cast<double>(*until + 1) &&
           meets(*states, "State") && meets(users, "User") && (meets(groups, "Group") || meets(groups, "GID")) &&
           meets(all_given(args, "name"), "JobName") && meets(all_given(args, "partition"), "Partition") &&
           meets(all_given(args, "accounts"), "Account");
  });
  return selected;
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
  if (ids.find('.') == std::string::npos) return {};
  const std::set names{job_fact("JobID", job), job_fact("JobIDRaw", job), text_of(job, "number"), text_of(job, "id")};
  std::set<std::string> steps;
  for (const auto& id : split(ids, ',')) {
    if (names.contains(id)) return {};
    if (names.contains(id.substr(0, id.find('.')))) steps.insert(id.substr(id.find('.') + 1));
  }
  return steps;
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
  const auto jobs = selected_jobs(context.daemon, args);
  if (!jobs) return jobs.error();
  print_accounting_header(*columns, args);
  ConflictReport conflicts;
  for (const auto& job : *jobs) {
    conflicts.add(job);
    const auto named = named_steps(args, job);
    if (named.empty()) print_accounted(*columns, job, nullptr, args);
    if (args.has("allocations")) continue;
    for (const auto& step : accounted_steps(context.daemon, job)) {
      if (named.empty() || named.contains(text_of(step, "step"))) print_accounted(*columns, job, step, args);
    }
  }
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
  const auto jobs = accounted_jobs(context.daemon, args);
  if (!jobs) return jobs.error();
  print_accounting_header(*columns, args);
  for (const auto& job : *jobs) {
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
