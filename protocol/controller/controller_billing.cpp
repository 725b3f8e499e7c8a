// Controller: what concerns billing.
#include "protocol/controller/controller.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {

void Controller::on(Now, const SiteName&, const Charges&, Effects&) {}
void Controller::on(Now, const SiteName&, const AskCharges&, Effects&) {}
void Controller::on(Now, const SiteName&, const ChargesAck&, Effects&) {}

void Controller::ask(Now, Ticket ticket, const Caller&, const BillingCall&, Effects& out) {
  reply(out, ticket, refusal("this site keeps no budgets or bills"));
}

}  // namespace hansa
