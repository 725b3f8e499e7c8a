// charges and usage: the same filters and formats, for single charges and for their sums.
#include <algorithm>
#include <set>
#include <utility>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/billing/billing_verbs.hpp"
#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/billing/charge_export.hpp"
#include "src/clients/command/billing/export_text.hpp"
#include "src/clients/command/billing/rental_day.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/offer_text.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

constexpr std::string_view charge_columns =
    "job,name,user,budget,origin,host,pool,model,month,started,ended,cause,nodes,billed_units,billed_s,unit_price,"
    "amount,booked,currency,fault,slurm_job,list,number,corrects,text,estimated_kwh,estimated_co2_kg,"
    "voucher,voucher_part,own_part,notice_s,least_run_s,margin";

constexpr std::pair<const char*, const char*> usage_groups[] = {{"month", N_("MONTH")},   {"user", N_("USER")},
                                                                {"budget", N_("BUDGET")}, {"origin", N_("ORIGIN")},
                                                                {"host", N_("HOST")},     {"pool", N_("POOL")}};

Result<std::string> export_format(const Args& args) {
  const auto* usual = args.has("excel") ? "csv" : "table";
  auto format = args.has("json") ? "json" : args.has("csv") ? "csv" : args.last("format").value_or(usual);
  if (args.has("excel") && format != "csv" && format != "focus")
    return usage_error(tr("--excel is for CSV: write --csv --excel"));
  if (std::set<std::string>{"table", "json", "csv", "focus", "ogf"}.contains(format)) return format;
  return usage_error("--format: " + tr("'{}' is unknown: choose one of {}", format, "table, json, csv, focus, ogf"));
}

// An empty filter is refused: it may come from an unset shell variable, and would select all charges.
Result<std::string> charge_filters(const Args& args) {
  const std::set<std::string> passed{"by",   "user", "budget", "host",  "origin",      "pool",
                                     "from", "to",   "job",    "month", "organisation"};
  std::string query = args.has("me") ? "&me=1" : "";
  for (const auto& [name, value] : args.given) {
    if (!passed.contains(name)) continue;
    if (value.empty()) return usage_error(tr("--{} is empty: give it a value, or leave it out", name));
    query += "&" + name + "=" + escape(value);
  }
  const auto period = period_of(args);
  if (!period) return period.error();
  return query + period->query();
}

// A daemon before release 0.6.0 ignores a period, and answers with all charges.
Status check_period_known(const std::string& target, const nlohmann::json& answer) {
  const bool has_period = target.contains("&from_ms=") || target.contains("&until_ms=");
  if (!has_period || answer.contains("period")) return success();
  return refusal(tr("this site's daemon is too old for --since and --until: name months with --from and --to"));
}

std::string csv_rows(const nlohmann::json& rows, const std::vector<std::string>& columns) {
  std::string text;
  for (auto row : rows) {
    row.update(object_of(row, "reclaimable"));
    std::vector<std::string> fields;
    fields.reserve(columns.size());
    for (const auto& column : columns) {
      const auto value = text_of(row, column.c_str());
      const bool is_real = row.contains(column) && row[column].is_number_float();
      const bool is_amount =
          column == "amount" || column == "booked" || column == "margin" || column.ends_with("_part");
      fields.push_back(is_real ? plain_decimal(row[column].get<double>()) : is_amount ? value : csv_text(value));
    }
    text += csv_line(fields);
  }
  return text;
}

Status print_charges_csv(Daemon& daemon, const std::string& target, bool with_header) {
  const auto columns = split(charge_columns, ',');
  return read_charges(daemon, target, [&](const nlohmann::json& page) {
    print((std::exchange(with_header, false) ? csv_line(columns) : "") + csv_rows(page, columns));
    return success();
  });
}

Cell name_or_dash(const nlohmann::json& row, const char* field) {
  return text_of(row, field).empty() ? "-" : text_of(row, field);
}

Cell charge_cause(const nlohmann::json& charge) {
  if (const auto fault = text_of(charge, "fault"); !fault.empty())
    return {tr("{}: only {} is booked", fault, text_of(charge, "booked")), Colour::bad};
  const auto corrects = text_of(charge, "corrects");
  if (corrects.empty() && is_rental_day(charge)) return rental_day_text(charge);
  if (corrects.empty() && charge.contains("reclaimable"))
    return tr("{} (reclaimable: {})", tr(text_of(charge, "cause")), loan_text(charge));
  return corrects.empty() ? tr(text_of(charge, "cause"))
                          : tr("corrects charge {}: {}", corrects, text_of(charge, "text"));
}

std::vector<Cell> charge_row(const nlohmann::json& charge) {
  return {text_of(charge, "job"),
          text_of(charge, "user"),
          name_or_dash(charge, "budget"),
          text_of(charge, "host"),
          number_cell(charge, "number"),
          text_of(charge, "pool"),
          text_of(charge, "epoch") == "0"  // a day of storage or rent: show its last second, not midnight
              ? show_time(parse_utc(text_of(charge, "ended")).value_or(1) - 1)
              : show_time(text_of(charge, "ended")),
          Cell::number(format_elapsed(number_of(charge, "billed_s"))),
          Cell::number(plain_decimal(number_of(charge, "billed_units"), 3)),
          number_cell(charge, "unit_price"),
          Cell::number(money_of(charge, "amount")),
          charge_cause(charge)};
}

// Adds the platform's margin on each charge, if the daemon sent one. Only a platform's operator is told margins.
void add_margin_column(Table& table, const nlohmann::json& charges) {
  const auto is_sold = [](const nlohmann::json& charge) { return charge.contains("margin"); };
  if (std::none_of(charges.begin(), charges.end(), is_sold)) return;
  if (!table.header.empty()) table.header.insert(table.header.end() - 1, N_("MARGIN"));
  for (std::size_t i = 0; i < charges.size(); ++i)
    table.rows[i].insert(table.rows[i].end() - 1, Cell::number(format_amount(amount_in(charges[i], "margin"))));
}

// If a voucher paid for any charge, adds two columns: what the voucher paid, and what the organisation paid itself.
void add_payer_columns(Table& table, const nlohmann::json& charges) {
  const auto has_voucher = [](const nlohmann::json& charge) { return !text_of(charge, "voucher").empty(); };
  if (std::none_of(charges.begin(), charges.end(), has_voucher)) return;
  if (!table.header.empty()) table.header.insert(table.header.end() - 1, {N_("VOUCHER"), N_("OWN PART")});
  for (std::size_t i = 0; i < charges.size(); ++i)
    table.rows[i].insert(table.rows[i].end() - 1,
                         {number_cell(charges[i], "voucher_part"), number_cell(charges[i], "own_part")});
}

Status print_charges(Context& context, const Args& args, const std::string& format, const std::string& filters) {
  const auto bill = args.last("bill");
  if (bill && !filters.empty()) return usage_error(tr("--bill takes no other filter"));
  const auto target = bill ? "/v1/bills/" + escape(*bill) + "/charges?" : "/v1/charges?" + filters;
  if (format == "json") return print_charges_json(context.daemon, target);
  if (format == "csv") return print_charges_csv(context.daemon, target, !args.has("noheader"));
  if (format == "focus") return print_focus(context.daemon, target, bill.value_or(""));
  if (format == "ogf") return print_usage_records(context.daemon, target);
  return print_charges_table(context, target, !args.has("noheader"));
}

bool is_summed_by(const Args& args, const std::string& group) {
  const auto by = "," + args.last("by").value_or(group) + ",";
  const auto names = [&](const std::string& word) { return by.contains("," + word + ","); };
  return names(group) || ((group == "host" || group == "origin") && names("site"));
}

std::string usage_csv(const nlohmann::json& sums, const Args& args) {
  std::vector<std::string> columns;
  for (const auto& group : usage_groups) {
    if (is_summed_by(args, group.first)) columns.emplace_back(group.first);
  }
  columns.insert(columns.end(), {"runs", "billed_s", "billed_unit_hours", "unit_hours", "amount", "currency",
                                 "estimated_kwh", "estimated_co2_kg", "kind"});
  return (args.has("noheader") ? "" : csv_line(columns)) + csv_rows(sums, columns);
}

Table usage_table(const nlohmann::json& sums, const Args& args) {
  Table table{.header = {}, .rows = std::vector<std::vector<Cell>>(sums.size())};
  const auto add_column = [&](const char* head, const auto& cell_of) {
    if (!args.has("noheader")) table.header.emplace_back(head);
    for (std::size_t i = 0; i < sums.size(); ++i) table.rows[i].push_back(cell_of(sums[i]));
  };
  for (const auto& group : usage_groups) {
    if (is_summed_by(args, group.first))
      add_column(group.second, [&](const auto& sum) { return name_or_dash(sum, group.first); });
  }
  add_column(N_("RUNS"), [](const auto& sum) { return number_cell(sum, "runs"); });
  add_column(N_("UNIT-HOURS"),
             [](const auto& sum) { return Cell::number(plain_decimal(number_of(sum, "billed_unit_hours"), 4)); });
  add_column(N_("AMOUNT"), [](const auto& sum) { return Cell::number(money_of(sum, "amount")); });
  const auto is_income = [](const nlohmann::json& sum) { return text_of(sum, "kind") == "income"; };
  if (std::any_of(sums.begin(), sums.end(), is_income))
    add_column(N_("KIND"), [&](const auto& sum) { return Cell(is_income(sum) ? tr("income") : tr("cost")); });
  if (has_energy(sums)) add_energy_columns(table, sums, 0);
  return table;
}

Status print_usage(Context& context, const Args& args, const std::string& format, const std::string& filters) {
  if (format == "focus" || format == "ogf") return print_charges(context, args, format, filters);
  if (args.has("job") || args.has("bill"))
    return usage_error(tr("sums have no --job and no --bill: use hansa charges"));
  const auto reply = context.daemon.ask({.target = "/v1/usage?" + filters});
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  if (auto known = answer ? check_period_known(filters, *answer) : answer.error(); !known) return known;
  if (format == "json") return print(reply->body + "\n"), success();
  const auto sums = list_of(*answer, "usage");
  print(format == "csv" ? usage_csv(sums, args) : usage_table(sums, args).text(context.coloured));
  return success();
}

Outcome run_export(Context& context, const Args& args, decltype(print_usage)* write) {
  if (!args.words.empty()) return usage_error(tr("unexpected argument '{}'", args.words.front()));
  const auto format = export_format(args);
  const auto filters = charge_filters(args);
  if (!format || !filters) return (format ? filters : format).error();
  if (args.has("excel")) print(std::string(excel_mark));
  const auto written = write(context, args, *format, *filters);
  return written ? Outcome(0) : written.error();
}

Outcome refund_job(Context& context, const Args& args) {
  nlohmann::ordered_json body{{"job", args.words[1]}, {"reason", args.last("reason").value_or("")}};
  if (auto read = put_amount(body, "amount", args.words[2]); !read) return read.error();
  const auto refund = post_json(context.daemon, "/v1/charges/refunds", body);
  if (!refund) return refund.error();
  if (args.has("json")) return print(refund->dump() + "\n"), 0;
  if (flag_of(*refund, "repeated")) return complain(tr("this was recorded before: nothing changed")), 0;
  return print(tr("refunded: {}", money_of(*refund, "amount")) + "\n"), 0;
}

constexpr Subcommand charges_subcommands[] = {{"refund JOB AMOUNT --reason=TEXT", refund_job}};

}  // namespace

Status read_charges(Daemon& daemon, const std::string& target,
                    const std::function<Status(const nlohmann::json&)>& take) {
  for (std::string cursor = "0"; !cursor.empty();) {
    auto page = read_json(daemon, target + "&cursor=" + cursor);
    if (auto known = page ? check_period_known(target, *page) : page.error(); !known) return known;
    if (auto taken = take((*page)["charges"]); !taken) return taken;
    cursor = flush_output() == 0 ? text_of(*page, "next") : "";
  }
  return success();
}

Status print_charges_table(Context& context, const std::string& target, bool with_header) {
  bool with_energy = false;
  return read_charges(context.daemon, target, [&](const nlohmann::json& page) {
    Table table{.header = {N_("JOBID"), N_("USER"), N_("BUDGET"), N_("HOST"), N_("CHARGE"), N_("POOL"), N_("ENDED"),
                           N_("BILLED"), N_("UNITS"), N_("UNIT PRICE"), N_("AMOUNT"), N_("REASON")},
                .rows = {}};
    if (!std::exchange(with_header, false)) table.header.clear();
    for (const auto& charge : page) table.rows.push_back(charge_row(charge));
    add_margin_column(table, page);
    add_payer_columns(table, page);
    with_energy = with_energy || has_energy(page);
    if (with_energy) add_energy_columns(table, page, 1);
    print(table.text(context.coloured));
    return success();
  });
}

Status print_charges_json(Daemon& daemon, const std::string& target, std::string head) {
  head += R"("charges":[)";
  const char* comma = "\n";
  auto read = read_charges(daemon, target, [&](const nlohmann::json& page) {
    print(std::exchange(head, ""));
    for (const auto& charge : page) print(std::exchange(comma, ",\n") + charge.dump());
    return success();
  });
  if (read) print("]}\n");
  return read;
}

Outcome run_charges(Context& context, const Args& args) {
  if (!args.words.empty() && args.words.front() == "refund")
    return run_subcommand(context, args, "charges", charges_subcommands);
  if (args.has("reason")) return usage_error(tr("write hansa {} {}", "charges", charges_subcommands[0].form));
  auto named = args;
  if (named.words.size() == 1) named.given.emplace_back("job", std::exchange(named.words, {}).front());
  return run_export(context, named, print_charges);
}

Outcome run_usage(Context& context, const Args& args) {
  return run_export(context, args, print_usage);
}

}  // namespace hansa::client
