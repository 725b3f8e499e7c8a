// sacctmgr. Hansa keeps no accounts: those of a user are the ones that their jobs have named.
#include <map>
#include <set>

#include "src/client/command/local_users.hpp"
#include "src/client/jobs/job_list.hpp"
#include "src/client/slurm/accounting_table.hpp"
#include "src/client/slurm/commands.hpp"
#include "src/client/slurm/job_facts.hpp"
#include "src/client/text/json_read.hpp"
#include "src/job_description/formats.hpp"
#include "src/os/find_program.hpp"

namespace hansa::client {

static Result<std::set<std::string>> named_in_jobs(Daemon& daemon, const std::string& user, const std::string& fact) {
  const auto jobs = list_in_any_state(daemon, "", "&user=" + escape(user));
  if (!jobs) return jobs.error();
  std::set<std::string> names{from_environment(("SBATCH_" + fact).c_str())};
  for (const auto& job : *jobs) names.insert(job_fact(fact, job));
  if (names.size() > 1) names.erase("");
  return names;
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
    return usage_error("Hansa keeps no accounts: it can show cluster, user, association, account and qos");
  auto format = usual.at(kind);
  auto user = user_name();
  for (const auto& word : std::span(words).subspan(2)) {
    const auto key = in_capitals(word.substr(0, word.find('=')));
    const auto value = word.substr(word.find('=') + 1);
    const bool is_name = key == "NAME" || (value == word && key != "WHERE" && !key.starts_with("WITH"));
    if (key == "FORMAT") format = value;
    if (key.starts_with("USER") || (kind == "USE" && is_name)) user = value;
  }
  const auto version = read_json(context.daemon, "/v1/version");
  if (!version) return version.error();
  const auto names = kind == "CLU" ? std::set{text_of(*version, "site")}
                                   : named_in_jobs(context.daemon, user, kind == "QOS" ? "QOS" : "ACCOUNT");
  if (!names) return names.error();
  auto columns = parse_accounting_columns(format);
  for (auto& column : columns) column.width = column.width != 0 ? column.width : 10;
  print_accounting_header(columns, args);
  for (const auto& name : *names) {
    if (name.empty() && (kind == "ACC" || kind == "QOS")) continue;
    std::map<std::string, std::string> facts{
        {"CLU", text_of(*version, "site")}, {"USE", user}, {"ACC", name}, {"NAM", name}, {"ADM", "None"}};
    std::vector<std::string> cells;
    cells.reserve(columns.size());
    for (const auto& column : columns) cells.push_back(facts[in_capitals(column.name).substr(0, 3)]);
    print_accounting_line(columns, cells, args);
  }
  return 0;
}

}  // namespace hansa::client
