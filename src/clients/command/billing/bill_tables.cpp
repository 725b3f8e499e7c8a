#include "src/clients/command/billing/bill_tables.hpp"

#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

std::string signers_of(const nlohmann::json& bill) {
  std::string sites;
  for (const std::string side : {"host", "origin"}) {
    if (!text_of(object_of(bill, (side + "_owner").c_str()), "signed_at").empty())
      sites += (sites.empty() ? "" : ",") + text_of(bill, side.c_str());
  }
  return sites.empty() ? "-" : sites;
}

Cell list_state(const nlohmann::json& list) {
  if (flag_of(list, "forked")) return {tr("forked"), Colour::bad};
  if (flag_of(list, "one_sided")) return tr("one-sided");
  return flag_of(list, "differs") ? Cell(tr("differs"), Colour::waiting) : Cell(tr("equal"));
}

void add_bill_owner(Table& table, const char* label, const std::string& site, const nlohmann::json& owner) {
  add_fact(table, label, site + "  " + text_of(owner, "legal_name"));
  add_fact(table, N_("its key"), text_of(owner, "key"));
}

}  // namespace

Table bills_table(const nlohmann::json& answer) {
  Table table{
      .header = {N_("BILL"), N_("UNTIL"), N_("TOTAL"), N_("OBJECTED"), N_("PAID"), N_("CURRENCY"), N_("SIGNED BY")},
      .rows = {}};
  for (const auto& bill : list_of(answer, "bills")) {
    table.rows.push_back({text_of(bill, "id"), show_time(text_of(bill, "until")), number_cell(bill, "total"),
                          number_cell(bill, "objected"), number_cell(bill, "paid"), text_of(bill, "currency"),
                          signers_of(bill)});
  }
  return table;
}

Table lists_table(const nlohmann::json& answer) {
  Table table{.header = {N_("HOST"), N_("ORIGIN"), N_("CHARGES"), N_("AMOUNT"), N_("NOT BILLED"), N_("PAID"),
                         N_("CURRENCY"), N_("STATE")},
              .rows = {}};
  for (const auto& list : list_of(answer, "lists")) {
    if (text_of(list, "host") == text_of(list, "origin")) continue;
    table.rows.push_back({text_of(list, "host"), text_of(list, "origin"), number_cell(list, "charges"),
                          number_cell(list, "sum"), number_cell(list, "unbilled"), number_cell(list, "paid"),
                          text_of(list, "currency"), list_state(list)});
  }
  return table;
}

Table credits_table(const nlohmann::json& answer) {
  Table table{.header = {N_("ORIGIN"), N_("UNPAID"), N_("RUNS AT MOST"), N_("CREDIT LIMIT")}, .rows = {}};
  for (const auto& credit : list_of(answer, "credits"))
    table.rows.push_back(
        {flag_of(credit, "gone") ? tr("{} (gone)", text_of(credit, "origin")) : text_of(credit, "origin"),
         number_cell(credit, "unpaid"), number_cell(credit, "live"), number_cell(credit, "limit")});
  return table;
}

Table bill_facts(const nlohmann::json& bill) {
  Table table;
  add_fact(table, N_("bill"), text_of(bill, "id"));
  add_fact(table, N_("contract"), text_of(bill, "contract"));
  add_fact(table, N_("period"), show_time(text_of(bill, "from")) + " – " + show_time(text_of(bill, "until")));
  add_bill_owner(table, N_("host"), text_of(bill, "host"), object_of(bill, "host_owner"));
  add_bill_owner(table, N_("origin"), text_of(bill, "origin"), object_of(bill, "origin_owner"));
  add_fact(table, N_("signed by"), signers_of(bill));
  add_fact(table, N_("rounding"), money_of(bill, "rounding"));
  add_fact(table, N_("total"), money_of(bill, "total"));
  for (const auto& act : list_of(bill, "objections"))
    add_fact(
        table, N_("objection"),
        text_of(act, "amount") + ", " + tr("charge {}", number_cell(act, "charge").text) + ": " + text_of(act, "text"));
  for (const auto& act : list_of(bill, "payments"))
    add_fact(table, N_("payment"), text_of(act, "amount") + ", " + text_of(act, "text"));
  add_fact(table, N_("to pay"), money_of(bill, "open"));
  return table;
}

}  // namespace hansa::client
