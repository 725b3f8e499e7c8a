#include "src/clients/command/billing/paper_page.hpp"

#include <cmath>
#include <cstdio>

#include "src/clients/command/billing/export_text.hpp"
#include "src/clients/command/billing/rental_day.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/offer_text.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

constexpr const char* paper_style = R"(
@page { size: A4; margin: 16mm; @bottom-right { content: counter(page) " / " counter(pages); font: 8pt sans-serif } }
body { font: 10pt/1.5 system-ui, "Noto Sans CJK SC", sans-serif; color: #111; max-width: 178mm; margin: 0 auto }
@media screen { body { padding: 2em 1em } }
h1 { font-size: 20pt; margin: 0 0 .3em; border-bottom: 2px solid }
h2 { font-size: 11pt; margin: 1.4em 0 .3em; break-after: avoid }
p { margin: .2em 0; overflow-wrap: anywhere }
strong { font-size: 12pt }
code, footer { font-size: 8pt; color: #555; overflow-wrap: anywhere }
footer { margin-top: 2em }
aside { float: right; margin: .2em 0 0 1em; padding: .1em .6em; border: 1px solid }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums }
tr { break-inside: avoid }
th, td { padding: .25em 0; border-bottom: 1px solid #ccc; text-align: left; vertical-align: top }
tr > * + * { padding-left: .8em }
.halves { display: grid; grid-template-columns: 1fr 1fr; gap: 2em }
.capitals { margin-top: 1em; padding: .3em .6em; border: 1px solid; font-size: 11pt }
.charges { font-size: 8.5pt }
.charges tr > :is(th, :first-child, :nth-child(4)) { white-space: nowrap }
.charges td:nth-child(2) { overflow-wrap: anywhere }
tr > :last-child, .pools tr > * + *, .charges tr > :nth-child(n+5) { text-align: right; white-space: nowrap }
)";

std::string or_storage(const std::string& name) {
  return name == "storage" ? tr("storage") : name;
}

std::string tax_percent_of(const nlohmann::json& paper) {
  return plain_decimal(number_of(paper, "tax_percent")) + "%";
}

std::string paper_pools(const nlohmann::json& paper) {
  auto rows = html_row({tr("Pool"), tr("Runs"), tr("Unit-hours"), tr("Amount")}, "th");
  for (const auto& pool : list_of(paper, "pools"))
    rows += html_row({or_storage(text_of(pool, "name")), text_of(pool, "runs"),
                      format_amount(rounded_to_cents(amount_of(number_of(pool, "billed_unit_hours")))),
                      text_of(pool, "total")});
  if (!amount_in(paper, "rounding").is_zero()) rows += html_row({tr("Rounding"), "", "", text_of(paper, "rounding")});
  return html_tag("h2", tr("Sums by pool")) + "<table class=\"pools\">" + rows +
         html_row({tr("Total"), "", "", text_of(paper, "total")}, "th") + "</table>\n";
}

std::string paper_payment(const nlohmann::json& paper) {
  const auto account = text_of(paper, "bank_account");
  return html_tag("h2", tr("Payment")) + html_fact(tr("Payee"), text_of(object_of(paper, "provider"), "name")) +
         html_fact(tr("Bank"), text_of(paper, "bank")) + html_fact(tr("Bank account"), account) +
         html_fact(tr("Due date"), text_of(paper, "due"));
}

}  // namespace

Status choose_paper_language(const Args& args) {
  const auto language = args.last("language");
  if (!language) return success();
  if (!language->starts_with("en") && !language->starts_with("zh"))
    return usage_error("--language: " + tr("'{}' is unknown: choose one of {}", *language, "en, zh"));
  set_language(language->starts_with("zh") ? Language::zh : Language::en);
  return success();
}

std::string cents_of(const nlohmann::json& object, const char* field) {
  return format_amount(rounded_to_cents(amount_in(object, field)));
}

std::string paper_moment(const nlohmann::json& object, const char* field, int offset_minutes) {
  auto unix_s = parse_utc(text_of(object, field));
  if (!unix_s) return "";
  // A day of storage or rent has epoch 0. Show its last second, because its end is midnight of the next day.
  if (std::string_view(field) == "ended" && text_of(object, "epoch") == "0") *unix_s -= 1;
  return format_utc_seconds({std::llround((*unix_s + 60.0 * offset_minutes) * 1000)}).substr(0, 16).replace(10, 1, " ");
}

std::string paper_zone(int offset_minutes) {
  char zone[32];
  std::snprintf(zone, sizeof zone, "UTC%c%02d:%02d", offset_minutes < 0 ? '-' : '+', std::abs(offset_minutes / 60),
                std::abs(offset_minutes % 60));
  return zone;
}

std::string paper_job(const nlohmann::json& charge, const char* user_field) {
  auto text = or_storage(text_of(charge, "job"));
  const auto add = [&](const std::string& part) { text += part.empty() ? "" : " · " + part; };
  const auto corrected = text_of(charge, "corrects");
  if (!corrected.empty() && charge.contains("member")) {  // omit the number: a statement renumbers charges
    add(tr("a correction"));
    add(text_of(charge, "text"));
  } else if (!corrected.empty()) {
    add(tr("corrects charge {}: {}", corrected, text_of(charge, "text")));
  } else {
    add(is_rental_day(charge) ? rental_day_text(charge) : text_of(charge, "name"));
    add(text_of(charge, user_field));
    if (charge.contains("reclaimable")) add(tr("reclaimable: {}", loan_text(charge)));
  }
  if (flag_of(charge, "late")) add(tr("late, for {}", text_of(charge, "month")));
  return text;
}

std::string html_tag(const std::string& tag, const std::string& text) {
  return "<" + tag + ">" + markup_text(text) + "</" + tag + ">";
}

std::string html_row(std::initializer_list<std::string> cells, const char* tag) {
  std::string row = "<tr>";
  for (const auto& cell : cells) row += html_tag(tag, cell);
  return row + "</tr>\n";
}

std::string html_fact(const std::string& label, const std::string& text) {
  return text.empty() ? "" : html_tag("p", label + tr(": {}", text));
}

std::string paper_head(const std::string& name, const std::string& title) {
  return "<!DOCTYPE html>\n<html lang=\"" + tr("en") + "\"><head><meta charset=\"utf-8\">" + html_tag("title", name) +
         "<style>" + paper_style + "</style></head><body>\n" + html_tag("h1", title) +
         html_tag("aside", tr("This is no tax invoice."));
}

std::string paper_party(const std::string& role, const nlohmann::json& party, const std::string& more) {
  return "<section>" + html_tag("h2", role) + html_tag("strong", text_of(party, "name")) +
         html_fact(tr("Tax number"), text_of(party, "tax_number")) + more + "</section>\n";
}

std::string paper_sums(const nlohmann::json& paper, const std::string& more_sums, const std::string& more_payment) {
  std::string rows;
  if (paper.contains("tax"))
    rows = html_row({tr("Without tax"), money_of(paper, "net")}) +
           html_row({tr("Tax of {}, included in prices", tax_percent_of(paper)), money_of(paper, "tax")});
  rows += html_row({tr("Total"), money_of(paper, "total")}, "th") + more_sums;
  const auto capitals = html_fact(tr("Total in Chinese capitals"), text_of(paper, "total_in_capitals"));
  return "<div class=\"halves\"><section>" + paper_payment(paper) + more_payment + "</section><section>" +
         html_tag("h2", tr("Sums")) + "<table>" + rows + "</table></section></div>\n" +
         (capitals.empty() ? "" : "<div class=\"capitals\">" + capitals + "</div>\n") + paper_pools(paper);
}

std::string paper_foot(const std::string& note) {
  return "<footer>" +
         html_tag("p", tr("Each line is rounded by itself. Sums are rounded once, from the exact amounts.")) +
         html_tag("p", note) + "</footer>\n</body></html>\n";
}

void add_paper_facts(Table& table, const nlohmann::json& paper) {
  if (paper.contains("tax"))
    add_fact(table, N_("included tax"), money_of(paper, "tax") + " (" + tax_percent_of(paper) + ")");
  add_fact(table, N_("due date"), text_of(paper, "due"));
  add_fact(table, N_("bank"), text_of(paper, "bank"));
  add_fact(table, N_("bank account"), text_of(paper, "bank_account"));
}

Table paper_pools_table(const nlohmann::json& paper) {
  Table table{.header = {N_("POOL"), N_("RUNS"), N_("UNIT-HOURS"), N_("AMOUNT")}, .rows = {}};
  for (const auto& pool : list_of(paper, "pools"))
    table.rows.push_back({text_of(pool, "name"), number_cell(pool, "runs"),
                          Cell::number(plain_decimal(number_of(pool, "billed_unit_hours"), 4)),
                          number_cell(pool, "sum")});
  return table;
}

}  // namespace hansa::client
