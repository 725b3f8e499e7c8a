// sshare and sprio. Budgets and other origins show as accounts; users without a budget have the account of their site.
#include <algorithm>
#include <cmath>
#include <format>
#include <map>
#include <numeric>
#include <set>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/slurm/accounting_table.hpp"
#include "src/clients/command/slurm/column_fields.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/format.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/squeue_filter.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {
namespace {

// Slurm prints priorities as whole numbers. This is the weight of fair share, the only factor that Hansa has.
constexpr double share_points = 10'000;

Result<nlohmann::json> read_shares(Context& context) {
  auto answer = read_json(context.daemon, "/v1/shares");
  if (answer && !flag_of(*answer, "enabled"))
    complain("fair shares are turned off at this site; usage does not change the order");
  return answer;
}

bool is_selected_by(const Args& args, const char* option, const std::vector<std::string>& names) {
  const auto list = args.last(option);
  if (!list) return true;
  const auto wanted = split(*list, ',');
  return std::ranges::find_first_of(wanted, names) != wanted.end();
}

struct ShareColumn {
  std::string_view name;
  int width;
  const char* field;  // null: Hansa has no such figure
  const char* format;
};

constexpr ShareColumn share_columns[] = {
    {"Account", -20, "account", nullptr},
    {"User", 10, "user", nullptr},
    {"RawShares", 10, "weight", "{:g}"},
    {"NormShares", 11, "part_by_weight", "{:.6f}"},
    {"RawUsage", 11, "usage_core_s", "{:.0f}"},
    {"NormUsage", 11, "part_of_usage", "{:.6f}"},
    {"EffectvUsage", 13, "part_of_usage", "{:.6f}"},
    {"FairShare", 10, "factor", "{:.6f}"},
    {"LevelFS", 10, "level", "{:.6f}"},
    {"UsageHere", 11, "usage_here_core_s", "{:.0f}"},
    {"Cluster", 10, "origin", nullptr},
    {"Partition", 12, nullptr, nullptr},
    {"ID", 6, nullptr, nullptr},
    {"GrpTRESMins", 30, nullptr, nullptr},
    {"GrpTRESRaw", 30, nullptr, nullptr},
    {"TRESRunMins", 30, nullptr, nullptr},
};

// Finds each column by its name or a prefix of it, ignoring case, and fills in its full name and default width.
Result<std::vector<const ShareColumn*>> find_share_columns(std::vector<AccountingColumn>& columns) {
  std::vector<const ShareColumn*> found;
  for (auto& column : columns) {
    const auto* known = std::ranges::find_if(share_columns, [&](const ShareColumn& each) {
      return in_capitals(std::string(each.name)).starts_with(in_capitals(column.name));
    });
    if (known == std::end(share_columns)) return usage_error("Invalid field requested: \"" + column.name + "\"");
    column = {std::string(known->name), column.width != 0 ? column.width : known->width};
    found.push_back(known);
  }
  return found;
}

std::string share_cell(const ShareColumn& column, const nlohmann::json& share) {
  if (column.field == nullptr) return "";
  if (column.format == nullptr) return text_of(share, column.field);
  const auto number = number_of(share, column.field);
  return std::vformat(column.format, std::make_format_args(number));
}

bool is_selected_user(const Args& args, const char* option, const std::string& user) {
  const auto wanted = split(args.last(option).value_or(""), ',');
  return !args.has(option) || std::ranges::any_of(wanted, [&](const auto& each) { return name_of_user(each) == user; });
}

// Users and budgets of another site get that site's name, as in "lab@taihu". Accounts are indented as in Slurm.
nlohmann::json as_slurm_shows(nlohmann::json share, const std::string& site, bool indents) {
  const auto origin = text_of(share, "origin"), budget = text_of(share, "budget"), user = text_of(share, "user");
  const auto at_origin = origin == site ? "" : "@" + origin;
  const auto depth = (budget.empty() ? 0 : 1) + (user.empty() ? 0 : 1) - (origin == site ? 1 : 0);
  share["name"] = budget.empty() ? origin : budget + at_origin;
  share["account"] = std::string(indents ? std::max(depth, 0) : 0, ' ') + text_of(share, "name");
  share["user"] = user.empty() ? "" : user + at_origin;
  share["level"] = number_of(share, "part_by_weight") / number_of(share, "part_of_usage");
  return share;
}

bool is_share_shown(const Args& args, const nlohmann::json& share) {
  const auto user = text_of(share, "user");
  if (!is_selected_by(args, "accounts", {text_of(share, "name")})) return false;
  if (user.empty()) return !args.has("Users");
  return args.has("users") ? is_selected_user(args, "users", user) : args.has("all") || user == user_name();
}

using ShareFactors = std::map<std::vector<std::string>, double>;  // by origin, budget and user

// Multiplies the factors of the job's origin, budget and user. This site does not see the budget of a guest.
double factor_of(const nlohmann::json& job, const ShareFactors& factors) {
  const auto origin = text_of(job, "origin");
  auto budget = text_of(object_of(job, "cost"), "budget"), user = text_of(job, "user");
  if (const auto colon = budget.find(':'); colon != budget.npos)
    budget = budget.substr(0, colon) + ":main";  // all budgets of an organisation count as its main one
  if (user.ends_with("@" + origin)) user.erase(user.rfind('@'));
  double factor = 1;
  for (const auto& name :
       std::set<std::vector<std::string>>{{origin, "", ""}, {origin, budget, ""}, {origin, budget, user}}) {
    if (const auto found = factors.find(name); found != factors.end()) factor *= found->second;
  }
  return factor;
}

using PriorityLine = std::map<char, std::string>;

PriorityLine priority_line(const nlohmann::json& job, double factor) {
  const auto code = text_of(job, "queue_code");
  const auto points = std::format("{:.0f}", factor * share_points), part = std::format("{:.7f}", factor);
  return {{'i', job_fact("JobID", job)},
          {'r', pool_of(job)},
          {'u', text_of(job, "user")},
          {'o', job_fact("Account", job)},
          {'c', text_of(job, "host")},
          {'Y', points},
          {'F', points},
          {'y', part},
          {'f', part},
          {'E', code == "queue_has_turn"    ? "first"
                : code == "queue_gives_way" ? "yields"
                                            : "-"}};
}

Result<std::vector<PriorityLine>> priority_lines(Context& context, const Args& args) {
  const auto shares = read_shares(context);
  if (!shares) return shares.error();
  const JobSelector waiting{.users = listed_users(args, "user"),
                            .states = {"PENDING"},
                            .hosts = listed(args, "clusters"),
                            .pools = listed(args, "partition")};
  const auto fields = fields_of_sacct({"JobID", "Partition", "User", "Account"}, "id,origin,host,queue_code");
  const auto jobs = list_jobs(context.daemon, {waiting, fields});
  if (!jobs) return jobs.error();
  ShareFactors factors;
  for (const auto& each : list_of(*shares, "shares"))
    factors[{text_of(each, "origin"), text_of(each, "budget"), text_of(each, "user")}] = number_of(each, "factor");
  std::vector<PriorityLine> lines;
  for (const auto& job : *jobs) {
    auto line = priority_line(job, factor_of(job, factors));
    if (is_selected_by(args, "jobs", {line['i'], text_of(job, "id"), text_of(job, "number")}))
      lines.push_back(std::move(line));
  }
  if (lines.empty() && args.has("jobs")) return refusal("Unable to find jobs matching user/id(s) specified");
  return lines;
}

std::string priority_format(const Args& args) {
  const std::string figures = args.has("norm") ? " %.10y %.10f" : " %.10Y %.10F";
  return args.last("format").value_or("%.15i %9r %.8u" + std::string(args.has("long") ? " %.10o %.10c" : "") + figures +
                                      " %E");
}

// The last key of --sort counts least, so it is applied first.
std::vector<std::size_t> sorted_by(const std::string& keys, std::vector<PriorityLine>& lines) {
  std::vector<std::size_t> order(lines.size());
  std::iota(order.begin(), order.end(), 0);
  auto items = split(keys, ',');
  std::ranges::reverse(items);
  for (const auto& key : items) {
    if (key.empty()) continue;
    std::vector<std::string> values;
    values.reserve(lines.size());
    for (auto& line : lines) values.push_back(line[key.back()]);
    sort_lines(order, key, values);
  }
  return order;
}

}  // namespace

Outcome alias_sshare(Context& context, const Args& args) {
  const auto answer = read_shares(context);
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  auto columns = parse_accounting_columns(args.last("format").value_or(
      args.has("long") ? "Account,User,RawShares,NormShares,RawUsage,NormUsage,EffectvUsage,FairShare,LevelFS,UsageHere"
                       : "Account,User,RawShares,NormShares,RawUsage,EffectvUsage,FairShare"));
  const auto known = find_share_columns(columns);
  if (!known) return known.error();
  print_accounting_header(columns, args);
  for (const auto& each : list_of(*answer, "shares")) {
    const auto share = as_slurm_shows(each, text_of(*answer, "site"), !args.has("Users"));
    if (!is_share_shown(args, share)) continue;
    std::vector<std::string> cells;
    for (const auto* column : *known) cells.push_back(share_cell(*column, share));
    print_accounting_line(columns, cells, args);
  }
  return 0;
}

Outcome alias_sprio(Context& context, const Args& args) {
  const PriorityLine heads{
      {'i', "JOBID"},     {'r', "PARTITION"}, {'u', "USER"},      {'o', "ACCOUNT"},   {'c', "CLUSTER"},
      {'Y', "PRIORITY"},  {'y', "PRIORITY"},  {'F', "FAIRSHARE"}, {'f', "FAIRSHARE"}, {'E', "EFFECT"},
      {'A', "AGE"},       {'a', "AGE"},       {'J', "JOBSIZE"},   {'j', "JOBSIZE"},   {'P', "PARTITION"},
      {'p', "PARTITION"}, {'Q', "QOS"},       {'q', "QOS"},       {'S', "SITE"},      {'N', "NICE"},
      {'B', "ASSOC"},     {'b', "ASSOC"},     {'T', "TRES"},      {'t', "TRES"},      {'n', "QOSNAME"}};
  const auto format = parse_format(priority_format(args));
  if (!format) return format.error();
  for (const auto& field : format->fields) {
    if (!heads.contains(field.letter))
      return usage_error(std::format("Invalid job format specification: {}", field.letter));
  }
  const auto points = std::format("{:.0f}", share_points);
  const PriorityLine weights{{'i', "Weights"}, {'r', ""},     {'u', ""}, {'Y', ""},
                             {'F', points},    {'f', points}, {'E', ""}};
  auto lines = args.has("weights") ? std::vector{weights} : priority_lines(context, args);
  if (!lines) return lines.error();
  const auto print_line = [&](const PriorityLine& line) {
    const auto cell = [&](std::size_t field) {
      const auto found = line.find(format->fields[field].letter);
      return found == line.end() ? "0" : harmless(found->second);
    };
    print(format_line(*format, cell));
  };
  if (!args.has("noheader")) print_line(heads);
  for (const auto at : sorted_by(args.last("sort").value_or(""), *lines)) print_line((*lines)[at]);
  return 0;
}

}  // namespace hansa::client
