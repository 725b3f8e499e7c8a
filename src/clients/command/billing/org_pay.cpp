#include "src/clients/command/billing/chosen_organisation.hpp"
#include "src/clients/command/billing/org_money.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

Result<std::string> requests_target(Context& context, const Args& args) {
  const auto found = chosen_organisation(context.daemon, args.last("org").value_or(""));
  if (!found) return found.error();
  return "/v1/organisations/" + escape(text_of(*found, "id")) + "/top-up-requests";
}

Table requests_table(const nlohmann::json& answer) {
  Table table{.header = {N_("ANNOUNCED"), N_("REFERENCE"), N_("AMOUNT")}, .rows = {}};
  for (auto each : list_of(answer, "requests")) {
    each["currency"] = text_of(answer, "currency");
    table.rows.push_back(
        {show_time(text_of(each, "at")), text_of(each, "reference"), Cell::number(money_of(each, "amount"))});
  }
  return table;
}

void print_how_to_pay(const nlohmann::json& answer, const std::string& reference, bool coloured) {
  const auto needed = [&](const char* field) {
    const auto text = text_of(answer, field);
    return text.empty() ? tr("not named: ask the operator") : text;
  };
  Table facts;
  add_fact(facts, N_("payee"), needed("payee"));
  add_fact(facts, N_("bank"), text_of(answer, "bank"));
  add_fact(facts, N_("bank account"), needed("bank_account"));
  add_fact(facts, N_("reference of the transfer"), reference);
  print(facts.text(coloured));
  print_section(requests_table(answer), coloured);
}

}  // namespace

Outcome org_pay(Context& context, const Args& args) {
  const bool announces = args.words.size() == 2;
  nlohmann::ordered_json body;
  if (auto read = announces ? put_amount(body, "amount", args.words[1]) : success(); !read) return read.error();
  const auto target = requests_target(context, args);
  auto answer = target ? read_json(context.daemon, *target) : target.error();
  if (!answer) return answer.error();
  const auto reference = text_of(*answer, "next_reference");
  body["reference"] = reference;
  if (announces) answer = post_json(context.daemon, *target, body);
  if (!answer) return answer.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  // While an announced transfer is open, hide the payment reference for the next one: the user would confuse the two.
  print_how_to_pay(*answer, announces || list_of(*answer, "requests").empty() ? reference : "", context.coloured);
  complain(announces ? tr("transfer the amount with this reference: the operator books it when it has arrived")
                     : tr("to tell the operator of your transfer, run hansa org pay AMOUNT"));
  return 0;
}

Outcome org_requests(Context& context, const Args& args) {
  const auto answer = read_json(context.daemon, "/v1/top-up-requests");
  const auto known = answer ? read_json(context.daemon, "/v1/organisations") : answer.error();
  if (!known) return known.error();
  if (args.has("json")) return print(answer->dump() + "\n"), 0;
  std::map<std::string, std::string> names;
  for (const auto& each : list_of(*known, "organisations")) names[text_of(each, "id")] = text_of(each, "name");
  auto table = requests_table(*answer);
  table.header.insert(table.header.end(), {N_("ID"), N_("NAME")});
  auto row = table.rows.begin();
  for (const auto& each : list_of(*answer, "requests")) {
    const auto id = text_of(each, "organisation");
    row->insert(row->end(), {id, names[id]});
    ++row;
  }
  if (args.has("noheader")) table.header.clear();
  print(table.text(context.coloured));
  if (!table.rows.empty() && !args.has("noheader"))
    complain(tr("when the money has arrived, run hansa org top-up AMOUNT --org ID --reference REFERENCE"));
  return 0;
}

Outcome org_dismiss(Context& context, const Args& args) {
  const auto target = requests_target(context, args);
  const auto reply = target ? context.daemon.ask({.method = "DELETE", .target = *target + "/" + escape(args.words[1])})
                            : target.error();
  if (!reply) return reply.error();
  if (args.has("json")) print(reply->body + "\n");
  return 0;
}

}  // namespace hansa::client
