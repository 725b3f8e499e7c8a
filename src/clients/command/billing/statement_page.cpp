#include "src/clients/command/billing/paper_page.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

// Each figure is rounded to cents. A line for the rounding is added if they would otherwise not add up.
std::string statement_balances(const nlohmann::json& statement) {
  const auto cents = [&](const char* field) { return rounded_to_cents(amount_in(statement, field)); };
  const auto row = [](const std::string& label, Amount amount, const char* tag = "td") {
    return html_row({label, format_amount(amount)}, tag);
  };
  const auto rounding = cents("closing") - cents("opening") - cents("topped_up") + cents("own_total");
  return html_tag("h2", tr("Balance")) + "<table>" + row(tr("Opening balance"), cents("opening")) +
         row(tr("Top-ups"), cents("topped_up")) + row(tr("Own part"), Amount{} - cents("own_total")) +
         (rounding.is_zero() ? "" : row(tr("Rounding"), rounding)) +
         row(tr("Closing balance"), cents("closing"), "th") + "</table>\n";
}

std::string statement_payers(const nlohmann::json& statement) {
  auto rows = html_row({tr("Paid by voucher"), money_of(statement, "voucher_total")}) +
              html_row({tr("Own part"), money_of(statement, "own_total")});
  for (const auto& other : list_of(statement, "other_currencies"))
    rows += html_row({tr("In another currency"), text_of(other, "total") + " " + text_of(other, "name")});
  return rows;
}

std::string statement_top_ups(const nlohmann::json& statement, int offset) {
  std::string rows;
  for (const auto& entry : list_of(statement, "entries"))
    rows += html_row({paper_moment(entry, "at", offset), text_of(entry, "reference"), cents_of(entry, "amount")});
  if (rows.empty()) return "";
  return html_tag("h2", tr("Top-ups")) + "<table>" + html_row({tr("Date"), tr("Reference"), tr("Amount")}, "th") +
         rows + "</table>\n";
}

std::string statement_lines(const nlohmann::json& statement, int offset) {
  std::string rows;
  std::size_t number = 0;
  for (const auto& charge : list_of(statement, "charges")) {
    const auto own =
        rounded_to_cents(amount_in(charge, "booked")) - rounded_to_cents(amount_in(charge, "voucher_part"));
    rows += html_row({std::to_string(++number), paper_job(charge, "member"), text_of(charge, "pool"),
                      paper_moment(charge, "ended", offset), cents_of(charge, "booked"),
                      cents_of(charge, "voucher_part"), format_amount(own)});
  }
  if (rows.empty()) return "";
  return html_tag("h2", tr("Charges")) + "<table class=\"charges\"><thead>" +
         html_row({tr("No."), tr("Job"), tr("Pool"), tr("Date"), tr("Amount"), tr("Paid by voucher"), tr("Own part")},
                  "th") +
         "</thead>\n" + rows + "</table>\n";
}

}  // namespace

std::string statement_page(const nlohmann::json& statement) {
  const auto paper = object_of(statement, "paper");
  const auto offset = static_cast<int>(number_of(statement, "utc_offset_minutes"));
  const auto month = text_of(statement, "month"), name = text_of(statement, "organisation") + "-" + month;
  const auto closed = paper_moment(statement, "closed", offset);
  const bool is_paid = rounded_to_cents(amount_in(statement, "closing")) >= Amount{};
  const auto left_out = text_of(statement, "charges_left_out");
  return paper_head(name, tr("Statement for computing, {}", month)) + html_tag("p", tr("Number: {}", name)) +
         html_fact(tr("Time zone"), paper_zone(offset)) +
         html_tag("p", closed.empty() ? tr("Not closed yet: more lines may follow.") : tr("Issued: {}", closed)) +
         "<div class=\"halves\">" + paper_party(tr("Provider"), object_of(paper, "provider")) +
         paper_party(tr("Customer"), object_of(paper, "customer")) + "</div>\n" +
         paper_sums(paper, statement_payers(statement),
                    is_paid ? html_tag("p", tr("Paid from the balance: nothing is due.")) : "") +
         statement_balances(statement) + statement_top_ups(statement, offset) + statement_lines(statement, offset) +
         paper_foot(left_out == "0" ? "" : tr("{} more charges are in the sums: --csv lists all", left_out));
}

}  // namespace hansa::client
