#include "tests/sim/owners.hpp"

#include <algorithm>

#include "protocol/billing/billing.hpp"
#include "protocol/billing/records/proof.hpp"

namespace hansa::sim {
namespace {

constexpr const char* the_budget = "lab";

class CreditPolicy final : public Policy {
 public:
  explicit CreditPolicy(Amount limit) : limit_(limit) {}
  std::optional<std::int64_t> credit_limit(const SiteName&) const override { return limit_.millionths; }

 private:
  Amount limit_;
};

template <class Call>
void as_owner(SimSite& site, Call call) {
  site.call({.user = "root", .is_operator = true}, billing_call(std::move(call)), [](const ApiReply&) {});
}

void close_bills(SimSite& host) {
  as_owner(host, CloseBills{.until = host.clock().both().wall});
}

bool has_pending_job(const std::unique_ptr<SimSite>& site) {
  const auto& jobs = site->disk().jobs();
  return std::any_of(jobs.begin(), jobs.end(),
                     [](const auto& job) { return std::holds_alternative<Pending>(job.second.state); });
}

}  // namespace

// The dearest run of the workload can cost 1.20.
Finances Owners::draw_finances() {
  Finances finances{.lies = rng_.below(12) == 0};
  if (rng_.below(6) != 0) finances.budget = rng_.unit() * (rng_.below(3) == 0 ? 0.1 : 2);
  if (rng_.below(4) == 0) finances.overdraft = 0.2 * rng_.unit();
  if (rng_.below(2) == 0) finances.credit_limit = 1.3 + rng_.unit();
  return finances;
}

void Owners::equip(SimSiteOptions& site, const Finances& finances) {
  const auto& name = site.controller.site;
  auto& checker = federation_.check_money();
  finances_[name] = finances;
  site.controller.billing.currency = "CNY";
  site.controller.labels.emplace_back(charges_label);
  if (finances.lies) {
    liars_.insert(name);
    checker.lies(name);
  }
  if (!finances.credit_limit) return;
  const auto limit = amount_of(*finances.credit_limit);
  checker.limits_credit(name, limit);
  site.equip = [limit](ControllerParts& parts) { parts.policy = std::make_shared<CreditPolicy>(limit); };
}

void Owners::tamper(const SiteName& from, const SiteName& to, Message& message) const {
  if (auto* bid = std::get_if<Bid>(&message); bid && liars_.contains(from)) {
    bid->price_per_hour /= 2;
    bid->terms.edit().price.amount.millionths /= 2;
  }
  if (auto* award = std::get_if<Award>(&message); award && liars_.contains(to)) {
    for (auto& task : award->tasks) task.agreement.edit().terms.price.amount.millionths *= 2;
  }
}

void Owners::make_budgets() {
  for (const auto& [name, finances] : finances_) {
    auto& site = federation_.site(name);
    if (!finances.budget || !site.is_up() || site.controller().books().budgets.find(the_budget)) continue;
    as_owner(site, SetBudget{.name = the_budget,
                             .create = true,
                             .members = std::vector<std::string>{"mei"},
                             .monthly = amount_of(*finances.budget),
                             .overdraft = amount_of(finances.overdraft)});
  }
}

void Owners::act_until(Instant until) {
  federation_.timeline().after(std::chrono::milliseconds(rng_.below(4'000)), [this, until] {
    if (federation_.timeline().now() >= until) return;
    make_budgets();
    if (auto& site = *federation_.sites()[rng_.below(federation_.sites().size())]; site.is_up()) act(site);
    act_until(until);
  });
}

void Owners::act(SimSite& site) {
  const auto choice = rng_.below(20);
  if (choice == 0) return as_owner(site, WriteOff{.name = the_budget});
  if (choice < 4) return top_up(site, 0.3 * rng_.unit());
  if (choice < 9) return close_bills(site);
  act_on_bill(site);
}

// What is the other side's part is refused.
void Owners::act_on_bill(SimSite& site) {
  const auto& books = site.controller().books();
  const auto& bills = books.bills.all();
  if (bills.empty()) return;
  const auto& bill = std::next(bills.begin(), static_cast<std::ptrdiff_t>(rng_.below(bills.size())))->second;
  const auto name = billing::name_of(bill, books.site.crypto);
  const auto charge = bill.text.value.last;
  const Amount difference{static_cast<std::int64_t>(rng_.below(2'000)) - 1'000};
  switch (rng_.below(4)) {
    case 0:
      return as_owner(site, SignBill{name});
    case 1:
      return as_owner(site, ObjectToCharge{name, charge, "too slow"});
    case 2:
      return as_owner(site, CorrectCharge{name, charge, difference, next_reference()});
    default:
      return as_owner(site, RecordPayment{.bill = name, .reference = next_reference()});
  }
}

void Owners::top_up(SimSite& site, double amount) {
  as_owner(site, AddToBudget{the_budget, amount_of(amount), next_reference()});
}

void Owners::pay_all(SimSite& host) {
  close_bills(host);
  const auto& books = host.controller().books();
  for (const auto& [first, bill] : books.bills.all()) {
    const auto& text = bill.text.value;
    if (text.list.host != host.name() || billing::sum_of(bill, BillActKind::payment) >= rounded_to_cents(text.sum))
      continue;
    as_owner(host, RecordPayment{.bill = billing::name_of(bill, books.site.crypto), .reference = next_reference()});
  }
}

// A charge that was written by a clock that is ahead can be billed only from that time on.
void Owners::wind_up() {
  const auto& sites = federation_.sites();
  if (std::none_of(sites.begin(), sites.end(), has_pending_job)) return;
  for (const auto& site : sites) {
    if (!site->is_up() || !finances_.contains(site->name())) continue;
    if (site->controller().books().funding.waiting_for(the_budget) > 0) top_up(*site, 0.5);
    site->clock().set_wall_error(std::chrono::hours(12));
    if (finances_[site->name()].credit_limit) pay_all(*site);
  }
}

}  // namespace hansa::sim
