// Controller: passes each API call to the state machine that handles it.
#include "hansa/types/job_rights.hpp"
#include "messages/access.hpp"
#include "messages/health.hpp"
#include "messages/links.hpp"
#include "messages/outlook.hpp"
#include "protocol/billing/calls/calls.hpp"
#include "protocol/billing/job_costs.hpp"
#include "protocol/billing/rental_views.hpp"
#include "protocol/billing/rentals/rented_runs.hpp"
#include "protocol/billing/things_to_do.hpp"
#include "protocol/centre/centre.hpp"
#include "protocol/controller/api/confinement.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {
namespace {

// Warns of sites that a restore waits for, but has no link to. Only an operator can know if jobs went there.
void add_unheard_since_restore(Now now, const std::vector<SiteName>& awaited, const Membership& membership,
                               std::vector<SiteProblem>& problems) {
  for (const auto& site : awaited) {
    if (membership.missing_link(site))
      problems.push_back(
          {.what = {ReasonCode::restore_lacks_link, {{"site", site.value}}}, .since = now.wall, .is_warning = true});
  }
}

// Warns of peers that were never heard. Gossip cannot declare them failed, because it has no record of them.
void add_never_heard(Now now, const PeerDirectory& peers, const Membership& membership,
                     std::vector<SiteProblem>& problems) {
  const auto silence = std::chrono::duration_cast<std::chrono::milliseconds>(now.instant - peers.last_added());
  if (silence < std::chrono::minutes(1)) return;
  for (const auto& peer : peers.known()) {
    if (membership.find(peer.site) != nullptr) continue;
    problems.push_back({.what = {ReasonCode::member_failed, {{"site", peer.site.value}}},
                        .since = {now.wall.unix_ms - silence.count()},
                        .is_warning = true});
  }
}

// Why a site is not connected. A site that has banned this one does not say so: it only stays out of reach.
billing::Separation separation_of(Now now, const SiteName& site, const Trust& trust, const Membership& membership) {
  using billing::Separation;
  if (trust.admissions && trust.admissions->bans().contains(site)) return Separation::banned_here;
  if (trust.peers.find(site) == nullptr) return Separation::silent;
  const auto* member = membership.find(site);
  if (member == nullptr)
    return now.instant - trust.peers.last_added() < std::chrono::minutes(1) ? Separation::none : Separation::silent;
  if (membership.isolated() || !member->reachable()) return Separation::silent;
  return membership.missing_link(site) ? Separation::unlinked : Separation::none;
}

bool changes_jobs(const ApiCall& call) {
  return std::holds_alternative<SubmitJobs>(call) || std::holds_alternative<ActOnJob>(call) ||
         std::holds_alternative<ActOnJobs>(call);
}

}  // namespace

void Controller::call(Now now, Ticket ticket, const Caller& caller, const ApiCall& call, Effects& out) {
  billing_->shown.note(ticket, caller);
  if (is_read_only()) return call_read_only(now, ticket, caller, call, out);
  // Postpone these calls: an outdated journal would reuse a job's number, or cancel a job that has completed.
  if (marks_.is_in_doubt() && changes_jobs(call)) {
    postponed_.emplace_back([this, ticket, caller, call](Now then, Effects& later) {
      std::visit([&](const auto& content) { ask(then, ticket, caller, content, later); }, call);
    });
    return;
  }
  const Tally::Watch watch(tally_, out);
  std::visit([&](const auto& content) { ask(now, ticket, caller, content, out); }, call);
  settle(now, out);
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const SubmitJobs& call, Effects& out) {
  if (condition_.original.empty()) restored_.leave_numbers();
  auto answer = submission_.submit(now, caller, call, out);
  auto* submitted = answer ? &std::get<Submitted>(*answer) : nullptr;
  if (submitted && submitted->request->wishes.deadline.known()) {
    const auto& request = *submitted->request;
    if (const auto start = placement_.market.late_start(now, request, placement_.home.offers(now, request)))
      submitted->deadline_warning = {ReasonCode::deadline_at_risk,
                                     {{"deadline", format_utc_seconds(request.wishes.deadline)}, {"start_s", *start}}};
  }
  reply(out, ticket, std::move(answer));
}
void Controller::ask(Now now, Ticket ticket, const Caller& caller, const GetJob& call, Effects& out) {
  job_queries_.get(now, ticket, caller, call, out);
}
void Controller::ask(Now now, Ticket ticket, const Caller& caller, const WhyJob& call, Effects& out) {
  reply(out, ticket, job_queries_.why(now, caller, call));
}
void Controller::ask(Now now, Ticket ticket, const Caller& caller, const ListJobs& call, Effects& out) {
  reply(out, ticket, job_queries_.list(now, caller, call));
}
void Controller::ask(Now now, Ticket ticket, const Caller&, const ListSites&, Effects& out) {
  auto list = site_queries_.list(now);
  if (!membership_.own_record()) list.sites.front().record.value = own_record();  // not signed yet
  if (centre_) centre_->complete(now, list);
  reply(out, ticket, ApiAnswer{std::move(list)});
}
void Controller::ask(Now now, Ticket ticket, const Caller& caller, const GetStatus&, Effects& out) {
  auto status = site_queries_.status(now);
  if (centre_) centre_->count_runs(status);
  status.problems = health_.look(now, nodes_.open_failures(now.wall));
  add_never_heard(now, trust_.peers, membership_, status.problems);
  add_unheard_since_restore(now, billing_->recovery.awaited(), membership_, status.problems);
  if (parts_.explains_links) trust_.news.explain(now, status.problems, out);
  billing::add_problems(now, *billing_, status.problems);
  copies_.add_problems(now, status.problems);
  if (centre_) centre_->add_problems(now, status.problems);
  const auto separation_from = [&](const SiteName& site) {
    if (trust_.peers.is_outer(site))
      return centre_->neighbours().hears_of(site) ? billing::Separation::none : billing::Separation::silent;
    const bool is_reached =
        site == options_.site || (membership_.reach(site) == Reach::own_link && trust_.peers.find(site) != nullptr);
    return is_reached ? billing::Separation::none : separation_of(now, site, trust_, membership_);
  };
  billing::add_things_to_do(now, *billing_, placement_.market.orders(), separation_from, caller, status.problems);
  reply(out, ticket, ApiAnswer{std::move(status)});
}
void Controller::ask(Now now, Ticket ticket, const Caller&, const GetFigures&, Effects& out) {
  auto figures = site_queries_.figures(now);
  figures.failures = nodes_.open_failures(now.wall);
  figures.status.problems = health_.look(now, figures.failures);
  add_never_heard(now, trust_.peers, membership_, figures.status.problems);
  add_unheard_since_restore(now, billing_->recovery.awaited(), membership_, figures.status.problems);
  if (parts_.explains_links) trust_.news.explain(now, figures.status.problems, out);
  billing::add_problems(now, *billing_, figures.status.problems);
  copies_.add_problems(now, figures.status.problems);
  if (centre_) centre_->add_problems(now, figures.status.problems);
  copies_.fill(figures);
  reply(out, ticket, ApiAnswer{std::move(figures)});
}
void Controller::ask(Now now, Ticket ticket, const Caller&, const ListNodes&, Effects& out) {
  auto list = nodes_.list(now.wall);
  if (!condition_.backend_problem.empty() || is_read_only()) list.is_current = false;
  reply(out, ticket, ApiAnswer{std::move(list)});
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const QuoteJob& call, Effects& out) {
  if (auto error = submission_.refuse(now, caller, *call.request, call.needs))
    return reply(out, ticket, std::move(*error));
  if (auto error = refuse_deadline(now, *call.request, call.request->resources.time_limit))
    return reply(out, ticket, std::move(*error));
  auto request = placement_.eligibility.narrowed(call.request, call.needs);
  mark_new_job(caller, request);
  placement_.eligibility.settle_memory(request);
  if (auto paid = billing::choose_budget(now, *billing_, caller, request); !paid)
    return reply(out, ticket, paid.error());
  if (auto fits = billing::check_named_rental(now, *billing_, *request); !fits) return reply(out, ticket, fits.error());
  request = sent_to_rental(request, placement_.placer.rentals().choose(now, {}, request).rental);
  if (caller.family_only) request.edit().home.edit().budget.clear();  // a job's host must not see the balance
  if (caller.family_only && billing_->budgets.selling().has_prices_for(request->user))
    request.edit().home.edit().cost_caps.clear();  // a cap would reveal the selling price
  placement_.quotes.ask(now, ticket, request, out);
}

void Controller::ask(Now now, Ticket ticket, const Caller&, const TestPolicy& call, Effects& out) {
  reply(out, ticket, ApiAnswer{policy_.test(now, call, capacity_)});
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const GetShares&, Effects& out) {
  reply(out, ticket, ApiAnswer{policy_.shares().list(now.instant, caller)});
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const TrustCall& call, Effects& out) {
  if (auto error = trust_.service.refuse(caller, call)) return reply(out, ticket, std::move(*error));
  if (const auto* check = std::get_if<CheckSite>(&call)) return trust_.checks.begin(now, ticket, *check, out);
  if (const auto* leave = std::get_if<LeaveFederation>(&call)) {
    return when_sure(now, out, [this, ticket, caller, wish = *leave](Now then, Effects& effects) {
      begin_to_leave(then, ticket, caller, wish, effects);
    });
  }
  auto answer = trust_.service.call(now, call, out);
  trust_.peers.follow_admissions(now, out);
  reply(out, ticket, std::move(answer));
}

TrustService::Site Controller::for_trust() {
  return {.announce_key =
              [this](const TransportKey& key) {
                options_.transport_key = key;
                membership_.set_own_record(own_record());
              },
          .version_of = [this](const SiteName& site) -> ProtocolVersion {
            if (site == options_.site) return options_.protocol.newest;
            const auto* member = membership_.find(site);
            return member ? member->record->value.protocol.newest : 1;
          }};
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const ActOnSite& call, Effects& out) {
  if (!caller.is_operator) {
    return reply(out, ticket,
                 refusal({ReasonCode::operators_only, {{"act", "drain, resume, forget, adopt or entrust a site"}}}));
  }
  const auto act = [&]() -> ApiReply {
    switch (call.act) {
      case SiteAct::drain:
        if (auto planned = site_actions_.plan(now, call.maintenance, out); !planned) return planned.error();
        break;
      case SiteAct::resume:
        return ApiAnswer{Acknowledged{.cancelled_window = site_actions_.resume(now, out)}};
      case SiteAct::forget: {
        auto forgotten = site_actions_.forget(now, caller, call, centre_.get(), out);
        if (forgotten) restored_.excuse(call.site, out);
        if (forgotten) takeover_.excuse(call.site, out);
        if (forgotten) billing_->recovery.heard(call.site, out);
        return forgotten;
      }
      case SiteAct::reclaim:
        return reclaimer_.order(now, call.pool, call.pause, out);
      case SiteAct::adopt:
        return custody_.adopt(now, caller, call, out);
      case SiteAct::entrust:
        return custody_.entrust(now, caller, call, out);
    }
    return ApiAnswer{Acknowledged{}};
  };
  reply(out, ticket, act());
}

}  // namespace hansa
