// Supervisor: mails a service's user about an outage, a bad update, an operator's stop, and a budget that runs low.
#include "messages/lending.hpp"
#include "messages/services.hpp"
#include "src/platform/services/costs.hpp"
#include "src/platform/services/supervisor.hpp"

namespace hansa::serving {

using namespace std::chrono_literals;

void Supervisor::tell_if_down(Instant now, Service& service) const {
  if (service.count(&Replica::takes_requests) > 0) service.last_ready = now;
  if (service.last_ready.value_or(now) == now || service.is_suspended) return;
  const bool lacks_money = service.count(&Replica::lacks_money) > 0;
  if (!lacks_money && now < *service.last_ready + 1min) return;
  service.last_ready.reset();
  around_.mail({.user = service.request().user,
                .subject = ReasonCode::mail_service_down_subject,
                .text = {lacks_money ? ReasonCode::mail_service_unpaid : ReasonCode::mail_service_down,
                         {{"service", service.request().home->options->service}}},
                .is_about_money = lacks_money});
}

void Supervisor::tell_of_bad_update(Service& service) const {
  auto& newest = service.versions.rbegin()->second;
  if (!newest.is_worse || std::exchange(newest.is_told_as_worse, true)) return;
  around_.mail({.user = service.request().user,
                .subject = ReasonCode::mail_update_fails_subject,
                .text = {ReasonCode::mail_update_fails, {{"service", service.request().home->options->service}}}});
}

// Mails the submitter why an operator stopped a service. The reason is stored in the replicas, not in their array.
void Supervisor::tell_of_operators_stops() {
  for (auto& stopped : stopped_) {
    const auto answer = stopped.take();
    if (!answer || !*answer) continue;
    const auto& replica = std::get<JobView>(**answer);
    if (replica.reason.code != ReasonCode::cancelled_by_operator) continue;
    around_.mail({.user = replica.request->user,
                  .subject = ReasonCode::mail_service_down_subject,
                  .text = concerning(replica.request->home->options->service, refusal(replica.reason))});
  }
  std::erase_if(stopped_, [](const auto& each) { return !each.is_open(); });
}

// Warns once when a budget runs low. It warns again only after the budget was a full day above the threshold.
void Supervisor::follow_budgets(Instant now) {
  if (const auto answer = budgets_.take(); answer && *answer) {
    note_days_left(std::get<BillingAnswer>(**answer).report->budgets, services_);
    for (auto& [name, service] : services_) {
      if (service.days_left > days_of_warning + 1) service.is_warned_of_money = false;
      if (service.days_left.value_or(days_of_warning) >= days_of_warning) continue;
      if (std::exchange(service.is_warned_of_money, true)) continue;
      around_.mail({.user = service.request().user,
                    .subject = ReasonCode::mail_service_money_subject,
                    .text = {ReasonCode::mail_service_money, {{"service", name.name}}},
                    .is_about_money = true});
    }
  }
  if (services_.empty() || budgets_.is_open() || now < next_budgets_) return;
  next_budgets_ = now + 10s;
  around_.controller({.is_operator = true},
                     BillingCall{std::make_shared<BillingRequest>(BillingRequest{ListBudgets{}})}, budgets_.ask());
}

}  // namespace hansa::serving
