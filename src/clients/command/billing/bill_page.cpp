#include "src/clients/command/billing/charge_export.hpp"
#include "src/clients/command/billing/export_text.hpp"
#include "src/clients/command/billing/paper_page.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

class BillPage {
 public:
  BillPage(const nlohmann::json& bill, const nlohmann::json& paper)
      : bill_(bill), paper_(paper), offset_(static_cast<int>(number_of(bill, "utc_offset_minutes"))) {}

  std::string beginning() const {
    return paper_head(text_of(bill_, "id"), tr("Bill for computing, {}", text_of(bill_, "month"))) + facts() +
           "<div class=\"halves\">" + owner(tr("Provider"), "provider", "host") +
           owner(tr("Customer"), "customer", "origin") + "</div>\n" + sums() +
           acts("payments", tr("Payments"), tr("Reference")) + acts("objections", tr("Objections"), tr("Reason")) +
           html_tag("h2", tr("Charges")) + "<table class=\"charges\"><thead>" +
           html_row({tr("No."), tr("Job"), tr("Pool"), tr("Date"), tr("Seconds"), tr("Units"), tr("Per unit-hour"),
                     tr("Amount")},
                    "th") +
           "</thead>\n";
  }

  std::string line(const nlohmann::json& charge) const {
    const auto number = text_of(charge, "number"), job = paper_job(charge, "user"), pool = text_of(charge, "pool");
    if (!text_of(charge, "corrects").empty())
      return html_row({number, job, pool, moment(charge, "written"), "", "", "", cents_of(charge, "amount")});
    return html_row({number, job, pool, moment(charge, "ended"), plain_decimal(number_of(charge, "billed_s"), 2),
                     plain_decimal(number_of(charge, "billed_units")), text_of(charge, "unit_price"),
                     cents_of(charge, "amount")});
  }

  std::string ending() const {
    return "</table>\n" + paper_foot(tr("The signed original is the file from hansa bill export, "
                                        "which hansa bill verify checks. Hash of the charges: {}",
                                        text_of(bill_, "hash")));
  }

 private:
  std::string moment(const nlohmann::json& object, const char* field) const {
    return paper_moment(object, field, offset_);
  }

  std::string facts() const {
    const auto contract = text_of(bill_, "contract");
    return html_tag("p", tr("Number: {}", text_of(bill_, "id"))) +
           (contract.empty() ? "" : html_tag("p", tr("Contract: {}", contract))) +
           html_tag("p",
                    tr("Period: {} to {} ({})", moment(bill_, "from"), moment(bill_, "until"), paper_zone(offset_))) +
           html_tag("p", tr("Issued: {}", moment(bill_, "closed")));
  }

  std::string owner(const std::string& role, const char* party, const std::string& side) const {
    const auto signer = object_of(bill_, (side + "_owner").c_str());
    const auto at = moment(signer, "signed_at");
    const auto signature = at.empty() ? tr("Not signed") : tr("Signed by {}, {}", text_of(signer, "signed_by"), at);
    return paper_party(role, object_of(paper_, party),
                       html_tag("p", tr("Site: {}", text_of(bill_, side.c_str()))) + html_tag("p", signature) +
                           html_tag("code", text_of(signer, "key")));
  }

  std::string sums() const {
    const auto money = [&](Amount amount) { return format_money({amount, text_of(bill_, "currency")}); };
    const auto paid = rounded_to_cents(amount_in(bill_, "paid"));
    return paper_sums(
        paper_,
        html_row({tr("Paid"), money(paid)}) + html_row({tr("To pay"), money(amount_in(bill_, "total") - paid)}, "th"),
        html_fact(tr("Reference of the transfer"), text_of(bill_, "id")));
  }

  std::string acts(const char* field, const std::string& title, const std::string& text_head) const {
    std::string rows;
    for (const auto& act : list_of(bill_, field)) {
      const auto charge = text_of(act, "charge");
      rows +=
          html_row({moment(act, "at"), (charge.empty() ? "" : tr("charge {}", charge) + ": ") + text_of(act, "text"),
                    cents_of(act, "amount")});
    }
    if (rows.empty()) return "";
    return html_tag("h2", title) + "<table>" + html_row({tr("Date"), text_head, tr("Amount")}, "th") + rows +
           "</table>\n";
  }

  const nlohmann::json& bill_;
  const nlohmann::json& paper_;
  int offset_;
};

}  // namespace

Status print_bill_page(Daemon& daemon, const std::string& target, const nlohmann::json& bill,
                       const nlohmann::json& paper) {
  const BillPage page(bill, paper);
  print(page.beginning());
  auto read = read_charges(daemon, target, [&](const nlohmann::json& charges) {
    for (const auto& charge : charges) print(page.line(charge));
    return success();
  });
  if (read) print(page.ending());
  return read;
}

}  // namespace hansa::client
