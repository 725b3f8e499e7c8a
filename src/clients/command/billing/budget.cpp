#include <algorithm>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/billing/billing_verbs.hpp"
#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

std::string budget_path(const Args& args) {
  return "/v1/budgets/" + escape(args.words[1]);
}

Table budgets_table(const nlohmann::json& budgets, const Args& args) {
  Table table{.header = {N_("BUDGET"), N_("BALANCE"), N_("SET ASIDE"), N_("AVAILABLE"), N_("CHARGED"), N_("MONTHLY"),
                         N_("CURRENCY"), N_("STATE"), N_("MEMBERS")},
              .rows = {}};
  if (args.has("noheader")) table.header.clear();
  for (const auto& budget : budgets) {
    table.rows.push_back({text_of(budget, "name"), number_cell(budget, "balance"), number_cell(budget, "set_aside"),
                          number_cell(budget, "available"), number_cell(budget, "charged"),
                          number_cell(budget, "monthly"), text_of(budget, "currency"), budget_state(budget),
                          names_in(budget, "members")});
  }
  return table;
}

Table budget_facts(const nlohmann::json& budget) {
  Table table;
  add_fact(table, N_("charged this month"), money_of(budget, "charged_this_month"));
  if (!amount_in(budget, "overdraft").is_zero()) add_fact(table, N_("overdraft"), money_of(budget, "overdraft"));
  add_fact(table, N_("other names"), names_in(budget, "accounts"));
  if (flag_of(budget, "default")) add_fact(table, N_("default for"), names_in(budget, "members"));
  if (number_of(budget, "jobs_waiting") > 0)
    add_fact(table, N_("jobs that wait for it"), text_of(budget, "jobs_waiting"));
  return table;
}

Table budget_entries(const nlohmann::json& budget) {
  Table table{.header = {N_("ADDED"), N_("AMOUNT"), N_("USER"), N_("REFERENCE")}, .rows = {}};
  for (const auto& entry : list_of(budget, "entries"))
    table.rows.push_back({show_time(text_of(entry, "at")), number_cell(entry, "amount"), text_of(entry, "user"),
                          text_of(entry, "reference")});
  return table;
}

Table budget_runs(const nlohmann::json& budget) {
  Table table{.header = {N_("JOBID"), N_("USER"), N_("SITE"), N_("SET ASIDE"), ""}, .rows = {}};
  for (const auto& run : list_of(budget, "runs")) {
    table.rows.push_back({text_of(run, "job"), text_of(run, "user"), text_of(run, "host"),
                          number_cell(run, "set_aside"),
                          flag_of(run, "given_up") ? tr("given up; its host has not answered") : ""});
  }
  return table;
}

Outcome show_budgets(Context& context, const Args& args) {
  const bool is_one = args.words.size() == 2;
  if (!is_one && names_period(args))
    return usage_error(tr("--since and --until select the top-ups of one budget: write hansa budget show NAME"));
  const auto was_added_in = [](const ListedPeriod& period, const nlohmann::json& entry) {
    return period.holds(text_of(entry, "at"));
  };
  const auto answer =
      read_in_period(context.daemon, args, is_one ? budget_path(args) : "/v1/budgets", {"entries"}, was_added_in);
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  print(budgets_table(is_one ? nlohmann::json::array({*answer}) : list_of(*answer, "budgets"), args)
            .text(context.coloured));
  if (!is_one || args.has("noheader")) return 0;
  for (const auto part : {budget_facts, budget_entries, budget_runs}) print_section(part(*answer), context.coloured);
  return 0;
}

Outcome post_budget(Context& context, const Args& args, const std::string& target, const nlohmann::ordered_json& body) {
  const auto budget = post_json(context.daemon, target, body);
  if (!budget) return budget.error();
  if (const auto users = names_in(*budget, "unlimited"); !users.empty())
    complain(tr("in no budget any more, and so with no limit now: {}; billing.require_budget refuses such users' jobs",
                users));
  if (args.has("json")) return print(budget->dump() + "\n"), 0;
  print(budgets_table(nlohmann::json::array({*budget}), args).text(context.coloured));
  if (flag_of(*budget, "repeated")) complain(tr("this was recorded before: nothing changed"));
  if (args.words[0] != "write-off") return 0;
  complain(tr("written off: {}", money_of(*budget, "written_off")));
  if (amount_in(*budget, "written_off").is_zero())
    complain(tr("only what is set aside for given-up runs is written off: to forgive a debt, use hansa budget add"));
  return 0;
}

void add_names(nlohmann::ordered_json& list, const std::string& text) {
  if (list.is_null()) list = nlohmann::ordered_json::array();
  for (const auto& name : typed_names(text)) {
    if (std::find(list.begin(), list.end(), nlohmann::ordered_json(name)) == list.end()) list.push_back(name);
  }
}

Outcome set_budget(Context& context, const Args& args) {
  auto body = nlohmann::ordered_json::object();
  for (const auto& [name, value] : args.given) {
    if (name == "members" || name == "accounts") add_names(body[name], value);
    if (name == "default" || name == "no-default") body["default"] = name == "default";
    if (name != "monthly" && name != "overdraft") continue;
    if (auto read = put_amount(body, name.c_str(), value); !read) return read.error();
  }
  if (body.empty()) return usage_error(tr("name what to change, as in --monthly 5000"));
  if (args.words[0] == "change") return post_budget(context, args, budget_path(args) + "/update", body);
  body["name"] = args.words[1];
  return post_budget(context, args, "/v1/budgets", body);
}

Outcome add_to_budget(Context& context, const Args& args) {
  nlohmann::ordered_json body{{"reference", *args.last("reference")}};
  if (auto read = put_amount(body, "amount", args.words[2]); !read) return read.error();
  return post_budget(context, args, budget_path(args) + "/entries", body);
}

Outcome close_or_reopen_budget(Context& context, const Args& args) {
  return post_budget(context, args, budget_path(args) + "/update", {{"closed", args.words[0] == "close"}});
}

Outcome write_off(Context& context, const Args& args) {
  auto body = nlohmann::ordered_json::object();
  if (args.words.size() == 3) body["job"] = args.words[2];
  return post_budget(context, args, budget_path(args) + "/write-off", body);
}

constexpr Subcommand budget_subcommands[] = {
    {"show [NAME] [--since=WHEN] [--until=WHEN]", show_budgets},
    {"list", show_budgets},
    {"create NAME --members=USERS [--monthly=AMOUNT] [--overdraft=AMOUNT] [--accounts=NAMES] [--default]", set_budget},
    {"add NAME AMOUNT --reference=TEXT", add_to_budget},
    {"change NAME [--members=USERS] [--monthly=AMOUNT] [--overdraft=AMOUNT] [--accounts=NAMES] [--default] "
     "[--no-default]",
     set_budget},
    {"close NAME", close_or_reopen_budget},
    {"reopen NAME", close_or_reopen_budget},
    {"write-off NAME [JOB]", write_off},
};

}  // namespace

Outcome run_budget(Context& context, const Args& args) {
  auto whole = args;
  if (whole.words.empty()) whole.words = {"show"};
  return run_subcommand(context, whole, "budget", budget_subcommands);
}

}  // namespace hansa::client
