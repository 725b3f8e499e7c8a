// sacctmgr. A user's accounts are their budgets; without any, the accounts that their jobs have named.
#include <algorithm>
#include <map>
#include <set>

#include "src/api/job_options/formats.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/slurm/accounting_table.hpp"
#include "src/clients/command/slurm/column_fields.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {

static Result<std::set<std::string>> named_in_jobs(Daemon& daemon, const std::string& user, const std::string& fact) {
  std::set<std::string> names{from_environment(("SBATCH_" + fact).c_str())};
  const JobQuery query{{.phase = JobPhase::any, .source = JobSource::own, .users = {user}},
                       fields_of_sacct({find_job_fact(fact)->name})};
  const auto walked =
      for_each_job(daemon, query, [&](const nlohmann::json& job) { names.insert(job_fact(fact, job)); });
  if (!walked) return walked.error();
  if (names.size() > 1) names.erase("");
  return names;
}

struct Association {
  std::string account;
  std::string user;
  std::string default_account = {};
};

// The members of the open budgets that the caller may see. An older daemon, or a job at another site, shows none.
static std::vector<Association> budget_associations(Daemon& daemon) {
  const auto answer = read_json(daemon, "/v1/budgets");
  std::multimap<std::pair<bool, std::string>, nlohmann::json> by_precedence;
  for (const auto& budget : answer ? list_of(*answer, "budgets") : nlohmann::json::array()) {
    if (!flag_of(budget, "closed"))
      by_precedence.emplace(std::pair(!flag_of(budget, "default"), text_of(budget, "created")), budget);
  }
  std::vector<Association> all;
  std::map<std::string, std::string> defaults;
  for (const auto& [rank, budget] : by_precedence) {
    const auto name = text_of(budget, "name");
    for (const auto& member : budget.value("members", std::vector<std::string>()))
      all.push_back({name, member, defaults.emplace(member, name).first->second});
  }
  return all;
}

// If `user` is empty, returns the members of all budgets, or else the accounts that the caller's jobs have named.
static Result<std::vector<Association>> associations_of(Daemon& daemon, const std::string& kind, std::string user) {
  auto all = kind == "QOS" ? std::vector<Association>() : budget_associations(daemon);
  std::erase_if(all, [&](const Association& each) { return !user.empty() && each.user != user; });
  if (!all.empty()) return all;
  if (user.empty()) user = user_name();
  const auto names = named_in_jobs(daemon, user, kind == "QOS" ? "QOS" : "ACCOUNT");
  if (!names) return names.error();
  for (const auto& name : *names) all.push_back({name, user});
  return all;
}

Outcome alias_sacctmgr(Context& context, const Args& args) {
  const std::map<std::string, std::string> usual{{"CLU", "Cluster"},
                                                 {"USE", "User,DefaultAccount,Admin"},
                                                 {"ASS", "Cluster,Account,User"},
                                                 {"ACC", "Account"},
                                                 {"QOS", "Name"}};
  const auto& words = args.words;
  const auto kind = words.size() < 2 ? "" : in_capitals(words[1]).substr(0, 3);
  if (!usual.contains(kind) || (words[0] != "show" && words[0] != "list"))
    return usage_error(
        "hansa budget changes accounts; sacctmgr can only show cluster, user, association, account and qos");
  auto format = usual.at(kind);
  std::string user;
  for (const auto& word : std::span(words).subspan(2)) {
    const auto key = in_capitals(word.substr(0, word.find('=')));
    const auto value = word.substr(word.find('=') + 1);
    const bool is_name = key == "NAME" || (value == word && key != "WHERE" && !key.starts_with("WITH"));
    if (key == "FORMAT") format = value;
    if (key.starts_with("USER") || (kind == "USE" && is_name)) user = value;
  }
  const auto version = read_json(context.daemon, "/v1/version");
  if (!version) return version.error();
  const std::vector<Association> cluster{{text_of(*version, "site"), user_name()}};
  const auto rows = kind == "CLU" ? cluster : associations_of(context.daemon, kind, user);
  if (!rows) return rows.error();
  auto columns = parse_accounting_columns(format);
  for (auto& column : columns) column.width = column.width != 0 ? column.width : 10;
  print_accounting_header(columns, args);
  std::set<std::vector<std::string>> printed;
  for (const auto& [name, member, default_account] : *rows) {
    if (name.empty() && (kind == "ACC" || kind == "QOS")) continue;
    std::map<std::string, std::string> facts{{"CLU", text_of(*version, "site")},
                                             {"USE", member},
                                             {"DEF", default_account},
                                             {"ACC", name},
                                             {"NAM", name},
                                             {"ADM", "None"}};
    std::vector<std::string> cells;
    cells.reserve(columns.size());
    for (const auto& column : columns) cells.push_back(facts[in_capitals(column.name).substr(0, 3)]);
    if (printed.insert(cells).second || default_account.empty()) print_accounting_line(columns, cells, args);
  }
  return 0;
}

}  // namespace hansa::client
