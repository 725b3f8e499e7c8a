#include "protocol/controller/custody/adopted_reruns.hpp"

#include "messages/access.hpp"
#include "messages/copies.hpp"
#include "messages/federation.hpp"
#include "messages/jobs.hpp"
#include "messages/limits.hpp"
#include "protocol/controller/reply.hpp"
#include "protocol/copies/job_copy.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

constexpr Duration payload_patience = std::chrono::seconds(20);

const SiteName* host_of(const JobCopy& copy) {
  const auto* ended = std::get_if<Ended>(&copy.record.state);
  if (ended) return ended->host.empty() ? nullptr : &ended->host;
  return hansa::host_of(copy.record.state);
}

}  // namespace

std::optional<Error> AdoptedReruns::why_not(const Caller& caller, const JobCopy& copy) const {
  const auto name = format_job(copy.origin, copy.record.id);
  if (!caller.is_operator) return refusal({ReasonCode::operators_only, {{"act", "run an adopted job again"}}});
  if (!membership_.is_absent(copy.origin)) return refusal({ReasonCode::site_is_back, {{"site", copy.origin.value}}});
  if (is_sealed(copy.record)) return refusal({ReasonCode::copy_is_sealed, {{"origin", copy.origin.value}}});
  const std::vector<ReasonValue> which{{"job", name}, {"site", copy.origin.value}};
  if (!host_of(copy)) return refusal({ReasonCode::script_lost, which});
  if (copy.record.request->has_inputs(false)) return refusal({ReasonCode::inputs_lost, which});
  return std::nullopt;
}

void AdoptedReruns::ask(Now now, Ticket ticket, const Caller& caller, const ActOnJob& call, Effects& out) {
  const auto* copy = shelf_.find(call.job);
  if (!copy) return reply(out, ticket, jobs_.ask_elsewhere(call.job));
  if (auto error = why_not(caller, *copy)) return reply(out, ticket, std::move(*error));
  const RunKey run{.job = copy->record.id, .epoch = copy->record.epoch};
  requests_[run].push_back({.ticket = ticket, .user = caller.user, .idempotency_key = call.idempotency_key});
  waits_.set_sooner(run, now.instant + payload_patience);
  out.send_durable.push_back({*host_of(*copy), AskPayload{.run = run}});
}

void AdoptedReruns::step(Now now, const SiteName& from, const PayloadTold& m, Effects& out) {
  const auto* copy = shelf_.find(m.run.job);
  const auto* host = copy ? host_of(*copy) : nullptr;
  if (!host || *host != from) return;
  waits_.clear(m.run);
  const auto asked = requests_.extract(m.run);
  if (!asked) return;
  for (const auto& request : asked.mapped()) reply(out, request.ticket, submit(now, *copy, request, m, out));
}

ApiReply AdoptedReruns::submit(Now now, const JobCopy& copy, const Request& request, const PayloadTold& told,
                               Effects& out) {
  if (!told.agreed) {
    return refusal({ReasonCode::agreement_missing, {{"origin", copy.origin.value}, {"custodian", self_.value}}});
  }
  if (told.payload->empty()) {
    return refusal({ReasonCode::script_gone, {{"job", format_job(copy.origin, copy.record.id)}}});
  }
  // Refuse a payload that names inputs. Else its host could fetch any chunk of this site whose hash it knows.
  if (const auto payload = decode<JobPayload>(*told.payload); payload && !payload->all_inputs().empty()) {
    return refusal(
        {ReasonCode::inputs_lost, {{"job", format_job(copy.origin, copy.record.id)}, {"site", copy.origin.value}}});
  }
  Submission again{.request = copy.record.request, .payload = told.payload, .idempotency_key = request.idempotency_key};
  auto& wanted = again.request.edit();
  wanted.user = request.user;
  wanted.dependencies.clear();
  wanted.home = {};  // accounts and folders of another site mean nothing here
  if (const auto& caps = copy.record.request->home->cost_caps; !caps.empty())
    wanted.home.edit().cost_caps = {{.amount = caps.back().amount}};
  if (const auto& home = *copy.record.request->home; home.limits_each_run())
    wanted.home.edit().run_cost_max = home.run_cost_max;
  if (copy.record.id.task != JobId::no_task) again.array.tasks = {copy.record.id.task};
  return submission_.submit_again(now, {.user = request.user, .is_operator = true}, again, out);
}

void AdoptedReruns::tick(Now now, Effects& out) {
  for (const auto& run : waits_.take_due(now.instant)) {
    for (const auto& request : requests_[run]) {
      reply(out, request.ticket, unreachable(ReasonCode::host_silent));
    }
    requests_.erase(run);
  }
}

}  // namespace hansa
