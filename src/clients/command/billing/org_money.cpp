#include "src/clients/command/billing/org_money.hpp"

#include <algorithm>
#include <random>

#include "src/clients/command/billing/billing_verbs.hpp"
#include "src/clients/command/billing/chosen_organisation.hpp"
#include "src/clients/command/billing/export_text.hpp"
#include "src/clients/command/billing/paper_page.hpp"
#include "src/clients/command/billing/rental_day.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

Result<std::string> money_target(Context& context, const Args& args, const std::string& below) {
  const auto found = chosen_organisation(context.daemon, args.last("org").value_or(""));
  if (!found) return found.error();
  return "/v1/organisations/" + escape(text_of(*found, "id")) + below;
}

Result<nlohmann::json> read_balance(Context& context, const Args& args) {
  const auto target = money_target(context, args, "/balance");
  return target ? read_json(context.daemon, *target) : target.error();
}

Table holders_table(const nlohmann::json& balance) {
  Table table{.header = {N_("JOBID"), N_("USER"), N_("SET ASIDE")}, .rows = {}};
  for (const auto& budget : list_of(balance, "budgets")) {
    for (const auto& run : list_of(budget, "holders"))
      table.rows.push_back({text_of(run, "job"), text_of(run, "member"), number_cell(run, "held")});
  }
  return table;
}

Outcome print_balance(const Context& context, const Args& args, const Result<nlohmann::json>& answer) {
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  Table table{.header = {N_("BUDGET"), N_("BALANCE"), N_("SET ASIDE"), N_("AVAILABLE"), N_("STATE"), N_("MEMBERS")},
              .rows = {}};
  for (const auto& each : list_of(*answer, "budgets"))
    table.rows.push_back({text_of(each, "name"), number_cell(each, "balance"), number_cell(each, "set_aside"),
                          number_cell(each, "available"), budget_state(each), names_in(each, "member_names")});
  if (flag_of(*answer, "repeated")) complain(tr("this was recorded before: nothing changed"));
  if (args.has("noheader")) return table.header.clear(), print(table.text(context.coloured)), 0;
  Table facts;
  add_fact(facts, N_("organisation"), text_of(*answer, "name"));
  add_fact(facts, N_("balance"), money_of(*answer, "balance"));
  if (auto storage = object_of(*answer, "storage"); !storage.empty()) {
    storage["currency"] = text_of(*answer, "currency");
    add_fact(
        facts, N_("storage"),
        tr("{} a day for each GiB beyond {}", money_of(storage, "price_per_gib_day"), text_of(storage, "free_gib")));
    if (!amount_in(storage, "owed").is_zero()) add_fact(facts, N_("owed for storage"), money_of(storage, "owed"));
  }
  print(facts.text(context.coloured));
  print_section(table, context.coloured);
  print_section(holders_table(*answer), context.coloured);
  print_section(vouchers_table(*answer), context.coloured);
  return 0;
}

Outcome change_balance(Context& context, const Args& args, const std::string& below,
                       const nlohmann::ordered_json& body) {
  const auto target = money_target(context, args, below);
  return print_balance(context, args, target ? post_json(context.daemon, *target, body) : target.error());
}

Table statement_facts(const nlohmann::json& statement) {
  Table facts;
  const auto add_sum = [&](const char* label, const char* rounded, const char* exact) {
    const bool differs = text_of(statement, rounded) != text_of(statement, exact);
    add_fact(facts, label, money_of(statement, rounded) + (differs ? " (" + text_of(statement, exact) + ")" : ""));
  };
  add_fact(facts, N_("organisation"), text_of(statement, "name"));
  add_fact(facts, N_("month"), text_of(statement, "month"));
  if (const auto closed = text_of(statement, "closed"); !closed.empty())
    add_fact(facts, N_("closed on"), show_time(closed));
  add_fact(facts, N_("opening balance"), money_of(statement, "opening"));
  add_fact(facts, N_("top-ups"), money_of(statement, "topped_up"));
  add_sum(N_("cost"), "total", "sum");
  add_sum(N_("paid by voucher"), "voucher_total", "voucher_sum");
  add_sum(N_("own part"), "own_total", "own_sum");
  if (!amount_in(statement, "late_sum").is_zero())
    add_fact(facts, N_("of that, for closed months"), money_of(statement, "late_sum"));
  add_fact(facts, N_("closing balance"), money_of(statement, "closing"));
  for (const auto& other : list_of(statement, "other_currencies"))
    add_fact(facts, N_("cost in another currency"), text_of(other, "sum") + " " + text_of(other, "name"));
  add_paper_facts(facts, object_of(statement, "paper"));
  return facts;
}

Table spending_table(const nlohmann::json& sums, const char* head) {
  Table table{.header = {head, N_("RUNS"), N_("UNIT-HOURS"), N_("AMOUNT"), N_("VOUCHER"), N_("OWN PART")}, .rows = {}};
  for (const auto& each : sums)
    table.rows.push_back({text_of(each, "name"), number_cell(each, "runs"),
                          Cell::number(plain_decimal(number_of(each, "billed_unit_hours"), 4)),
                          number_cell(each, "sum"), number_cell(each, "voucher_sum"), number_cell(each, "own_sum")});
  return table;
}

Table statement_entries(const nlohmann::json& statement) {
  Table table{.header = {N_("ADDED"), N_("AMOUNT"), N_("REFERENCE"), ""}, .rows = {}};
  for (const auto* list : {"entries", "moves"}) {
    for (const auto& each : list_of(statement, list))
      table.rows.push_back({show_time(text_of(each, "at")), number_cell(each, "amount"), text_of(each, "reference"),
                            each.contains("from") ? text_of(each, "from") + " -> " + text_of(each, "to") : ""});
  }
  return table;
}

std::string remark_on_line(const nlohmann::json& line) {
  auto text = text_of(line, "text");
  if (text.empty() && is_rental_day(line)) text = rental_day_text(line);
  if (!flag_of(line, "late")) return text;
  return tr("late, for {}", text_of(line, "month")) + (text.empty() ? "" : ": " + text);
}

Status close_the_statement(Context& context, const Args& args) {
  const auto month = args.last("month");
  if (!month) return usage_error(tr("--close needs a --month that has ended, such as 2026-03"));
  const auto target = money_target(context, args, "/statement/close");
  const auto answer = target ? post_json(context.daemon, *target, {{"month", *month}}) : target.error();
  return answer ? success() : answer.error();
}

Table statement_charges(const nlohmann::json& statement) {
  Table table{.header = {N_("JOBID"), N_("USER"), N_("BUDGET"), N_("HOST"), N_("ENDED"), N_("AMOUNT"), N_("VOUCHER"),
                         N_("OWN PART"), ""},
              .rows = {}};
  for (const auto& each : list_of(statement, "charges"))
    table.rows.push_back({text_of(each, "job"), text_of(each, "member"), text_of(each, "budget"), text_of(each, "host"),
                          text_of(each, "epoch") == "0"  // a day of storage or rent: show its last second, not midnight
                              ? show_time(parse_utc(text_of(each, "ended")).value_or(1) - 1)
                              : show_time(text_of(each, "ended")),
                          number_cell(each, "booked"), number_cell(each, "voucher_part"), number_cell(each, "own_part"),
                          remark_on_line(each)});
  return table;
}

void print_statement(const nlohmann::json& statement, bool only_sums, bool coloured) {
  print(statement_facts(statement).text(coloured));
  print_section(paper_pools_table(object_of(statement, "paper")), coloured);
  if (only_sums) {
    print_section(spending_table(list_of(statement, "budgets"), N_("BUDGET")), coloured);
    print_section(spending_table(list_of(statement, "members"), N_("USER")), coloured);
    print_section(spending_table(list_of(statement, "hosts"), N_("HOST")), coloured);
    return;
  }
  for (const auto part : {statement_entries, statement_charges}) print_section(part(statement), coloured);
  if (number_of(statement, "charges_left_out") > 0)
    complain(tr("{} more charges are in the sums: --csv lists all", text_of(statement, "charges_left_out")));
}

}  // namespace

Outcome org_balance(Context& context, const Args& args) {
  return print_balance(context, args, read_balance(context, args));
}

Outcome org_top_up(Context& context, const Args& args) {
  nlohmann::ordered_json body{{"reference", args.last("reference").value_or("")}};
  if (auto read = put_amount(body, "amount", args.words[1]); !read) return read.error();
  return change_balance(context, args, "/top-ups", body);
}

Outcome org_budget(Context& context, const Args& args) {
  const auto& name = args.words[1];
  auto body = nlohmann::ordered_json::object();
  for (const auto& [option, value] : args.given) {
    if (option == "close" || option == "reopen") body["closed"] = option == "close";
    if (option != "members") continue;
    body.emplace("members", nlohmann::ordered_json::array());
    for (const auto& member : typed_list(value)) body["members"].push_back(member);
  }
  if (body.empty()) return usage_error(tr("give --members, --close or --reopen; hansa org balance shows the budgets"));
  const auto balance = read_balance(context, args);
  if (!balance) return balance.error();
  const auto budgets = list_of(*balance, "budgets");
  const auto is_meant = [&](const nlohmann::json& each) { return text_of(each, "name") == name; };
  if (body.contains("closed") || std::any_of(budgets.begin(), budgets.end(), is_meant))
    return change_balance(context, args, "/budgets/" + escape(name) + "/update", body);
  body["name"] = name;
  return change_balance(context, args, "/budgets", body);
}

// The daemon ignores a move whose reference it has seen before. So without --reference, a new random one is sent.
Outcome org_move(Context& context, const Args& args) {
  std::random_device random;
  const auto fresh = std::to_string(std::uniform_int_distribution<std::uint64_t>()(random));
  nlohmann::ordered_json body{{"from", args.last("from").value_or("main")},
                              {"to", args.last("to").value_or("")},
                              {"reference", args.last("reference").value_or(fresh)}};
  if (auto read = put_amount(body, "amount", args.words[1]); !read) return read.error();
  return change_balance(context, args, "/moves", body);
}

// With --since or --until, `hansa org usage` runs `hansa usage`, because a statement covers only a single month.
static Outcome org_usage_in_period(Context& context, const Args& args) {
  if (const auto period = period_of(args); !period) return period.error();
  const auto found = chosen_organisation(context.daemon, args.last("org").value_or(""));
  if (!found) return found.error();
  Args of_organisation{.given = args.given, .words = {}};
  of_organisation.given.insert(of_organisation.given.end(),
                               {{"organisation", text_of(*found, "id")}, {"by", "budget,user,host"}});
  return run_usage(context, of_organisation);
}

Outcome org_statement(Context& context, const Args& args) {
  if (names_period(args)) return org_usage_in_period(context, args);
  if (auto chosen = choose_paper_language(args); !chosen) return chosen.error();
  if (auto closed = args.has("close") ? close_the_statement(context, args) : success(); !closed) return closed.error();
  const bool as_csv = args.has("csv") || args.has("excel");  // the CSV always has Excel's byte-order mark
  std::string below = as_csv ? "/statement?format=csv" : "/statement?format=json";
  if (const auto month = args.last("month")) below += "&month=" + escape(*month);
  const auto target = money_target(context, args, below);
  const auto reply = target ? context.daemon.ask({.target = *target}) : target.error();
  if (!reply) return reply.error();
  if (as_csv) return print(reply->body), 0;
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto statement = parse_answer(reply->body);
  if (!statement) return statement.error();
  if (args.has("print")) return print(statement_page(*statement)), 0;
  print_statement(*statement, args.words[0] == "usage", context.coloured);
  return 0;
}

}  // namespace hansa::client
