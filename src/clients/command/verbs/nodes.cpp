#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

// Shows only the first jobs, because a node may run a hundred small ones. --json lists them all.
std::string first_jobs_of(const nlohmann::json& holder) {
  constexpr std::size_t jobs_named_max = 8;
  const auto jobs = list_of(holder, "jobs");
  std::string text;
  for (std::size_t i = 0; i < std::min(jobs.size(), jobs_named_max); ++i)
    text += (i == 0 ? "" : ",") + (jobs[i].is_string() ? jobs[i].get<std::string>() : text_of(jobs[i], "job"));
  if (jobs.size() > jobs_named_max) text += ",+" + std::to_string(jobs.size() - jobs_named_max);
  return text.empty() ? "-" : text;
}

Cell node_state_cell(const nlohmann::json& node) {
  const auto state = text_of(node, "state");
  const auto why = text_of(node, "why_down");
  const auto colour = state == "idle" || state == "busy" ? Colour::good : Colour::waiting;
  return {why.empty() ? state : state + " (" + why + ")", state == "failing" ? Colour::bad : colour};
}

Table table_of_nodes(const nlohmann::json& answer) {
  Table table{.header = {N_("POOL"), N_("NODE"), N_("STATE"), N_("USED/UNITS"), N_("JOBS")}, .rows = {}};
  for (const auto& node : list_of(answer, "nodes")) {
    table.rows.push_back({text_of(node, "pool"), text_of(node, "node"), node_state_cell(node),
                          Cell::number(text_of(node, "units_used") + "/" + text_of(node, "units")),
                          first_jobs_of(node)});
  }
  return table;
}

std::vector<Cell> node_card_row(const nlohmann::json& node, const nlohmann::json& card) {
  const auto load = text_of(card, "load_percent");
  const auto memory = number_of(card, "memory_bytes", -1);
  const auto fault = text_of(object_of(card, "fault_reason"), "text");
  return {text_of(node, "pool"),
          text_of(node, "node"),
          Cell::number(text_of(card, "number")),
          text_of(card, "product"),
          Cell::number(load.empty() ? "?" : load + "%"),
          Cell::number(memory < 0 ? "?" : format_bytes(memory)),
          first_jobs_of(card),
          fault.empty() ? Cell("-") : Cell(fault, Colour::bad)};
}

Table table_of_cards(const nlohmann::json& answer) {
  Table table{
      .header = {N_("POOL"), N_("NODE"), N_("CARD"), N_("MODEL"), N_("LOAD"), N_("MEMORY"), N_("JOBS"), N_("FAULT")},
      .rows = {}};
  for (const auto& node : list_of(answer, "nodes")) {
    for (const auto& card : list_of(node, "accelerators")) table.rows.push_back(node_card_row(node, card));
  }
  return table;
}

Table table_of_failures(const nlohmann::json& answer) {
  Table table{.header = {N_("POOL"), N_("NODE"), N_("FAILURES"), N_("USERS"), N_("LAST JOB"), N_("REASON")},
              .rows = {}};
  for (const auto& streak : list_of(answer, "failures")) {
    const auto place = [&](const char* field) { return text_of(streak, field).empty() ? "*" : text_of(streak, field); };
    table.rows.push_back({place("pool"), place("node"), Cell::number(text_of(streak, "runs")),
                          Cell::number(text_of(streak, "users")), text_of(streak, "last_job"),
                          text_of(object_of(streak, "last_reason"), "text")});
  }
  return table;
}

}  // namespace

Outcome run_nodes(Context& context, const Args& args) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  const auto reply = context.daemon.ask({.target = "/v1/nodes"});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  print(table_of_nodes(*answer).text(context.coloured));
  for (const auto& table : {table_of_cards(*answer), table_of_failures(*answer)}) {
    if (!table.rows.empty()) print("\n" + table.text(context.coloured));
  }
  return 0;
}

}  // namespace hansa::client
