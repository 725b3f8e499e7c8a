// Controller: the read-only mode. A daemon enters it when the same invariant fails again after a restart.
//
// The daemon shows what is on disk and changes nothing. Peers resend their messages until they are answered, and runs
// go on without a daemon, so nothing is lost or started twice meanwhile.
#include "messages/limits.hpp"
#include "protocol/billing/calls/calls.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {
namespace {

bool is_read(const ApiCall& call) {
  if (const auto* money = std::get_if<BillingCall>(&call)) return billing::only_reads(*money->request);
  if (const auto* trust = std::get_if<TrustCall>(&call)) return std::holds_alternative<ShowTrust>(*trust);
  return std::holds_alternative<ListJobs>(call) || std::holds_alternative<GetJob>(call) ||
         std::holds_alternative<WhyJob>(call) || std::holds_alternative<ListSites>(call) ||
         std::holds_alternative<GetStatus>(call) || std::holds_alternative<GetFigures>(call) ||
         std::holds_alternative<GetShares>(call) || std::holds_alternative<ListNodes>(call);
}

}  // namespace

void Controller::start_read_only(Now now, StoredState stored, std::string problem) {
  Effects not_carried_out;
  condition_.read_only = std::move(problem);
  restore(now, std::move(stored), not_carried_out);
  queue_.follow(now, host_.take_changed());  // so that views show what runs and waits here
}

void Controller::call_read_only(Now now, Ticket ticket, const Caller& caller, const ApiCall& call, Effects& out) {
  if (!is_read(call)) {
    const Reason why{ReasonCode::site_read_only, {{"site", options_.site.value}, {"why", condition_.read_only}}};
    return reply(out, ticket, overloaded(why));
  }
  Effects effects;
  std::visit([&](const auto& content) { ask(now, ticket, caller, content, effects); }, call);
  billing_->complete(now, effects);
  out.replies = std::move(effects.replies);
}

}  // namespace hansa
