#include <nlohmann/json.hpp>

#include "protocol/billing/finance/due_date.hpp"
#include "protocol/billing/records/codec.hpp"
#include "protocol/billing/records/proof.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/signed_json.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_loan.hpp"
#include "src/api/json/json_wishes.hpp"

namespace hansa::billing {

using nlohmann::ordered_json;

namespace {

using gateway::time_json;

ordered_json number_or_null(std::uint64_t number) {
  return number == 0 ? ordered_json() : ordered_json(number);
}

ordered_json charge_as_written(const Charge& charge, const SiteName& host, const SiteName& origin) {
  const auto& terms = charge.agreement.terms;
  nlohmann::ordered_json line{{"job", format_job(origin, charge.run.job)},
                              {"host", host.value},
                              {"origin", origin.value},
                              {"amount", format_amount(charge.amount)},
                              {"currency", terms.price.currency},
                              {"list", to_hex(charge.id.list)},
                              {"number", charge.id.number},
                              {"run", file_name(charge.run)},
                              {"epoch", charge.run.epoch.value},
                              {"name", charge.job_name},
                              {"user", charge.user},
                              {"budget", charge.agreement.budget},
                              {"pool", terms.pool},
                              {"model", terms.model},
                              {"unit_price", format_amount(charge.unit_price())},
                              {"at_most", format_amount(terms.most())},
                              {"nodes", charge.nodes},
                              {"billed_units", static_cast<double>(charge.billed_units) / one_million},
                              {"billed_s", seconds(charge.billed_time)},
                              {"elapsed_s", seconds(charge.usage.elapsed)},
                              {"cpu_s", seconds(charge.usage.cpu)},
                              {"cause", word_of(charge.cause)},
                              {"state", to_word(charge.state)},
                              {"started", time_json(charge.started)},
                              {"ended", time_json(charge.ended)},
                              {"written", time_json(charge.written)},
                              {"slurm_job", number_or_null(charge.usage.batch_job)},
                              {"corrects", number_or_null(charge.corrects.number)},
                              {"text", charge.text}};
  gateway::add_loan(terms.loan, line);
  if (charge.energy != Energy{}) gateway::add_energy(charge.energy, line);  // older bills lack these fields
  if (!terms.rental.empty()) line["rental"] = terms.rental;
  return line;
}

// An owner who signs a bill may state a legal name. That name overrides the one in the bill's text.
ordered_json owner_json(const Bill& bill, bool of_host) {
  const auto& text = bill.text.value;
  const auto* act = signature_of(bill, of_host);
  const auto& written = of_host ? text.host_legal_name : text.origin_legal_name;
  return {{"legal_name", act != nullptr && !act->text.empty() ? act->text : written},
          {"key", to_hex(of_host ? text.list.host_key : text.list.origin_key)},
          {"signed_at", time_json(act != nullptr ? act->at : WallTime{})},
          {"signed_by", act != nullptr ? act->user : ""}};
}

ordered_json acts_json(const Bill& bill, BillActKind kind) {
  auto acts = ordered_json::array();
  for (const auto& each : bill.acts) {
    const auto& act = each.value;
    if (act.kind != kind) continue;
    acts.push_back({{"at", time_json(act.at)},
                    {"user", act.user},
                    {"charge", number_or_null(act.charge)},
                    {"amount", format_amount(act.amount)},
                    {"text", act.text}});
  }
  return acts;
}

ordered_json bill_json(const std::string& name, const Bill& bill) {
  const auto& text = bill.text.value;
  const auto total = rounded_to_cents(text.sum);
  const auto paid = sum_of(bill, BillActKind::payment);
  return {{"id", name},
          {"host", text.list.host.value},
          {"origin", text.list.origin.value},
          {"month", format_month(text.month)},
          {"currency", text.list.currency},
          {"sum", format_amount(text.sum)},
          {"rounding", format_amount(total - text.sum)},
          {"total", format_amount(total)},
          {"objected", format_amount(sum_of(bill, BillActKind::objection))},
          {"paid", format_amount(paid)},
          {"open", format_amount(total - paid)},
          {"contract", text.contract},
          {"utc_offset_minutes", text.utc_offset_minutes},
          {"from", time_json(text.from)},
          {"until", time_json(text.until)},
          {"closed", time_json(text.closed)},
          {"first", text.first},
          {"last", text.last},
          {"hash", to_hex(text.last_hash)},
          {"one_sided", !text.list.is_at_both_sites()},
          {"host_owner", owner_json(bill, true)},
          {"origin_owner", owner_json(bill, false)},
          {"objections", acts_json(bill, BillActKind::objection)},
          {"payments", acts_json(bill, BillActKind::payment)}};
}

ordered_json list_json(const ListView& view) {
  return {{"list", to_hex(view.id)},
          {"host", view.list.host.value},
          {"origin", view.list.origin.value},
          {"currency", view.list.currency},
          {"charges", view.count},
          {"acknowledged", view.acknowledged},
          {"sum", format_amount(view.sum)},
          {"booked", format_amount(view.booked)},
          {"unbilled", format_amount(view.unbilled)},
          {"paid", format_amount(view.paid)},
          {"one_sided", !view.list.is_at_both_sites()},
          {"differs", view.differs},
          {"forked", view.forked}};
}

ordered_json credit_json(const CreditView& view) {
  return {{"origin", view.origin.value},
          {"gone", view.is_gone},
          {"unpaid", format_amount(view.unpaid)},
          {"live", format_amount(view.live)},
          {"limit", view.limit ? ordered_json(format_amount(*view.limit)) : ordered_json()}};
}

}  // namespace

ordered_json charge_json(const ChargeRow& row) {
  auto charge = charge_as_written(row.charge.value, row.host, row.origin);
  gateway::add_energy(row.charge.value.energy, charge);
  charge["user"] = row.user;
  if (!row.budget.empty()) charge["budget"] = row.budget;
  charge["currency"] = row.booked.currency;
  charge["month"] = format_month(row.month);
  charge["booked"] = format_amount(row.booked.amount);
  charge["voucher"] = row.subsidy.voucher;
  charge["voucher_part"] = format_amount(row.subsidy.amount);
  charge["own_part"] = format_amount(row.paid() - row.subsidy.amount);
  if (row.sold_on->exists())
    charge.update({{"sold", format_amount(row.paid())}, {"margin", format_amount(row.margin)}});
  if (row.charge.value.is_for_storage()) charge["job"] = "storage";
  charge["fault"] = word_of(row.fault);
  charge["one_sided"] = row.kind != ListKind::shared;
  return charge;
}

ordered_json bills_json(const BillingReport& report) {
  ordered_json all{{"currency", report.currency}, {"repeated", report.repeated}};
  for (const auto* part : {"bills", "lists", "credits"}) all[part] = ordered_json::array();
  for (const auto& view : report.bills)
    all["bills"]
        .emplace_back(bill_json(view.name, view.bill))
        .update({{"list", to_hex(view.list)}, {"due", DueDate(view.bill.text.value).text()}});
  for (const auto& view : report.lists) all["lists"].push_back(list_json(view));
  for (const auto& view : report.credits) all["credits"].push_back(credit_json(view));
  return all;
}

ordered_json signed_bill_json(const std::string& name, const Bill& bill) {
  auto shown = bill_json(name, bill);
  shown["signed"] = in_hex(to_bytes(bill));
  return shown;
}

ordered_json signed_charge_json(const SignedCharge& charge, const ChargeList& list) {
  auto shown = charge_as_written(charge.value, list.host, list.origin);
  shown["signed"] = in_hex(charge.bytes);
  return shown;
}

}  // namespace hansa::billing
