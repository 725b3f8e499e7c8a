#include "src/site/requests/billing_audit.hpp"

#include "hansa/types/billing_api.hpp"
#include "protocol/billing/records/voucher_rules.hpp"

namespace hansa {
namespace {

std::string budget_changes(const SetBudget& call) {
  std::string text;
  const auto add = [&](const std::string& change) { text += (text.empty() ? "" : "; ") + change; };
  const auto add_names = [&](std::string label, const std::vector<std::string>& names) {
    for (const auto& name : names) label += " " + name;
    add(label);
  };
  if (call.members) add_names("members", *call.members);
  if (call.accounts) add_names("accounts", *call.accounts);
  if (call.monthly) add("monthly " + format_amount(*call.monthly));
  if (call.overdraft) add("overdraft " + format_amount(*call.overdraft));
  if (call.is_default) add(*call.is_default ? "default" : "not default");
  if (call.closed) add(*call.closed ? "closed" : "open");
  return text;
}

std::string selling_changes(const SetSelling& call) {
  std::string text;
  const auto add = [&](const std::string& change) { text += (text.empty() ? "" : "; ") + change; };
  const auto shown = [](const std::optional<Amount>& value) { return value ? " " + format_amount(*value) : " none"; };
  if (call.margin || call.removes_margin) add("margin" + shown(call.margin));
  for (const auto& [model, price] : call.list) add("price " + model + shown(price));
  if (call.reclaimable_discount) add("reclaimable" + shown(call.reclaimable_discount));
  for (const auto& [organisation, percent] : call.discounts) add("discount " + organisation + shown(percent));
  if (call.allows_loss) add(*call.allows_loss ? "allow-loss" : "refuse-loss");
  if (call.storage_price) add("storage" + shown(call.storage_price));
  if (call.free_gib) add("free GiB" + shown(call.free_gib));
  return text;
}

struct BillingActs {
  using Note = std::optional<AuditNote>;

  static Note note(const char* act, const std::string& subject, const std::string& text) {
    return AuditNote{.act = act, .subject = subject, .text = text};
  }

  Note operator()(const SetBudget& call) const {
    return note(call.create ? "budget-create" : "budget-change", call.name, budget_changes(call));
  }
  Note operator()(const AddToBudget& call) const {
    return note("budget-add", call.name, format_amount(call.amount) + ", reference " + call.reference);
  }
  Note operator()(const WriteOff& call) const {
    const auto& job = call.job;
    return note(
        "budget-write-off", call.name,
        job ? format_job(job->site, {.number = job->number, .task = job->task}) : "all runs that were given up");
  }
  Note operator()(const CloseBills& call) const {
    const auto month = call.month == 0 ? "the last month" : format_month(call.month);
    return note("bill-close", call.peer.empty() ? "all sites" : call.peer.value,
                call.until.known() ? "until " + format_utc_seconds(call.until) : month);
  }
  Note operator()(const SignBill& call) const { return note("bill-sign", call.bill, ""); }
  Note operator()(const ObjectToCharge& call) const {
    return note("bill-object", call.bill, "charge " + std::to_string(call.charge) + ": " + call.text);
  }
  Note operator()(const CorrectCharge& call) const {
    return note("bill-correct", call.bill,
                "charge " + std::to_string(call.charge) + " by " + format_amount(call.difference) + ": " + call.text);
  }
  Note operator()(const RefundCharge& call) const {
    return note("refund", format_job(call.job.site, {.number = call.job.number, .task = call.job.task}),
                format_amount(call.amount) + ": " + call.text);
  }
  Note operator()(const CloseStatement& call) const {
    return note("statement-close", call.organisation, format_month(call.month));
  }
  Note operator()(const RecordPayment& call) const {
    return note("bill-paid", call.bill,
                (call.amount ? format_amount(*call.amount) : "all that is open") + ", reference " + call.reference);
  }
  Note operator()(const TopUp& call) const {
    return note("top-up", call.organisation, format_amount(call.amount) + ", reference " + call.reference);
  }
  Note operator()(const RequestTopUp& call) const {
    return note("top-up-request", call.organisation, format_amount(call.amount));
  }
  Note operator()(const DismissTopUpRequest& call) const {
    return note("top-up-dismiss", call.organisation, "reference " + call.reference);
  }
  Note operator()(const ListTopUpRequests&) const { return std::nullopt; }
  Note operator()(const ShowLending&) const { return std::nullopt; }
  Note operator()(const SetOwnBudget& call) const {
    return (*this)(SetBudget{.name = billing::budget_of(call.organisation, call.name),
                             .create = call.create,
                             .members = call.members,
                             .closed = call.closed});
  }
  Note operator()(const MoveMoney& call) const {
    return note("budget-move", call.organisation,
                format_amount(call.amount) + " from " + call.from + " to " + call.to + ", reference " + call.reference);
  }
  Note operator()(const SetCity& call) const {
    return note(call.city.trusted ? "city-trust" : "city-distrust", to_hex(call.city.key), call.city.name);
  }
  Note operator()(const AddVoucher& call) const {
    const auto& voucher = call.voucher.value;
    return note(
        "voucher-add", voucher.organisation,
        billing::format_percent(voucher) + " % up to " + format_money(voucher.cap) + " a year, by " + voucher.city);
  }
  Note operator()(const ExchangeChanges&) const { return {}; }
  Note operator()(const ShowSelling&) const { return {}; }
  Note operator()(const ChargeStorage&) const { return {}; }
  Note operator()(const SetSelling& call) const { return note("selling-change", "prices", selling_changes(call)); }
  Note operator()(const WithdrawVoucher& call) const { return note("voucher-withdraw", call.id, ""); }
  Note operator()(const ImportBill& call) const {
    const auto& text = call.bill.text.value;
    return note("bill-import", text.list.host.value + "-" + text.list.origin.value, format_month(text.month));
  }
  Note operator()(const OfferRental& call) const {
    return note("rental-offer", call.renter.value,
                std::to_string(call.nodes) + " nodes of " + call.pool + " for " + std::to_string(call.days) +
                    " days from " + call.from + " at " + format_amount(call.price));
  }
  Note operator()(const AcceptRental& call) const {
    const auto& company = call.organisation;
    return note("rental-accept", call.name, company.empty() ? call.budget : billing::budget_of(company, call.budget));
  }
  Note operator()(const EndRental& call) const { return note("rental-end", call.name, ""); }
  Note operator()(const ListRentals&) const { return std::nullopt; }
  Note operator()(const ShowBalance&) const { return std::nullopt; }
  Note operator()(const ListVouchers&) const { return std::nullopt; }
  Note operator()(const ListBudgets&) const { return std::nullopt; }
  Note operator()(const ListBills&) const { return std::nullopt; }
};

}  // namespace

std::optional<AuditNote> note_of_billing(const BillingCall& call) {
  return std::visit(BillingActs{}, call.request->call);
}

}  // namespace hansa
