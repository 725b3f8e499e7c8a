// A bill as one HTML page for paper. It loads nothing and runs nothing.
#include <cmath>
#include <cstdio>

#include "hansa/types/time.hpp"
#include "src/client/billing/charge_export.hpp"
#include "src/client/billing/export_text.hpp"
#include "src/client/text/json_read.hpp"
#include "src/client/text/times.hpp"

namespace hansa::client {
namespace {

constexpr const char* bill_style = R"(
@page { size: A4; margin: 16mm }
body { font: 10pt/1.5 system-ui, "Noto Sans CJK SC", sans-serif; color: #111; max-width: 178mm; margin: 2em auto }
h1 { font-size: 20pt; margin: 0 0 .5em; border-bottom: 2px solid }
h2 { font-size: 11pt; margin: 1.6em 0 .3em; break-after: avoid }
p { margin: .2em 0 }
strong { font-size: 12pt }
code, footer { font-size: 8pt; color: #555; overflow-wrap: anywhere }
footer { margin-top: 3em }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums }
tr { break-inside: avoid }
th, td { padding: .25em .8em .25em 0; border-bottom: 1px solid #ccc; text-align: left; vertical-align: top }
.owners { display: grid; grid-template-columns: 1fr 1fr; gap: 2em }
.sums { width: 55%; margin: 2em 0 0 auto }
.sums tr:nth-child(3) { font-weight: bold; font-size: 12pt }
.charges { font-size: 8.5pt }
.charges td:nth-child(2) { overflow-wrap: anywhere }
.sums td + td, .charges tr > :nth-child(n+5) { text-align: right; white-space: nowrap }
)";

std::string html_tag(const std::string& tag, const std::string& text) {
  return "<" + tag + ">" + markup_text(text) + "</" + tag + ">";
}

std::string html_row(std::initializer_list<std::string> cells, const char* tag = "td") {
  std::string row = "<tr>";
  for (const auto& cell : cells) row += html_tag(tag, cell);
  return row + "</tr>\n";
}

class BillPage {
 public:
  explicit BillPage(const nlohmann::json& bill)
      : bill_(bill), offset_(static_cast<int>(number_of(bill, "utc_offset_minutes"))) {}

  std::string beginning() const {
    return head() + facts() + "<div class=\"owners\">" + owner(tr("Provider"), "host") +
           owner(tr("Customer"), "origin") + "</div>\n" + sums() + acts("payments", tr("Payments"), tr("Reference")) +
           acts("objections", tr("Objections"), tr("Reason")) + html_tag("h2", tr("Charges")) +
           "<table class=\"charges\"><thead>" +
           html_row({tr("No."), tr("Job"), tr("Pool"), tr("Date"), tr("Seconds"), tr("Units"), tr("Per unit-hour"),
                     tr("Amount")},
                    "th") +
           "</thead>\n";
  }

  std::string line(const nlohmann::json& charge) const {
    const auto text = [&](const char* field) { return text_of(charge, field); };
    if (!text("corrects").empty()) {
      return html_row({text("number"),
                       text("job") + " · " + tr("corrects charge {}: {}", text("corrects"), text("text")), text("pool"),
                       moment(charge, "written"), "", "", "", text("amount")});
    }
    return html_row({text("number"), text("job") + " · " + text("name") + " · " + text("user"), text("pool"),
                     moment(charge, "ended"), plain_decimal(number_of(charge, "billed_s")),
                     plain_decimal(number_of(charge, "billed_units")), text("unit_price"), text("amount")});
  }

  std::string ending() const {
    return "</table>\n" +
           html_tag("footer", tr("This is no tax invoice. The signed original is the file from hansa bill export, "
                                 "which hansa bill verify checks. Hash of the charges: {}",
                                 text_of(bill_, "hash"))) +
           "\n</body></html>\n";
  }

 private:
  // In the bill's time zone, so that both owners print the same page.
  std::string moment(const nlohmann::json& object, const char* field) const {
    const auto unix_s = parse_utc(text_of(object, field));
    if (!unix_s) return "";
    return format_utc_seconds({std::llround((*unix_s + 60.0 * offset_) * 1000)}).substr(0, 16).replace(10, 1, " ");
  }

  std::string head() const {
    return "<!DOCTYPE html>\n<html lang=\"" + tr("en") + "\"><head><meta charset=\"utf-8\">" +
           html_tag("title", text_of(bill_, "id")) + "<style>" + bill_style + "</style></head><body>\n" +
           html_tag("h1", tr("Bill for computing, {}", text_of(bill_, "month")));
  }

  std::string facts() const {
    char zone[32];
    std::snprintf(zone, sizeof zone, "UTC%c%02d:%02d", offset_ < 0 ? '-' : '+', std::abs(offset_ / 60),
                  std::abs(offset_ % 60));
    const auto contract = text_of(bill_, "contract");
    return html_tag("p", tr("Number: {}", text_of(bill_, "id"))) +
           (contract.empty() ? "" : html_tag("p", tr("Contract: {}", contract))) +
           html_tag("p", tr("Period: {} to {} ({})", moment(bill_, "from"), moment(bill_, "until"), zone)) +
           html_tag("p", tr("Issued: {}", moment(bill_, "closed")));
  }

  std::string owner(const std::string& role, const std::string& side) const {
    const auto party = object_of(bill_, (side + "_owner").c_str());
    const auto site = text_of(bill_, side.c_str());
    const auto name = text_of(party, "legal_name");
    const auto at = moment(party, "signed_at");
    return "<section>" + html_tag("h2", role) + html_tag("strong", name.empty() ? site : name) +
           html_tag("p", tr("Site: {}", site)) +
           html_tag("p", at.empty() ? tr("Not signed") : tr("Signed by {}, {}", text_of(party, "signed_by"), at)) +
           html_tag("code", text_of(party, "key")) + "</section>\n";
  }

  std::string sums() const {
    const auto row = [&](const std::string& label, const char* field) {
      return html_row({label, money_of(bill_, field)});
    };
    return "<table class=\"sums\">" + row(tr("Sum of charges"), "sum") + row(tr("Rounding"), "rounding") +
           row(tr("Total"), "total") + row(tr("Paid"), "paid") + row(tr("To pay"), "open") + "</table>\n";
  }

  std::string acts(const char* field, const std::string& title, const std::string& text_head) const {
    std::string rows;
    for (const auto& act : list_of(bill_, field)) {
      const auto charge = text_of(act, "charge");
      rows +=
          html_row({moment(act, "at"), (charge.empty() ? "" : tr("charge {}", charge) + ": ") + text_of(act, "text"),
                    text_of(act, "amount")});
    }
    if (rows.empty()) return "";
    return html_tag("h2", title) + "<table>" + html_row({tr("Date"), text_head, tr("Amount")}, "th") + rows +
           "</table>\n";
  }

  const nlohmann::json& bill_;
  int offset_;  // minutes from UTC
};

}  // namespace

Status print_bill_page(Daemon& daemon, const std::string& target, const nlohmann::json& bill) {
  const BillPage page(bill);
  print(page.beginning());
  auto read = read_charges(daemon, target, [&](const nlohmann::json& charges) {
    for (const auto& charge : charges) print(page.line(charge));
    return success();
  });
  if (read) print(page.ending());
  return read;
}

}  // namespace hansa::client
