#include "src/api/bills/statement.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>

#include "hansa/types/platform_user.hpp"
#include "protocol/billing/finance/due_date.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/json_vouchers.hpp"
#include "src/api/bills/paper.hpp"
#include "src/api/bills/statement_charges.hpp"
#include "src/api/json/csv.hpp"
#include "src/api/json/json_common.hpp"

namespace hansa::billing {

using nlohmann::ordered_json;

namespace {

constexpr std::size_t statement_lines_max = 1'000;

struct Spending {
  std::uint64_t runs = 0;
  double unit_hours = 0;
  Amount sum;
  Amount by_vouchers;

  void add(const ChargeRow& row) {
    const auto& charge = row.charge.value;
    sum += row.booked.amount;
    by_vouchers += row.subsidy.amount;
    runs += charge.is_of_a_run() && !charge.is_for_storage() ? 1 : 0;
    if (row.fault == ChargeFault::none)
      unit_hours += static_cast<double>(charge.billed_units) / one_million * seconds(charge.billed_time) / 3600;
  }
  // "own_total" is the difference of the two rounded sums, so that the three totals add up to the cent.
  ordered_json shown(const std::string& name) const {
    return {{"name", name},
            {"runs", runs},
            {"billed_unit_hours", unit_hours},
            {"sum", format_amount(sum)},
            {"voucher_sum", format_amount(by_vouchers)},
            {"own_sum", format_amount(sum - by_vouchers)},
            {"total", format_amount(rounded_to_cents(sum))},
            {"voucher_total", format_amount(rounded_to_cents(by_vouchers))},
            {"own_total", format_amount(rounded_to_cents(sum) - rounded_to_cents(by_vouchers))}};
  }
};

std::string member_name(const Customer& customer, const std::string& user) {
  if (const auto found = customer.members.find(user); found != customer.members.end()) return found->second;
  if (customer.former_members.contains(user)) return customer.former_members.at(user);
  if (person_id_of(user) == std::string(person_id_size, '0')) return customer.name;  // rentals are charged to id 0
  return is_platform_user(user) ? person_id_of(user) : user;
}

// The sort key of a statement's line. The journal's order is of no use, because it changes in a restore from backup.
using LinePlace = std::tuple<std::int64_t, RunKey, bool>;
LinePlace place_of_line(const Charge& charge) {
  return {(charge.is_of_a_run() ? charge.ended : charge.written).unix_ms, charge.run, !charge.is_of_a_run()};
}

// Release 0.3.0 allowed a balance without a currency. Its statement uses the currency of its earliest charges.
std::string statement_currency(const Customer& customer, const BillingReport& report, const ChargeReader& charges) {
  if (!report.currency.empty()) return report.currency;
  for (const auto& sum : charges.usage({.origin = customer.site, .organisation = customer.id}, {.month = true})) {
    if (!sum.booked.currency.empty() && !sum.booked.amount.is_zero()) return sum.booked.currency;
  }
  return {};
}

template <class Record>
std::vector<Record> dated_within(std::vector<Record> records, const BillingReport& report, Month first, Month last) {
  std::erase_if(records, [&](const Record& record) {
    const auto month = month_of(record.at, report.utc_offset_minutes);
    return month < first || month > last;
  });
  std::stable_sort(records.begin(), records.end(), [](const Record& a, const Record& b) { return a.at < b.at; });
  return records;
}

std::vector<BudgetEntry> top_ups(const BillingReport& report, Month first, Month last) {
  std::vector<BudgetEntry> entries;
  for (const auto& view : report.budgets) entries.insert(entries.end(), view.entries.begin(), view.entries.end());
  return dated_within(std::move(entries), report, first, last);
}

Amount opening_balance(const Customer& customer, const BillingReport& report, Month month,
                       const ChargeReader& charges) {
  Amount balance;
  for (const auto& entry : top_ups(report, 0, month - 1)) balance += entry.amount;
  const auto currency = statement_currency(customer, report, charges);
  for (const auto& view : report.vouchers) {
    if (!currencies_match(view.record.voucher.value.cap.currency, currency)) continue;
    for (const auto& [its_month, part] : view.record.booked) balance += its_month < month ? part : Amount{};
  }
  return balance - charged_before(customer, report, month, currency, charges);
}

ordered_json statement_line(const Customer& customer, const ChargeRow& row) {
  auto line = charge_json(row);
  line["member"] = member_name(customer, row.user);
  line["budget"] = short_name_of(row.budget);
  line["late"] = row.late_month != 0;
  return line;
}

Spending add_spending(const Customer& customer, const BillingReport& report, Month month, const ChargeReader& charges,
                      Paper& paper, ordered_json& statement) {
  const auto currency = statement.at("currency").get<std::string>();
  Spending all, late;
  std::map<std::string, Spending> budgets, members, hosts, others;
  std::size_t count = 0;
  std::multimap<LinePlace, ChargeRow> lines;
  each_charge(customer, report, month, charges, [&](const ChargeRow& row) {
    if (!currencies_match(row.booked.currency, currency)) return others[row.booked.currency].add(row);
    if (row.late_month != 0) late.add(row);
    for (auto* each : {&all, &budgets[row.budget], &members[row.user], &hosts[row.host.value]}) each->add(row);
    paper.add(row.charge.value, row.booked.amount);
    lines.emplace(place_of_line(row.charge.value), row);
    if (++count > statement_lines_max) lines.erase(std::prev(lines.end()));
  });
  for (const auto& [place, row] : lines) statement["charges"].push_back(statement_line(customer, row));
  statement["charges_left_out"] = count - std::min(count, statement_lines_max);
  for (const auto& [name, spent] : budgets) statement["budgets"].push_back(spent.shown(short_name_of(name)));
  for (const auto& [user, spent] : members) statement["members"].push_back(spent.shown(member_name(customer, user)));
  for (const auto& [host, spent] : hosts) statement["hosts"].push_back(spent.shown(host));
  for (const auto& [other, spent] : others) statement["other_currencies"].push_back(spent.shown(other));
  statement["late_sum"] = format_amount(late.sum - late.by_vouchers);
  statement.update(all.shown(customer.name));
  return all;
}

Amount add_top_ups_and_moves(const BillingReport& report, Month month, ordered_json& statement) {
  Amount sum;
  const auto add = [&](const char* list, const auto& record) -> ordered_json& {
    return statement[list].emplace_back(ordered_json{{"at", gateway::time_json(record.at)},
                                                     {"amount", format_amount(record.amount)},
                                                     {"reference", record.reference}});
  };
  for (const auto& entry : top_ups(report, month, month)) {
    add("entries", entry);
    sum += entry.amount;
  }
  for (const auto& move : dated_within(report.moves, report, month, month))
    add("moves", move).update({{"from", move.from}, {"to", move.to}});
  return sum;
}

ordered_json own_budget_json(const Customer& customer, const BudgetView& view) {
  auto budget = budget_json(view);
  budget["name"] = short_name_of(view.budget.name);
  for (const auto* field : {"monthly", "overdraft", "accounts", "default", "created"}) budget.erase(field);
  budget["holders"] = ordered_json::array();
  for (const auto& run : view.runs) {
    budget["holders"].push_back({{"job", format_job(customer.site, run.run.job)},
                                 {"epoch", run.run.epoch.value},
                                 {"member", member_name(customer, run.user)},
                                 {"held", format_amount(run.amount)}});
  }
  for (const auto* list : {"members", "member_names"}) budget[list] = ordered_json::array();
  for (const auto& user : view.budget.members) {
    if (user != other_members && !customer.members.contains(user)) continue;
    budget["members"].push_back(user);
    budget["member_names"].push_back(member_name(customer, user));
  }
  return budget;
}

}  // namespace

const StatementClosing* closing_of(const BillingReport& report, Month month) {
  const auto found = std::ranges::lower_bound(report.closings, month, {}, &StatementClosing::month);
  return found == report.closings.end() ? nullptr : &*found;
}

ordered_json balance_json(const Customer& customer, const BillingReport& report) {
  Amount balance, set_aside;
  auto budgets = ordered_json::array();
  for (const auto& view : report.budgets) {
    balance += view.balance;
    set_aside += view.set_aside;
    budgets.insert(is_main_budget(view.budget.name) ? budgets.begin() : budgets.end(), own_budget_json(customer, view));
  }
  ordered_json shown{{"organisation", customer.id},           {"name", customer.name},
                     {"currency", report.currency},           {"balance", format_amount(balance)},
                     {"set_aside", format_amount(set_aside)}, {"available", format_amount(balance - set_aside)},
                     {"budgets", std::move(budgets)},         {"vouchers", vouchers_json(report)},
                     {"origin_key", to_hex(report.site_key)}, {"repeated", report.repeated}};
  if (const auto& [price, free_gib, owed] = report.storage; !price.is_zero() || !owed.is_zero())
    shown["storage"] = {{"price_per_gib_day", format_amount(price)},
                        {"free_gib", format_amount(free_gib)},
                        {"owed", format_amount(owed)}};
  return shown;
}

ordered_json statement_json(const Customer& customer, const BillingReport& report, Month month,
                            const ChargeReader& charges) {
  const auto* closing = closing_of(report, month);
  ordered_json statement{{"organisation", customer.id},
                         {"month", format_month(month)},
                         {"this_month", format_month(report.month)},
                         {"closed", gateway::time_json(closing ? closing->at : WallTime{})},
                         {"currency", statement_currency(customer, report, charges)}};
  for (const auto* list : {"entries", "moves", "budgets", "members", "hosts", "charges", "other_currencies"})
    statement[list] = ordered_json::array();
  const auto opening = opening_balance(customer, report, month, charges);
  const auto topped_up = add_top_ups_and_moves(report, month, statement);
  const auto& payment = closing ? closing->payment : report.payment;
  Paper paper{.provider = {customer.issuer.empty() ? customer.site.value : customer.issuer, payment.tax_number},
              .customer = {customer.name, customer.tax_number},
              .payment = payment,
              .currency = statement["currency"].get<std::string>()};
  const auto spent = add_spending(customer, report, month, charges, paper, statement);
  statement["opening"] = format_amount(opening);
  statement["topped_up"] = format_amount(topped_up);
  const auto left = opening + topped_up - spent.sum + spent.by_vouchers;
  statement["closing"] = format_amount(left);
  if (closing && rounded_to_cents(left) < Amount{})
    paper.due = DueDate(closing->at, payment.days, report.utc_offset_minutes).text();
  statement["issuer"] = customer.issuer;
  statement["utc_offset_minutes"] = report.utc_offset_minutes;
  statement["paper"] = paper_json(paper);
  return statement;
}

// The byte-order mark makes spreadsheets read Chinese names as UTF-8.
std::string statement_csv(const Customer& customer, const BillingReport& report, Month month,
                          const ChargeReader& charges) {
  constexpr std::size_t columns = 15;
  std::string text =
      "\uFEFFkind,time,balance,currency,reference,amount,voucher_part,own_part,voucher,name,member,budget,host,model,"
      "billed_s\n";
  auto balance = opening_balance(customer, report, month, charges);
  const auto currency = statement_currency(customer, report, charges);
  const auto add = [&](const std::string& kind, WallTime time, std::vector<std::string> fields) {
    fields.insert(fields.begin(), {kind, format_utc_seconds(time), format_amount(balance), csv_field(currency)});
    fields.resize(columns);
    text += csv_line(fields);
  };
  add("opening", start_of_month(month, report.utc_offset_minutes), {});
  for (const auto& entry : top_ups(report, month, month)) {
    balance += entry.amount;
    add("top_up", entry.at, {csv_field(entry.reference), format_amount(entry.amount)});
  }
  std::multimap<LinePlace, ChargeRow> lines;
  each_charge(customer, report, month, charges, [&](const ChargeRow& row) {
    if (currencies_match(row.booked.currency, currency)) lines.emplace(place_of_line(row.charge.value), row);
  });
  for (const auto& [place, row] : lines) {
    const auto& charge = row.charge.value;
    const auto own_part = row.booked.amount - row.subsidy.amount;
    balance -= own_part;
    add(std::string(row.late_month != 0 ? "late_" : "") + (charge.is_of_a_run() ? "charge" : "correction"),
        charge.written,
        {charge.is_for_storage() ? charge.job_name : format_job(row.origin, charge.run.job),
         format_amount(row.booked.amount), format_amount(row.subsidy.amount), format_amount(own_part),
         row.subsidy.voucher, csv_field(charge.job_name), csv_field(member_name(customer, row.user)),
         csv_field(short_name_of(row.budget)), row.host.value, csv_field(charge.agreement.terms.model),
         std::to_string(seconds(charge.billed_time))});
  }
  add("closing", start_of_month(month + 1, report.utc_offset_minutes), {});
  return text;
}

}  // namespace hansa::billing
